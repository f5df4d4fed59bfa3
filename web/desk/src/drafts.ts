// The unsaved work of one person in this browser, by the name of its form. Passwords stay only in the open page.

import { Shown } from "./shown";

/** Stands for a secret that is not shown. The node then keeps the stored one. */
export const UNCHANGED = "(unchanged)";

const SECRET = "(?:\\w*password(?:_hash)?|secret|token|\\w*aes_key)";
const SECRET_KEY = new RegExp(`^${SECRET}$`);
const SECRET_LINE = new RegExp(`^([ \\t]*${SECRET}[ \\t]*=).*`, "gm");

export interface Draft<T = unknown> {
  /** The saved value that the edit started from. */
  base: T;
  mine: T;
  /** Writes at or below this path depend on it. */
  about?: string | undefined;
  /** The page with its form. */
  hash: string;
  /** It is stored for all tabs and beyond their end. An erasure cannot reach that, so it is not for customers' data. */
  outlivesTab?: boolean | undefined;
}

/** As it is written to the disk. */
export function withoutSecrets(work: unknown): string {
  return JSON.stringify(work, (key, value: unknown) => {
    if (typeof value !== "string") return value;
    if (SECRET_KEY.test(key) && value) return UNCHANGED;
    return key === "toml" ? value.replace(SECRET_LINE, `$1 "${UNCHANGED}"`) : value;
  });
}

export class Drafts {
  readonly all: Shown<Record<string, Draft>>;
  /** Whether the browser has refused to store something. */
  readonly isFull = new Shown(false);
  /** The forms on the screen that can save themselves. */
  readonly savers = new Map<string, () => Promise<boolean>>();

  constructor(private readonly prefix: string) {
    const stored = Object.entries<string>({ ...localStorage, ...sessionStorage });
    const own = stored.filter(([key]) => key.startsWith(prefix));
    this.all = new Shown(Object.fromEntries(own.map(([key, text]) => [key.slice(prefix.length), JSON.parse(text)])));
  }

  set(name: string, draft: Draft | undefined): void {
    const { [name]: before, ...others } = this.all.get();
    if (!before && !draft) return;
    this.unstore(name);
    this.all.set(draft ? { ...others, [name]: draft } : others);
    try {
      if (draft) (draft.outlivesTab ? localStorage : sessionStorage).setItem(this.prefix + name, withoutSecrets(draft));
      this.isFull.set(false);
    } catch {
      this.isFull.set(true);
    }
  }

  /** The draft stays on the screen, but a reload does not bring it back. */
  unstore(name: string): void {
    localStorage.removeItem(this.prefix + name);
    sessionStorage.removeItem(this.prefix + name);
  }

  /** Removes the draft of this name, and those whose names continue it after a dot. */
  drop(start: string): void {
    for (const name of Object.keys(this.all.get())) if (`${name}.`.startsWith(`${start}.`)) this.set(name, undefined);
  }

  /** When the person signs out, nothing about customers stays behind. */
  dropThoseOfTab(): void {
    for (const [name, draft] of Object.entries(this.all.get())) if (!draft.outlivesTab) this.set(name, undefined);
  }

  /** The drafts that a write to this path depends on. */
  about(path: string): [string, Draft][] {
    return Object.entries(this.all.get()).filter(([, { about }]) => about && `${path}/`.startsWith(`${about}/`));
  }
}

const byPerson = new Map<string, Drafts>();

export function draftsOf(person: string): Drafts {
  const drafts = byPerson.get(person) ?? new Drafts(`tandem.draft.${person}/`);
  byPerson.set(person, drafts);
  return drafts;
}
