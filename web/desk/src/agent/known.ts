// What is known of whom a call is with: the customer, and the latest calls with their notes.

import { useEffect } from "react";
import type { KnownCaller } from "tandem-client";

import { useDesk } from "../context";
import { callCustomerPath } from "../customers/links";
import type { Call } from "../floor";
import { Shown, useShown } from "../shown";

/** By call: the present one, and the one before, whose notes stay on the screen while the next rings. */
const callers = new Shown<[string, KnownCaller][]>([]);

export function learnCaller(call: string, known: KnownCaller): void {
  callers.set([[call, known], ...callers.get().filter(([id]) => id !== call).slice(0, 1)]);
}

export function useKnown(call: Call | undefined): [KnownCaller | undefined, (known: KnownCaller) => void] {
  return [useShown(callers).find(([id]) => id === call?.id)?.[1], (known) => call && learnCaller(call.id, known)];
}

/** The phone bar looks the caller up for all pages, unless the offer has `told` who it is. */
export function useCallerLookup(call: Call | undefined, told: KnownCaller | undefined): void {
  const { api } = useDesk();
  const id = call?.id;

  useEffect(() => {
    // A call that comes back may have been linked to somebody else meanwhile.
    if (id && told) return learnCaller(id, told);
    if (!id || callers.get().some(([known]) => known === id)) return;
    api.ask<KnownCaller>(callCustomerPath(id)).then(
      (known) => learnCaller(id, known),
      () => undefined, // The call can be served without.
    );
  }, [api, told, id]);
}
