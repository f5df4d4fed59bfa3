// Lists to choose a colleague or an internal number from. A long list is searched at the node.

import { useEffect, useState } from "react";

import { useText } from "./context";
import type { Colleague } from "./house";
import { useNames } from "./names";
import { type ItemOf, useRead } from "./read";
import { useAfterPause } from "./typing";

/** A shorter list is complete, and is filtered in the page. */
const ROWS = 50;

/** Typing is over for a moment. */
const PAUSE_MS = 150;

interface Search<T> {
  /** It may have more than what fits the text. */
  items: T[];
  isCut: boolean;
  error: string | undefined;
  again: () => void;
}

/** What a route has for a text that is being typed. Without a filter, nothing is read. */
export function useSearch<R extends "GET /team" | "GET /numbers">(
  route: R,
  typed: string,
  filter: { signed_in?: true } | undefined,
): Search<ItemOf<R>> {
  const text = useAfterPause(typed.trim(), PAUSE_MS);
  const query = filter && { ...filter, limit: ROWS };
  const first = useRead<"GET /team" | "GET /numbers">(route, query && { query });
  const searches = text !== "" && (first.answer?.items.length ?? 0) >= ROWS;
  const input = searches ? { query: { ...query, q: text } } : undefined;
  const found = useRead<"GET /team" | "GET /numbers">(route, input, { keepsPrevious: true });
  const items = ((found.answer ?? first.answer)?.items ?? []) as ItemOf<R>[];
  return { items, isCut: items.length >= ROWS, error: first.error ?? found.error, again: first.again };
}

interface Choice {
  /** They keep their names when the list does not have them. */
  chosen: (string | null | undefined)[];
  /** Nothing is fetched while this is false. */
  isShown?: boolean;
  signedIn?: boolean;
  except?: string | null | undefined;
  label?: (colleague: Colleague) => string;
}

export interface ColleagueChoice {
  showSearch: { optionFilterProp: "label"; onSearch: (text: string) => void };
  options: { value: string; label: string; disabled?: boolean }[];
}

/** The properties of a `Select` of colleagues. */
export function useColleagues({ chosen, isShown = true, signedIn, except, label }: Choice): ColleagueChoice {
  const { t } = useText();
  const name = useNames();
  const [typed, onSearch] = useState("");
  const choice = chosen.join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: A choice empties the box, and `Select` does not report that.
  useEffect(() => onSearch(""), [choice]);
  const filter = signedIn ? { signed_in: signedIn } : {};
  const { items, isCut, error } = useSearch("GET /team", typed, isShown ? filter : undefined);
  const listed = items.filter(({ agent, state }) => agent !== except && !(signedIn && state === "logged-out"));
  const missing = chosen.flatMap((id) => (id && !listed.some(({ agent }) => agent === id) ? [id] : []));
  const note = error ?? (isCut && t("typeToFindMore"));
  return {
    showSearch: { optionFilterProp: "label", onSearch },
    options: [
      ...listed.map((one) => ({ value: one.agent, label: label?.(one) ?? one.name })),
      ...missing.map((value) => ({ value, label: name("person", value) })),
      // No id has a space.
      ...(note ? [{ value: " ", label: note, disabled: true }] : []),
    ],
  };
}
