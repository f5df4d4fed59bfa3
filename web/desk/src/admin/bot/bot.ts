// The bot that is open: its draft, and the tests that the node runs on it.

import { useFlows } from "../../designer/drafts";
import type { ReadOptions } from "../../read";
import type { Fault, FlowFile } from "../types";
import { editsBetween, followed, withEdits } from "./edits";

export interface Bot {
  flow: string;
  /** With everything that has been typed. */
  file: FlowFile;
  /** As the node has checked it last. */
  text: string;
  /** Without failed dialogues, with which the draft still runs. */
  faults: Fault[];
  change: (file: FlowFile) => void;
}

/** A test may ask a language model, so it runs again only when its input changes. The last result stays meanwhile. */
export const TESTING: ReadOptions = { timeoutMs: 60_000, keepsPrevious: true, isFrozen: true };

export function useBot(flow: string): Bot {
  const { drafts, draft, work } = useFlows(flow);
  const file = withEdits(draft?.steps[flow] ?? {}, work?.typed ?? []);
  return {
    flow,
    file,
    text: draft?.flows[flow] ?? "",
    faults:
      draft?.faults.filter(
        (fault) => fault.flow === flow && !/^dialogue-(wrong|ended|not-run)/.test(fault.reason?.code ?? ""),
      ) ?? [],
    change(next): void {
      for (const edit of editsBetween(file, followed(file, next))) drafts.type(edit, flow);
    },
  };
}
