// The page's address holds what is shown, so that a reload, Back and a link keep the view: `#/orders/1001?state=new`.

import { useEffect, useRef } from "react";
import { type NavigateOptions, type Path, parsePath, useLocation, useNavigate, useSearchParams } from "react-router";

/** The parts of the path after the page's name: `["1001"]` for `#/orders/1001`. */
export function usePathParts(): string[] {
  return useLocation().pathname.split("/").slice(2).filter(Boolean).map(decoded);
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function address(): Partial<Path> {
  return parsePath(location.hash.slice(1));
}

/** Returns a function that says whether the person is still at the path that is shown now. */
export function rememberPath(): () => boolean {
  const { pathname } = address();
  return () => address().pathname === pathname;
}

export type Filters = Record<string, string | undefined>;

/**
 * The filters in the address, and a function that changes some of them. An empty value removes a filter.
 * Each change is a step for Back, unless it has `replace`, as typing should. One that comes after the person has left does nothing.
 */
export function useFilters(): [Filters, (changes: Filters, options?: { replace?: boolean }) => void] {
  const [params, setParams] = useSearchParams();
  const isStillHere = rememberPath();
  function change(changes: Filters, options: { replace?: boolean } = {}): void {
    if (!isStillHere()) return;
    const entries = Object.entries({ ...Object.fromEntries(new URLSearchParams(address().search)), ...changes });
    setParams(
      entries.filter((entry): entry is [string, string] => Boolean(entry[1])),
      options,
    );
  }
  return [Object.fromEntries(params), change];
}

/** Goes to a path, unless the person has left meanwhile: a slow save must not pull them away from another page. */
export function useNavigateIfShown(): (path: string, options?: NavigateOptions) => void {
  const navigate = useNavigate();
  const isShown = useRef(false);
  useEffect(() => {
    isShown.current = true;
    return () => {
      isShown.current = false;
    };
  }, []);
  return (path, options) => void (isShown.current && navigate(path, options));
}

/** Links to the things that have a page. */
export const linkTo = {
  customer: (id: number | string): string => `#/customers/${encodeURIComponent(id)}`,
  call: (id: string): string => `#/calls/${encodeURIComponent(id)}`,
  campaign: (number: number | string): string => `#/campaigns/${number}`,
  conversation: (number: number | string): string => `#/inbox/${number}`,
  inspected: (kind: string, id: string): string => `#/quality/${kind}/${encodeURIComponent(id)}`,
  review: (number: number | string): string => `#/quality/review/${number}`,
  order: (number: number | string): string => `#/orders/${number}`,
  article: (number: number | string): string => `#/knowledge/${number}`,
};
