// Unsaved work stays in this browser until it is saved or discarded. Passwords stay only in the open tab.

import { useDesk } from "../context";
import { Shown, useShown } from "../shown";
import { UNCHANGED } from "./values";

const SECRET = "(?:\\w*password(?:_hash)?|secret|token|\\w*aes_key)";
const SECRET_KEY = new RegExp(`^${SECRET}$`);
const SECRET_LINE = new RegExp(`^([ \\t]*${SECRET}[ \\t]*=).*`, "gm");

/** As it is written to the disk. */
export function withoutSecrets(work: unknown): string {
  return JSON.stringify(work, (key, value: unknown) => {
    if (typeof value !== "string") return value;
    if (SECRET_KEY.test(key)) return UNCHANGED;
    return key === "toml" ? value.replace(SECRET_LINE, `$1 "${UNCHANGED}"`) : value;
  });
}

/** One person's work, by the address of its page below `#/admin/`. */
export class UnsavedWork {
  readonly all: Shown<Record<string, unknown>>;
  /** Whether the browser has refused to store something. */
  readonly isFull = new Shown(false);

  constructor(private readonly prefix: string) {
    const keys = Object.keys(localStorage).filter((key) => key.startsWith(prefix));
    const read = keys.map((key) => [key.slice(prefix.length), JSON.parse(localStorage.getItem(key) ?? "null")]);
    this.all = new Shown(Object.fromEntries(read));
  }

  set(name: string, work: unknown): void {
    const { [name]: _old, ...others } = this.all.get();
    this.all.set(work === undefined ? others : { ...others, [name]: work });
    localStorage.removeItem(this.prefix + name);
    try {
      if (work !== undefined) localStorage.setItem(this.prefix + name, withoutSecrets(work));
      this.isFull.set(false);
    } catch {
      this.isFull.set(true);
    }
  }
}

const byPerson = new Map<string, UnsavedWork>();

export function useUnsavedWork(): UnsavedWork {
  const { agent } = useDesk().person;
  const work = byPerson.get(agent) ?? new UnsavedWork(`tandem.unsaved.${agent}/`);
  byPerson.set(agent, work);
  return work;
}

export function useUnsaved<T>(name: string): [T | undefined, (value: T | undefined) => void] {
  const work = useUnsavedWork();
  return [useShown(work.all)[name] as T | undefined, (value) => work.set(name, value)];
}
