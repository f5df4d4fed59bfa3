// The summary that the agent has just confirmed, for the draft of that call's work order.

import { Shown } from "../shown";

export const confirmedSummary: Shown<{ call: string; text: string } | undefined> = new Shown<
  { call: string; text: string } | undefined
>(undefined);

/** What somebody has typed stays in front. */
export function appended(before: string, summary: string): string {
  return [before.trimEnd(), summary.trim()].filter(Boolean).join("\n");
}
