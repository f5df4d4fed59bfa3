// Compares the values of objects. Pure.

import type { Entry } from "./types";

/** Stands for a stored secret, which the node never sends. */
export const UNCHANGED = "(unchanged)";

export const isTable = (value: unknown): value is Entry =>
  !!value && typeof value === "object" && !Array.isArray(value);

export const listIn = <T = string>(entry: Entry | undefined, key: string): T[] => (entry?.[key] ?? []) as T[];

/** The order of keys does not count. */
export function isSame(one: unknown, other: unknown): boolean {
  if (isTable(one) && isTable(other)) return changedKeys(one, other).length === 0;
  if (!Array.isArray(one) || !Array.isArray(other)) return (one ?? null) === (other ?? null);
  return one.length === other.length && one.every((item, at) => isSame(item, other[at]));
}

export function changedKeys(before: Entry, after: Entry): string[] {
  return Object.keys({ ...before, ...after }).filter((key) => !isSame(before[key], after[key]));
}

/** The keys that differ, with null for those that are gone. */
export function patchOf(before: Entry, after: Entry): Entry {
  return Object.fromEntries(changedKeys(before, after).map((key) => [key, after[key] ?? null]));
}

export function patched(entry: Entry, patch: Entry): Entry {
  return Object.fromEntries(Object.entries({ ...entry, ...patch }).filter(([, value]) => (value ?? null) !== null));
}
