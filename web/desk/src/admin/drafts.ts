// What an administrator edits: a copy of what holds, judged by the node at every step, and published in the
// end.
//
// Nothing that was typed is lost before that: it outlives a reload of the tab, a node that is gone, and what others
// publish meanwhile.

import { applyPatch, structuredPatch } from "diff";

import { Refused } from "../api";
import { Shown, wrong, type Desk } from "../desk";
import type { Explained } from "../errors";
import { newId } from "../plain-http";
import { renaming, type Change } from "./entries";
import type { Archived } from "./identity";
import { rebase } from "./rebase";

export interface Texts {
  /** Queues, agents, numbers and the like, as TOML. */
  text: string;
  /** Flows by name. */
  flows: Record<string, string>;
}

export interface Fault extends Explained {
  flow?: string | null;
  line?: number | null;
  column?: number | null;
  step?: string | null;
}

export type Entry = Record<string, unknown>;

interface Judged extends Texts {
  /** What the text says. */
  entries: Record<string, Entry[] | Entry>;
  /** What the flows say. */
  steps: Record<string, FlowFile>;
  faults: Fault[];
}

/** A flow as its file has it. */
export interface FlowFile {
  start?: string;
  title?: string;
  language?: string;
  person?: string;
  do_not_call?: string;
  announce?: boolean;
  variables?: Record<string, string>;
  steps?: Record<string, Entry>;
}

/** One change of a text: see the description of the API. */
export interface Edit {
  key: string;
  entry?: string | number;
  value: unknown;
}

export interface Draft extends Judged {
  /** The revision that it was made of; 0: the files of the nodes. */
  over: number;
  /** What holds, and what its text says. */
  held: Texts;
  heldEntries: Judged["entries"];
  archived: Archived;
  isBusy: boolean;
  /** Another one when it was loaded anew: what a form had read before is out of date. */
  era: number;
  /** The node has not heard yet what was typed. */
  isUnheard?: boolean;
  /** Why it did not take it. */
  refused?: string;
  /** What somebody else published meanwhile, and this changes in another way: a flow, or the text without a name. */
  clashes?: string[];
}

/** As it is kept for a reload. */
interface Kept {
  over: number;
  held: Texts;
  texts: Texts;
  typed: [string, Change][];
  clashes?: string[];
}

export interface Revision {
  revision: number;
  at: number;
  by: string;
  note: string;
  is_of_files: boolean;
}

const PATH = "/api/v1/configuration";

/** After so long without a key the node is told what was typed. */
const TELL_AFTER_MS = 400;
const TELL_AGAIN_MS = 3_000;

export class Drafts {
  readonly draft = new Shown<Draft | undefined>(undefined);
  /** One after the other: each is made of what the last one came to. */
  private last: Promise<unknown> = Promise.resolve();
  /** What was typed and the node has not heard, by its place. */
  private typed = new Map<string, Change>();
  /** What it is being told. */
  private sent = new Map<string, Change>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** Where the entries of a section end with those that were only typed. */
  private ends: Record<string, number> = {};
  private readonly place: string;

  constructor(private readonly desk: Desk) {
    this.place = `tandem.draft.${desk.person.agent}`;
  }

  /** Goes on with what was being edited, over what holds now. */
  async load(): Promise<void> {
    const { revision, archived = {}, ...present } = await this.desk.api.ask<Judged & { revision: number; archived?: Archived }>(PATH);
    const held = textsOf(present);
    const era = (this.draft.get()?.era ?? 0) + 1;
    const next: Draft = { ...present, archived, over: revision, held, heldEntries: present.entries, isBusy: false, era };
    const kept = this.kept();
    // Forms read an entry once: they see it only with what was typed.
    this.draft.set(kept ? { ...next, ...(await this.resumed(kept, revision, present)) } : next);
    this.keep();
  }

  private async resumed(kept: Kept, revision: number, present: Judged): Promise<Partial<Draft>> {
    // What was typed names entries by their places, which others may have moved since.
    const typed = new Map([...kept.typed, ...this.typed]);
    const mine = await this.judged(kept.texts, [...typed.values()]).catch(async (error: unknown) => {
      if (!isRefusal(error)) throw error;
      return { ...(await this.judged(kept.texts, [])), refused: wrong(error) };
    });
    const draft = kept.over === revision ? { ...mine, clashes: kept.clashes ?? [] } : { ...mine, ...(await this.rebased(mine, kept, present)) };
    this.typed.clear();
    return draft;
  }

  /** The draft with what others have published since it began. */
  private async rebased(mine: Judged, kept: Kept, present: Judged): Promise<Partial<Draft>> {
    const { texts, clashes } = moved(mine, kept.held, present);
    const all = (names: string[]) => [...new Set([...(kept.clashes ?? []), ...names])];
    let draft = await this.judged(texts, []);
    // Merged lines may be no TOML, for example if both sides added the same table.
    if (Object.keys(draft.entries).length === 0 && Object.keys(mine.entries).length > 0) {
      texts.text = present.text;
      draft = await this.judged(texts, []);
    }
    if ([mine, draft].some(({ entries }) => Object.keys(entries).length === 0)) return { ...draft, clashes: all(clashes) };
    const before = await this.judged(kept.held, []);
    const { edits, overwrites } = rebase(draft.entries, { before: before.entries, mine: mine.entries, now: present.entries });
    return { ...(await this.judged(texts, edits.map((edit) => ({ edit })))), clashes: all([...clashes.filter(Boolean), ...(overwrites ? [""] : [])]) };
  }

