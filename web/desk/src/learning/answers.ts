// Answers on their way to the cluster. Each is kept in the browser until a node has acknowledged it, so it outlives a
// lost connection and a closed window, and is numbered by the cluster's clock, so the later of two windows wins.

import { useEffect, useMemo, useReducer } from "react";
import type { Http } from "tandem-client";

import { codeOf } from "../api";
import { useDesk } from "../context";

/** How often a text is sent while it is typed, and how soon what was not acknowledged is sent again. */
const PAUSE_MS = 1_000;

/** So near the end nothing waits. */
const LAST_MS = 5_000;

export interface Answers {
  /** The latest that is known, here or at the node. */
  at: (place: number) => Http.SittingAnswer;
  give: (place: number, answer: Omit<Http.SittingAnswer, "order">) => void;
  /** Sends what waits, and fails if no node takes it. */
  send: () => Promise<void>;
  unsent: number;
  /** Whether no node answers. */
  isStuck: boolean;
  /** Why an answer will never be taken. */
  refusal: unknown;
}

export function useAnswers({ sitting, questions }: Http.SittingPaper): Answers {
  const { api, floor } = useDesk();
  const [, changed] = useReducer((count: number) => count + 1, 0);
  const own = useMemo(() => {
    const key = (place: number) => `tandem.unsent.${sitting.number}.${sitting.started}.${place}`;
    const kept = (place: number) => JSON.parse(localStorage.getItem(key(place)) ?? "null") as Http.SittingAnswer | null;
    const given = new Map(questions.flatMap((_, place) => (kept(place) ? [[place, kept(place)!] as const] : [])));
    const state = { given, unsent: new Set(given.keys()), isStuck: false, refusal: undefined as unknown };
    let [timer, sending] = [undefined as ReturnType<typeof setTimeout> | undefined, undefined as Promise<void> | undefined];

    async function sendAll() {
      for (const place of state.unsent) {
        const answer = given.get(place)!;
        try {
          // Quiet, because its `order` makes it safe to repeat, and this loop repeats it.
          await api.call("POST /learning", { json: { do: "answer", sitting: sitting.number, place, answer } }, { isQuiet: true });
        } catch (error) {
          if (!["wrong-state", "bad-request", "not-found", "conflict"].includes(codeOf(error) ?? "")) throw error;
          state.refusal = error;
          if (given.get(place) === answer) given.delete(place);
        }
        state.unsent.delete(place);
        // What was given meanwhile has its turn behind the others.
        if (given.has(place) && given.get(place) !== answer) state.unsent.add(place);
        if (kept(place)?.order === answer.order) localStorage.removeItem(key(place));
        if (state.unsent.has(place) && given.get(place)?.text) await new Promise((then) => setTimeout(then, pause()));
      }
    }
    function send(): Promise<void> {
      timer = void clearTimeout(timer);
      return (sending ??= sendAll()
        .then(() => void (state.isStuck = false), (error: unknown) => {
          state.isStuck = true;
          if (api.person?.agent === sitting.person) soon(PAUSE_MS);
          throw error;
        })
        .finally(() => ((sending = undefined), changed())));
    }
    const now = () => Math.round(Date.now() + floor.get().clockOff);
    const pause = () => (sitting.ends - now() > LAST_MS ? PAUSE_MS : 0);
    const soon = (ms: number) => void (timer ??= setTimeout(() => void send().catch(() => undefined), ms));
    function give(place: number, after: number, said: Omit<Http.SittingAnswer, "order">) {
      const answer = { ...said, order: Math.max(now(), after + 1) };
      given.set(place, answer);
      state.unsent.add(place);
      localStorage.setItem(key(place), JSON.stringify(answer));
      soon(said.text ? pause() : 0);
      changed();
    }
    return { state, send, soon, give };
  }, [sitting.number]);
  useEffect(() => own.soon(0), [own]);

  function at(place: number) {
    const [here, there] = [own.state.given.get(place), questions[place]!.answer];
    return here && here.order > there.order ? here : there;
  }
  const { unsent, isStuck, refusal } = own.state;
  return { at, give: (place, said) => own.give(place, at(place).order, said), send: own.send, unsent: unsent.size, isStuck, refusal };
}
