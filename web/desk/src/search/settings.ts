// For administrators, the search also finds settings. Their index is loaded with the first search.

import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";

import { useDesk, useText } from "../context";
import { IS_EMBEDDED } from "../embed/place";
import { isAtLeast } from "../rights";
import { useRoute } from "../routes";
import type { Group } from "./results";

export function useSettings(text: string, limit: number): { groups: Group[]; isLoading: boolean } {
  const { language } = useText();
  const enabled = isAtLeast(useDesk().person, "administrator", "system") && !IS_EMBEDDED;
  const { answer, isFetching } = useRoute("GET /configuration/objects", enabled ? {} : undefined);
  const { data: index, isLoading } = useQuery({
    queryKey: ["settings"],
    enabled,
    queryFn: () => import("../admin/find"),
  });
  const found = useMemo(
    () => (text.trim() ? index?.findSettings(language, answer?.kinds ?? {}, text, limit) : undefined),
    [index, language, answer, text, limit],
  );
  return {
    groups: found?.hits.length ? [{ kind: "setting", hits: found.hits, isCut: found.has_more }] : [],
    isLoading: isLoading || isFetching,
  };
}
