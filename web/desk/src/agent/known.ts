// What is known of whom a call is with: the customer, and the latest calls with their notes.

import { useEffect } from "react";
import type { KnownCaller } from "tandem-client";

import type { Call } from "../floor";
import { useRead } from "../read";
import { Shown, useShown } from "../shown";

/** By call: the present one, and the one before, whose notes stay on the screen while the next rings. */
const callers = new Shown<[string, KnownCaller][]>([]);

export function learnCaller(call: string, known: KnownCaller): void {
  callers.set([[call, known], ...callers.get().filter(([id]) => id !== call).slice(0, 1)]);
}

export function useKnown(call: Call | undefined): [KnownCaller | undefined, (known: KnownCaller) => void] {
  return [useShown(callers).find(([id]) => id === call?.id)?.[1], (known) => call && learnCaller(call.id, known)];
}

/** The phone bar looks the caller up for all pages. Until the answer comes, what the offer has `told` counts. */
export function useCallerLookup(call: Call | undefined, told: KnownCaller | undefined): void {
  const id = call?.id;
  // The call can be served without.
  const known = useRead("GET /calls/{id}/customer", id ? { path: { id } } : undefined).answer ?? told;
  useEffect(() => void (id && known && learnCaller(id, known)), [known, id]);
}
