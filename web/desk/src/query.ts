// Reading from the API. Every page reads through `useGet`, which fetches again when the desk hears of a change.

import { keepPreviousData, QueryClient, useQuery } from "@tanstack/react-query";
import { useEffect, useRef } from "react";
import type { Change } from "tandem-client";

import { Refused } from "./api";
import { useDesk } from "./context";
import { useShown, wrong } from "./desk";

/** However many changes arrive, a path is fetched once in this time. */
const THROTTLE_MS = 700;
const RETRY_MS = 3_000;

/** Nothing is cached once no page shows it: an erased customer must not return with Back. */
export const queries: QueryClient = new QueryClient({
  defaultOptions: {
    // The access log records searches, so they are not repeated when a tab gets the focus.
    queries: { gcTime: 0, retry: false, networkMode: "always", refetchOnWindowFocus: false },
  },
});

export interface Refresh {
  /** Fetch again after a change for which this is true. */
  after?: (change: Change) => boolean;
  throttleMs?: number | undefined;
  /** Also fetch at this interval while the page is visible. */
  everyMs?: number | undefined;
  /** Show the previous path's answer until the new one arrives, as a table does while it is filtered. */
  keepsPrevious?: boolean;
}

export interface Fetched<T> {
  answer?: T;
  /** Why the last attempt failed, in the page's language. */
  error?: string;
  isFetching: boolean;
  again: () => void;
}

function isTemporary(error: unknown): boolean {
  return error instanceof Refused && ["unavailable", "unknown"].includes(error.body.code);
}

/** Fetches again everything on the screen whose path begins with this, for example after saving. */
export function refresh(prefix: string): Promise<void> {
  return queries.invalidateQueries({ predicate: ({ queryKey }) => String(queryKey[0]).startsWith(prefix) });
}

/** The answer to `GET path`. Without a path, nothing is fetched. */
export function useGet<T>(path: string | undefined, options: Refresh = {}): Fetched<T> {
  const desk = useDesk();
  const { data, error, isFetching, refetch } = useQuery<T>({
    queryKey: [path],
    queryFn: () => desk.api.ask<T>(path ?? ""),
    enabled: path !== undefined,
    refetchInterval: ({ state }) => (isTemporary(state.error) ? RETRY_MS : (options.everyMs ?? false)),
    ...(options.keepsPrevious ? { placeholderData: keepPreviousData } : {}),
  });
  useChanges(path, options);
  return {
    // While no node answers, the last answer stays on the screen beside the error.
    ...(data === undefined || (error && !isTemporary(error)) ? {} : { answer: data }),
    ...(error ? { error: wrong(error) } : {}),
    isFetching,
    again: () => void (path !== undefined && refetch()),
  };
}

/** Fetches a path again after its changes, and after a new connection, before which changes were missed. */
function useChanges(path: string | undefined, { after, throttleMs = THROTTLE_MS }: Refresh): void {
  const desk = useDesk();
  const { connection, server } = useShown(desk.lights);
  const link = `${connection} ${server}`;
  const lastLink = useRef(link);
  const matters = useRef(after);
  matters.current = after;

  useEffect(() => {
    if (path === undefined) return;
    const filter = { queryKey: [path], exact: true };
    let timer: ReturnType<typeof setTimeout> | undefined;
    let fetchedAt = performance.now();
    async function fetchAgain(): Promise<void> {
      // A running request may be older than the change. It is not cancelled, or a slow line would never show anything.
      if (queries.isFetching(filter)) await queries.refetchQueries(filter, { cancelRefetch: false });
      timer = undefined;
      fetchedAt = performance.now();
      await queries.refetchQueries(filter, { cancelRefetch: false });
    }
    if (lastLink.current !== link) void queries.refetchQueries(filter);
    lastLink.current = link;
    const stop = desk.changes.listen(() => {
      if (!desk.changes.get().some((change) => matters.current?.(change))) return;
      timer ??= setTimeout(fetchAgain, fetchedAt + throttleMs - performance.now());
    });
    return () => {
      clearTimeout(timer);
      stop();
    };
  }, [desk, path, link, throttleMs]);
}
