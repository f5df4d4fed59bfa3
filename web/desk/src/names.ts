// The one way to name a thing that the node knows by an id, in the reader's language.

import { useMemo } from "react";

import { useDesk, useText } from "./context";
import { type Names, namesOf } from "./house";
import { useShown } from "./shown";

export type { Kind, Names } from "./house";

/** The function changes when more names are known, so a memo that uses it must depend on it. */
export function useNames(): Names {
  const { directory, floor } = useDesk();
  const house = useShown(directory.house);
  const { language } = useText();
  return useMemo(() => namesOf(house, language, floor.get), [house, language, floor]);
}
