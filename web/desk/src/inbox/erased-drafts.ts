// Removes what an agent has typed for a conversation from the browser, once that conversation is erased.

import { dropKept } from "../kept";

/** The forms that keep a draft under a conversation's number. */
const FORMS = ["answer", "forward", "order", "verb"];

export function dropDrafts(agent: string, conversation: number): void {
  for (const form of FORMS) dropKept(`${agent}.${form}.${conversation}`);
}
