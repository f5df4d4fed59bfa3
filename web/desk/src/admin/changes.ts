// Turns an edited form into changes of objects. Pure.
//
// Only the edited keys are sent, so two administrators can change different settings of one object at the same time.

import type { Http } from "tandem-client";

import { destinationName } from "./destinations";
import { nameKey } from "./entries";
import { type Catalog, formValue, LISTS, SINGLES, storedKind, WHOLE } from "./objects";
import { flowOf, greetingOf, SIMPLE_FLOWS } from "./simple-flows";
import type { Entry } from "./types";
import { changedKeys, isSame, listIn, patched, patchOf } from "./values";

export interface Plan {
  changes: Http.ObjectChange[];
  /** Keys that were given other values since the form was opened. */
  overwrites?: { kind: string; keys: string[] };
}

/** Fields that are stored in other objects: a queue's agents are in each person's `queues`. */
export const MEMBERS: Record<string, { field: string; kind: string; key: string }> = {
  queue: { field: "+crew", kind: "agent", key: "queues" },
  team: { field: "+members", kind: "agent", key: "team" },
  calendar: { field: "+keepers", kind: "queue", key: "calendar" },
};

export function withMembers(catalog: Catalog, kind: string, id: string, value: Entry): Entry {
  const members = MEMBERS[kind];
  if (!members) return value;
  const found = catalog.all(members.kind).filter((item) => [item.value[members.key]].flat().includes(id));
  return found.length > 0 ? { ...value, [members.field]: found.map((item) => item.id) } : value;
}

const ownKeys = (entry: Entry): Entry => Object.fromEntries(Object.entries(entry).filter(([key]) => key[0] !== "+"));

/** Sets some keys. Null removes one. */
export function setting(catalog: Catalog, kind: string, id: string, keys: Entry): Http.ObjectChange {
  const whole = patched(catalog.value(kind, id) ?? {}, keys);
  let value = keys;
  if (SIMPLE_FLOWS.includes(kind)) value = { flow: flowOf(kind, whole) };
  if (SINGLES.includes(kind)) value = { entries: kind === "reasons" ? (whole["reasons"] ?? {}) : whole };
  if (LISTS.includes(kind)) value = { entries: whole["entries"] ?? [] };
  return { action: "set", kind: storedKind(kind), id, version: catalog.stored(kind, id)?.version ?? 0, value };
}

function memberChanges(catalog: Catalog, kind: string, id: string, before: Entry, after: Entry): Http.ObjectChange[] {
  const members = MEMBERS[kind];
  if (!members) return [];
  const [was, is] = [new Set(listIn(before, members.field)), new Set(listIn(after, members.field))];
  const moved = catalog.all(members.kind).filter((item) => was.has(item.id) !== is.has(item.id));
  return moved.map((item) => {
    const others = [item.value[members.key] ?? []].flat().filter((other) => other !== id);
    const all = is.has(item.id) ? [...others, id] : others;
    return setting(catalog, members.kind, item.id, {
      [members.key]: members.key === "queues" ? all : (all.at(-1) ?? null),
    });
  });
}

/** The entry is found by its content, because others may have moved it. */
function listPlan(catalog: Catalog, kind: string, before: Entry | undefined, after: Entry | undefined): Plan {
  const entries = catalog.all(kind).map(({ value }) => value);
  const at = entries.findIndex((entry) => isSame(entry, before));
  // A retention rule for some calls only counts if it comes before the rule for all.
  const isException = kind === "retention" && (after?.["queue"] || after?.["disposition"]);
  if (at >= 0) entries.splice(at, 1, ...(after ? [after] : []));
  else if (before) throw new Gone();
  else if (after && !entries.some((entry) => isSame(entry, after)))
    entries.splice(isException ? 0 : entries.length, 0, after);
  return { changes: [setting(catalog, kind, WHOLE, { entries })] };
}

