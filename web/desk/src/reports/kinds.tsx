// The reports of queues, agents and numbers: what is asked for each, what is drawn, and what is saved.

import { Segmented, Select, Spin } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useFloor, useText } from "../context";
import { ExportButton } from "../export-button";
import { isTraceable, linkToCaller } from "../customers/links";
import { Hint, Sheet, Vacant } from "../parts";
import { useRead, type Read } from "../read";
import type { Takes } from "../routes";
import type { Key } from "../text";
import { zone } from "../workforce/week";
import { REPORT_READ, useReportNames } from "./builder/api";
import { Chart, type Series } from "./chart";
import { Drill, type Filters, type Source } from "./drill";
import { AGENT_MEASURES, begins, earlier, MEASURES, NUMBER_MEASURES, sum, type Grain, type Period, type Sums } from "./figures";
import type { Span } from "./page";
import { filtersOfDays } from "./period-address";
import { FiguresTable, Formulas, Totals, written, type Figures, type Line } from "./table";
import { workbook, type Table } from "./workbook";

/** Bars beside each other that can still be read. */
const BARS_MAX = 15;

type Names<M> = Record<keyof M, Key>;

const QUEUES: Figures<Sums, keyof typeof MEASURES> = {
  measures: MEASURES,
  titles: {
    offered: "offered", answered: "answered", abandoned: "abandoned", flowedOut: "flowedOut", refused: "refused", goingOn: "goingOn", serviceLevel: "serviceLevel",
    abandonment: "abandonment", asa: "asa", longest: "longest", aht: "aht", firstContact: "firstContact", score: "score",
  } satisfies Names<typeof MEASURES>,
  helps: {
    offered: "offeredHelp", answered: "answeredHelp", abandoned: "abandonedHelp", flowedOut: "flowedOutHelp", refused: "refusedHelp", goingOn: "goingOnHelp",
    serviceLevel: "serviceLevelHelp", abandonment: "abandonmentHelp", asa: "asaHelp", longest: "longestHelp", aht: "ahtHelp", firstContact: "firstContactHelp", score: "scoreHelp",
  } satisfies Names<typeof MEASURES>,
};

const AGENTS: Figures<Http.AgentReport[], keyof typeof AGENT_MEASURES> = {
  measures: AGENT_MEASURES,
  titles: {
    talks: "calls", talkTotal: "talkTime", holdTotal: "s_held", otherTalk: "otherTalk", missedOffers: "missedOffers", wrapTotal: "s_wrapUp", availableTotal: "available", notReadyTotal: "s_notReady", occupancy: "occupancy", score: "score",
  },
  helps: {
    talks: "talksHelp", talkTotal: "talkTotalHelp", holdTotal: "holdTotalHelp", otherTalk: "otherTalkHelp", missedOffers: "missedOffersHelp", wrapTotal: "wrapTotalHelp", availableTotal: "availableHelp", notReadyTotal: "notReadyHelp",
    occupancy: "occupancyHelp", score: "scoreHelp",
  },
};

const NUMBERS: Figures<Http.NumberReport[], keyof typeof NUMBER_MEASURES> = {
  measures: NUMBER_MEASURES,
  titles: { callsAll: "calls", answered: "answered", abandoned: "abandoned", served: "served", leftInFlow: "leftInFlow", unserved: "unserved", waitMean: "asa", talkMean: "talkMean" },
  helps: {
    callsAll: "callsAllHelp", answered: "answeredAllHelp", abandoned: "abandonedAllHelp", served: "servedHelp", leftInFlow: "leftInFlowHelp", unserved: "unservedHelp", waitMean: "asaHelp", talkMean: "talkMeanHelp",
  },
};

type Sources<M extends string> = Record<M, Source | undefined>;

const QUEUE_SOURCES: Sources<keyof typeof MEASURES> = {
  offered: ["offered"], answered: ["answered"], abandoned: ["abandoned"], flowedOut: ["overflowed"], refused: ["rejected"], goingOn: undefined,
  serviceLevel: ["service-level"], abandonment: ["abandoned-share"], asa: ["wait"], longest: ["offered"], aht: ["handle-time"], firstContact: ["first-contact"], score: ["satisfaction"],
};

const AGENT_SOURCES: Sources<keyof typeof AGENT_MEASURES> = {
  talks: ["handled"], talkTotal: ["talk-total"], holdTotal: ["hold-total"], otherTalk: ["other-talk-total"], missedOffers: ["missed-offers"], wrapTotal: ["wrap-up-total"],
  availableTotal: undefined, notReadyTotal: undefined, occupancy: undefined, score: ["satisfaction"],
};

