// Questions about orders that are asked again when the desk hears of a change, and what is typed until it is sent.

import { useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { useShown, wrong } from "../desk";
import { useKept } from "../kept";

export const ORDERS = "/api/v1/orders";

/** However much happens, a page asks once in this time. */
const CALM_MS = 700;
const RETRY_MS = 3_000;

/** What a path answers; asked again for changes of the order `about`, or of any. */
export function useAsked<T>(path: string | undefined, about?: number): { answer?: T; error?: string; again: () => void } {
  const desk = useDesk();
  const { connection, server } = useShown(desk.lights);
  const [known, setKnown] = useState<{ path: string; answer?: T; error?: string }>();
  const again = useRef(() => {});
  useEffect(() => {
    if (!path) return;
    let [latest, timer] = [0, undefined as ReturnType<typeof setTimeout> | undefined];
    async function ask(path: string) {
      const own = ++latest;
      timer = void clearTimeout(timer);
      try {
        const answer = await desk.api.ask<T>(path);
        if (own === latest) setKnown({ path, answer });
      } catch (error) {
        if (own !== latest) return;
        const passes = ["unavailable", "unknown"].includes(codeOf(error) ?? "");
        setKnown((known) => ({ ...(passes && known?.path === path ? known : {}), path, error: wrong(error) }));
        if (passes) timer ??= setTimeout(again.current, RETRY_MS);
      }
    }
    (again.current = () => void ask(path))();
    const stop = desk.changes.listen(() => {
      if (desk.changes.get().some((change) => about === undefined || change.about === about)) timer ??= setTimeout(again.current, CALM_MS);
    });
    return () => {
      latest = NaN;
      clearTimeout(timer);
      stop();
    };
  }, [desk, path, about, connection, server]);
  return { ...(known?.path === path ? known : {}), again: () => again.current() };
}

export const codeOf = (error: unknown) => (error as { body?: Http.ErrorBody }).body?.code;

/** Types and units, whose changes are those of no order. */
export const useSetup = () => useAsked<Http.OrderSetup>(`${ORDERS}/setup`, 0).answer;

/** Not `randomUUID`, which browsers have on pages of HTTPS only. */
export const newId = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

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
