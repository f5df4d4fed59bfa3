// Reading from the API. The route gives the types, and `freshness.ts` keeps each answer current.

import { keepPreviousData, useInfiniteQuery, useQuery } from "@tanstack/react-query";

import { useDesk } from "./context";
import { wrong } from "./desk";
import type { Followed } from "./freshness";
import { isTemporary } from "./refused";
import { type Gives, type Input, type ReadRoute, type Takes, urlOf } from "./routes";

const RETRY_MS = 3_000;
/** How often a list without its archived calls is read again. */
const ARCHIVE_RETRY_MS = 15_000;

export interface ReadOptions {
  /** Also read at this interval while the page is visible, for what changes without a write. */
  everyMs?: number | undefined;
  /** The shortest time between two reads after changes. */
  throttleMs?: number | undefined;
  /** Show the previous input's answer until the new one arrives, as a table does while it is filtered. */
  keepsPrevious?: boolean;
  timeoutMs?: number | undefined;
  /** Do not read again after changes. */
  isFrozen?: boolean;
}

export interface Read<T> {
  answer?: T;
  /** Why the last attempt failed, in the page's language. */
  error?: string;
  /** The same as it was thrown. */
  failure?: unknown;
  isFetching: boolean;
  again: () => void;
}

interface Page {
  items: unknown[];
  next?: string | number | null;
  older_missing?: boolean;
}

type PagedRoute = { [R in ReadRoute]: Gives<R> extends Page ? R : never }[ReadRoute];
export type ItemOf<R extends ReadRoute> = Gives<R> extends { items: (infer T)[] } ? T : never;

export interface Paged<T> {
  items: T[] | undefined;
  error: string | undefined;
  isFetching: boolean;
  /** Archived calls belong in the list, and cannot be read now. */
  isOlderMissing: boolean;
  /** Loads the next page, if there is one. */
  more: (() => void) | undefined;
}

function queryOf<R extends ReadRoute>(route: R, input: Takes<R> | undefined, { isFrozen, throttleMs }: ReadOptions) {
  const { path = {}, json } = (input ?? {}) as Input;
  const [item] = Object.values(path);
  const meta: Followed = { route, throttleMs, item: typeof item === "number" ? item : undefined };
  const queryKey = [input && urlOf(route, input), json, isFrozen ?? false];
  return { queryKey, enabled: input !== undefined, ...(isFrozen ? {} : { meta }) };
}

/** The answer of a route. Without an input, nothing is read. */
export function useRead<R extends ReadRoute>(
  route: R,
  input: Takes<R> | undefined,
  options: ReadOptions = {},
): Read<Gives<R>> {
  const { api } = useDesk();
  const { data, error, isFetching, refetch } = useQuery<unknown>({
    ...queryOf(route, input, options),
    queryFn: () => api.call(route, input as Takes<R>, { timeoutMs: options.timeoutMs }),
    refetchInterval: ({ state }) => (isTemporary(state.error) ? RETRY_MS : (options.everyMs ?? false)),
    ...(options.keepsPrevious && input ? { placeholderData: keepPreviousData } : {}),
  });
  return {
    // While no node answers, the last answer stays on the screen beside the error.
    ...(data === undefined || (error && !isTemporary(error)) ? {} : { answer: data as Gives<R> }),
    ...(error ? { error: wrong(error), failure: error } : {}),
    isFetching,
    again: () => void (input && refetch()),
  };
}

function lacksOlder(data: { pages: Page[] } | undefined): boolean {
  return data?.pages.some((page) => page.older_missing) ?? false;
}

/** A list that grows with "Show more". Without an input, nothing is read. */
export function usePagedRead<R extends PagedRoute>(
  route: R,
  input: Takes<R> | undefined,
  options: ReadOptions = {},
): Paged<ItemOf<R>> {
  const { api } = useDesk();
  const query = queryOf(route, input, options);
  const { data, error, isFetching, hasNextPage, fetchNextPage } = useInfiniteQuery({
    ...query,
    queryKey: [...query.queryKey, "pages"],
    queryFn: async ({ pageParam: after }) => {
      const page = { ...input, query: { ...(input as Input).query, after } } as unknown as Takes<R>;
      return (await api.call(route, page, { timeoutMs: options.timeoutMs })) as Page;
    },
    initialPageParam: null as Page["next"],
    getNextPageParam: (page) => page.next,
    placeholderData: keepPreviousData,
    refetchInterval: ({ state }) =>
      isTemporary(state.error) ? RETRY_MS : (options.everyMs ?? (lacksOlder(state.data) && ARCHIVE_RETRY_MS)),
  });
  return {
    items: input && (data?.pages.flatMap((page) => page.items) as ItemOf<R>[] | undefined),
    error: error ? wrong(error) : undefined,
    isFetching,
    isOlderMissing: lacksOlder(data),
    more: input && hasNextPage ? () => void fetchNextPage() : undefined,
  };
}
