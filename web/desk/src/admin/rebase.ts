// Keeps what others have changed while a draft was open.
//
// A line-based merge fails as soon as both sides add an entry. So tables and entries with an id are merged key by key, and
// other lists as a whole.

import type { Edit, Entry } from "./drafts";
import { type Entries, listOf, nameKey } from "./entries";
import { PERMANENT } from "./identity";

const MERGED = [...PERMANENT, "number", "phone", "template", "capacity"];

interface Sides<T> {
  /** What the draft began with. */
  before: T;
  mine: T;
  /** What is in force. */
  now: T;
}

interface Rebased {
  edits: Edit[];
  /** Whether the draft still overwrites something that others have changed. */
  overwrites: boolean;
}

const same = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);

/** The edits that give `draft`, the result of the line-based merge, the changes of both sides. */
export function rebase(draft: Entries, { before, mine, now }: Sides<Entries>): Rebased {
  let overwrites = false;
  function choose<T>(sides: Sides<T>): T {
    if (same(sides.mine, sides.before)) return sides.now;
    overwrites ||= !same(sides.now, sides.before) && !same(sides.now, sides.mine);
    return sides.mine;
  }
  function merge(old: Entry | undefined, own: Entry | undefined, theirs: Entry | undefined): Entry | undefined {
    if (!own || !theirs) return choose({ before: old, mine: own, now: theirs });
    const keys = Object.keys({ ...theirs, ...own });
    const entry = Object.fromEntries(
      keys.map((key) => [key, choose({ before: old?.[key], mine: own[key], now: theirs[key] })]),
    );
    return entry["password"] === undefined ? entry : { ...entry, password_hash: undefined };
  }

  const edits = MERGED.flatMap((key): Edit[] => {
    const idOf = (entry: Entry): unknown => entry[nameKey(key)];
    const byId = (entries: Entries): Map<unknown, Entry> => new Map(listOf(entries, key).map((of) => [idOf(of), of]));
    const [old, own, theirs, held] = [byId(before), byId(mine), byId(now), byId(draft)];
    const merged = (id: unknown): Entry | undefined => merge(old.get(id), own.get(id), theirs.get(id));
    const list = listOf(draft, key);
    const missing = [...new Set([...theirs.keys(), ...own.keys()])].filter((id) => !held.has(id));
    const added = missing.flatMap((id) => merged(id) ?? []);
    // Two new entries with one id are two things. The draft keeps both, and cannot be published until one has gone.
    const twins = [...own.keys()].filter((id) => !old.has(id) && theirs.has(id) && !same(own.get(id), theirs.get(id)));
    added.push(
      ...twins
        .flatMap((id) => [theirs.get(id) ?? [], own.get(id) ?? []].flat())
        .filter((one) => !list.some((other) => same(one, other))),
    );
    const changed = list.flatMap((present, entry) => {
      if (twins.includes(idOf(present))) return [];
      const value = merged(idOf(present)) ?? null;
      return same(value, present) ? [] : [{ key, entry, value }];
    });
    // From the end, so that a removal moves none of the entries that are still to be edited.
    return [...added.map((value, at) => ({ key, entry: list.length + at, value })), ...changed.reverse()];
  });
  for (const key of Object.keys({ ...before, ...mine, ...now }).filter((key) => !MERGED.includes(key))) {
    const [old, own, theirs] = [before, mine, now].map((entries) => entries[key] as Entry | undefined);
    const value = [own, theirs].some(Array.isArray)
      ? choose({ before: old, mine: own, now: theirs })
      : merge(old, own, theirs);
    if (same(value, draft[key])) continue;
    if (Array.isArray(value)) edits.push({ key, value: null }, ...value.map((value, entry) => ({ key, entry, value })));
    else edits.push({ key, value: value ?? null });
  }
  return { edits, overwrites };
}
