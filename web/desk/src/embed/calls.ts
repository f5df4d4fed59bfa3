// Calls as the company's own pages see them: their values, their events, and the numbers that those pages dial. Pure.

import { type Call, customerOf, type Floor, ownCall } from "../floor";
import type { CallEvent, CallValues } from "./messages";

export interface Step {
  event: CallEvent;
  call: CallValues;
}

export function valuesOf(call: Call, agent: string): CallValues {
  const { id, direction, called, queue, variables } = call;
  const { number, name } = customerOf(call);
  return { id, direction, number, name: name ?? "", called, queue: queue ?? "", agent, variables };
}

/** How far the agent's call has come. Listening in is no call of their own. */
export function stepOf(floor: Floor): Step | undefined {
  const offered = floor.offer && floor.calls[floor.offer.call];
  const call = offered ?? ownCall(floor);
  if (!call || call.own?.supervision) return undefined;
  const event = offered ? "ringing" : call.own?.part === "waiting" ? "dialing" : "answered";
  return { event, call: valuesOf(call, floor.me) };
}

export function eventsBetween(before: Step | undefined, now: Step | undefined): Step[] {
  const isSame = before?.call.id === now?.call.id;
  const ended: Step[] = before && !isSame ? [{ event: "ended", call: before.call }] : [];
  return now && !(isSame && before?.event === now.event) ? [...ended, now] : ended;
}

/** What to dial for a `tel:` link (RFC 3966), a formatted number or an internal name. */
export function dialable(text: string): string | undefined {
  try {
    const plain = (/^tel:/i.test(text) ? decodeURIComponent(text.replace(/^tel:\/*|;.*/gi, "")) : text).trim();
    const digits = plain.replace(/^(\+\d+)\s*\(0\)/, "$1").replace(/[\s()./\p{Pd}]/gu, "");
    return /^\+?[\d*#]{1,64}$/.exec(digits)?.[0] ?? /^\w[\w.-]{0,63}$/.exec(plain)?.[0];
  } catch {
    return undefined;
  }
}

/** Fills a `[[call_page]]` address. A caller chooses some values, and none may change the address's structure. */
export function fillUrl(template: string, { variables, ...values }: CallValues): string {
  const known = new Map<string, string>(Object.entries(values));
  for (const [name, value] of Object.entries(variables)) known.set(`variables.${name}`, value);
  // Browsers resolve `..` even when it is percent-encoded.
  const encoded = (name: string): string => encodeURIComponent(known.get(name) ?? "").replace(/^\.\.?$/, "_");
  return template.replace(/\{([^{}]*)\}/g, (_, name: string) => encoded(name));
}
