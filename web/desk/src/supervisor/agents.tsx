// Everybody who serves, each in the same place whatever they do, with what a supervisor can do for them.

import { App, Dropdown, Input } from "antd";
import { lazy, memo, useCallback, useDeferredValue, useMemo, useState, type CSSProperties } from "react";
import type { Agent, Do } from "tandem-client";

import { linkTo, useFilters } from "../address";
import { ForwardedTo } from "../bar/forwarded";
import { useCommand, useDesk, useText } from "../context";
import { linkToCaller } from "../customers/links";
import { useShown } from "../desk";
import { useEndCall } from "../end-call";
import { customerOf, type Call, type Floor } from "../floor";
import { Guarded } from "../frame/guarded";
import { colour } from "../frame/theme";
import { Hint, Sheet, Since, STATES, useReason, Vacant, Who } from "../parts";
import { keyOf } from "../text";
import { heldByAgent, heldText, type Held } from "./held";
import { byName, GROUP_NAMES, groupOf, GROUPS, hasNumber, serves, type Group } from "./view";

const TranscriptDrawer = lazy(() => import("../transcripts/live").then((module) => ({ default: module.TranscriptDrawer })));

export function Agents({ floor, held }: { floor: Floor; held: Held | undefined }) {
  const { t } = useText();
  const does = useCommand();
  const end = useEndCall();
  const { message, modal } = App.useApp();
  const desk = useDesk();
  const [{ q: wanted = "", queue, status }, setFilters] = useFilters();
  const group = (Object.keys(GROUPS) as Group[]).find((group) => group === status);
  const [reading, read] = useState<{ call: Call; who: string }>();
  const theirs = useMemo(() => heldByAgent(held), [held]);
  const team = useShown(desk.directory.team);
  const withoutPhone = useMemo(() => new Set(team.withoutPhone), [team.withoutPhone]);
  const like = useDeferredValue(wanted.trim().toLowerCase());

  const found = useMemo(() => {
    const names = (agent: Agent) => agent.queues.map((id) => floor.queues[id]?.name ?? id).join(" ");
    const fits = (agent: Agent) => serves(agent, queue) && `${agent.id} ${agent.name} ${names(agent)}`.toLowerCase().includes(like);
    const people = Object.values(floor.agents).filter(fits);
    const isAway = (agent: Agent) => (agent.state === "logged-out" ? 1 : 0);
    return people.sort((a, b) => isAway(a) - isAway(b) || byName(a, b));
  }, [floor.agents, floor.queues, like, queue]);
  const shown = group ? found.filter((agent) => groupOf(agent.state) === group) : found;

  const act = useCallback((command: Do) => void does(command), [does]);
  const join = useCallback(async (command: Do) => {
    const rings = (await desk.hasPhone()) || (await desk.takePhone());
    if (rings) await does(command);
    else void message.error(t("needsPhone"));
  }, [desk, does, message, t]);
  const signOut = useCallback((agent: Agent) => void modal.confirm({
    title: t("forceOutAsk", { who: agent.name }), okText: t("forceOut"), okButtonProps: { danger: true }, cancelText: t("cancel"),
    onOk: () => does({ do: "sign-out", agent: agent.id }),
  }), [modal, does, t]);

  return (
    <Sheet
      title={t("agents")} data-testid="agents"
      extra={<Input allowClear size="small" style={{ width: 170 }} aria-label={t("findAgent")} placeholder={t("findAgent")} value={wanted} onChange={(event) => setFilters({ q: event.target.value }, { replace: true })} />}
    >
      <div className="row chips">
        {(Object.keys(GROUPS) as Group[]).map((name) => (
          <button key={name} type="button" className="chip" aria-pressed={group === name} onClick={() => setFilters({ status: group === name ? "" : name })}>
            <b>{found.filter((agent) => groupOf(agent.state) === name).length}</b> {t(GROUP_NAMES[name])}
          </button>
        ))}
      </div>
      {shown.length > 0 && (
        <ul className="people scrolls">
          {shown.map((agent) => (
            <li key={agent.id}>
              <Person agent={agent} call={agent.call ? floor.calls[agent.call] : undefined} held={theirs.get(agent.id)} lacksPhone={agent.state === "ready" && withoutPhone.has(agent.id)} reasons={floor.reasons} act={act} join={join} end={end} signOut={signOut} read={read} />
            </li>
          ))}
        </ul>
      )}
      {shown.length === 0 && (wanted || queue || group ? <Hint>{t("noAgentFound")}</Hint> : <Vacant title={t("noAgents")} hint={t("noAgentsHint")} />)}
      {reading && <Guarded><TranscriptDrawer {...reading} close={() => read(undefined)} /></Guarded>}
    </Sheet>
  );
}

