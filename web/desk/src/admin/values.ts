// Compares the values of objects. Pure.

import { isSame } from "../merge";
import type { Entry } from "./types";

export { isObject as isTable } from "../merge";

export const listIn = <T = string>(entry: Entry | undefined, key: string): T[] => (entry?.[key] ?? []) as T[];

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
