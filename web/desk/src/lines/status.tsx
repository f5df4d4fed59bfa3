// Whether a trunk or a channel works, its last error, and the administrator's Test button.

import { Button } from "antd";
import { useState, type ReactNode } from "react";

import { useDesk, useFloor, useText } from "../context";
import { wrong } from "../desk";
import { errorText, type Explained } from "../errors";
import type { Colour } from "../frame/theme";
import { Mark, When } from "../parts";
import { roleIn } from "../rights";
import type { Key } from "../text";
import "./lines.css";

export interface Load {
  calls: number;
  calls_max: number;
}

export interface Trunk {
  name: string;
  label?: string | null;
  prefix: string;
  incoming: Load;
  outgoing: Load;
  rests_until?: number | null;
  unreached_by: number[];
  registers?: number | null;
  registers_since?: number | null;
  unregistered?: string | null;
  last_error?: { at: number; reason: string } | null;
}

export interface Channel {
  id: string;
  name: string;
  kind: "chat" | "mail" | "form" | "sms" | "wechat" | "fax" | "hook";
  state: "working" | "failing" | "unverified";
  failing_since?: number | null;
  last_error?: { at: number; part: "connection" | "check" | "push" | "send"; reason: string } | null;
}

/** What a test has found. */
interface Outcome {
  tone: Colour;
  verdict: Key;
  details: ReactNode[];
}

/** Longer than a node waits for a test. */
const TEST_WITHIN_MS = 60_000;

const STATES = { working: ["free", "channelWorking"], failing: ["talks", "channelFailing"], unverified: ["away", "channelUnverified"] } as const;
const PARTS = { connection: "partConnection", check: "partCheck", push: "partPush", send: "partSend" } as const;
const STEPS = { dns: "stepDns", reach: "stepReach", register: "stepRegister" } as const;

const verdictOf = (ok: boolean) => (ok ? ({ tone: "free", verdict: "testPassed" } as const) : ({ tone: "talks", verdict: "testFailed" } as const));

interface Props {
  /** Called after a test, which may have changed the status. */
  refresh: () => void;
}

export function TrunkStatus({ trunk, ...props }: Props & { trunk: Trunk }) {
  const { api } = useDesk();
  const { t, language } = useText();
  const nodes = Object.keys(useFloor().nodes).length;
  /** The worst that is known of it. */
  function state(hasFailedTest: boolean) {
    if (trunk.unregistered) return <Mark tone="talks">{t("notRegistered")}</Mark>;
    if (trunk.unreached_by.length > 0) return <Mark tone={trunk.unreached_by.length < nodes ? "held" : "talks"}>{t("noAnswerTo", { nodes: trunk.unreached_by.join(", ") })}</Mark>;
    if (trunk.rests_until) return <Mark tone="held">{t("rests")} <When at={trunk.rests_until} /></Mark>;
    if (hasFailedTest) return <Mark tone="talks">{t("channelFailing")}</Mark>;
    // Without a registration, a trunk may not be monitored at all.
    return trunk.registers ? <Mark tone="free">{t("registered")}</Mark> : <Mark>{t("noFaultKnown")}</Mark>;
  }
  async function test(): Promise<Outcome> {
    type Tested = { ok: boolean; steps: { step: keyof typeof STEPS; ok: boolean; findings: Explained[] }[] };
    const { ok, steps } = await api.ask<Tested>(`/api/v1/trunks/${encodeURIComponent(trunk.name)}/test`, { method: "POST", within: TEST_WITHIN_MS });
    return { ...verdictOf(ok), details: steps.map(({ step, ok, findings }) => `${ok ? "✓" : "✗"} ${t(STEPS[step])}${t("colon")}${findings.map((one) => errorText(language, one)).join("; ")}`) };
  }
  const error = trunk.last_error;
  return (
    <Status name={trunk.label ?? trunk.name} state={state} test={test} {...props}>
      {trunk.unregistered && !error?.reason.includes(trunk.unregistered) && <div className="soft small">{trunk.unregistered}</div>}
      {error && <LastError at={error.at} reason={error.reason} />}
    </Status>
  );
}

export function ChannelStatus({ channel, ...props }: Props & { channel: Channel }) {
  const { api } = useDesk();
  const { t } = useText();
  async function test(): Promise<Outcome> {
    type Tested = { result: "passed" | "failed" | "not-checked"; detail: string };
    const { result, detail } = await api.ask<Tested>(`/api/v1/channels/${encodeURIComponent(channel.id)}/test`, { method: "POST", within: TEST_WITHIN_MS });
    return result === "not-checked" ? { tone: "away", verdict: "testNotChecked", details: [t("testNeedsMessage")] } : { ...verdictOf(result === "passed"), details: [channel.kind === "chat" ? t("testNoProvider") : detail] };
  }
  const [[tone, word], error] = [STATES[channel.state], channel.last_error];
  return (
    <Status name={channel.name} state={() => <Mark tone={tone}>{t(word)}</Mark>} test={test} {...props}>
      {error && <LastError at={error.at} part={t(PARTS[error.part])} reason={error.reason} />}
    </Status>
  );
}

function LastError({ at, part, reason }: { at: number; part?: string; reason: string }) {
  const { t } = useText();
  return <div className="soft small">{t("lastError")} <When at={at} />{part && ` · ${part}`}{t("colon")}{reason}</div>;
}

function Status({ name, state, test, refresh, children }: Props & { name: string; state: (hasFailedTest: boolean) => ReactNode; test: () => Promise<Outcome>; children: ReactNode }) {
  const { t } = useText();
  const { person } = useDesk();
  const [outcome, setOutcome] = useState<Outcome & { at: number }>();
  const [isRunning, setRunning] = useState(false);
  async function run() {
    setOutcome(undefined);
    setRunning(true);
    const outcome = await test().catch((error: unknown): Outcome => ({ tone: "held", verdict: "testNotRun", details: [wrong(error)] }));
    setOutcome({ ...outcome, at: Date.now() });
    setRunning(false);
    refresh();
  }
  return (
    <div className="line-status" data-testid="status">
      <div>
        {state(outcome?.verdict === "testFailed")}
        {children}
        <div role="status">
          {outcome && (
            <div className="line-test small">
              <Mark tone={outcome.tone}>{t(outcome.verdict)}</Mark> <span className="soft"><When at={outcome.at} /></span>
              {outcome.details.map((detail, place) => <div key={place}>{detail}</div>)}
            </div>
          )}
        </div>
      </div>
      {roleIn(person, "system") === "administrator" && <Button size="small" aria-label={`${t("testLine")}${t("colon")}${name}`} loading={isRunning} onClick={() => void run()}>{t("testLine")}</Button>}
    </div>
  );
}

/** Says that the statuses on the screen may be out of date. */
export function Stale() {
  const { t } = useText();
  return <div role="alert"><Mark tone="held">{t("statusStale")}</Mark></div>;
}
