// The API by its routes, such as "PUT /webhooks/{id}". Parameters, bodies and answers get their types from the route.

import type { Http } from "tandem-client";

import { type Api, Refused } from "./api";
import { useDesk } from "./context";
import { newId } from "./plain-http";
import { type Fetched, type Refresh, useGet } from "./query";

export type Route = keyof Http.Routes;
export type Takes<R extends Route> = Http.Routes[R]["takes"];
export type Gives<R extends Route> = Http.Routes[R]["gives"];
export type Call = <R extends Route>(route: R, input: Takes<R>, timeoutMs?: number) => Promise<Gives<R>>;

interface Input {
  path?: Record<string, unknown>;
  query?: Record<string, unknown>;
  json?: unknown;
  body?: Blob;
}

export function urlOf<R extends Route>(route: R, input: Takes<R>): string {
  const { path = {}, query = {} } = input as Input;
  const pattern = route.slice(route.indexOf("/"));
  const filled = pattern.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(String(path[name])));
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== null);
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return `/api/v1${filled}${search && `?${search}`}`;
}

/** The last change at each address whose outcome is unknown. If it is sent again, it keeps its idempotency key. */
const unanswered = new Map<string, { content: unknown; key: string }>();

export function callsOf(api: Pick<Api, "ask">): Call {
  return async (route, input, timeoutMs) => {
    const { json, body } = input as Input;
    const [method, url] = [route.slice(0, route.indexOf(" ")), urlOf(route, input)];
    const request = { method, json, ...(body ? { body } : {}), ...(timeoutMs ? { within: timeoutMs } : {}) };
    if (method === "GET") return api.ask(url, request);
    const content = body ?? JSON.stringify([method, json]);
    const earlier = unanswered.get(url);
    const key = earlier?.content === content ? earlier.key : newId();
    unanswered.delete(url);
    try {
      return await api.ask(url, { ...request, idempotencyKey: key });
    } catch (error) {
      const isAnswered = error instanceof Refused && !["unavailable", "unknown"].includes(error.body.code);
      if (!isAnswered) unanswered.set(url, { content, key });
      throw error;
    }
  };
}

export function useCall(): Call {
  return callsOf(useDesk().api);
}

/** Reads a route, and follows it like `useGet`. Without an input, nothing is fetched. */
export function useRoute<R extends Route & `GET ${string}`>(
  route: R,
  input: Takes<R> | undefined,
  options?: Refresh,
): Fetched<Gives<R>> {
  return useGet(input && urlOf(route, input), options);
}