interface PersonProps {
  agent: Agent;
  call: Call | undefined;
  held: Held | undefined;
  /** Ready, but no call can be offered. */
  lacksPhone: boolean;
  reasons: Record<string, string>;
  act: (command: Do) => void;
  /** What needs the supervisor's own phone. */
  join: (command: Do) => Promise<void>;
  end: (call: Call) => void;
  signOut: (agent: Agent) => void;
  read: (transcript: { call: Call; who: string }) => void;
}

const Person = memo(function Person({ agent, call, held, lacksPhone, reasons, act, join, end, signOut, read }: PersonProps) {
  const { t } = useText();
  const talks = agent.state === "talking" || agent.state === "held";
  const reason = useReason(agent);
  const state = t(keyOf("s", agent.state));
  const isHere = agent.state !== "logged-out";
  const breaks = Object.entries(reasons).map(([code, name]) => ({ key: `not-ready ${code}`, label: name, onClick: () => act({ do: "not-ready", agent: agent.id, reason: code }) }));
  const written = heldText(held, t);
  const links = [
    ...(call && hasNumber(call) ? [{ key: "customer", label: <a href={linkToCaller(customerOf(call).number, call.id)}>{t("inboxOpenCustomer")}</a> }] : []),
    ...(held ?? []).map(({ conversation: number }) => ({ key: `conversation ${number}`, label: <a href={linkTo.conversation(number)}>{t("floorOpenConversation", { number })}</a> })),
  ];
  const items = () => [
    ...links,
    ...(links.length > 0 ? [{ type: "divider" as const, key: "links" }] : []),
    ...(["listen", "whisper", "barge"] as const).map((mode) => ({ key: mode, label: t(mode), disabled: !talks, onClick: () => void join({ do: "supervise", agent: agent.id, mode }) })),
    { key: "transcript", label: t("transcriptLive"), disabled: !talks || !call || call.recording === "off", onClick: () => call && read({ call, who: agent.name }) },
    { key: "take", label: t("takeOver"), disabled: !talks, onClick: () => void join({ do: "take-over", agent: agent.id }) },
    { key: "end", label: t("endCall"), danger: true, disabled: !call, onClick: () => call && end(call) },
    { type: "divider" as const, key: "line" },
    { key: "ready", label: t("setReady"), disabled: !isHere || agent.state === "ready", onClick: () => act({ do: "ready", agent: agent.id }) },
    breaks.length > 0
      ? { key: "not-ready", label: t("setNotReady"), disabled: !isHere, children: breaks }
      : { key: "not-ready", label: t("setNotReady"), disabled: !isHere, onClick: () => act({ do: "not-ready", agent: agent.id, reason: "break" }) },
    ...(agent.forwards_to ? [{ key: "forward", label: t("forwardingEnd"), onClick: () => act({ do: "forward", agent: agent.id }) }] : []),
    { key: "out", label: t("forceOut"), danger: true, disabled: !isHere, onClick: () => signOut(agent) },
  ];
  return (
    <Dropdown trigger={["click"]} menu={{ items: items() }}>
      <button type="button" className="person" data-state={agent.state} style={{ "--tone": colour(STATES[agent.state]) } as CSSProperties}>
        <span className="visually-hidden">{t("supervise")}</span>
        <b>{agent.name}</b>
        {isHere && <span aria-hidden><Since from={agent.since} /></span>}
        {reason && <span className="visually-hidden">{state}</span>}
        <small>{reason ?? state}{call && talks && <> · <Who caller={customerOf(call)} /></>}</small>
        {lacksPhone && <small className="held">{t("floorNoPhone")}</small>}
        {agent.forwards_to && <small className="held"><ForwardedTo to={agent.forwards_to} /></small>}
        {written && <small className="held">{written}</small>}
      </button>
    </Dropdown>
  );
});