const NUMBER_SOURCES: Sources<keyof typeof NUMBER_MEASURES> = {
  callsAll: ["contacts"], answered: ["contacts", "answered"], abandoned: ["contacts", "abandoned"], served: ["contacts", "ivr-completed", "left-message"], leftInFlow: ["contacts", "left-in-flow"],
  unserved: ["contacts", "rejected", "busy", "no-answer", "waited-too-long", "queue-full", "failed", "closed", "not-reached"], waitMean: ["wait"], talkMean: ["talk"],
};

/** The figures of the period, and those to compare with. */
function useReads<R extends "GET /reports/queues" | "GET /reports/agents" | "GET /reports/numbers">(route: R, { period, compare }: Span, query: Takes<R>["query"]) {
  const input = (period: Period) => ({ query: { ...query, from: period.from, to: period.to } }) as Takes<R>;
  return [useRead(route, input(period), REPORT_READ), useRead(route, compare && input(earlier(period, compare)), REPORT_READ)] as const;
}

type Rows<R> = Read<{ items: R[]; next?: string | null }>;

/** The calls behind a row. */
const callsOf = ({ period }: Span, filter: Record<string, string>) => `#/calls?${new URLSearchParams({ ...filter, ...filtersOfDays(period) })}`;

interface ReportProps<R, S, M extends string> {
  of: Figures<S, M>;
  title: string;
  span: Span;
  reads: readonly [now: Rows<R>, before: Rows<R>];
  sums: (rows: R[]) => S;
  /** Whom a row is about. */
  by: (row: R) => string;
  nameOf: (key: string) => string;
  linkOf: (key: string) => string | undefined;
  sources: Sources<M>;
  /** The builder's filter that selects a row. */
  dimension: string;
  /** The filters that select all rows. */
  whole?: (keys: string[]) => Filters;
  /** The figures above. */
  first: M[];
  controls?: ReactNode;
  only?: (row: R) => boolean;
  draws?: (rows: R[], before: R[] | undefined, measure: M) => ReactNode;
  /** More sheets of the workbook. */
  more?: (rows: R[]) => Table[];
}

/** What all reports have: totals, a drawing, a table, and the same as a file. */
function Report<R, S, M extends string>({ of, title, span, reads: [answer, before], sums, by: keyOf, nameOf, linkOf, sources, dimension, whole, first, controls, only = () => true, draws, more }: ReportProps<R, S, M>) {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const measure = first.find((name) => name === filters["measure"]) ?? first[0]!;
  const wanted = (rows: R[] | undefined) => rows?.filter(only);
  const [rows, earlierRows] = [wanted(answer.answer?.items), wanted(before.answer?.items)];

  if (answer.error) return <Sheet>{controls}<Vacant title={answer.error} /></Sheet>;
  if (!rows) return <Spin />;
  const lines = [...new Set(rows.map(keyOf))].map((key): Line<S> => ({ key, name: nameOf(key), link: linkOf(key), sums: sums(rows.filter((row) => keyOf(row) === key)) }));
  const names = Object.keys(of.measures) as M[];

  const cell = (text: string, name: M, line?: Line<S>) => (
    <Drill
      title={`${t(of.titles[name])}${t("colon")}${line?.name ?? t("whole")}`} source={sources[name]} period={span.period} text={text}
      filters={{ kind: ["call", "campaign"], ...(line ? { [dimension]: [line.key] } : whole?.(lines.map(({ key }) => key))) }}
    />
  );

  async function toExcel() {
    const columns = [{ title, kind: "text" as const }, ...names.map((name) => ({ title: t(of.titles[name]), kind: of.measures[name].kind }))];
    const table = (name: string, rows: R[]): Table => ({
      name, columns,
      rows: [...new Set(rows.map(keyOf))].map((key) => {
        const its = sums(rows.filter((row) => keyOf(row) === key));
        return [nameOf(key), ...names.map((name) => of.measures[name].of(its))];
      }),
    });
    const tables = [table(title, rows!), ...(earlierRows?.length ? [table(t("earlier"), earlierRows)] : []), ...(more?.(rows!) ?? [])];
    return workbook(tables);
  }

  return (
    <div className="stack">
      <Sheet title={title} extra={<>{controls}<ExportButton name={title} disabled={rows.length === 0} file={toExcel} /></>} data-testid="report">
        {rows.length === 0
          ? <Vacant title={t("noCalls")} hint={t("noCallsHint")} />
          : <Totals of={of} names={first} now={sums(rows)} before={earlierRows && sums(earlierRows)} chosen={measure} choose={(measure) => setFilters({ measure })} />}
        {before.error && <p role="alert">{t("compareFailed", { error: before.error })}</p>}
        {answer.answer?.next && <Hint>{t("reportCut", { count: answer.answer.items.length })}</Hint>}
        {rows.length > 0 && (draws ? draws(rows, earlierRows, measure) : <Bars of={of} lines={lines} measure={measure} before={(key) => earlierRows && sums(earlierRows.filter((row) => keyOf(row) === key))} />)}
      </Sheet>
      {rows.length > 0 && <Sheet><FiguresTable of={of} title={title} lines={lines} whole={sums(rows)} cell={cell} /><Formulas of={of} /></Sheet>}
    </div>
  );
}

