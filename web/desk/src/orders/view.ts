// A view of the table of work orders: the filters in the page's address, and the API query that they stand for.

import type { Http } from "tandem-client";

import type { Filters } from "../address";
import type { Takes } from "../routes";

export type Query = NonNullable<Takes<"GET /orders">["query"]>;

export const TRAY_NAMES: Http.Tray[] = ["inbox", "due", "back", "open", "all"];
export const STATE_NAMES: Http.OrderState[] = [
  "new",
  "approval",
  "unassigned",
  "assigned",
  "working",
  "replied",
  "callback",
  "split",
  "closed",
];
export const PAGE_SIZES: number[] = [50, 100, 500];
const SORTS: Http.OrderSort[] = ["number", "due", "type", "unit", "state"];

/** The filters that narrow a list. */
export const NARROWING: string[] = ["q", "type", "unit", "state", "major", "created", "from", "to"];
const SAVED: string[] = ["tray", ...NARROWING, "sort", "descending", "rows"];

export interface View {
  tray: Http.Tray;
  /** Missing for a search that is ordered by relevance. */
  sort: Http.OrderSort | undefined;
  isDescending: boolean;
  page: number;
  pageSize: number;
  /** The parameters for counting, which the API does not do for a search. */
  narrowing: Query;
  /** The parameters for all pages. */
  query: Query;
}

/** Local midnight, some days after a date. */
function midnight(date: Date, days: number): number {
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + days).getTime();
}

/** `created` is a number of days including today, so a saved view moves with time, or `dates` with `from` and `to`. */
function createdWithin({ created, from, to }: Filters, now: Date): { from: number; to: number } {
  if (created !== "dates") return { from: midnight(now, 1 - Number(created)), to: Number.NaN };
  return { from: midnight(new Date(`${from}T00:00`), 0), to: midnight(new Date(`${to}T00:00`), 1) };
}

function parameters(values: Record<string, string | number | boolean | undefined>): Query {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value));
}

export function viewOf(filters: Filters, now: Date = new Date()): View {
  const { q, type, unit, state, major } = filters;
  const tray = TRAY_NAMES.find((name) => name === filters["tray"]) ?? (q ? "all" : "inbox");
  const chosen = SORTS.find((name) => name === filters["sort"]);
  const usual = tray === "all" ? "number" : "due";
  const sort = chosen ?? (q ? undefined : usual);
  const isDescending = chosen ? filters["descending"] === "true" : sort === "number";
  const narrowing = { type, unit, state, major, ...createdWithin(filters, now) };
  return {
    tray,
    sort,
    isDescending,
    page: sort ? Math.max(1, Number.parseInt(filters["page"] ?? "", 10) || 1) : 1,
    pageSize: PAGE_SIZES.find((size) => String(size) === filters["rows"]) ?? 50,
    narrowing: parameters(narrowing),
    query: parameters({ tray, q, ...narrowing, sort, descending: isDescending }),
  };
}

/** Asks for one row more than the page has, which tells whether another page follows. */
export function pageQuery({ query, page, pageSize }: View): Query {
  return { ...query, ...parameters({ limit: pageSize + 1, offset: (page - 1) * pageSize }) };
}

/** What a saved view keeps of the address, in a fixed order so that two views can be compared. */
export function savedFilters(filters: Filters): Record<string, string> {
  const all: Filters = { ...filters, tray: viewOf(filters).tray };
  return Object.fromEntries(SAVED.flatMap((name) => (all[name] ? [[name, all[name]]] : [])));
}
