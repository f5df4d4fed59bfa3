// Calls: those that go on, which supervisors can end, and those that are over, found by what is known of them.

import { App, Button, Drawer, Input, InputNumber, Select } from "antd";
import { useDeferredValue, useEffect, useMemo, useState } from "react";
import type { Outcome } from "tandem-client";

import { useDesk, useFloor, useText } from "../context";
import { wrong } from "../desk";
import { EndCall } from "../end-call";
import { Head, Mark, Sheet, Since, Vacant, When, Who } from "../parts";
import type { Cdr, Page } from "../records";
import type { Period } from "../reports/figures";
import { PeriodChoice } from "../reports/period";
import { save } from "../reports/workbook";
import { clock, keyOf } from "../text";
import "./calls.css";
import { customer, Details, toneOf } from "./details";
import { outcomeKey } from "./outcome";

const OUTCOMES: Outcome[] = ["answered", "abandoned", "busy", "no-answer", "ivr-completed", "left-message", "waited-too-long", "queue-full", "failed", "closed", "rejected", "not-reached"];

/** A pause after which somebody has typed what they wanted. */
const TYPED_MS = 300;

interface Wanted {
  number?: string;
  direction?: "inbound" | "outbound" | undefined;
  agent?: string | undefined;
  queue?: string | undefined;
  outcome?: Outcome | undefined;
  disposition?: string | undefined;
  period?: Period | undefined;
  talkSeconds?: number | undefined;
}

/** The condition of docs/reference/records.md. */
export function condition(wanted: Wanted): string {
  const { direction, agent, queue, outcome, disposition, period, talkSeconds } = wanted;
  const typed = wanted.number?.trim() ?? "";
  // Numbers are pasted with spaces and marks between their digits; names of lines have none.
  const number = /^[+\d][\d\s()./-]*$/.test(typed) ? typed.replace(/[^\d+]/g, "") : typed;
  const all = [
    number && { any: [{ number }, { number: `${number}*` }] }, direction && { direction }, agent && { agent }, queue && { queue }, outcome && { outcome }, disposition && { disposition },
    period && { from: period.from }, period && { to: period.to }, talkSeconds && { talk_at_least_ms: talkSeconds * 1000 },
  ];
  return JSON.stringify({ all: all.filter(Boolean) });
}

export default function CallsPage() {
  const { api, person } = useDesk();
  const { t, language } = useText();
  const { message } = App.useApp();
  const [wanted, setWanted] = useState<Wanted>({});
  const isSupervisor = person.role !== "agent";

  async function toExcel() {
    const zone = encodeURIComponent(Intl.DateTimeFormat().resolvedOptions().timeZone);
    try {
      save(await api.file(`/api/v1/cdrs/export?format=xlsx&language=${language}&zone=${zone}&where=${encodeURIComponent(condition(wanted))}`), `${t("calls")}.xlsx`);
    } catch (error) {
      void message.error(wrong(error));
    }
  }
  return (
    <>
      <Head title={t("calls")}>{isSupervisor && <Button onClick={() => void toExcel()}>{t("excel")}</Button>}</Head>
      <div className="stack">
        {isSupervisor && <Now />}
        <Over wanted={wanted} setWanted={setWanted} tellsAll={isSupervisor} />
      </div>
    </>
  );
}

interface OverProps {
  wanted: Wanted;
  setWanted: (wanted: Wanted) => void;
  tellsAll: boolean;
}

