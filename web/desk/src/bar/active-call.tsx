// The controls of the call that the agent is in.

import { App, Button, Dropdown } from "antd";
import type { ReactNode } from "react";
import { useLocation } from "react-router";
import type { CallAction, OtherParty, OwnView } from "tandem-client";

import { useIsCampaignCall } from "../campaigns/agent/work";
import { useCommand, useDesk, useText } from "../context";
import { wrong } from "../desk";
import { IS_EMBEDDED } from "../embed/place";
import { type Call, can } from "../floor";
import { preloaded } from "../frame/guarded";
import { useNames } from "../names";
import { Mark, Since } from "../parts";
import { keyOf } from "../text";
import { consultationText } from "./consultation";
import { IconButton, inBar, Panel } from "./controls";
import { Party } from "./party";
import { useShortcuts } from "./shortcuts";

const TransferPanel = preloaded(() => import("./transfer-panel"));
const CallNotes = preloaded(() => import("../agent/wrap-up").then((module) => ({ default: module.CallNotes })));

const RECORDING = { on: "recording", paused: "recordingPaused", consultation: "recordingRests" } as const;
const CUSTOMER = { "on-hold": "customerOnHold", holding: "customerHolds", left: "customerLeft" } as const;

/** The node says which commands are possible. The others keep their places, disabled. */
export function ActiveCall({ call, own }: { call: Call; own: OwnView }): ReactNode {
  const { t } = useText();
  const action = useAction(call);
  const [resume, hangUp] = [action("retrieve"), action("hang-up")];
  const hold = resume ?? action("hold");
  const mute = action(own.muted ? "unmute" : "mute");
  useShortcuts({ KeyH: hold, KeyM: mute, KeyE: hangUp });
  const isDialling = own.part === "waiting" && call.phase !== "echo" && call.phase !== "ivr";
  const phase = isDialling ? "dialing" : call.phase;
  return (
    <div className="bar-call" data-testid="call">
      <Party call={call}>
        <Since from={call.since} />
        {phase !== "bridged" && <span>{t(keyOf("p", phase))}</span>}
        {call.queueName && <span>{call.queueName}</span>}
        {own.muted && <Mark tone="held">{t("muted")}</Mark>}
        {call.recording !== "off" && (
          <Mark tone={call.recording === "on" ? "talks" : "held"}>{t(RECORDING[call.recording])}</Mark>
        )}
        <span aria-live="polite" data-testid="customer-state">
          {own.customer && own.customer !== "connected" && <Mark tone="held">{t(CUSTOMER[own.customer])}</Mark>}
        </span>
      </Party>
      <div className="bar-actions">
        <IconButton
          icon="mute"
          label={t(own.muted ? "unmute" : "mute")}
          shortcut="M"
          type={own.muted ? "primary" : "default"}
          disabled={!mute}
          onClick={mute}
        />
        <IconButton
          icon={resume ? "resume" : "hold"}
          label={t(resume ? "retrieve" : "hold")}
          shortcut="H"
          type={resume ? "primary" : "default"}
          disabled={!hold}
          onClick={hold}
        />
        <Panel icon="keypad" label={t("keypad")} disabled={!can(call, "send-keys")}>
          {() => <Keypad call={call.id} />}
        </Panel>
        {!own.consultation && (
          <Panel
            icon="transfer"
            label={t("transferOrConsult")}
            shortcut="T"
            disabled={!can(call, "consult") && !can(call, "transfer")}
          >
            {(close) => <TransferPanel call={call} close={close} />}
          </Panel>
        )}
        <NotesPanel call={call} />
        <MoreActions call={call} />
        <Button danger type="primary" title="Alt+E" disabled={!hangUp} onClick={hangUp}>
          {t("end")}
        </Button>
      </div>
      {own.consultation && <Consultation call={call} own={own} />}
      {own.customer === "left" && !own.consultation && own.others.length === 1 && <Remaining others={own.others} />}
      {can(call, "drop-party") && own.others.length > 1 && <Participants call={call.id} others={own.others} />}
    </div>
  );
}

type PlainAction = Exclude<CallAction, "deflect" | "send-keys" | "consult" | "drop-party" | "transfer" | "take-over">;

/** Gives the function that sends a command for this call, if the command is possible. */
function useAction(call: Call): (action: PlainAction) => (() => void) | undefined {
  const run = useCommand();
  return (action) => {
    const command = { do: action === "complete-transfer" ? "transfer" : action, call: call.id } as const;
    return can(call, action) ? () => void run(command) : undefined;
  };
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
  const action = useAction(call);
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

  const [pause, resume] = [action("pause-recording"), action("resume-recording")];
  const items = [
    ...(pause ? [{ key: "recording", label: t("pauseRecording"), onClick: pause }] : []),
    ...(resume ? [{ key: "recording", label: t("resumeRecording"), onClick: resume }] : []),
    { key: "park", label: t("park"), disabled: !can(call, "park"), onClick: park },
  ];
  return (
    <Dropdown trigger={["click"]} menu={{ items }} autoFocus destroyOnHidden getPopupContainer={inBar}>
      <IconButton icon="more" label={t("moreCallActions")} aria-haspopup="menu" />
    </Dropdown>
  );
}

function Consultation({ call, own }: { call: Call; own: OwnView }): ReactNode {
  const { t } = useText();
  const action = useAction(call);
  const nameOf = useNames();
  const [transfer, swap] = [action("complete-transfer"), action("alternate")];
  const [conference, back] = [action("conference"), action("reconnect")];
  useShortcuts({ KeyS: swap });
  const { text, who } = consultationText(own);
  return (
    <div className="bar-line" data-testid="consultation">
      <b>{t(text, { who: nameOf("number", who) || t("colleague") })}</b>
      {back && (
        <>
          <Button type="primary" disabled={!transfer} onClick={transfer}>
            {t("transfer")}
          </Button>
          <Button disabled={!swap} title="Alt+S" onClick={swap}>
            {t("alternate")}
          </Button>
          <Button disabled={!conference} onClick={conference}>
            {t("conference")}
          </Button>
          <Button onClick={back}>{t("reconnect")}</Button>
        </>
      )}
    </div>
  );
}

/** The bar still names the customer who has left, so this says who is on the line. */
function Remaining({ others }: { others: OtherParty[] }): ReactNode {
  const { t } = useText();
  const nameOf = useNames();
  const who = others.map(({ name }) => nameOf("number", name)).join(", ");
  return <b className="bar-line">{t("stillTalksWith", { who })}</b>;
}

function Participants({ call, others }: { call: string; others: OtherParty[] }): ReactNode {
  const { t } = useText();
  const run = useCommand();
  const nameOf = useNames();
  return (
    <div className="bar-line" data-testid="others">
      {others
        .filter((other) => !other.is_consulted)
        .map(({ leg, name }) => (
          <Button
            key={leg}
            size="small"
            aria-label={t("letOut", { who: nameOf("number", name) })}
            onClick={() => void run({ do: "drop-party", call, leg })}
          >
            {nameOf("number", name)} ✕
          </Button>
        ))}
    </div>
  );
}
