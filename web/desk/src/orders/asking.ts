// Questions about orders and other subjects that are asked again when the desk hears of a change, and what is typed until it is sent.

import { useState } from "react";
import type { Change, Http } from "tandem-client";

import { useModule } from "../branding";
import { useDesk } from "../context";
import { useKept } from "../kept";
import { useGet } from "../query";
import { newId } from "../plain-http";

export const ORDERS = "/api/v1/orders";

/** When a question is asked again. */
export interface Again {
  /** For these changes. The function stays the same for as long as the path does. */
  after?: (change: Change) => boolean;
  calmMs?: number;
  /** Also without news, while the page is looked at. */
  everyMs?: number;
}

const isOfOrders = ({ subject }: Change) => subject === "orders";

/** What a path answers; asked again for changes of the thing `about`, or of any: the first time at once. */
export function useAsked<T>(path: string | undefined, about?: number, { after = isOfOrders, calmMs, everyMs }: Again = {}): { answer?: T; error?: string; again: () => void } {
  return useGet<T>(path, { after: (change) => after(change) && (about === undefined || change.about === about), throttleMs: calmMs, everyMs });
}

export const codeOf = (error: unknown) => (error as { body?: Http.ErrorBody } | undefined)?.body?.code;

/** Types and units, whose changes are those of no order. */
export const useSetup = () => useAsked<Http.OrderSetup>(useModule("orders") ? `${ORDERS}/setup` : undefined, 0).answer;

export { newId };

/** A form's values, kept over a reload until they are sent or thrown away. */
export function useDraft<T>(name: string): [T | undefined, (draft: T | undefined) => void] {
  const [text, keep] = useKept(`${useDesk().person.agent}.${name}`);
  return [text ? (JSON.parse(text) as T) : undefined, (draft) => keep(draft ? JSON.stringify(draft) : "")];
}

/** Does one thing at a time, and knows what went wrong with the last. */
export function useWork(): { isBusy: boolean; error: unknown; does: (work: () => Promise<unknown>) => void } {
  const [state, setState] = useState<{ isBusy: boolean; error: unknown }>({ isBusy: false, error: undefined });
  const end = (error?: unknown) => setState({ isBusy: false, error });
  return {
    ...state,
    does(work) {
      if (state.isBusy) return;
      setState({ isBusy: true, error: undefined });
      work().then(() => end(), end);
    },
  };
}
