// The sentence about a consultation, for each of those who are in the call.

import type { OwnView } from "tandem-client";

import type { Key } from "../text";

/** `who` is the id or number for the text's `{who}`. */
export function consultationText({ part, actions, customer, consultation }: OwnView): { text: Key; who: string } {
  const { by, to = "", answered, aside } = consultation ?? {};
  if (part === "consulted") return { text: aside ? "asksAbout" : "askerIsBack", who: by ?? "" };
  if (!actions.includes("reconnect")) return { text: "consultsAnother", who: by ?? "" };
  if (!answered) return { text: "calling", who: to };
  if (aside) return { text: customer === "on-hold" ? "consulting" : "consultingOnly", who: to };
  return { text: customer === "connected" ? "backWithCustomer" : "consultedWaits", who: to };
}
