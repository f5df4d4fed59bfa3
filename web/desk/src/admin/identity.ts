// Permanent ids: how a person gets theirs. Pure.

import { type Entries, idFrom, listOf, nameKey } from "./entries";
import type { Entry } from "./types";

/** The ids of archived objects, by section. */
export type Archived = Record<string, string[]>;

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

/** The changes that a returning person needs, because their team, queues or forwarding are gone, or their extension is taken. */
export function lostSettings(person: Entry, entries: Entries): Entry {
  const changes: Entry = {};
  const { team, extension } = person;
  const numbers = [...idsOf(entries, "number"), ...listOf(entries, "agent").map((other) => other["extension"])];
  if (extension && numbers.includes(extension)) changes["extension"] = null;
  if (team && !idsOf(entries, "team").includes(String(team))) changes["team"] = null;
  for (const key of ["queues", "supervises"]) {
    const had = (person[key] ?? []) as string[];
    const kept = had.filter((queue) => idsOf(entries, "queue").includes(queue));
    if (kept.length < had.length) changes[key] = kept;
  }
  for (const key of ["forward_busy", "forward_no_answer", "forward_signed_out"]) {
    if (person[key] && isGone(String(person[key]), entries, numbers)) changes[key] = null;
  }
  return changes;
}

/** Whether a number's entry makes it this person's direct number. */
export const leadsTo = (number: Entry, person: string): boolean =>
  number["agent"] === person || number["to"] === `person:${person}`;

/** Shorter numbers are never dialled outside. */
const OUTSIDE_DIGITS_MIN = 7;

const SECTIONS: Record<string, string> = { queue: "queue", voicemail: "queue", person: "agent" };

function isGone(destination: string, entries: Entries, numbers: unknown[]): boolean {
  const [kind = "", id] = destination.split(":");
  if (id === undefined) return kind.length < OUTSIDE_DIGITS_MIN && !numbers.includes(kind);
  const section = SECTIONS[kind];
  return section !== undefined && !idsOf(entries, section).includes(id);
}

/** Somebody who becomes a supervisor sees everybody's work only if that is chosen. */
export function withSafeScope(before: Entry, after: Entry): Entry {
  const maySupervise = (person: Entry): boolean => person["role"] === "supervisor" || !!person["custom_role"];
  return maySupervise(after) && !maySupervise(before) ? { scope: "limited", ...after } : after;
}
