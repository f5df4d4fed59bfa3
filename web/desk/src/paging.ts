// Lists that the API gives in pages, and that grow with "Show more".

import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";

import { useDesk } from "./context";
import { wrong } from "./desk";
import type { Page } from "./records";

export interface Paged<T> {
  items: T[] | undefined;
  error: string | undefined;
  isFetching: boolean;
  /** Loads the next page, if there is one. */
  more: (() => void) | undefined;
}

function pagePath(path: string, after: string): string {
  return after ? `${path}${path.includes("?") ? "&" : "?"}after=${encodeURIComponent(after)}` : path;
}

/** The pages of `GET path` that were asked for. `refresh` fetches them again. Without a path, nothing is fetched. */
export function usePages<T>(path: string | undefined, everyMs?: number): Paged<T> {
  const { api } = useDesk();
  const { data, error, isFetching, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: [path, "pages"],
    queryFn: ({ pageParam }) => api.ask<Page<T>>(pagePath(path ?? "", pageParam)),
    initialPageParam: "",
    getNextPageParam: (page) => page.next,
    enabled: path !== undefined,
    placeholderData: keepPreviousData,
    refetchInterval: everyMs ?? false,
  });
  return {
    items: path === undefined ? undefined : data?.pages.flatMap((page) => page.items),
    error: error ? wrong(error) : undefined,
    isFetching,
    more: path !== undefined && hasNextPage ? () => void fetchNextPage() : undefined,
  };
}
