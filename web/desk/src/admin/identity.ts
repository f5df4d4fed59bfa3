// Permanent ids: which entries have one, and how a person gets theirs. Pure.

import type { Entry } from "./drafts";
import { type Entries, idFrom, listOf, nameKey } from "./entries";

/** The ids of archived objects, by section. */
export type Archived = Record<string, string[]>;

/** Records or outside systems refer to the entries of these sections, so their published ids never change. */
export const PERMANENT = [
  "agent",
  "team",
  "custom_role",
  "queue",
  "trunk",
  "calendar",
  "channel",
  "order_type",
  "unit",
  "partner",
  "service",
  "identity_provider",
];

export const loginOf = (person: Entry): string => String(person["login"] ?? person["id"] ?? "");

export const idsOf = (entries: Entries, section: string): string[] =>
  listOf(entries, section).map((entry) => String(entry[nameKey(section)]));

/** A newcomer's id is their login, unless that cannot be an id or was somebody else's. */
export function idForLogin(login: string, taken: string[]): string {
  return /^[\w.-]{1,64}$/.test(login) && !taken.includes(login)
    ? login
    : idFrom(login.split("@")[0] ?? "", taken, "person");
}

/** The login is written down only where it differs from the id. */
export function withLogin({ login: _old, ...person }: Entry, login: string): Entry {
  return login === (person["id"] ?? "") ? person : { ...person, login };
}
