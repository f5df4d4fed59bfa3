// Entries of the configuration by what they are for people: their names, and what refers to them.

import { pageLanguage } from "../errors";
import type { Entry, FlowFile } from "./types";

export type Entries = Record<string, Entry[] | Entry>;

export interface Choice {
  value: string;
  label: string;
}

/** Keys whose values are the names of other entries: the section where those are. */
export const REFERENCES: Record<string, string> = {
  queue: "queue", queues: "queue", supervises: "queue", agent: "agent", calendar: "calendar", open: "calendar", closed: "calendar",
  team: "team", custom_role: "custom_role", lead: "agent",
  service: "service", call: "number", people: "agent", leaders: "agent", types: "order_type", type: "order_type", hands_in: "order_type", partner: "partner",
  credential: "credential", channel: "channel", answers_by: "channel", template: "template", sending_hours: "calendar", review_queue: "queue", call_back_queue: "queue",
};

/** By which key the entries of a section are named. */
const NAMES: Record<string, string> = { menu: "id", announcement: "id", queue: "id", identity_provider: "id", agent: "id", team: "id", custom_role: "id", service: "id", order_type: "id", unit: "id", partner: "id", credential: "id", channel: "id", template: "id", capacity: "id", number: "number", screen: "pattern", agent_range: "prefix", retention: "queue" };
export const nameKey = (section: string): string => NAMES[section] ?? "name";

export const listOf = (entries: Entries, section: string): Entry[] => {
  const of = entries[section];
  return Array.isArray(of) ? of : [];
};

/** What people call it. */
export function called(section: string, entry: Entry): string {
  return String((pageLanguage() === "zh" ? entry["name_zh"] : undefined) ?? entry["label"] ?? entry["name"] ?? entry["login"] ?? entry[nameKey(section)] ?? "");
}

/** What can be chosen for a key, if it names other entries. */
export function choicesFor(entries: Entries, key: string): Choice[] | undefined {
  if (key === "duties") {
    const fields = listOf(entries, "order_type").flatMap((type) => (type["field"] ?? []) as { values?: string[]; values_zh?: string[] }[]);
    const branches = (value: string): string[] => value.split(" / ").map((_, level, all) => all.slice(0, level + 1).join(" / "));
    const labels = new Map(fields.flatMap(({ values = [], values_zh: chinese }) => values.flatMap((value, at) => {
      const shown = branches((pageLanguage() === "zh" && chinese?.[at]) || value);
      return branches(value).map((branch, level) => [branch, shown[level] ?? branch] as const);
    })));
    return [...choicesFor(entries, "types")!, ...[...labels].map(([value, label]) => ({ value, label }))];
  }
  if (key === "disposition") {
    const results = new Map(listOf(entries, "queue").flatMap((queue) => Object.entries((queue["dispositions"] ?? {}) as Record<string, string>)));
    return results.size > 0 ? [...results].map(([value, label]) => ({ value, label })) : undefined;
  }
  if (key === "sms") return choicesFor({ channel: listOf(entries, "channel").filter((channel) => channel["sms"] || channel["smpp"] || channel["cmpp"]) }, "channel");
  const section = REFERENCES[key];
  return section === undefined ? undefined : listOf(entries, section).map((entry) => ({ value: String(entry[nameKey(section)]), label: called(section, entry) }));
}

/** Flows by their titles. */
export function flowChoices({ steps }: { steps: Record<string, FlowFile> }): Choice[] {
  return Object.entries(steps).map(([value, { title }]) => ({ value, label: title || value }));
}

/** Empty for a name in another script, whose few Latin letters would not tell it from others. */
export function latinOf(name: string): string {
  const plain = name.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").replaceAll("ß", "ss").toLowerCase();
  return /[^\P{L}\p{Script=Latin}]/u.test(plain) ? "" : plain.replace(/[^a-z0-9]+/g, "-").replace(/^-|-$/g, "").slice(0, 40);
}

/** An id that is not taken yet. Other scripts get a digest of the name: a counter would give two administrators the same id. */
export function idFrom(name: string, taken: string[], prefix: string): string {
  const digest = [...name.trim()].reduce((sum, letter) => (sum * 65_599 + letter.codePointAt(0)!) % 2_176_782_317, 0);
  const id = latinOf(name) || (digest ? `${prefix}-${digest.toString(36).padStart(6, "0")}` : prefix);
  const all = [id, ...Array.from({ length: taken.length }, (_, number) => `${id}-${number + 2}`)];
  return all.find((id) => !taken.includes(id))!;
}
