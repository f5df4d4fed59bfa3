// Parts of the desk that are loaded later. One that fails says so, and the phone bar keeps working.

import { Button } from "antd";
import { Component, lazy, type ReactNode, Suspense } from "react";

import { useText } from "../context";

const PRELOAD_AFTER_MS = 1_000;

/** Like `lazy`, but fetched soon after the first page: a call needs it even when the page's node is gone. */
export const preloaded: typeof lazy = (load) => {
  // A failure is shown where the part is used.
  setTimeout(() => void Promise.resolve(load()).catch(() => undefined), PRELOAD_AFTER_MS);
  return lazy(load);
};

/** Like `Suspense`, and also stops errors. A new `key` tries again. */
export class Guarded extends Component<{ children: ReactNode; fallback?: ReactNode }, { hasFailed: boolean }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError(): { hasFailed: boolean } {
    return { hasFailed: true };
  }

  override render(): ReactNode {
    if (this.state.hasFailed) return <Failed />;
    return <Suspense fallback={this.props.fallback}>{this.props.children}</Suspense>;
  }
}

function Failed(): ReactNode {
  const { t } = useText();
  return (
    <div role="alert" className="notice row">
      {t("partFailed")}
      <Button size="small" onClick={() => location.reload()}>
        {t("reloadPage")}
      </Button>
    </div>
  );
}
