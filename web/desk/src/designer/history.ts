// Undo and redo for flows. A step is one change of a flow's text in the draft, whichever way it was made.

import { Shown } from "../shown";
import type { Draft, Drafts } from "./drafts";

const STEPS_MAX = 200;

export type Direction = "undo" | "redo";

interface Versions {
  present: string;
  undo: string[];
  redo: string[];
}

export class FlowHistory {
  readonly flows = new Shown<ReadonlyMap<string, Versions>>(new Map());
  private seen: Pick<Draft, "era" | "flows"> | undefined;

  /** Saving and discarding load the draft anew, and so end the history. */
  record(draft: Pick<Draft, "era" | "flows">): void {
    const before = this.seen?.era === draft.era ? this.seen : undefined;
    this.seen = draft;
    if (before?.flows === draft.flows) return;
    const next = Object.entries(draft.flows).map(([flow, text]): [string, Versions] => {
      const versions = before && this.flows.get().get(flow);
      if (!versions) return [flow, { present: text, undo: [], redo: [] }];
      if (text === versions.present || text === before.flows[flow]) return [flow, versions];
      return [flow, { present: text, undo: [...versions.undo, versions.present].slice(-STEPS_MAX), redo: [] }];
    });
    this.flows.set(new Map(next));
  }

  /** Takes a step, and returns the text that the flow should have now. */
  step(flow: string, direction: Direction): string | undefined {
    const versions = this.flows.get().get(flow);
    const present = versions?.[direction].at(-1);
    if (!versions || present === undefined) return undefined;
    const back = direction === "undo" ? "redo" : "undo";
    const next = {
      ...versions,
      present,
      [direction]: versions[direction].slice(0, -1),
      [back]: [...versions[back], versions.present],
    };
    this.flows.set(new Map(this.flows.get()).set(flow, next));
    return present;
  }
}

const histories = new WeakMap<Drafts, FlowHistory>();

/** The history lasts as long as the draft, also while another page is open. */
export function historyOf(drafts: Drafts): FlowHistory {
  const known = histories.get(drafts);
  if (known) return known;
  const history = new FlowHistory();
  const record = (): void => {
    const draft = drafts.draft.get();
    if (draft) history.record(draft);
  };
  record();
  drafts.draft.listen(record);
  histories.set(drafts, history);
  return history;
}
