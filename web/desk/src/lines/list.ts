// Lists that a page keeps up to date by asking again.

import { useGet } from "../query";
import type { Page } from "../records";

const EVERY_MS = 2_000;

export interface List<T> {
  /** Undefined until the first answer. */
  items: T[] | undefined;
  /** The last request failed, so the items may be out of date. */
  isStale: boolean;
  refresh: () => void;
}

/** Asks again and again while the component is shown. */
export function useList<T>(path: string, everyMs = EVERY_MS): List<T> {
  const { answer, error, again } = useGet<Page<T>>(path, { everyMs });
  return { items: answer?.items, isStale: error !== undefined, refresh: again };
}
