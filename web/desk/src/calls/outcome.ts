// What a call came to, in words: of a failed outgoing call, the reason.

import type { DialFailure, Http } from "tandem-client";

import { keyOf, type Key } from "../text";

export function outcomeKey(call: { outcome: string; direction?: string | undefined; failure?: DialFailure | null | undefined; segments?: { kind: string }[] }): Key {
  if (call.failure) return keyOf("f", call.failure.reason);
  if (call.outcome === "left-in-flow") return "leftInFlow";
  if (call.outcome === "abandoned" && call.segments?.at(-1)?.kind === "ivr") return "leftInFlow";
  return call.outcome === "abandoned" && call.direction === "outbound" ? "o_cancelled" : keyOf("o", call.outcome);
}

/** Statuses that are usually about our account or caller ID, not about the person who was called. */
const PROVIDER_REFUSALS = [401, 402, 403, 407];

/** What to do about a failure whose cause may be the trunk. */
export function failureHint({ reason, sip_status }: DialFailure): Key | undefined {
  if (reason === "call-limit" || reason === "number-closed") return "fraudAsk";
  if (sip_status == null) return reason === "congestion" ? "trunkUnavailable" : undefined;
  return PROVIDER_REFUSALS.includes(sip_status) ? "providerRefused" : undefined;
}

/** What the provider sent, for whoever asks their support. */
export function failureCodes({ sip_status, q850_cause }: DialFailure): string {
  return [sip_status && `SIP ${sip_status}`, q850_cause && `Q.850 ${q850_cause}`].filter(Boolean).join(", ");
}

/** Whom a call was with: who called, or who was called from here. */
export const partyOf = (call: Http.CdrView): Http.Caller => ({ ...(call.direction === "outbound" ? { number: call.to } : call.from), ...(call.customer && { name: call.customer.name }) });
