// The flows that are being edited. The node makes each edit in a flow's text, which keeps its comments, and checks the result.

import { useTries } from "../admin/save";
import type { Edit, Fault, FlowFile, Texts } from "../admin/types";
import { type UnsavedWork, useUnsavedWork } from "../admin/unsaved";
import { Refused } from "../api";
import { wrong } from "../desk";
import { type Call, useCall } from "../routes";
import { Shown, useShown } from "../shown";

export interface Draft {
  /** The texts by id, saved or not. */
  flows: Record<string, string>;
  steps: Record<string, FlowFile>;
  faults: Fault[];
  /** Rises when texts are replaced, so that open forms read their steps again. */
  era: number;
  /** Why the last edit has not reached the text. */
  error?: string;
}

export interface FlowWork {
  /** The saved text from which the editing began. A new flow has none. */
  before: string | undefined;
  text: string;
  /** Edits that are not in `text` yet. */
  typed: Edit[];
}

type Changes = Partial<FlowWork>;

const [TYPING_MS, RETRY_MS] = [400, 3_000];

export class Drafts {
  readonly draft = new Shown<Draft | undefined>(undefined);
  private saved: Texts = { text: "", flows: {} };
  /** Each request builds on the answer to the one before. */
  private last: Promise<unknown> = Promise.resolve();
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly call: Call,
    private readonly unsaved: UnsavedWork,
  ) {}

  work(flow: string): FlowWork {
    const before = this.saved.flows[flow];
    return (
      (this.unsaved.all.get()[`flow/${flow}`] as FlowWork | undefined) ?? { before, text: before ?? "", typed: [] }
    );
  }

  /** Reads what is saved now. The unsaved work on `discarded` is dropped. */
  load(discarded?: string): Promise<void> {
    return this.inTurn(async () => {
      const { text, flows } = await this.call("GET /configuration", {});
      this.saved = { text: text ?? "", flows: flows ?? {} };
      if (discarded) this.unsaved.set(`flow/${discarded}`, undefined);
      await this.check(true);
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
  edit(edits: Edit[], flow: string): Promise<void> {
    return this.change(flow, ({ typed }) => ({ typed: [...typed, ...edits] }));
  }

  rewrite(flow: string, rewritten: (text: string) => string): Promise<void> {
    return this.change(flow, ({ text }) => ({ text: rewritten(text) }));
  }

  private change(flow: string, changed: (work: FlowWork) => Changes): Promise<void> {
    return this.inTurn(async () => {
      if (this.isTyped(flow)) await this.check();
      this.put(flow, changed(this.work(flow)));
      await this.check();
    });
  }

  private put(flow: string, changes: Changes): void {
    const work = { ...this.work(flow), ...changes };
    this.unsaved.set(
      `flow/${flow}`,
      work.text === this.saved.flows[flow] && work.typed.length === 0 ? undefined : work,
    );
  }

  private sendIn(ms: number): void {
    clearTimeout(this.timer);
    // A failure is shown as the draft's `error`.
    this.timer = setTimeout(() => this.inTurn(() => this.check()).catch(() => undefined), ms);
  }

  private inTurn(task: () => Promise<void>): Promise<void> {
    const done = this.last.then(task);
    this.last = done.catch(() => undefined);
    return done;
  }

  private async check(isReloaded = false): Promise<void> {
    clearTimeout(this.timer);
    const ids = Object.keys(this.unsaved.all.get()).flatMap((name) => /^flow\/(.+)/.exec(name)?.[1] ?? []);
    const sent = ids.map((flow) => ({ flow, ...this.work(flow) }));
    const flows = { ...this.saved.flows, ...Object.fromEntries(sent.map(({ flow, text }) => [flow, text])) };
    const edits = sent.flatMap(({ flow, typed }) => typed.map((edit) => ({ flow, edit })));
    const settle = (texts: Draft["flows"]): void => {
      for (const { flow, typed } of sent) {
        this.put(flow, {
          text: texts[flow] ?? "",
          typed: this.work(flow).typed.filter((edit) => !typed.includes(edit)),
        });
      }
    };
    const old = this.draft.get() ?? { flows, steps: {}, faults: [], era: 0 };
    try {
      const answer = await this.call("POST /configuration/draft", { json: { draft: { ...this.saved, flows }, edits } });
      settle(answer.flows ?? {});
      // Nothing can be read from a text with a syntax error, so its graph stays as it was.
      const read = Object.entries(answer.steps as Draft["steps"]).filter(([, file]) => Object.keys(file).length > 0);
      this.draft.set({
        flows: answer.flows ?? {},
        steps: { ...old.steps, ...Object.fromEntries(read) },
        faults: answer.faults,
        era: old.era + Number(isReloaded),
      });
    } catch (error) {
      const code = error instanceof Refused ? error.body.code : "unavailable";
      if (code === "unavailable") this.sendIn(RETRY_MS);
      else if (code !== "not-logged-in") settle(flows);
      this.draft.set({ ...old, error: wrong(error) });
      throw error;
    }
  }
}

const all = new WeakMap<UnsavedWork, Drafts>();

export function useDraft(): { drafts: Drafts; draft: Draft | undefined; tries: ReturnType<typeof useTries> } {
  const [call, unsaved] = [useCall(), useUnsavedWork()];
  const drafts = all.get(unsaved) ?? new Drafts(call, unsaved);
  all.set(unsaved, drafts);
  return { drafts, draft: useShown(drafts.draft), tries: useTries() };
}