interface BarsProps<S, M extends string> {
  of: Figures<S, M>;
  lines: Line<S>[];
  measure: M;
  before: (key: string) => S | undefined;
}

/** Those with the most of it. */
function Bars<S, M extends string>({ of, lines, measure, before }: BarsProps<S, M>) {
  const { t } = useText();
  const { of: value, kind } = of.measures[measure];
  const most = lines.filter(({ sums }) => value(sums)).sort((a, b) => value(b.sums)! - value(a.sums)!).slice(0, BARS_MAX);
  const then = most.map(({ key }) => before(key));
  const series: Series[] = [
    { name: t(of.titles[measure]), tone: "accent", values: most.map(({ sums }) => value(sums)) },
    ...(then.some(Boolean) ? [{ name: t("earlier"), tone: "away" as const, values: then.map((sums) => sums && value(sums)) }] : []),
  ];
  return <Chart label={t(of.titles[measure])} places={most.map(({ name }) => name)} series={series} lies height={60 + most.length * 30} counts={kind === "count"} written={(value) => written(value, kind)} />;
}

/** A part of the calendar on an axis. */
function placeOf(begin: number, grain: Grain, isOneDay: boolean, language: string): string {
  const date = new Date(begin);
  if (grain === "hour" && isOneDay) return `${date.getHours()}:00`;
  const options: Intl.DateTimeFormatOptions = grain === "month" ? { month: "short", year: "2-digit" } : grain === "hour" ? { day: "numeric", month: "short", hour: "numeric" } : { day: "numeric", month: "short" };
  return date.toLocaleString(language === "zh" ? "zh-CN" : "en-GB", options);
}

