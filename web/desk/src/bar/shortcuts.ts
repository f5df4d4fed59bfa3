// Keyboard shortcuts: Alt and a key.

import { useLayoutEffect } from "react";

/** Runs an action for Alt and a key, named by its `KeyboardEvent.code`. */
export function useShortcuts(actions: Record<string, (() => unknown) | false | undefined>): void {
  // A passive effect may run after the paint, and a key would then act on the state before the visible one.
  useLayoutEffect(() => {
    function onKeyDown(event: KeyboardEvent): void {
      // AltGr arrives as Ctrl+Alt, and keys belong to an input method while it composes.
      const action = event.altKey && !event.ctrlKey && !event.isComposing && actions[event.code];
      if (!action) return;
      event.preventDefault();
      if (!event.repeat) action();
    }
    // Captured, so that no editor or dialog can swallow the key.
    window.addEventListener("keydown", onKeyDown, true);
    return () => window.removeEventListener("keydown", onKeyDown, true);
  });
}
