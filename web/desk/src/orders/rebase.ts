// Carries somebody's unsaved edit over a colleague's change of the same order.

type Values = Record<string, unknown>;

function isObject(value: unknown): value is Values {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** `theirs`, with the values that `mine` has changed since `base`. Lists count as one value. */
export function rebase<T>(base: T, mine: T, theirs: T): T {
  if (JSON.stringify(base) === JSON.stringify(mine)) return theirs;
  if (!isObject(base) || !isObject(mine) || !isObject(theirs)) return mine;
  const keys = Object.keys({ ...mine, ...theirs });
  return Object.fromEntries(keys.map((key) => [key, rebase(base[key], mine[key], theirs[key])])) as T;
}
