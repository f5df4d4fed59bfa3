// The designer's Undo and Redo buttons, and their keyboard shortcuts.

import { Button } from "antd";
import { type ReactNode, useEffect } from "react";
import { useText } from "../context";
import { useShown } from "../shown";
import { useFlows } from "./drafts";
import { type Direction, historyOf } from "./history";

/** Text fields have their own undo. A drop-down in which nothing is typed has none. */
function isTyping(target: EventTarget | null): boolean {
  if (!(target instanceof HTMLInputElement)) return target instanceof HTMLTextAreaElement;
  return target.type !== "radio" && (target.role !== "combobox" || target.value !== "");
}

function directionOf(event: KeyboardEvent): Direction | undefined {
  if (!(event.ctrlKey || event.metaKey) || event.altKey || isTyping(event.target)) return undefined;
  const key = event.key.toLowerCase();
  if (key === "z") return event.shiftKey ? "redo" : "undo";
  return key === "y" && event.ctrlKey ? "redo" : undefined;
}

export function UndoButtons({ flow, onRestored }: { flow: string; onRestored: () => void }): ReactNode {
  const { t } = useText();
  const { drafts } = useFlows();
  const history = historyOf(drafts);
  const versions = useShown(history.flows).get(flow);
  async function step(direction: Direction): Promise<void> {
    if (await drafts.rewrite(flow, (text) => history.step(flow, direction) ?? text)) onRestored();
  }
  useEffect(() => {
    function pressed(event: KeyboardEvent): void {
      const direction = directionOf(event);
      if (!direction) return;
      event.preventDefault();
      void step(direction);
    }
    window.addEventListener("keydown", pressed);
    return () => window.removeEventListener("keydown", pressed);
  });
  return (
    <>
      <Button title="Ctrl+Z" disabled={!versions?.undo.length} onClick={() => void step("undo")}>
        {t("undo")}
      </Button>
      <Button title="Ctrl+Shift+Z" disabled={!versions?.redo.length} onClick={() => void step("redo")}>
        {t("redoStep")}
      </Button>
    </>
  );
}
