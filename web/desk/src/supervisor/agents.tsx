// Everybody who serves, each in the same place whatever they do, with what a supervisor can do for them.

import { App, Dropdown, Input, Select } from "antd";
import { memo, useCallback, useDeferredValue, useMemo, useState, type CSSProperties } from "react";
import type { Agent, Do } from "tandem-client";

import { useCommand, useDesk, useText } from "../context";
import { useEndCall } from "../end-call";
import type { Call, Floor } from "../floor";
import { colour } from "../frame/theme";
import { Hint, Sheet, Since, STATES, useReason, Vacant, Who } from "../parts";
import { keyOf, type Key } from "../text";
import { byName, groupOf, GROUPS, ordered, type Group } from "./view";

const NAMES: Record<Group, Key> = {
  ready: "s_ready", ringing: "s_ringing", talking: "s_talking", wrapUp: "s_wrapUp", notReady: "s_notReady", loggedOut: "s_loggedOut",
};

export function Agents({ floor }: { floor: Floor }) {
  const { t } = useText();
  const does = useCommand();
  const end = useEndCall();
  const { message, modal } = App.useApp();
  const desk = useDesk();
  const [wanted, setWanted] = useState("");
  const [queue, setQueue] = useState<string | null>(null);
  const [group, setGroup] = useState<Group>();
  const like = useDeferredValue(wanted.trim().toLowerCase());

  const found = useMemo(() => {
    const names = (agent: Agent) => agent.queues.map((id) => floor.queues[id]?.name ?? id).join(" ");
    const fits = (agent: Agent) => (!queue || agent.queues.includes(queue)) && `${agent.id} ${agent.name} ${names(agent)}`.toLowerCase().includes(like);
    const people = Object.values(floor.agents).filter((agent) => agent.role === "agent" && fits(agent));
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
      extra={
        <>
          <Input allowClear size="small" style={{ width: 170 }} aria-label={t("search")} placeholder={t("search")} value={wanted} onChange={(event) => setWanted(event.target.value)} />
          <Select
            allowClear showSearch={{ optionFilterProp: "label" }} size="small" style={{ width: 150 }} aria-label={t("queue")} placeholder={t("queue")} value={queue} onChange={(queue) => setQueue(queue ?? null)}
            options={ordered(Object.values(floor.queues)).map(({ id, name }) => ({ value: id, label: name }))}
          />
        </>
      }
    >
      <div className="row" style={{ marginBottom: 8 }}>
        {(Object.keys(GROUPS) as Group[]).map((name) => (
          <button key={name} type="button" className="chip" aria-pressed={group === name} onClick={() => setGroup(group === name ? undefined : name)}>
            <b>{found.filter((agent) => groupOf(agent.state) === name).length}</b> {t(NAMES[name])}
          </button>
        ))}
      </div>
      {shown.length > 0 && (
        <ul className="people scrolls">
          {shown.map((agent) => (
            <li key={agent.id}>
              <Person agent={agent} call={agent.call ? floor.calls[agent.call] : undefined} reasons={floor.reasons} act={act} join={join} end={end} signOut={signOut} />
            </li>
          ))}
        </ul>
      )}
      {shown.length === 0 && (wanted || queue || group ? <Hint>{t("nobody")}</Hint> : <Vacant title={t("noAgents")} hint={t("noAgentsHint")} />)}
    </Sheet>
  );
}

interface PersonProps {
  agent: Agent;
  call: Call | undefined;
  reasons: Record<string, string>;
  act: (command: Do) => void;
  /** What needs the supervisor's own phone. */
  join: (command: Do) => Promise<void>;
  end: (call: Call) => void;
  signOut: (agent: Agent) => void;
}

const Person = memo(function Person({ agent, call, reasons, act, join, end, signOut }: PersonProps) {
  const { t } = useText();
  const talks = agent.state === "talking" || agent.state === "held";
  const reason = useReason(agent);
  const state = t(keyOf("s", agent.state));
  const isHere = agent.state !== "logged-out";
  const breaks = Object.entries(reasons).map(([code, name]) => ({ key: `not-ready ${code}`, label: name, onClick: () => act({ do: "not-ready", agent: agent.id, reason: code }) }));
  const items = () => [
    ...(["listen", "whisper", "barge"] as const).map((mode) => ({ key: mode, label: t(mode), disabled: !talks, onClick: () => void join({ do: "supervise", agent: agent.id, mode }) })),
    { key: "take", label: t("takeOver"), disabled: !talks, onClick: () => void join({ do: "take-over", agent: agent.id }) },
    { key: "end", label: t("endCall"), danger: true, disabled: !call, onClick: () => call && end(call) },
    { type: "divider" as const, key: "line" },
    { key: "ready", label: t("setReady"), disabled: !isHere || agent.state === "ready", onClick: () => act({ do: "ready", agent: agent.id }) },
    breaks.length > 0
      ? { key: "not-ready", label: t("setNotReady"), disabled: !isHere, children: breaks }
      : { key: "not-ready", label: t("setNotReady"), disabled: !isHere, onClick: () => act({ do: "not-ready", agent: agent.id, reason: "break" }) },
    { key: "out", label: t("forceOut"), danger: true, disabled: !isHere, onClick: () => signOut(agent) },
  ];
  return (
    <Dropdown trigger={["click"]} menu={{ items: items() }}>
      <button type="button" className="person" aria-label={`${t("supervise")} ${agent.name}: ${state}`} data-state={agent.state} style={{ "--tone": colour(STATES[agent.state]) } as CSSProperties}>
        <b>{agent.name}</b>
        {isHere && <Since from={agent.since} />}
        <small>{reason ?? state}{call && talks && <> · <Who caller={call.caller} /></>}</small>
      </button>
    </Dropdown>
  );
});
