// What is known of whom a call is with: the customer, and the latest calls with their notes.

import { useEffect, useState } from "react";
import type { KnownCaller } from "tandem-client";

import { useDesk } from "../context";
import { customerOf, type Call } from "../floor";

export function useKnown(call: Call | undefined, told: KnownCaller | undefined): [KnownCaller | undefined, (known: KnownCaller) => void] {
  const { api } = useDesk();
  const [found, setFound] = useState<{ number: string; known: KnownCaller }>();
  const number = call ? customerOf(call).number : "";

  useEffect(() => {
    if (told) return setFound({ number, known: told });
    if (!number || number === "anonymous" || found?.number === number) return;
    let isShown = true;
    api.ask<KnownCaller>(`/api/v1/callers/${encodeURIComponent(number)}`).then(
      (known) => isShown && setFound({ number, known }),
      () => undefined, // The call can be served without.
    );
    return () => {
      isShown = false;
    };
  }, [api, told, number]);

  return [found?.number === number ? found.known : undefined, (known) => setFound({ number, known })];
}