export function Queues({ span }: { span: Span }) {
  const { t, language } = useText();
  const { value } = useReportNames();
  const reads = useReads("GET /reports/queues", span, { grain: span.grain, zone: zone() });
  const queues = [...Object.keys(useFloor().queues), ...(reads[0].answer?.items.map(({ queue }) => queue) ?? [])];
  const [filters, setFilters] = useFilters();
  const only = filters["queues"]?.split(",") ?? [];
  const { period, grain } = span;
  const nameOf = (queue: string) => value("queue", queue);

  function course(rows: Http.QueueReport[], before: Http.QueueReport[] | undefined, measure: keyof typeof MEASURES) {
    const parts = begins(period, grain);
    const sums = parts.map((begin) => sum(rows.filter((row) => row.begins === begin)));
    const { of, kind } = MEASURES[measure];
    const then = before && span.compare && begins(earlier(period, span.compare), grain).slice(0, parts.length).map((begin) => sum(before.filter((row) => row.begins === begin)));
    const ends: Series[] = [
      { name: t("answered"), tone: "free", stacks: true, values: sums.map(({ answered }) => answered) },
      { name: t("abandoned"), tone: "talks", stacks: true, values: sums.map(({ abandoned }) => abandoned) },
      { name: t("otherEnds"), tone: "away", stacks: true, values: sums.map(({ flowedOut, refused }) => flowedOut + refused) },
      { name: t("goingOn"), tone: "rings", stacks: true, values: sums.map(({ goingOn }) => goingOn) },
    ];
    const series: Series[] = [
      ...(measure === "offered" ? ends : [{ name: t(QUEUES.titles[measure]), tone: "accent" as const, values: sums.map((sums) => (sums.offered > 0 ? of(sums) : undefined)), ...(kind === "count" ? {} : { line: "whole" as const }) }]),
      ...(then ? [{ name: t("earlier"), tone: "held" as const, line: "dashed" as const, values: then.map((sums) => (sums.offered > 0 || kind === "count" ? of(sums) : undefined)) }] : []),
    ];
    const isOneDay = parts.length <= 25;
    return <Chart label={t(QUEUES.titles[measure])} places={parts.map((begin) => placeOf(begin, grain, isOneDay, language))} series={series} height={300} counts={kind === "count"} written={(value) => written(value, kind)} />;
  }

  /** Every part of every queue, for who computes on. */
  function parts(rows: Http.QueueReport[]): Table[] {
    const names = Object.keys(MEASURES) as (keyof typeof MEASURES)[];
    return [{
      name: t("course"),
      columns: [{ title: t("time"), kind: grain === "hour" ? "time" : "date" }, { title: t("queue"), kind: "text" }, ...names.map((name) => ({ title: t(QUEUES.titles[name]), kind: MEASURES[name].kind }))],
      rows: rows.map((row) => [row.begins ?? undefined, nameOf(row.queue), ...names.map((name) => MEASURES[name].of(sum([row])))]),
    }];
  }

  return (
    <Report<Http.QueueReport, Sums, keyof typeof MEASURES>
      of={QUEUES} title={t("queue")} span={span} reads={reads} sums={sum} by={(row) => row.queue} nameOf={nameOf} linkOf={(queue) => callsOf(span, { queue })}
      sources={QUEUE_SOURCES} dimension="queue" whole={(queue) => ({ queue })}
      first={["offered", "answered", "abandonment", "serviceLevel", "asa", "aht"]} only={({ queue }) => only.length === 0 || only.includes(queue)} draws={course} more={parts}
      controls={
        <Select
          mode="multiple" allowClear showSearch={{ optionFilterProp: "label" }} maxTagCount="responsive" style={{ width: 240 }} aria-label={t("queues")} placeholder={t("allQueues")} value={only} onChange={(queues: string[]) => setFilters({ queues: queues.join(",") })}
          options={[...new Set([...queues, ...only])].map((id) => ({ value: id, label: nameOf(id) }))}
        />
      }
    />
  );
}

const all = <R,>(rows: R[]) => rows;

export function Agents({ span }: { span: Span }) {
  const { t } = useText();
  const { agents } = useFloor();
  const reads = useReads("GET /reports/agents", span, {});
  const names = useReportNames();
  return (
    <Report<Http.AgentReport, Http.AgentReport[], keyof typeof AGENT_MEASURES>
      of={AGENTS} title={t("agent")} span={span} reads={reads} sums={all} by={(row) => row.agent} nameOf={(agent) => names.value("agent", agent)} linkOf={(agent) => callsOf(span, { agent })}
      // Supervisors are signed in, too, and serve nobody.
      only={({ agent, talks }) => talks > 0 || (agents[agent]?.role ?? "agent") === "agent"}
      sources={AGENT_SOURCES} dimension="agent"
      first={["talks", "talkTotal", "wrapTotal", "availableTotal", "notReadyTotal", "occupancy"]}
    />
  );
}

export function Numbers({ span }: { span: Span }) {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const of = (["callers", "called"] as const).find((of) => of === filters["of"]) ?? "dialled";
  const reads = useReads("GET /reports/numbers", span, { of });
  const campaigns = useReportNames().values("channel").map(({ value }) => value).filter((value) => value.startsWith("campaign:"));
  const linkOf = (number: string) => (!isTraceable(number) ? undefined : of === "dialled" ? callsOf(span, { number }) : linkToCaller(number));
  return (
    <Report<Http.NumberReport, Http.NumberReport[], keyof typeof NUMBER_MEASURES>
      of={NUMBERS} title={t("number")} span={span} reads={reads} sums={all} by={(row) => row.number} nameOf={(number) => (number.startsWith("erased-") ? t("customerErased") : number || t("hidden"))} linkOf={linkOf}
      sources={NUMBER_SOURCES} dimension={of} whole={() => ({ channel: of === "called" ? ["call:outbound", ...campaigns] : ["call:inbound"] })}
      first={["callsAll", "answered", "abandoned", "served", "unserved", "waitMean"]}
      controls={<Segmented aria-label={t("numbers")} value={of} onChange={(of) => setFilters({ of })} options={[{ value: "dialled", label: t("ofDialled") }, { value: "callers", label: t("ofCallers") }, { value: "called", label: t("ofCalled") }]} />}
    />
  );
}
