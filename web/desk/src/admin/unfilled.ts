// Finds the errors that only say that a form is not filled in yet. They are shown when the user tries to finish it.

import type { Draft, Fault } from "./drafts";
import { placeOf } from "./entries";

/** The errors that a field causes by being empty. */
const UNFILLED = [
  "value-missing",
  "channel-setting-missing",
  "number-unanswered",
  "notice-without-text",
  "trunk-account-incomplete",
  "trunk-password-without-user",
  "partner-without-secret",
];

export function faultsOf(draft: Pick<Draft, "text" | "faults">, section: string, entry: number): Fault[] {
  return draft.faults.filter((fault) => {
    const place = fault.flow ? undefined : placeOf(draft.text, fault.line);
    return place?.section === section && place.entry === entry;
  });
}

/** An error that points at a key is about a value that was typed. One that points at a table can be about any key. */
export function unfilledFaults(
  draft: Pick<Draft, "text" | "faults">,
  section: string,
  entry: number,
  lacksRequired: boolean,
): Fault[] {
  return faultsOf(draft, section, entry).filter(
    (fault) => UNFILLED.includes(fault.reason?.code ?? "") || (lacksRequired && !placeOf(draft.text, fault.line)?.key),
  );
}
