// Entries of the configuration by what they are for people: their names, what refers to them, and which one a
// line of the text belongs to. Pure.

import type { Edit, Entry, FlowFile } from "./drafts";

export type Entries = Record<string, Entry[] | Entry>;

export interface Choice {
  value: string;
  label: string;
}

/** Keys whose values are the names of other entries: the section where those are. */
const REFERENCES: Record<string, string> = {
  queue: "queue", queues: "queue", supervises: "queue", agent: "agent", calendar: "calendar", open: "calendar", closed: "calendar",
  team: "team", custom_role: "custom_role", lead: "agent",
  service: "service", fallback: "number", call: "number", people: "agent", leaders: "agent", types: "order_type", type: "order_type", hands_in: "order_type", partner: "partner",
  channel: "channel", answers_by: "channel", template: "template", sending_hours: "calendar", review_queue: "queue", call_back_queue: "queue",
  ...Object.fromEntries(["", "_closed", "_empty", "_full", "_wait"].map((why) => [`overflow${why}`, "number"])),
};

/** By which key the entries of a section are named. */
const NAMES: Record<string, string> = { queue: "id", identity_provider: "id", agent: "id", team: "id", custom_role: "id", service: "id", order_type: "id", unit: "id", partner: "id", channel: "id", template: "id", capacity: "id", number: "number", screen: "pattern", agent_range: "prefix", retention: "queue" };
export const nameKey = (section: string): string => NAMES[section] ?? "name";

export const listOf = (entries: Entries, section: string): Entry[] => {
  const of = entries[section];
  return Array.isArray(of) ? of : [];
};

/** What people call it. */
export function called(section: string, entry: Entry): string {
  return String(entry["label"] ?? entry["name"] ?? entry["login"] ?? entry[nameKey(section)] ?? "");
}

/** What can be chosen for a key, if it names other entries. */
export function choicesFor(entries: Entries, key: string): Choice[] | undefined {
  if (key === "duties") {
    const values = listOf(entries, "order_type").flatMap((type) => ((type["field"] ?? []) as Entry[]).flatMap((field) => (field["values"] ?? []) as string[]));
    const branches = values.flatMap((value) => value.split(" / ").map((_, level, all) => all.slice(0, level + 1).join(" / ")));
    return [...choicesFor(entries, "types")!, ...[...new Set(branches)].map((value) => ({ value, label: value }))];
  }
  const section = REFERENCES[key];
  return section === undefined ? undefined : listOf(entries, section).map((entry) => ({ value: String(entry[nameKey(section)]), label: called(section, entry) }));
}

/** Flows by their titles. */
export function flowChoices({ steps }: { steps: Record<string, FlowFile> }): Choice[] {
  return Object.entries(steps).map(([value, { title }]) => ({ value, label: title || value }));
}

/** A name of letters, digits, dots and dashes that is not taken yet, from what people call it. */
export function idFrom(name: string, taken: string[], otherwise: string): string {
  const plain = name.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").replaceAll("ß", "ss").toLowerCase();
  const id = plain.replace(/[^a-z0-9]+/g, "-").replace(/^-|-$/g, "").slice(0, 40) || otherwise;
  const all = [id, ...Array.from({ length: taken.length }, (_, number) => `${id}-${number + 2}`)];
  return all.find((id) => !taken.includes(id))!;
}

/** An edit of the text, or of a flow. */
export interface Change {
  flow?: string;
  edit: Edit;
}

/** What has to be changed where an entry has another name from now on, or none: then lists do without it. */
export function renaming(entries: Entries, flows: Record<string, FlowFile>, section: string, from: string, to: string | undefined): Change[] {
  const known = (key: string) => REFERENCES[key] === section;
  const walk = (value: unknown, isNamed: boolean): unknown => {
    if (Array.isArray(value)) return value.flatMap((one) => (isNamed && one === from ? (to ?? []) : [walk(one, isNamed)]));
    if (value && typeof value === "object") {
      return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, walk(inner, known(key) && !(key === "closed" && Array.isArray(inner)))]));
    }
    return isNamed && value === from && to !== undefined ? to : value;
  };
  const changed = (key: string, entry: string | number, before: Entry, flow?: string): Change[] => {
    const value = walk(before, false);
    return JSON.stringify(value) === JSON.stringify(before) ? [] : [{ ...(flow ? { flow } : {}), edit: { key, entry, value } }];
  };
  return [
    ...Object.keys(entries).flatMap((key) => listOf(entries, key).flatMap((entry, place) => changed(key, place, entry))),
    ...Object.entries(flows).flatMap(([flow, { steps = {} }]) => Object.entries(steps).flatMap(([name, step]) => changed("steps", name, step, flow))),
  ];
}

/** Which entries of each section are new, other than before, or gone. */
export function touched(before: Entries, after: Entries): [section: string, names: string[]][] {
  const sections = [...new Set([...Object.keys(after), ...Object.keys(before)])];
  return sections.flatMap((section): [string, string[]][] => {
    const said = (of: Entries) => new Map(listOf(of, section).map((entry) => [String(entry[nameKey(section)]), entry]));
    const [old, now] = [said(before), said(after)];
    const names = [...new Set([...now.keys(), ...old.keys()])].filter((name) => JSON.stringify(old.get(name)) !== JSON.stringify(now.get(name)));
    const isOther = names.length > 0 || JSON.stringify(before[section]) !== JSON.stringify(after[section]);
    return isOther ? [[section, [...new Set(names.map((name) => called(section, now.get(name) ?? old.get(name)!)))]]] : [];
  });
}

/** Which entry and key a line of the text belongs to. */
export interface Place {
  section: string;
  entry?: number;
  key?: string;
}

export function placeOf(text: string, line: number | null | undefined): Place | undefined {
  let place: Place | undefined;
  const counts: Record<string, number> = {};
  const lines = text.split("\n").slice(0, line ?? 0);
  for (const one of lines) {
    const [, list, table] = /^\s*(?:\[\[(\w+)\]\]|\[\[?([\w.-]+)\]?\])/.exec(one) ?? [];
    if (list) {
      counts[list] = (counts[list] ?? -1) + 1;
      place = { section: list, entry: counts[list]! };
    } else if (table) {
      const [section, key] = table.split(".") as [string, string?];
      place = place?.section === section && key ? { section, ...(place.entry === undefined ? {} : { entry: place.entry }), key } : { section };
    }
  }
  const key = /^\s*([\w-]+)\s*=/.exec(lines.at(-1) ?? "")?.[1];
  return place && { ...place, ...(place.key || !key ? {} : { key }) };
}