  /** Looks whether somebody has published since, if nothing is being edited that would stand over it. */
  async refresh(): Promise<void> {
    const draft = this.draft.get();
    if (draft && (this.typed.size > 0 || draft.isBusy || changed(draft, draft.held).length > 0)) return;
    const last = (await this.history())[0];
    const revision = last?.is_of_files ? 0 : last?.revision;
    if (revision !== undefined && revision !== draft?.over) await this.load();
  }

  /** Throws away what was edited. */
  async discard(): Promise<void> {
    clearTimeout(this.timer);
    await this.last;
    this.typed.clear();
    this.ends = {};
    sessionStorage.removeItem(this.place);
    await this.load();
  }

  /** The number of an entry that is to come. */
  next(section: string): number {
    const held = this.draft.get()?.entries[section];
    return Math.max(Array.isArray(held) ? held.length : 0, this.ends[section] ?? 0);
  }

  /** Takes what is being typed; the node hears of it a moment later. */
  type(edit: Edit, flow?: string): void {
    if (typeof edit.entry === "number") this.ends[edit.key] = Math.max(this.next(edit.key), edit.entry + 1);
    this.typed.set(JSON.stringify([flow, edit.key, edit.entry]), { edit, ...(flow ? { flow } : {}) });
    this.keep();
    this.tellIn(TELL_AFTER_MS);
  }

  /** Whether the node has not heard all yet that was typed in this flow. */
  isTyped(flow: string): boolean {
    return [...this.typed.values()].some((change) => change.flow === flow);
  }

  /** Changes entries, in the text or in a flow. */
  edit(edits: Edit[], flow?: string): Promise<void> {
    return this.judge(undefined, edits.map((edit) => ({ edit, ...(flow ? { flow } : {}) })));
  }

  /** Whatever names this entry names it so from now on; without a name, lists do without it. */
  async rename(section: string, from: string, to: string | undefined): Promise<void> {
    await this.edit([]);
    const { entries, steps } = this.draft.get()!;
    await this.judge(undefined, renaming(entries, steps, section, from, to));
  }

  /** Takes this in place of a text. Without a text a flow is gone. */
  write(text: string | undefined, flow?: string): Promise<void> {
    return this.judge((texts) => {
      if (flow === undefined) return { ...texts, text: text ?? "" };
      const { [flow]: _before, ...flows } = texts.flows;
      return { ...texts, flows: text === undefined ? flows : { ...flows, [flow]: text } };
    });
  }

  /** Replaces a flow's text with one that depends on it, after what was typed has reached the node. */
  rewrite(flow: string, change: (text: string) => string): Promise<void> {
    return this.judge((texts) => ({ ...texts, flows: { ...texts.flows, [flow]: change(texts.flows[flow] ?? "") } }));
  }

  /** Goes on with other texts altogether, as those of an earlier revision. */
  take(texts: Texts): Promise<void> {
    return this.judge(() => textsOf(texts));
  }

  /** Publishes it. Others' changes since it began are merged in. If both changed the same value, it needs another look. */
  async publish(note: string, attempts = 3): Promise<void> {
    await this.judge();
    const draft = this.draft.get();
    if (!draft) return;
    const command = newId();
    try {
      await this.desk.api.ask(PATH, { method: "PUT", json: { over: draft.over, draft: textsOf(draft), note, command } });
    } catch (error) {
      if (!(error instanceof Refused && error.body.code === "conflict")) throw error;
      await this.load();
      const { clashes = [], faults, held, ...merged } = this.draft.get()!;
      if (attempts <= 1 || clashes.length > 0 || faults.length > 0 || changed(merged, held).length === 0) throw error;
      return this.publish(note, attempts - 1);
    }
    await this.discard();
  }

  /** From now on the files of the nodes hold. */
  async withdraw(note: string): Promise<void> {
    const over = this.draft.get()?.over ?? 0;
    await this.desk.api.ask(PATH, { method: "PUT", json: { over, draft: null, note } });
    await this.load();
  }

  async history(): Promise<Revision[]> {
    return (await this.desk.api.ask<{ items: Revision[] }>(`${PATH}/revisions`)).items;
  }

  revision(revision: number): Promise<Texts> {
    return this.desk.api.ask<Texts>(`${PATH}/revisions/${revision}`);
  }

  /** Goes on with an earlier revision, but with today's people, teams and roles. */
  async restore(revision: number): Promise<void> {
    await this.discard();
    await this.take(await this.desk.api.ask<Texts>(`${PATH}/revisions/${revision}?keep_people=true`));
  }

