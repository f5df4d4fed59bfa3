// The flows that are being edited. The node makes each edit in a flow's text, which keeps its comments, and checks the result.

import { useEffect, useState, useSyncExternalStore } from "react";

import { editsBetween } from "../admin/bot/edits";
import { flowParts } from "../admin/changes";
import { useCatalog } from "../admin/objects";
import type { Edit, Fault, FlowFile, Texts } from "../admin/types";
import { useDesk } from "../context";
import { wrong } from "../desk";
import type { Drafts as Stored } from "../drafts";
import { useDrafts } from "../form";
import { isSame, merge } from "../merge";
import { codeOf, isTemporary } from "../refused";
import type { Call } from "../routes";
import { Shown, useShown } from "../shown";

export interface Draft {
  /** The texts by id, saved or not. */
  flows: Record<string, string>;
  /** The saved text on which each of them builds. */
  bases: Record<string, string | undefined>;
  steps: Record<string, FlowFile>;
  faults: Fault[];
  /** Rises when texts are replaced, so that open forms read their steps again. */
  era: number;
  /** Why the last edit has not reached the text. */
  error?: string;
}

export interface FlowWork {
  /** The saved text on which the editing builds. A new flow has none. */
  before: string | undefined;
  text: string;
  /** Edits that are not in `text` yet. */
  typed: Edit[];
  /** The steps in which it overrides a colleague's change. */
  conflicts?: string[];
}

type Changes = Partial<FlowWork>;

const [TYPING_MS, RETRY_MS] = [400, 3_000];
const PREFIX = "admin.flow/";

