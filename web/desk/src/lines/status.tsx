// Whether a trunk or a channel works, its last error, and the administrator's Test button.

import { Button } from "antd";
import { useState, type ReactNode } from "react";
import type { Http } from "tandem-client";

import { useDesk, useFloor, useText } from "../context";
import { wrong } from "../desk";
import { errorText } from "../errors";
import type { Colour } from "../frame/theme";
import { Mark, When } from "../parts";
import { roleIn } from "../rights";
import type { Call } from "../routes";
import type { Key } from "../text";
import { useWrite } from "../write";
import "./lines.css";

export type Trunk = Http.TrunkView;
export type Channel = Http.ChannelView;

/** Lines fail and recover without a write. */
export const STATUS_POLL = { everyMs: 2_000 };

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

export function TrunkStatus({ trunk }: { trunk: Trunk }) {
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
  async function test(call: Call): Promise<Outcome> {
    const { ok, steps } = await call("POST /trunks/{name}/test", { path: { name: trunk.name } }, { timeoutMs: TEST_WITHIN_MS });
    return { ...verdictOf(ok), details: steps.map(({ step, ok, findings }) => `${ok ? "✓" : "✗"} ${t(STEPS[step])}${t("colon")}${findings.map((one) => errorText(language, one)).join("; ")}`) };
  }
  const error = trunk.last_error;
  return (
    <Status name={trunk.label ?? trunk.name} state={state} test={test}>
      {trunk.unregistered && !error?.reason.includes(trunk.unregistered) && <div className="soft small">{trunk.unregistered}</div>}
      {error && <LastError at={error.at} reason={error.reason} />}
    </Status>
  );
}

export function ChannelStatus({ channel }: { channel: Channel }) {
  const { t } = useText();
  async function test(call: Call): Promise<Outcome> {
    const { result, detail } = await call("POST /channels/{id}/test", { path: { id: channel.id } }, { timeoutMs: TEST_WITHIN_MS });
    return result === "not-checked" ? { tone: "away", verdict: "testNotChecked", details: [t("testNeedsMessage")] } : { ...verdictOf(result === "passed"), details: [channel.kind === "chat" ? t("testNoProvider") : detail] };
  }
  const [[tone, word], error] = [STATES[channel.state], channel.last_error];
  return (
    <Status name={channel.name} state={() => <Mark tone={tone}>{t(word)}</Mark>} test={test}>
      {error && <LastError at={error.at} part={t(PARTS[error.part])} reason={error.reason} />}
    </Status>
  );
}

function LastError({ at, part, reason }: { at: number; part?: string; reason: string }) {
  const { t } = useText();
  return <div className="soft small">{t("lastError")} <When at={at} />{part && ` · ${part}`}{t("colon")}{reason}</div>;
}

function Status({ name, state, test, children }: { name: string; state: (hasFailedTest: boolean) => ReactNode; test: (call: Call) => Promise<Outcome>; children: ReactNode }) {
  const { t } = useText();
  const { person } = useDesk();
  const [outcome, setOutcome] = useState<Outcome & { at: number }>();
  const { run, isBusy } = useWrite();
  async function check(call: Call) {
    setOutcome(undefined);
    const outcome = await test(call).catch((error: unknown): Outcome => ({ tone: "held", verdict: "testNotRun", details: [wrong(error)] }));
    setOutcome({ ...outcome, at: Date.now() });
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
      {roleIn(person, "system") === "administrator" && <Button size="small" aria-label={`${t("testLine")}${t("colon")}${name}`} loading={isBusy} onClick={() => void run(check)}>{t("testLine")}</Button>}
    </div>
  );
}

/** Says that the statuses on the screen may be out of date. */
export function Stale() {
  const { t } = useText();
  return <div role="alert"><Mark tone="held">{t("statusStale")}</Mark></div>;
}
