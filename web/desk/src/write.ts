// Actions that write to the API: one at a time, with their progress and their error. `once.ts` makes each request act once.

import { App } from "antd";
import { useRef, useState } from "react";

import type { Api } from "./api";
import { useDesk } from "./context";
import { wrong } from "./desk";
import { sentence } from "./errors";
import { Cancelled } from "./refused";
import type { Call } from "./routes";

export interface Writing {
  /** Resolves to whether the work has succeeded. While other work runs, it does nothing. */
  run: (work: (call: Call) => Promise<unknown>) => Promise<boolean>;
  isBusy: boolean;
  /** Why the last work failed, in the page's language. */
  error: string | undefined;
  /** The same as it was thrown. */
  failure: unknown;
  clearError: () => void;
}

/** Whether the latest single click has started an action. */
let hasActed = false;

/** The first click may be done before the second comes, which would then repeat it, or hit the button that took its place. */
function ignoreDoubleClick(event: MouseEvent): void {
  if (event.detail === 1) hasActed = false;
  if (event.detail < 2 || !hasActed) return;
  event.preventDefault();
  event.stopPropagation();
}

globalThis.addEventListener?.("click", ignoreDoubleClick, { capture: true });

/** A failure is shown as a notice, unless the page shows `error` itself (`isInline`). Before the sign-in, pass the `api`. */
export function useWrite({ isInline = false, api }: { isInline?: boolean; api?: Api } = {}): Writing {
  const desk = useDesk();
  const { message } = App.useApp();
  const isRunning = useRef(false);
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<unknown>();

  async function run(work: (call: Call) => Promise<unknown>): Promise<boolean> {
    if (isRunning.current) return false;
    isRunning.current = true;
    hasActed = true;
    setBusy(true);
    setFailure(undefined);
    try {
      await work((api ?? desk.api).call);
      return true;
    } catch (error) {
      if (error instanceof Cancelled) return false;
      setFailure(error);
      if (!isInline) void message.error(sentence(wrong(error)));
      return false;
    } finally {
      isRunning.current = false;
      setBusy(false);
    }
  }

  const error = failure === undefined ? undefined : wrong(failure);
  return { run, isBusy, error, failure, clearError: () => setFailure(undefined) };
}