function Over({ wanted, setWanted, tellsAll }: OverProps) {
  const { api } = useDesk();
  const { t } = useText();
  const { agents, queues } = useFloor();
  const { message } = App.useApp();
  const [calls, setCalls] = useState<Cdr[]>();
  const [next, setNext] = useState<string | null>();
  const [shown, setShown] = useState<Cdr>();
  const [isMore, setMore] = useState(false);
  const where = useDeferredValue(condition(wanted));

  async function ask(after?: string) {
    const page = await api.ask<Page<Cdr>>(`/api/v1/cdrs?limit=50&where=${encodeURIComponent(where)}${after ? `&after=${encodeURIComponent(after)}` : ""}`);
    setCalls((before) => (after ? [...(before ?? []), ...page.items] : page.items));
    setNext(page.next);
  }
  const says = (error: unknown) => void message.error(wrong(error));
  useEffect(() => {
    const timer = setTimeout(() => void ask().catch(says), calls ? TYPED_MS : 0);
    return () => clearTimeout(timer);
  }, [where]);

  const results = useMemo(() => Object.assign({}, ...Object.values(queues).map(({ dispositions }) => dispositions)) as Record<string, string>, [queues]);
  const set = (change: Partial<Wanted>) => setWanted({ ...wanted, ...change });
  const search = { showSearch: { optionFilterProp: "label" }, allowClear: true } as const;
  const named = (all: Record<string, { id: string; name: string }>) => Object.values(all).map(({ id, name }) => ({ value: id, label: name }));
  return (
    <Sheet data-testid="calls">
      <div className="row filters" role="search">
        <Input allowClear aria-label={t("number")} placeholder={t("number")} style={{ width: 190 }} value={wanted.number ?? ""} onChange={(event) => set({ number: event.target.value })} />
        <PeriodChoice first="always" choose={(period) => set({ period })} />
        {tellsAll && <Select {...search} aria-label={t("agent")} placeholder={t("agent")} style={{ width: 150 }} options={named(agents)} onChange={(agent?: string) => set({ agent })} />}
        <Select {...search} aria-label={t("queue")} placeholder={t("queue")} style={{ width: 150 }} options={named(queues)} onChange={(queue?: string) => set({ queue })} />
        <Select {...search} aria-label={t("outcome")} placeholder={t("outcome")} style={{ width: 150 }} options={OUTCOMES.map((value) => ({ value, label: t(keyOf("o", value)) }))} onChange={(outcome?: Outcome) => set({ outcome })} />
        {isMore && (
          <>
            <Select allowClear aria-label={t("direction")} placeholder={t("direction")} style={{ width: 120 }} options={(["inbound", "outbound"] as const).map((value) => ({ value, label: t(value) }))} onChange={(direction?: "inbound" | "outbound") => set({ direction })} />
            <Select {...search} aria-label={t("disposition")} placeholder={t("disposition")} style={{ width: 170 }} options={Object.entries(results).map(([value, label]) => ({ value, label }))} onChange={(disposition?: string) => set({ disposition })} />
            <InputNumber min={0} suffix="s" aria-label={t("talkAtLeast")} placeholder={t("talkAtLeast")} style={{ width: 170 }} onChange={(talkSeconds) => set({ talkSeconds: talkSeconds ?? undefined })} />
          </>
        )}
        {!isMore && <Button type="link" onClick={() => setMore(true)}>{t("moreFilters")}</Button>}
      </div>
      {calls?.length === 0 && <Vacant title={t(where === condition({}) ? "noCallsYet" : "noCallsFound")} hint={t(where === condition({}) ? "noCallsYetHint" : "noCallsFoundHint")} />}
      {calls && calls.length > 0 && (
        <div className="wide" tabIndex={0} role="region" aria-label={t("calls")}>
          <table className="list">
            <thead>
              <tr><th>{t("time")}</th><th>{t("customer")}</th><th>{t("outcome")}</th><th>{t("queue")}</th><th>{t("agent")}</th><th className="number">{t("wait")}</th><th className="number">{t("talkTime")}</th><th>{t("disposition")}</th></tr>
            </thead>
            <tbody>
              {calls.map((call) => (
                <tr key={call.call} className="opens" onClick={() => setShown(call)}>
                  <td><Button type="link" size="small" className="heading"><When at={call.arrived} /></Button></td>
                  <th scope="row"><Who caller={customer(call)} /><div className="soft small">{t(call.direction === "inbound" ? "dialledTo" : "calledBy", { to: call.direction === "inbound" ? call.to : (agents[call.agent ?? ""]?.name ?? call.agent ?? "") })}</div></th>
                  <td><Mark tone={toneOf(call.outcome)}>{t(outcomeKey(call))}</Mark></td>
                  <td>{queues[call.queue ?? ""]?.name ?? call.queue}</td>
                  <td>{agents[call.agent ?? ""]?.name ?? call.agent}</td>
                  <td className="number">{clock(call.wait_ms)}</td>
                  <td className="number">{clock(call.talk_ms)}</td>
                  <td>{results[call.disposition ?? ""] ?? call.disposition}{call.note && <div className="soft small note">{call.note}</div>}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {next && <Button style={{ marginTop: 12 }} onClick={() => void ask(next).catch(says)}>{t("next")}</Button>}
      <Drawer open={shown !== undefined} onClose={() => setShown(undefined)} size={600} title={shown && <Who caller={customer(shown)} />}>
        {shown && <Details key={shown.call} call={shown} tellsAll={tellsAll} />}
      </Drawer>
    </Sheet>
  );
}

/** Every call that goes on, the longest first: those in flows, too, which no other page lists. */
function Now() {
  const { t } = useText();
  const floor = useFloor();
  const calls = Object.values(floor.calls).filter((call) => call.phase !== "ended").sort((a, b) => a.arrived - b.arrived);
  return (
    <Sheet title={`${t("callsNow")} (${calls.length})`} data-testid="calls-now">
      {calls.length > 0 && (
        <div className="wide going" tabIndex={0} role="region" aria-label={t("callsNow")}>
          <table className="list">
            <thead><tr><th>{t("caller")}</th><th>{t("called")}</th><th>{t("state")}</th><th>{t("agent")}</th><th className="number">{t("since")}</th><th /></tr></thead>
            <tbody>
              {calls.map((call) => (
                <tr key={call.id}>
                  <th scope="row"><Who caller={call.caller} /></th>
                  <td>{call.called}</td>
                  <td>{t(keyOf("p", call.phase))}</td>
                  <td>{(call.agent ? [call.agent] : call.offeredTo).map((id) => floor.agents[id]?.name ?? id).join(", ")}</td>
                  <td className="number"><Since from={call.arrived} /></td>
                  <td className="number"><EndCall call={call} /></td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Sheet>
  );
}
