// For administrators, the search also finds settings. Their index is loaded with the first search.

import { useEffect, useMemo, useState } from "react";

import { useDesk, useText } from "../context";
import { IS_EMBEDDED } from "../embed/place";
import { useRead } from "../read";
import { isAtLeast } from "../rights";
import type { Group } from "./results";

export function useSettings(text: string, limit: number): { groups: Group[]; isLoading: boolean } {
  const { language } = useText();
  const enabled = isAtLeast(useDesk().person, "administrator", "system") && !IS_EMBEDDED;
  const { answer, error } = useRead("GET /configuration/objects", enabled ? {} : undefined);
  // It is null if it cannot be loaded. The other results are still shown.
  const [index, setIndex] = useState<typeof import("../admin/find") | null>();
  useEffect(() => {
    if (enabled) import("../admin/find").then(setIndex, () => setIndex(null));
  }, [enabled]);
  const found = useMemo(
    () => (text.trim() ? index?.findSettings(language, answer?.kinds ?? {}, text, limit) : undefined),
    [index, language, answer, text, limit],
  );
  return {
    groups: found?.hits.length ? [{ kind: "setting", hits: found.hits, isCut: found.has_more }] : [],
    isLoading: enabled && (index === undefined || !(answer || error)),
  };
}
