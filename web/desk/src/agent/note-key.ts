// The shortcut to the call's note. It is Alt+J because Alt+N is a dead key on a Mac.

import type { GetRef, Input } from "antd";
import { type RefObject, useEffect, useRef } from "react";
import { useLocation } from "react-router";

import { useShortcuts } from "../bar/shortcuts";

type Field = GetRef<typeof Input.TextArea>;

/** Returns the ref for the note's field, which gets the focus on the shortcut, as soon as it is shown, or never. */
export function useNoteKey(focuses: "on-key" | "at-once" | "never"): RefObject<Field | null> {
  const field = useRef<Field>(null);
  useShortcuts({ KeyJ: focuses === "on-key" && (() => field.current?.focus({ cursor: "end" })) });
  // During a campaign call, the shortcut leads here from other pages.
  const isLinked = useLocation().pathname === "/desk/note" && focuses === "on-key";
  useEffect(() => {
    if (isLinked || focuses === "at-once") field.current?.focus({ cursor: "end", preventScroll: !isLinked });
    if (isLinked) location.replace("#/desk");
  }, [isLinked, focuses]);
  return field;
}
