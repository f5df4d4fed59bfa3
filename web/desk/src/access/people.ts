// Everybody who has a login, for lists to choose from.

import { useEffect } from "react";

import { usePages } from "../paging";

export interface People {
  options: { value: string; label: string }[];
  labelOf: (login: string) => string;
}

export function usePeople(): People {
  const {
    items = [],
    more,
    isFetching,
    error,
  } = usePages<{ id: string; name?: string }>("/api/v1/configuration/people?limit=1000");
  useEffect(() => {
    if (!isFetching && !error) more?.();
  });
  const labels = new Map(items.map(({ id, name }) => [id, name && name !== id ? `${name} (${id})` : id]));
  return {
    options: [...labels].map(([value, label]) => ({ value, label })),
    labelOf: (login) => labels.get(login) ?? login,
  };
}
