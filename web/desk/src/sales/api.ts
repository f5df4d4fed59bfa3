// The paths of sales, and how its pages write to them.

import { useRef } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { codeOf, newId } from "../orders/asking";
import { type Fetched, refresh, useGet } from "../query";

export const SALES = "/api/v1/sales";

export function useCatalogue(): Fetched<Http.ProductCatalogue> {
  return useGet<Http.ProductCatalogue>(`${SALES}/products`);
}

export type Send = <T>(method: string, path: string, json?: unknown) => Promise<T>;

/** Sends a change and refreshes the sales pages. A request whose answer was lost is done once, however often it is repeated. */
export function useSend(): Send {
  const { api } = useDesk();
  const unanswered = useRef<{ request: string; id: string }>(undefined);
  return async <T>(method: string, path: string, json?: unknown): Promise<T> => {
    const request = JSON.stringify([method, path, json]);
    if (unanswered.current?.request !== request) unanswered.current = { request, id: newId() };
    try {
      const answer = await api.ask<T>(`${SALES}/${path}?command=${unanswered.current.id}`, { method, json });
      unanswered.current = undefined;
      void refresh(SALES);
      return answer;
    } catch (error) {
      if (!["unavailable", "unknown"].includes(codeOf(error) ?? "unknown")) unanswered.current = undefined;
      throw error;
    }
  };
}