/** What was being edited has been removed or replaced. */
export class Gone extends Error {}

/** The id or the name is in use. */
export class Taken extends Error {}

/** Lists of choices show only names. Two people may have the same one. */
function checkName(catalog: Catalog, kind: string, id: string, { label, name }: Entry): void {
  const wanted = String(label ?? name ?? "").trim();
  const isUsed = catalog.options(kind).some((other) => other.value !== id && other.label.trim() === wanted);
  if (isUsed && !["agent", "announcement"].includes(kind)) throw new Taken();
}

/** Generated greetings follow a renamed destination. */
function greetingChanges(catalog: Catalog, kind: string, id: string, name: unknown): Http.ObjectChange[] {
  const types: Record<string, string[]> = { queue: ["queue", "voicemail"], agent: ["person"], flow: ["flow"] };
  const renamed = (types[storedKind(kind)] ?? []).map((type) => `${type}:${id}`);
  if (typeof name !== "string") return [];
  return catalog.all("menu").flatMap((menu) => {
    const old = (to: string): string => destinationName(menu.value["language"] === "zh" ? "zh" : "en", catalog, to);
    const prompts = greetingOf(menu.value, (to) =>
      renamed.includes(to) ? old(to).replace(catalog.title(kind, id), () => name) : old(to),
    );
    const isGenerated = menu.value["prompts"] === greetingOf(menu.value, old) && !renamed.includes(`flow:${menu.id}`);
    return isGenerated && prompts !== menu.value["prompts"] ? setting(catalog, "menu", menu.id, { prompts }) : [];
  });
}

/** People type these ids themselves, and may want a removed one again. */
const REUSABLE = ["number", "template", "phone", "capacity"];

export function creating(catalog: Catalog, kind: string, entry: Entry): Plan {
  if (LISTS.includes(kind)) return listPlan(catalog, kind, undefined, entry);
  const id = String(entry[nameKey(kind)]);
  checkName(catalog, kind, id, entry);
  const old = catalog.stored(kind, id);
  if (old && !(old.archived && REUSABLE.includes(kind))) throw new Taken();
  const change = setting(catalog, kind, id, patchOf((old && formValue(kind, old)) ?? {}, ownKeys(entry)));
  return { changes: [{ ...change, action: old ? "restore" : "set" }, ...memberChanges(catalog, kind, id, {}, entry)] };
}

export function removing(catalog: Catalog, kind: string, id: string, entry?: Entry): Plan {
  if (LISTS.includes(kind)) return listPlan(catalog, kind, entry, undefined);
  return { changes: [{ action: "archive", kind: storedKind(kind), id, detach: true }] };
}

/** These have no secrets, and no record refers to them, so a new id can replace the object. */
export const RENAMEABLE = ["number", "template", "capacity"];

export function editing(catalog: Catalog, kind: string, id: string, before: Entry, after: Entry): Plan {
  if (LISTS.includes(kind) && id !== WHOLE) return listPlan(catalog, kind, before, after);
  const present = catalog.value(kind, id) ?? (id === WHOLE ? {} : undefined);
  if (!present) throw new Gone();
  const patch = patchOf(ownKeys(before), ownKeys(after));
  checkName(catalog, kind, id, patch);
  const keys = changedKeys(before, present).filter((key) => key in patch && !isSame(present[key], after[key]));
  // The node drops a custom role when it is sent a preset alone.
  if ("role" in patch && after["custom_role"]) patch["custom_role"] = after["custom_role"];
  const changes =
    RENAMEABLE.includes(kind) && nameKey(kind) in patch
      ? [...removing(catalog, kind, id).changes, ...creating(catalog, kind, patched(present, patch)).changes]
      : [setting(catalog, kind, id, patch), ...memberChanges(catalog, kind, id, before, after)];
  return { changes: [...changes, ...greetingChanges(catalog, kind, id, patch["name"])], overwrites: { kind, keys } };
}
