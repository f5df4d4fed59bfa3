// The controls of the call that the agent is in.

import { App, Button, Dropdown } from "antd";
import type { ReactNode } from "react";
import { useLocation } from "react-router";

import { useIsCampaignCall } from "../campaigns/agent/work";
import { useCommand, useDesk, useText } from "../context";
import { wrong } from "../desk";
import { IS_EMBEDDED } from "../embed/place";
import type { Call } from "../floor";
import { preloaded } from "../frame/guarded";
import { nameIn } from "../house";
import { Mark, Since } from "../parts";
import { useShown } from "../shown";
import { keyOf } from "../text";
import { IconButton, inBar, Panel } from "./controls";
import { Party } from "./party";
import { useShortcuts } from "./shortcuts";

const TransferPanel = preloaded(() => import("./transfer-panel"));
const CallNotes = preloaded(() => import("../agent/wrap-up").then((module) => ({ default: module.CallNotes })));

export function ActiveCall({ call }: { call: Call }): ReactNode {
  const { t } = useText();
  const run = useCommand();
  const hold = (): Promise<boolean> => run({ do: call.held ? "retrieve" : "hold", call: call.id });
  const mute = (): Promise<boolean> => run({ do: call.muted ? "unmute" : "mute", call: call.id });
  const hangUp = (): Promise<boolean> => run({ do: "hang-up", call: call.id });
  useShortcuts({ KeyH: hold, KeyM: mute, KeyE: hangUp });
  return (
    <div className="bar-call" data-testid="call">
      <Party call={call}>
        <Since from={call.since} />
        {call.phase !== "bridged" && <span>{t(keyOf("p", call.phase))}</span>}
        {call.queueName && <span>{call.queueName}</span>}
        {call.muted && <Mark tone="held">{t("muted")}</Mark>}
        {call.recording && (
          <Mark tone={call.recordingPaused ? "held" : "talks"}>
            {t(call.recordingPaused ? "recordingPaused" : "recording")}
          </Mark>
        )}
      </Party>
      <div className="bar-actions">
        <IconButton
          icon="mute"
          label={t(call.muted ? "unmute" : "mute")}
          shortcut="M"
          type={call.muted ? "primary" : "default"}
          onClick={mute}
        />
        <IconButton
          icon={call.held ? "resume" : "hold"}
          label={t(call.held ? "retrieve" : "hold")}
          shortcut="H"
          type={call.held ? "primary" : "default"}
          onClick={hold}
        />
        <Panel icon="keypad" label={t("keypad")}>
          {() => <Keypad call={call.id} />}
        </Panel>
        {!call.consultation && (
          <Panel icon="transfer" label={t("transferOrConsult")} shortcut="T">
            {(close) => <TransferPanel call={call.id} close={close} />}
          </Panel>
        )}
        <NotesPanel call={call} />
        <MoreActions call={call} />
        <Button danger type="primary" title="Alt+E" onClick={hangUp}>
          {t("end")}
        </Button>
      </div>
      {call.consultation && <Consultation call={call.id} {...call.consultation} />}
      {call.others.length > 1 && <Participants call={call} />}
    </div>
  );
}

/** The call's result and note, for pages other than the agent desk, which shows them itself. */
export function NotesPanel({ call }: { call: Call }): ReactNode {
  const { t } = useText();
  const { role } = useDesk().person;
  const page = useLocation().pathname.split("/")[1];
  const isCampaignCall = useIsCampaignCall(call.id);
  if (page === "desk" || (!page && role === "agent" && !IS_EMBEDDED)) return null;
  if (isCampaignCall) return <IconButton icon="note" label={t("leadShowScript")} href="#/desk" />;
  return (
    <Panel icon="note" label={t("callNotes")} shortcut="J">
      {() => <CallNotes call={call} takesFocus />}
    </Panel>
  );
}

function Keypad({ call }: { call: string }): ReactNode {
  const run = useCommand();
  return (
    <div className="bar-keypad">
      {[..."123456789*0#"].map((keys) => (
        <Button key={keys} size="large" onClick={() => void run({ do: "send-keys", call, keys })}>
          {keys}
        </Button>
      ))}
    </div>
  );
}

function MoreActions({ call }: { call: Call }): ReactNode {
  const desk = useDesk();
  const { t } = useText();
  const run = useCommand();
  const { notification } = App.useApp();

  /** The notice stays, since the agent has to tell a colleague the slot. */
  async function park(): Promise<void> {
    try {
      const result = await desk.command({ do: "park", call: call.id });
      if (result.is === "parked")
        notification.info({ title: t("parked", { slot: result.slot }), duration: 0, key: call.id });
    } catch (error) {
      notification.error({ title: wrong(error) });
    }
  }

  const recording = {
    key: "recording",
    label: t(call.recordingPaused ? "resumeRecording" : "pauseRecording"),
    onClick: () => void run({ do: call.recordingPaused ? "resume-recording" : "pause-recording", call: call.id }),
  };
  const items = [...(call.recording ? [recording] : []), { key: "park", label: t("park"), onClick: park }];
  return (
    <Dropdown trigger={["click"]} menu={{ items }} autoFocus destroyOnHidden getPopupContainer={inBar}>
      <IconButton icon="more" label={t("moreCallActions")} aria-haspopup="menu" />
    </Dropdown>
  );
}

function Consultation({ call, to, answered }: { call: string; to: string; answered: boolean }): ReactNode {
  const { t } = useText();
  const run = useCommand();
  const house = useShown(useDesk().directory.house);
  const swap = (): Promise<boolean> => run({ do: "alternate", call });
  useShortcuts({ KeyS: answered && swap });
  return (
    <div className="bar-line" data-testid="consultation">
      <b>{t(answered ? "consulting" : "calling", { who: nameIn(house, to) || t("colleague") })}</b>
      <Button type="primary" onClick={() => void run({ do: "transfer", call })}>
        {t("transfer")}
      </Button>
      <Button disabled={!answered} title="Alt+S" onClick={swap}>
        {t("alternate")}
      </Button>
      <Button disabled={!answered} onClick={() => void run({ do: "conference", call })}>
        {t("conference")}
      </Button>
      <Button onClick={() => void run({ do: "reconnect", call })}>{t("reconnect")}</Button>
    </div>
  );
}

function Participants({ call }: { call: Call }): ReactNode {
  const { t } = useText();
  const run = useCommand();
  const house = useShown(useDesk().directory.house);
  return (
    <div className="bar-line" data-testid="others">
      {call.others.map(({ leg, name }) => (
        <Button
          key={leg}
          size="small"
          aria-label={t("letOut", { who: nameIn(house, name) })}
          onClick={() => void run({ do: "drop-party", call: call.id, leg })}
        >
          {nameIn(house, name)} ✕
        </Button>
      ))}
    </div>
  );
}