  private tellIn(ms: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      // Whoever signs in again finds it there.
      const isSignedIn = this.desk.api.person?.agent === this.desk.person.agent;
      if (isSignedIn) void this.judge().catch(() => undefined);
    }, ms);
  }

  /** What was typed before comes first. */
  private judge(change?: (texts: Texts) => Texts, edits: Change[] = []): Promise<void> {
    const work = this.last.then(async () => {
      const before = this.draft.get();
      const isMore = change !== undefined || edits.length > 0;
      if (!before || (this.typed.size === 0 && !isMore)) return;
      clearTimeout(this.timer);
      const typed = this.typed;
      [this.sent, this.typed] = [typed, new Map()];
      this.draft.set({ ...before, isBusy: true });
      try {
        if (typed.size > 0) await this.ask(textsOf(before), [...typed.values()]);
        const texts = textsOf(this.draft.get()!);
        if (isMore) await this.ask(change ? change(texts) : texts, edits);
        if (this.typed.size === 0) this.ends = {};
      } catch (error) {
        // Nobody answered: it is told again. What a node refused would be refused again.
        const isUnheard = !isRefusal(error);
        if (isUnheard) this.typed = new Map([...typed, ...this.typed]);
        if (isUnheard && this.typed.size > 0) this.tellIn(TELL_AGAIN_MS);
        this.draft.set({ ...this.draft.get()!, isBusy: false, ...(isUnheard ? { isUnheard } : { refused: wrong(error) }) });
        throw error;
      } finally {
        this.sent = new Map();
        this.keep();
      }
    });
    this.last = work.catch(() => undefined);
    return work;
  }

  private judged(draft: Texts, edits: Change[]): Promise<Judged> {
    return this.desk.api.ask<Judged>(`${PATH}/draft`, { method: "POST", json: { draft, edits } });
  }

  private async ask(draft: Texts, edits: Change[]): Promise<void> {
    const judged = await this.judged(draft, edits);
    const { isUnheard: _heard, refused: _refused, ...before } = this.draft.get()!;
    // Of a text with a slip in its notation nothing can be read: forms and graphs go on with what they had.
    const isRead = (of: object, text: string) => Object.keys(of).length > 0 || text.trim() === "";
    const entries = isRead(judged.entries, judged.text) ? judged.entries : before.entries;
    const steps = Object.entries(judged.steps).map(([flow, file]) => [flow, isRead(file, judged.flows[flow] ?? "") ? file : (before.steps[flow] ?? file)]);
    this.draft.set({ ...before, ...judged, entries, steps: Object.fromEntries(steps), isBusy: false });
  }

  private kept(): Kept | undefined {
    const kept = sessionStorage.getItem(this.place);
    return kept ? (JSON.parse(kept) as Kept) : undefined;
  }

  private keep(): void {
    const draft = this.draft.get();
    if (!draft) return;
    const { over, held, clashes = [] } = draft;
    const kept: Kept = { over, held, clashes, texts: textsOf(draft), typed: [...this.sent, ...this.typed] };
    sessionStorage.removeItem(this.place);
    if (kept.typed.length === 0 && changed(draft, held).length === 0) return;
    try {
      sessionStorage.setItem(this.place, JSON.stringify(kept));
    } catch {
      // Of several megabytes nothing outlives a reload; the page itself goes on.
    }
  }
}

/** A node has looked at it and said no; all else may go well the next time. */
const isRefusal = (error: unknown): error is Refused => error instanceof Refused && !["unavailable", "not-logged-in"].includes(error.body.code);

function textsOf({ text, flows }: Texts): Texts {
  return { text, flows };
}

/** What is other than what holds, by file; the text has no name. */
export function changed({ text, flows }: Texts, held: Texts): [string, string, string][] {
  const names = [...new Set([...Object.keys(flows), ...Object.keys(held.flows)])].sort();
  const all = [["", held.text, text], ...names.map((name) => [name, held.flows[name] ?? "", flows[name] ?? ""])];
  return all.filter(([, before, after]) => before !== after) as [string, string, string][];
}

/** The changes that `mine` made of `before`, made of `now`. Where both changed the same lines, mine stay and are named. */
export function moved(mine: Texts, before: Texts, now: Texts): { texts: Texts; clashes: string[] } {
  const texts: Texts = { text: now.text, flows: { ...now.flows } };
  const clashes: string[] = [];
  for (const [name, old, wanted] of changed(mine, before)) {
    const present = name ? (now.flows[name] ?? "") : now.text;
    const patched = present === old ? wanted : applyPatch(present, structuredPatch(name, name, old, wanted));
    if (patched === false) clashes.push(name);
    const text = patched === false ? wanted : patched;
    if (!name) texts.text = text;
    else if (text === "" && mine.flows[name] === undefined) delete texts.flows[name];
    else texts.flows[name] = text;
  }
  return { texts, clashes };
}

const all = new WeakMap<Desk, Drafts>();

/** The draft of whoever is signed in, whichever part of the page asks. */
export function draftsOf(desk: Desk): Drafts {
  const drafts = all.get(desk) ?? new Drafts(desk);
  all.set(desk, drafts);
  return drafts;
}
