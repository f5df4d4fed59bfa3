// What an agent writes about a call, until the cluster has it.
//
// Kept in this browser with every key, so that neither a reload, the next call nor a lost connection takes it away, and
// given to the cluster in every pause. A result that is chosen during the wrap-up is given when the agent is done, or
// when the wrap-up ends: it may end it. Refuses to throw anything away that the cluster does not have.

import { NotDone, type Do } from "tandem-client";

import type { Call } from "./floor";
import { Shown } from "./shown";

/** What somebody says of a call. */
interface Said {
  result: string;
  text: string;
}

export interface Note extends Said {
  call: Call;
  /** What the cluster has. */
  kept: Said;
  /** The cluster takes nothing more about this call. */
  isLate?: boolean;
}

/** Characters of a note. The cluster cuts a longer one, and marks the cut. */
export const NOTE_CHARACTERS_MAX = 4_000;

export function isTooLong(text: string): boolean {
  return [...text].length > NOTE_CHARACTERS_MAX;
}

const PAUSE_MS = 3_000;
const NOTHING: Said = { result: "", text: "" };

export class Notes {
  readonly all: Shown<Record<string, Note>>;
  private readonly place: string;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private saving: Promise<unknown> | undefined;

  constructor(agent: string, private readonly give: (command: Do) => Promise<unknown>, private readonly isWrappingUp: () => boolean) {
    this.place = `tandem.notes.${agent}`;
    this.all = new Shown(JSON.parse(localStorage.getItem(this.place) ?? "{}") as Record<string, Note>);
    // Another tab has written.
    window.addEventListener("storage", ({ key, newValue }) => key === this.place && this.all.set(JSON.parse(newValue ?? "{}") as Record<string, Note>));
    window.addEventListener("pagehide", () => void this.save());
  }

  about(call: Call): Note {
    return this.all.get()[call.id] ?? { ...NOTHING, call, kept: NOTHING };
  }

  write(call: Call, said: Partial<Said>): void {
    this.put(call.id, { ...this.about(call), call, ...said });
    this.later();
  }

  /** The agent has said everything. Answers why the cluster did not take it, if so. */
  async done(): Promise<unknown> {
    await this.saving;
    return this.save(true);
  }

  /** Gives the cluster what it does not have. */
  save(isDone = false): Promise<unknown> {
    clearTimeout(this.timer);
    this.saving ??= this.giveAll(isDone || !this.isWrappingUp()).finally(() => (this.saving = undefined));
    return this.saving;
  }

  /** These words are not needed, or have been copied. */
  forget(id: string): void {
    this.put(id, undefined);
  }

  /** Leaves what the cluster has, but for the call that somebody may still write about. */
  tidy(present: string | undefined): void {
    for (const [id, note] of Object.entries(this.all.get())) {
      if (id !== present && !isOpen(note)) this.forget(id);
    }
  }

  private async giveAll(withResult: boolean): Promise<unknown> {
    let wrong: unknown;
    for (const [id, note] of Object.entries(this.all.get())) {
      if (note.isLate || !isOpen(note)) continue;
      const result = withResult ? note.result : note.kept.result;
      const said = { result, text: note.text };
      if (result === note.kept.result && said.text === note.kept.text) continue;
      try {
        await this.giveOne(id, said, note.kept);
      } catch (error) {
        wrong = error;
        const isLate = error instanceof NotDone && ["not-your-call", "not-found"].includes(error.error.code);
        if (isLate) this.put(id, { ...this.all.get()[id]!, isLate });
        else this.later();
        // A note that is refused must not cost the result.
        if (!isLate && error instanceof NotDone && result !== note.kept.result && said.text !== note.kept.text) {
          await this.giveOne(id, { result, text: note.kept.text }, note.kept).catch((also: unknown) => (wrong = also));
        }
      }
    }
    return wrong;
  }

  private async giveOne(id: string, said: Said, kept: Said): Promise<void> {
    // One character too many is enough for the mark, and a very long frame would end the connection.
    const note = [...said.text].slice(0, NOTE_CHARACTERS_MAX + 1).join("");
    await this.give({ do: "dispose", call: id, disposition: said.result, ...(note || kept.text ? { note } : {}) });
    const now = this.all.get()[id];
    if (now) this.put(id, { ...now, kept: said });
  }

  private later(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.save(), PAUSE_MS);
  }

  private put(id: string, note: Note | undefined): void {
    const { [id]: _before, ...others } = this.all.get();
    const all = note ? { ...others, [id]: note } : others;
    localStorage.setItem(this.place, JSON.stringify(all));
    this.all.set(all);
  }
}

/** Whether there is something that the cluster does not have. */
export function isOpen({ result, text, kept }: Note): boolean {
  return result !== kept.result || text !== kept.text;
}