const commentsIn = (text: string): unknown => text.match(/(^|\s)#.*/g);

/** Its methods resolve to whether they have succeeded. A failure is shown as the draft's `error`. */
export class Drafts {
  readonly draft = new Shown<Draft | undefined>(undefined);
  private saved: Texts = { text: "", flows: {} };
  private isOutdated = true;
  private era = 0;
  /** Each request builds on the answer to the one before. */
  private last = Promise.resolve(true);
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly call: Call,
    private readonly stored: Stored,
  ) {}

  /** Nothing if the flow is as it was saved. */
  unsaved(flow: string): FlowWork | undefined {
    return this.stored.all.get()[PREFIX + flow]?.mine as FlowWork | undefined;
  }

  work(flow: string): FlowWork {
    const before = this.saved.flows[flow];
    return this.unsaved(flow) ?? { before, text: before ?? "", typed: [] };
  }

  /** Reads what is saved now, and merges it into the unsaved work. That on `discarded` is dropped. */
  load(discarded?: string): Promise<boolean> {
    return this.inTurn(() => {
      if (discarded) this.stored.set(PREFIX + discarded, undefined);
      if (discarded) this.era += 1;
      this.isOutdated = true;
      return this.check();
    });
  }

  /** Takes what is being typed, and sends it after a pause. */
  type(edit: Edit, flow: string): void {
    const others = this.work(flow).typed.filter(({ key, entry }) => key !== edit.key || entry !== edit.entry);
    this.put(flow, { typed: [...others, edit] });
    this.sendIn(TYPING_MS);
  }

  isTyped(flow: string): boolean {
    return this.work(flow).typed.length > 0;
  }

  /** What was typed is sent first, so that it is a step of its own for undo. */
  edit(edits: Edit[], flow: string): Promise<boolean> {
    return this.change(flow, ({ typed }) => ({ typed: [...typed, ...edits] }));
  }

  rewrite(flow: string, rewritten: (text: string) => string): Promise<boolean> {
    return this.change(flow, ({ text }) => ({ text: rewritten(text) }));
  }

  change(flow: string, changed: (work: FlowWork) => Changes): Promise<boolean> {
    return this.inTurn(async () => {
      if (this.isTyped(flow)) await this.check();
      this.put(flow, changed(this.work(flow)));
      await this.check();
    });
  }

  private put(flow: string, changes: Changes): void {
    const mine = { ...this.work(flow), ...changes };
    const isSaved = mine.text === this.saved.flows[flow] && mine.typed.length === 0;
    const hash = `#/admin/flow/${flow}`;
    this.stored.set(PREFIX + flow, isSaved ? undefined : { base: null, mine, hash, outlivesTab: true });
  }

  private sendIn(ms: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.inTurn(() => this.check()), ms);
  }

  private inTurn(task: () => Promise<void>): Promise<boolean> {
    this.last = this.last.then(task).then(
      () => true,
      (error: unknown) => {
        if (isTemporary(error)) this.sendIn(RETRY_MS);
        this.draft.set({
          flows: {},
          bases: {},
          steps: {},
          faults: [],
          era: 0,
          ...this.draft.get(),
          error: wrong(error),
        });
        return false;
      },
    );
    return this.last;
  }

  private settle(flow: string, sent: Edit[], changes: Changes, more: Edit[] = []): void {
    this.put(flow, { ...changes, typed: [...more, ...this.work(flow).typed.filter((edit) => !sent.includes(edit))] });
  }

  /** Carries the unsaved work over a colleague's save, step by step. */
  private async rebase(flow: string): Promise<void> {
    const [{ before, text, typed, conflicts: known = [] }, theirs] = [this.work(flow), this.saved.flows[flow]];
    if (before === undefined || theirs === undefined || before === theirs) return;
    const draft = { text: "", flows: { before, mine: text, theirs } };
    const edits = typed.map((edit) => ({ flow: "mine", edit }));
    const answer = await this.call("POST /configuration/draft", { json: { draft, edits } });
    const files = answer.steps as Record<keyof typeof draft.flows, FlowFile>;
    // A text with a syntax error is merged once it has been corrected.
    if (Object.keys(files.mine).length === 0) return;
    const { value, conflicts } = merge(files.before, files.mine, files.theirs);
    // Only one of the two texts can keep its new comments.
    const kept = isSame(commentsIn(before), commentsIn(text)) ? "theirs" : "mine";
    const work = { before: theirs, text: answer.flows?.[kept] ?? text, conflicts: [...known, ...flowParts(conflicts)] };
    this.settle(flow, typed, work, editsBetween(files[kept], value));
    this.era += 1;
  }

  private async check(): Promise<void> {
    clearTimeout(this.timer);
    if (this.isOutdated) {
      const { text, flows } = await this.call("GET /configuration", {});
      if (!isSame(flows ?? {}, this.saved.flows)) this.era += 1;
      this.saved = { text: text ?? "", flows: flows ?? {} };
      this.isOutdated = false;
    }
    const ids = (): string[] =>
      Object.keys(this.stored.all.get()).flatMap((name) => (name.startsWith(PREFIX) ? name.slice(PREFIX.length) : []));
    for (const flow of ids()) await this.rebase(flow);
    const sent = ids().map((flow) => ({ flow, ...this.work(flow) }));
    const flows = { ...this.saved.flows, ...Object.fromEntries(sent.map(({ flow, text }) => [flow, text])) };
    const edits = sent.flatMap(({ flow, typed }) => typed.map((edit) => ({ flow, edit })));
    const json = { draft: { ...this.saved, flows }, edits };
    const answer = await this.call("POST /configuration/draft", { json }).catch((error: unknown) => {
      // The node would refuse the same edits again.
      if (codeOf(error) && !isTemporary(error) && codeOf(error) !== "not-logged-in")
        for (const { flow, typed } of sent) this.settle(flow, typed, {});
      throw error;
    });
    for (const { flow, typed } of sent) this.settle(flow, typed, { text: answer.flows?.[flow] ?? "" });
    // Nothing can be read from a text with a syntax error, so its graph stays as it was.
    const read = Object.entries(answer.steps as Draft["steps"]).filter(([, file]) => Object.keys(file).length > 0);
    const steps = { ...this.draft.get()?.steps, ...Object.fromEntries(read) };
    const bases = Object.fromEntries(Object.keys(flows).map((flow) => [flow, this.work(flow).before]));
    this.draft.set({ flows: answer.flows ?? {}, bases, steps, faults: answer.faults, era: this.era });
  }
}

const all = new WeakMap<Stored, Drafts>();

/** `work` is the unsaved work on this flow. */
export function useFlows(flow = ""): { drafts: Drafts; draft: Draft | undefined; work: FlowWork | undefined } {
  const [{ api }, stored] = [useDesk(), useDrafts()];
  const drafts = all.get(stored) ?? new Drafts(api.call, stored);
  all.set(stored, drafts);
  const work = useSyncExternalStore(stored.all.listen, () => drafts.unsaved(flow));
  return { drafts, draft: useShown(drafts.draft), work };
}

/** For a page: the draft once it is loaded. It follows everybody's saves. */
export function useCurrentDraft(): Draft | undefined {
  const [{ drafts, draft }, catalog] = [useFlows(), useCatalog()];
  const [isLoaded, setLoaded] = useState(false);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the catalog changes with each save.
  useEffect(() => void drafts.load().then(() => setLoaded(true)), [drafts, catalog]);
  return isLoaded ? draft : undefined;
}
