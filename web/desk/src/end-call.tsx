// Ending a call of others: one whose caller is dead, say. Asked first, since nobody can take it back.

import { App, Button } from "antd";
import { useCallback } from "react";

import { useCommand, useText } from "./context";
import type { Call } from "./floor";

/** Asks, and ends the call. */
export function useEndCall(): (call: Call) => void {
  const { t } = useText();
  const { modal } = App.useApp();
  const does = useCommand();
  return useCallback((call) => void modal.confirm({
    title: t("endCallAsk", { who: call.caller.name ?? (call.caller.number || t("hidden")) }),
    okText: t("endCall"), okButtonProps: { danger: true }, cancelText: t("cancel"),
    onOk: () => does({ do: "end-call", call: call.id }),
  }), [t, modal, does]);
}

export function EndCall({ call }: { call: Call }) {
  const { t } = useText();
  const end = useEndCall();
  const who = call.caller.name ?? (call.caller.number || t("hidden"));
  return <Button size="small" danger aria-label={`${t("endCall")}: ${who}`} onClick={() => end(call)}>{t("endCall")}</Button>;
}
