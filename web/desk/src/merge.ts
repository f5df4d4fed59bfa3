// Carries somebody's unsaved edit over a colleague's change of the same thing. Pure.

type Values = Record<string, unknown>;

export interface Merged<T> {
  value: T;
  /** The paths that both have changed, in different ways. */
  conflicts: string[];
}

/** The first of these fields that tells the entries of a list apart is their identity. */
const IDENTITIES = ["id", "key", "code", "number", "name", "date", "from", "value"];

export function isObject(value: unknown): value is Values {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A text that is the same for equal values, whatever the order of their keys. A key without a value does not count. */
function canonical(value: unknown): string {
  return JSON.stringify(value ?? null, (_, part: unknown) => {
    if (!isObject(part)) return part;
    const entries = Object.entries(part).filter(([, inner]) => inner !== null);
    return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}

export function isSame(a: unknown, b: unknown): boolean {
  return a === b || canonical(a) === canonical(b);
}

function identityOf(lists: unknown[][]): string | undefined {
  const identifies = (field: string, list: unknown[]): boolean => {
    const values = list.map((entry) => (isObject(entry) ? entry[field] : undefined));
    return values.every((value) => value !== undefined && value !== null) && new Set(values).size === list.length;
  };
  return IDENTITIES.find((field) => lists.every((list) => identifies(field, list)));
}

/** Without a field that identifies them, entries are known by their content, and equal ones by their rank. */
function keyed(list: unknown[], field: string | undefined): Map<string, unknown> {
  const ranks = new Map<string, number>();
  return new Map(
    list.map((entry) => {
      if (field) return [String((entry as Values)[field]), entry];
      const content = canonical(entry);
      ranks.set(content, (ranks.get(content) ?? 0) + 1);
      return [`${content}#${ranks.get(content)}`, entry];
    }),
  );
}

/** A new object in the place of a missing one is an edit of it, and gets its key. */
function withEdits(was: Map<string, unknown>, is: Map<string, unknown>): Map<string, unknown> {
  const missingAfter = new Map<string | undefined, string[]>();
  let missing: string[] = [];
  missingAfter.set(undefined, missing);
  for (const [key, entry] of was) {
    if (is.has(key)) {
      missing = [];
      missingAfter.set(key, missing);
    } else if (isObject(entry)) missing.push(key);
  }
  missing = missingAfter.get(undefined) ?? [];
  return new Map(
    [...is].map(([key, entry]) => {
      missing = missingAfter.get(key) ?? missing;
      return [(!was.has(key) && isObject(entry) && missing.shift()) || key, entry];
    }),
  );
}

/** The keys of `first` in their order, with each other key of `second` behind the keys that precede it there. */
function interleave(first: string[], second: string[]): string[] {
  const [known, shared] = [new Set(first), new Set(second)];
  const following = new Map<string | undefined, string[]>([[undefined, []]]);
  let anchor: string | undefined;
  for (const key of second) {
    if (known.has(key)) {
      anchor = key;
      following.set(key, []);
    } else following.get(anchor)?.push(key);
  }
  const order: string[] = [];
  let waiting = following.get(undefined) ?? [];
  for (const key of first) {
    if (shared.has(key)) {
      order.push(...waiting);
      waiting = following.get(key) ?? [];
    }
    order.push(key);
  }
  return [...order, ...waiting];
}

class Merger {
  readonly conflicts: string[] = [];

  constructor(private readonly prefersTheirs: boolean) {}

  value(base: unknown, mine: unknown, theirs: unknown, path: string): unknown {
    if (isSame(base, mine)) return theirs;
    if (isSame(base, theirs) || isSame(mine, theirs)) return mine;
    if (Array.isArray(mine) && Array.isArray(theirs))
      return this.list(Array.isArray(base) ? base : [], mine, theirs, path);
    if (isObject(mine) && isObject(theirs)) return this.object(isObject(base) ? base : {}, mine, theirs, path);
    this.conflicts.push(path);
    return this.prefersTheirs ? theirs : mine;
  }

  private object(base: Values, mine: Values, theirs: Values, path: string): Values {
    const keys = Object.keys({ ...mine, ...theirs });
    const entries = keys.map((key) => [
      key,
      this.value(base[key], mine[key], theirs[key], path ? `${path}.${key}` : key),
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }

  private list(base: unknown[], mine: unknown[], theirs: unknown[], path: string): unknown[] {
    const field = identityOf([base, mine, theirs]);
    const was = keyed(base, field);
    const side = (list: unknown[]) => (field ? keyed(list, field) : withEdits(was, keyed(list, field)));
    const [my, their] = [side(mine), side(theirs)];
    const remaining = (side: Map<string, unknown>, other: Map<string, unknown>): string[] =>
      [...side.keys()].filter((key) => other.has(key));
    const hasReordered = !isSame(remaining(my, was), remaining(was, my));
    const [first, second] = hasReordered ? [my, their] : [their, my];
    return interleave([...first.keys()], [...second.keys()])
      .map((key) => this.value(was.get(key), my.get(key), their.get(key), `${path}.${key}`))
      .filter((entry) => entry !== undefined);
  }
}

/** `theirs`, with what `mine` has changed since `base`. Objects are merged by key, and lists by entry. */
export function merge<T>(base: T, mine: T, theirs: T, prefers: "mine" | "theirs" = "mine"): Merged<T> {
  const merger = new Merger(prefers === "theirs");
  return { value: merger.value(base, mine, theirs, "") as T, conflicts: merger.conflicts };
}
