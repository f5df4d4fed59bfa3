// The one status control: it shows the agent's state, and its menu has Ready and the reasons for Not ready.

import { App, Button, Dropdown } from "antd";
import { type ReactNode, useState } from "react";

import { campaignWork, endedCall, lacksResult } from "../campaigns/agent/work";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { type Desk, wrong } from "../desk";
import { Icon } from "../frame/icons";
import { Mark, reasonOf, Since, STATES, Until } from "../parts";
import { keyOf } from "../text";
import { inBar } from "./controls";
import { useShortcuts } from "./shortcuts";

/** In these states, a choice takes effect after the call. */
const IN_CALL = ["reserved", "ringing", "talking", "held"];

/** The reason that is sent where none is configured. */
const DEFAULT_REASON = "break";

/** Saves the notes and ends the wrap-up. Resolves to whether that worked. */
export function useFinishWrapUp(): () => Promise<boolean> {
  const desk = useDesk();
  const run = useCommand();
  const { message } = App.useApp();
  const { t } = useText();
  return async () => {
    if (lacksResult(campaignWork.get(), endedCall(desk.floor.get()))) {
      void message.info(t("leadSaveFirst"));
      return false;
    }
    const refusal = await desk.notes.done();
    if (refusal) {
      void message.error(wrong(refusal));
      return false;
    }
    const isWrapUp = desk.floor.get().agents[desk.person.agent]?.state === "wrap-up";
    if (isWrapUp && !(await run({ do: "end-wrap-up" }))) return false;
    desk.closeLast();
    return true;
  };
}

async function hasWrittenChannels(desk: Desk): Promise<boolean> {
  const { channels } = await desk.api.call("GET /conversations/setup", {});
  return channels.length > 0;
}

export function Status(): ReactNode {
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const { message } = App.useApp();
  const finishWrapUp = useFinishWrapUp();
  const [isOpen, setOpen] = useState(false);
  const me = floor.agents[floor.me];
  const configured = Object.entries(floor.reasons);
  const reasons: [string, string][] = configured.length > 0 ? configured : [[DEFAULT_REASON, t("statusBreak")]];
  const isInCall = IN_CALL.includes(me?.state ?? "");

  /** Connects the headset if there is no other phone. Chats and mail can be answered without one. */
  async function mayBeReady(): Promise<boolean> {
    if (isInCall || (await desk.hasPhone()) || (await desk.takePhone())) return true;
    const writes = await hasWrittenChannels(desk);
    void message.warning(t(writes ? "readyWithoutPhone" : "noPhoneNoCalls"));
    return writes;
  }

  /** Without a reason, the agent becomes ready. */
  async function choose(reason?: string): Promise<void> {
    try {
      if (reason === undefined && !(await mayBeReady())) return;
      if (reason === undefined && me?.state === "wrap-up" && !(await finishWrapUp())) return;
      const result = await desk.command(reason === undefined ? { do: "ready" } : { do: "not-ready", reason });
      if (result.is === "afterwards") void message.info(t("afterwards"));
    } catch (error) {
      void message.error(wrong(error));
    }
  }

  function toggle(): Promise<unknown> {
    if (me?.state === "wrap-up") return finishWrapUp();
    return choose(me?.state === "ready" ? reasons[0]?.[0] : undefined);
  }
  useShortcuts({ KeyR: me && !isInCall && toggle });

  if (!me) return null;
  const items = [
    { key: "ready", label: <Mark tone="free">{t("s_ready")}</Mark>, onClick: () => void choose() },
    {
      type: "group" as const,
      label: t("notReady"),
      children: reasons.map(([reason, label]) => ({
        key: `not-ready ${reason}`,
        label: <Mark>{label}</Mark>,
        onClick: () => void choose(reason),
      })),
    },
  ];
  const reason = reasonOf(me, Object.fromEntries(reasons), t);
  return (
    <Dropdown
      trigger={["click"]}
      menu={{ items }}
      autoFocus
      destroyOnHidden
      open={isOpen}
      onOpenChange={setOpen}
      getPopupContainer={inBar}
    >
      <Button
        className="bar-status"
        data-testid="state"
        data-state={me.state}
        title={t("changeStatus")}
        aria-haspopup="menu"
        aria-expanded={isOpen}
      >
        <Mark tone={STATES[me.state]}>{t(keyOf("s", me.state))}</Mark>
        {reason && <span className="soft bar-reason">{reason}</span>}
        {!isInCall && (
          <span className="soft bar-since">{me.until ? <Until to={me.until} /> : <Since from={me.since} />}</span>
        )}
        <Icon name="down" size={14} />
      </Button>
    </Dropdown>
  );
}
