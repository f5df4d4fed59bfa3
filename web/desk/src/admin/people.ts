// Merges the people of a file into the entries of the configuration. Pure.

import type { Http } from "tandem-client";

import { setting } from "./changes";
import { type Entries, idFrom, listOf } from "./entries";
import { type Archived, idForLogin, idsOf, loginOf, withLogin, withSafeScope } from "./identity";
import type { Catalog } from "./objects";
import type { Edit, Entry } from "./types";
import { patchOf } from "./values";

const PRESETS: Record<string, string[]> = {
  handler: ["承办人"],
  agent: ["坐席", "座席", "客服"],
  supervisor: ["班长", "主管"],
  administrator: ["admin", "管理员"],
};

export interface Merged {
  edits: Edit[];
  added: number;
  changed: number;
  teams: number;
  withoutPassword: number;
}

/** The id of the entry that has this id or name. */
function find(entries: Entry[], text: string): string | undefined {
  const is = (value: unknown): boolean => typeof value === "string" && value.toLowerCase() === text.toLowerCase();
  return (entries.find((entry) => is(entry["id"])) ?? entries.find((entry) => is(entry["name"])))?.["id"] as
    | string
    | undefined;
}

/** Spreadsheets capitalise the first letter of a cell, and turn 007 into 7. */
const spelling = (id: string): string => id.toLowerCase().replace(/^0+(?=\d+$)/, "");

function presetOf(role: string): string | undefined {
  return Object.keys(PRESETS).find((preset) => [preset, ...(PRESETS[preset] ?? [])].includes(role.toLowerCase()));
}

/** What an import does with the rows of known people. Each list has names. */
export interface Screened {
  /** The rows to import. */
  rows: Http.PersonRow[];
  left: string[];
  staySuspended: string[];
  keepPassword: string[];
  becomeSuspended: string[];
}

/** The place among `people` of the person with a row's login, or else with its address: a login may have changed since. */
function placesOf(people: Entry[], rows: Http.PersonRow[]): (login: string) => number | undefined {
  const places = new Map(people.map((person, place) => [loginOf(person), place]));
  const spellings = new Map([...places.keys()].map((id) => [spelling(id), id]));
  for (const { id } of rows) if (/^0\d+$/.test(id)) spellings.delete(spelling(id));
  // A list without logins names people by their address.
  const addresses = new Map(people.map((person, place) => [String(person["email"] ?? "").toLowerCase(), place]));
  addresses.delete("");
  const byLogin = (login: string): number | undefined =>
    places.get(login) ?? places.get(spellings.get(login.toLowerCase()) ?? login) ?? addresses.get(login.toLowerCase());
  const taken = new Set(rows.map(({ id }) => byLogin(id)));
  const byAddress = new Map<string, number>();
  for (const { id, email } of rows) {
    const place = addresses.get(email?.toLowerCase() ?? "");
    // Two rows with one address are two people, and saving them fails.
    if (place === undefined || taken.has(place) || byLogin(id) !== undefined) continue;
    taken.add(place);
    byAddress.set(id, place);
  }
  return (login) => byLogin(login) ?? byAddress.get(login);
}

/** Finds a person by login, or else by a former login or their address: a file may be older than a change of name. */
function finderOf(people: Entry[], rows: Http.PersonRow[]): (row: Http.PersonRow) => Entry | undefined {
  const placeOf = placesOf(people, rows);
  const known = new Map(
    people.flatMap((person) =>
      [person["id"], person["email"], loginOf(person)].flatMap((key) =>
        key ? [[String(key).toLowerCase(), person] as const] : [],
      ),
    ),
  );
  return ({ id, email }) =>
    people[placeOf(id) ?? -1] ?? known.get(id.toLowerCase()) ?? known.get(email?.toLowerCase() ?? "");
}

/** A file lets nobody back in who has left or is suspended. `merge` sets only the passwords of new people. */
export function screen(entries: Entries, archived: Entry[], rows: Http.PersonRow[]): Screened {
  const people = listOf(entries, "agent");
  const suspended = people.filter((person) => person["suspended"]);
  const [placeOf, findSuspended, findArchived] = [
    placesOf(people, rows),
    finderOf(suspended, rows),
    finderOf(archived, rows),
  ];
  const found: Screened = { rows: [], left: [], staySuspended: [], keepPassword: [], becomeSuspended: [] };
  for (const row of rows) {
    const person = people[placeOf(row.id) ?? -1];
    const name = row.name ? `${row.name} (${row.id})` : row.id;
    if (person ? person["suspended"] : findSuspended(row)) found.staySuspended.push(name);
    else if (!person && findArchived(row)) found.left.push(name);
    else {
      if (row.suspended) found.becomeSuspended.push(name);
      if (person && row.password) found.keepPassword.push(name);
      found.rows.push(row);
    }
  }
  return found;
}

/** Words that one question lists, as on the node. */
const WORDS_MAX = 100;

const keyOf = (topic: string, word: string): string => `${topic}:${word.toLowerCase()}`;

