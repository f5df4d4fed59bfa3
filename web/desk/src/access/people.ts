// Everybody who has a login, for lists to choose from.

import { useEffect } from "react";

import type { Choice } from "../admin/entries";
import { usePagedRead } from "../read";

export function usePeople(): Choice[] {
  const { items = [], more, isFetching, error } = usePagedRead("GET /configuration/people", { query: { limit: 1000 } });
  useEffect(() => {
    if (!isFetching && !error) more?.();
  });
  const all = items.map(({ id, name }) => ({ value: id, label: name || id }));
  const counts = new Map<string, number>();
  for (const { label } of all) counts.set(label, (counts.get(label) ?? 0) + 1);
  // Only namesakes need more than their name.
  return all.map(({ value, label }) => ({ value, label: counts.get(label) === 1 ? label : `${label} (${value})` }));
}
