// Turns an edited form into changes of objects. Pure.
//
// Only the edited keys are sent, merged with what is stored now, so two administrators can change one object at the same time.

import type { Http } from "tandem-client";
import { isSame, merge } from "../merge";
import { destinationName } from "./destinations";
import { nameKey } from "./entries";
import { readDays, readWeek, writeDays, writeWeek } from "./hours";
import { type Catalog, formValue, LISTS, SINGLES, storedKind, WHOLE } from "./objects";
import { flowOf, greetingOf, SIMPLE_FLOWS } from "./simple-flows";
import type { Entry } from "./types";
import { listIn, patched, patchOf } from "./values";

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

/** With the fields that only its form has. */
export function withMembers(catalog: Catalog, kind: string, id: string, value: Entry): Entry {
  if (kind === "retention" && id && !value["keep_days"]) return { ...value, "+forever": true };
  const members = MEMBERS[kind];
  if (!members) return value;
  const found = catalog.all(members.kind).filter((item) => [item.value[members.key]].flat().includes(id));
  return found.length > 0 ? { ...value, [members.field]: found.map((item) => item.id) } : value;
}

export const ownKeys = (entry: Entry): Entry =>
  Object.fromEntries(Object.entries(entry).filter(([key]) => key[0] !== "+"));

const mapped = <T>(table: unknown, to: (value: never) => T): Record<string, T> =>
  Object.fromEntries(Object.entries(table ?? {}).map(([key, value]) => [key, to(value as never)]));

/** A calendar joins days into spans, such as `mon-fri`. A merge needs each day by itself, with its hours as one value. */
export function byDay(kind: string, entry: Entry): Entry {
  if (kind !== "calendar") return entry;
  const { hours, closed, special, ...rest } = entry;
  const texts = (days: unknown): Entry => mapped(days, (ranges) => JSON.stringify(ranges));
  return { ...rest, hours: hours && texts(readWeek(hours as Entry)), "+days": texts(readDays(closed, special)) };
}

export function bySpan(kind: string, entry: Entry): Entry {
  if (kind !== "calendar") return entry;
  const { hours, "+days": days, ...rest } = entry;
  const ranges = (texts: unknown) => mapped(texts, (text) => JSON.parse(text));
  const spans = Object.entries(writeDays(ranges(days))).filter(([, all]) => Object.keys(all).length > 0);
  return patched(rest, { hours: hours && writeWeek(Object.values(ranges(hours))), ...Object.fromEntries(spans) });
}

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
  const now = new Set(listIn(withMembers(catalog, kind, id, {}), members.field));
  const moved = catalog
    .all(members.kind)
    .filter((item) => is.has(item.id) !== was.has(item.id) && is.has(item.id) !== now.has(item.id));
  return moved.map((item) => {
    const others = [item.value[members.key] ?? []].flat().filter((other) => other !== id);
    const all = is.has(item.id) ? [...others, id] : others;
    return setting(catalog, members.kind, item.id, {
      [members.key]: members.key === "queues" ? all : (all.at(-1) ?? null),
    });
  });
}

/** The entry is found by its content, because others may have moved it. */
function listPlan(catalog: Catalog, kind: string, ...edit: [Entry | undefined, Entry | undefined]): Plan {
  const [before, after] = edit.map((entry) => entry && ownKeys(entry));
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

/** `left` is what its removal took it off. Whoever has joined another team since stays there. */
export function restoring(catalog: Catalog, kind: string, id: string, value: Entry, left: Http.ObjectUse[]): Plan {
  const rejoined = left.flatMap((use) => {
    const user = catalog.value(use.kind, use.id);
    if (!user || (use.key === "supervises" && user["role"] !== "supervisor" && !user["custom_role"])) return [];
    const isSingle = ["team", "lead", "calendar"].includes(use.key);
    const to = isSingle ? (user[use.key] ?? id) : [...listIn(user, use.key), id];
    return setting(catalog, use.kind, use.id, { [use.key]: to });
  });
  const version = catalog.stored(kind, id)?.version ?? 0;
  return { changes: [{ action: "restore", kind, id, version, value }, ...rejoined] };
}

/** The steps, tasks or keys of a flow at these paths of a merge. */
export const flowParts = (paths: string[]): string[] =>
  paths.map((path) => path.replace(/^(steps|tasks)\./, "").split(".")[0] ?? "");

/** Takes one save out of a flow, and keeps the later ones. */
export function undoingFlow(catalog: Catalog, after: Http.ObjectView, before: Http.ObjectView): Plan {
  const present = catalog.stored("flow", after.id);
  if (!present || isSame(present.value, after.value))
    return editing(catalog, "flow", after.id, after.value, before.value);
  const { value: flow, conflicts } = merge(after.flow, before.flow, present.flow);
  return {
    changes: [setting(catalog, "flow", after.id, { flow })],
    overwrites: { kind: "flow", keys: flowParts(conflicts) },
  };
}

/** These have no secrets, and no record refers to them, so a new id can replace the object. */
export const RENAMEABLE = ["number", "template", "capacity"];

export function editing(catalog: Catalog, kind: string, id: string, before: Entry, after: Entry): Plan {
  if (LISTS.includes(kind) && id !== WHOLE) return listPlan(catalog, kind, before, after);
  const present = catalog.value(kind, id) ?? (id === WHOLE ? {} : undefined);
  if (!present) throw new Gone();
  const days = (entry: Entry): Entry => byDay(kind, ownKeys(entry));
  const { value, conflicts } = merge(days(before), days(after), days(present));
  const patch = patchOf(bySpan(kind, days(present)), bySpan(kind, value));
  checkName(catalog, kind, id, patch);
  const keys = conflicts.map((path) => path.split(".")[0] ?? "");
  // The node drops a custom role when it is sent a preset alone.
  if ("role" in patch && value["custom_role"]) patch["custom_role"] = value["custom_role"];
  const changes =
    RENAMEABLE.includes(kind) && nameKey(kind) in patch
      ? [...removing(catalog, kind, id).changes, ...creating(catalog, kind, patched(present, patch)).changes]
      : [setting(catalog, kind, id, patch), ...memberChanges(catalog, kind, id, before, after)];
  return { changes: [...changes, ...greetingChanges(catalog, kind, id, patch["name"])], overwrites: { kind, keys } };
}