/** Asks once about each role and queue that the centre does not have. */
export function questionsOf(entries: Entries, rows: Http.PersonRow[]): Http.ImportQuestion[] {
  function question(topic: string, section: string, written: string[], presets: string[]): Http.ImportQuestion {
    const known = listOf(entries, section);
    const words = [...new Map(written.map((text) => [keyOf(topic, text), text]))].filter(
      ([, text]) => !find(known, text),
    );
    return {
      topic,
      choices: [
        ...presets,
        ...known.map((entry) =>
          String(find(known, String(entry["name"])) === entry["id"] ? entry["name"] : entry["id"]),
        ),
      ],
      words: words.slice(0, WORDS_MAX).map(([key, text]) => ({ key, text })),
    };
  }
  const roles = rows.map(({ role }) => role).filter((role) => role && !presetOf(role));
  const queues = rows.flatMap((row) => row.queues);
  return [question("role", "custom_role", roles, Object.keys(PRESETS)), question("queues", "queue", queues, [])].filter(
    ({ words }) => words.length > 0,
  );
}

/** The first row whose extension is in an earlier row, or stays with somebody whom the file does not name. */
export function repeatedExtension(
  entries: Entries,
  rows: Http.PersonRow[],
): { line: number; extension: string; name: string } | undefined {
  const people = listOf(entries, "agent");
  const placeOf = placesOf(people, rows);
  const named = new Set(rows.map(({ id }) => placeOf(id)));
  const others = people.filter((_, place) => !named.has(place));
  const owners = new Map(others.map((person) => [person["extension"], String(person["name"] ?? loginOf(person))]));
  for (const { line, extension, ...row } of rows) {
    const name = owners.get(extension);
    if (extension && name) return { line, extension, name };
    owners.set(extension, row.name || row.id);
  }
  return undefined;
}

/** Teams come first and their leads last, so that a long list can be saved in parts. */
export function changesOf(catalog: Catalog, edits: Edit[]): Http.ObjectChange[] {
  const changes = edits.map(({ key: kind, value }) => {
    const id = String((value as Entry)["id"]);
    return setting(catalog, kind, id, patchOf(catalog.value(kind, id) ?? {}, value as Entry));
  });
  const teams = changes.filter(({ kind }) => kind === "team");
  return [
    ...teams.map((team) => ({ ...team, value: { ...team.value, lead: undefined } })),
    ...changes.filter(({ kind }) => kind !== "team"),
    ...teams.filter(({ value }) => value?.["lead"]).map((team) => ({ ...team, version: null })),
  ];
}

/** Takes the rows that `screen` has passed. Teams that do not exist are made. An unknown role or queue without an answer gives its line instead. */
export function merge(
  entries: Entries,
  rows: Http.PersonRow[],
  removed: Archived = {},
  answers: Record<string, string> = {},
): Merged | { line: number; name: string } {
  const [people, teams] = [listOf(entries, "agent"), [...listOf(entries, "team")]];
  const placeOf = placesOf(people, rows);
  const taken = [...idsOf(entries, "agent"), ...(removed["agent"] ?? [])];
  const merged: Merged = { edits: [], added: 0, changed: 0, teams: 0, withoutPassword: 0 };
  for (const { line, id: login, name, password, team, queues, email, extension, suspended, ...row } of rows) {
    const role = answers[keyOf("role", row.role)] ?? row.role;
    const place = placeOf(login);
    const base = people[place ?? -1] ?? withLogin({ id: idForLogin(login, taken) }, login);
    const id = String(base["id"]);
    taken.push(id);
    const person: Entry = {
      ...base,
      ...(name && { name }),
      ...(password && place === undefined && { password }),
      ...(email && { email }),
      ...(extension && { extension }),
      ...(suspended && { suspended }),
    };
    if (role) {
      const custom = find(listOf(entries, "custom_role"), role);
      const preset = presetOf(role);
      if (!custom && !preset) return { line, name: role };
      delete person["custom_role"];
      person[custom ? "custom_role" : "role"] = custom ?? preset;
    }
    const known = queues.map((queue) => find(listOf(entries, "queue"), answers[keyOf("queues", queue)] ?? queue));
    const missing = queues.find((_, at) => !known[at]);
    if (missing) return { line, name: missing };
    if (known.length > 0) person["queues"] = [...new Set(known)];
    if (team && !find(teams, team)) {
      const value = {
        id: idFrom(team, [...teams.map((other) => String(other["id"])), ...(removed["team"] ?? [])], "team"),
        name: team,
      };
      merged.edits.push({ key: "team", entry: teams.length, value });
      teams.push(value);
      merged.teams += 1;
    }
    if (team) person["team"] = find(teams, team);
    // Without a team to lead, a supervisor would see only their own work.
    const own = teams.findIndex((one) => one["id"] === person["team"]);
    if (role && team && person["role"] === "supervisor" && !person["custom_role"] && !teams[own]?.["lead"]) {
      const value = { ...teams[own], lead: id };
      teams[own] = value;
      merged.edits = merged.edits.filter((edit) => edit.key !== "team" || edit.entry !== own);
      merged.edits.push({ key: "team", entry: own, value });
      merged.edits.sort(
        (a, b) => Number(a.key !== "team") - Number(b.key !== "team") || Number(a.entry) - Number(b.entry),
      );
    }
    merged.edits.push({
      key: "agent",
      entry: place ?? people.length + merged.added,
      value: withSafeScope(base, person),
    });
    merged[place === undefined ? "added" : "changed"] += 1;
    merged.withoutPassword += Number(place === undefined && !password && !suspended);
  }
  return merged;
}
