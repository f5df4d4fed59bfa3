// The API by its routes, such as "PUT /webhooks/{id}". Parameters, bodies and answers get their types from the route.

import type { Http } from "tandem-client";

export type Route = keyof Http.Routes;
export type Takes<R extends Route> = Http.Routes[R]["takes"];
export type Gives<R extends Route> = Http.Routes[R]["gives"];

export interface CallOptions {
  /** For an answer that takes longer than usual. */
  timeoutMs?: number | undefined;
  /** A write that changes no data on this screen, such as a typing indicator. It is sent once, refreshes no read and asks about no form. */
  isQuiet?: boolean;
  /** The request outlives the page. */
  keepalive?: boolean;
  /** A write that no unsaved form may hold up, such as stopping a dialler. */
  ignoresDrafts?: boolean;
  /** The name of the form that this write saves. */
  form?: string;
}

export type Call = <R extends Route>(route: R, input: Takes<R>, options?: CallOptions) => Promise<Gives<R>>;

/** These routes take a body, but store nothing. */
const COMPUTING = [
  "POST /campaigns/{campaign}/sources/preview",
  "POST /configuration/draft",
  "POST /configuration/preview",
  "POST /configuration/test",
  "POST /faxes/preview",
  "POST /flows/try",
  "POST /flows/try/chat",
  "POST /flows/try/dialogues",
  "POST /flows/try/query",
  "POST /flows/try/speech",
  "POST /inbox/rule-trials",
  "POST /knowledge/documents",
  "POST /orders/suggestions",
  "POST /quality/trials",
  "POST /reports/contacts",
  "POST /reports/run",
  "POST /route",
] as const satisfies Route[];

/** These store nothing with `dry_run`. */
type DryRunRoute = "POST /campaigns/{campaign}/lead-changes" | "POST /campaigns/{campaign}/lists/{list}/removal";

export type ReadRoute = (Route & `GET ${string}`) | DryRunRoute | (typeof COMPUTING)[number];

/** The input of any route. */
export interface Input {
  path?: Record<string, unknown>;
  query?: Record<string, unknown>;
  json?: unknown;
  body?: Blob;
}

export function isRead(route: Route, { query }: Input): boolean {
  return (
    route.startsWith("GET ") ||
    COMPUTING.some((one) => one === route) ||
    query?.["preview"] === true ||
    query?.["dry_run"] === true
  );
}

export function methodOf(route: Route): string {
  return route.slice(0, route.indexOf(" "));
}

/** The path below `/api/v1`, without the query. */
export function pathOf(route: Route, { path = {} }: Input): string {
  const pattern = route.slice(route.indexOf("/"));
  return pattern.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(String(path[name])));
}

export function urlOf<R extends Route>(route: R, input: Takes<R>): string {
  const { query = {} } = input as Input;
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== null);
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return `/api/v1${pathOf(route, input as Input)}${search && `?${search}`}`;
}
