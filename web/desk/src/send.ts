// Writing to the API, so that a request whose answer was lost is done once, however often it is repeated.

import { useRef } from "react";

import { useDesk } from "./context";
import { codeOf, newId } from "./orders/asking";
import { refresh } from "./query";

export type Send = <T>(method: string, path: string, json?: unknown) => Promise<T>;

/** Sends a change to a path below `base`, and fetches again what the screen shows from there. */
export function useSendTo(base: string): Send {
  const { api } = useDesk();
  const unanswered = useRef<{ request: string; id: string }>(undefined);
  return async <T>(method: string, path: string, json?: unknown): Promise<T> => {
    const request = JSON.stringify([method, path, json]);
    if (unanswered.current?.request !== request) unanswered.current = { request, id: newId() };
    try {
      const answer = await api.ask<T>(`${base}${path && "/"}${path}?command=${unanswered.current.id}`, {
        method,
        json,
      });
      unanswered.current = undefined;
      void refresh(base);
      return answer;
    } catch (error) {
      if (!["unavailable", "unknown"].includes(codeOf(error) ?? "unknown")) unanswered.current = undefined;
      throw error;
    }
  };
}
