// The results of one campaign, or of all for comparison: totals, a chart, a table, and the same as a workbook.

import { Segmented, Spin } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";
import { linkTo, useFilters } from "../../address";
import { ExportButton } from "../../export-button";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { useWords } from "../../orders/words";
import { Hint, Sheet, Vacant } from "../../parts";
import { useRead } from "../../read";
import { Chart, type Series } from "../../reports/chart";
import { periodIn } from "../../reports/period-address";
import { PeriodFilter } from "../../reports/period-filter";
import "../../reports/reports.css";
import { FiguresTable, Formulas, type Line, Totals, written } from "../../reports/table";
import { type Table, workbook } from "../../reports/workbook";
import type { Key } from "../../text";
import "../texts";
import { ASKED_FOR_PERSON, answerWords, outcomeWords } from "../timeline";
import { Answers, answersTable } from "./answers";
import { Export } from "./export";
import { FIGURES, figuresFor, hourText, type MeasureName, SELDOM, totalsFor } from "./measures";

const GROUPINGS = {
  campaign: "resultsCampaign",
  list: "list",
  agent: "agent",
  hour: "resultsHour",
  day: "resultsDay",
  script: "script",
  outcome: "resultsOutcome",
  result: "result",
} as const satisfies Record<string, Key>;
type Grouping = keyof typeof GROUPINGS;

/** More bars than this cannot be read. */
const BARS_MAX = 24;

interface Props {
  campaign?: number;
  isAgentless?: boolean;
}

export function CampaignResults({ campaign, isAgentless = false }: Props): ReactNode {
  const { t, say } = useWords();
  const [filters, setFilters] = useFilters();
  const groupings = (Object.keys(GROUPINGS) as Grouping[]).filter((by) => by !== "campaign" || !campaign);
  const by = groupings.find((by) => by === filters["by"]) ?? (campaign ? "list" : "campaign");
  const totals = totalsFor(isAgentless);
  const measure = totals.find((name) => name === filters["measure"]) ?? "attempts";
  const query = { campaign: campaign ?? null, ...periodIn(filters, "thisMonth") };
  const report = useRead("GET /reports/campaigns", { query: { ...query, by } }, SELDOM);
  const hours = useRead("GET /reports/campaigns", { query: { ...query, by: "hour" } }, SELDOM);
  const answers = useRead("GET /reports/campaigns/answers", campaign ? { query } : undefined, SELDOM);
  const own = useRead("GET /reports/campaigns", campaign && !isAgentless ? { query } : undefined, SELDOM);
  const limit = own.answer?.groups[0]?.limit_percent;
  const lines = useLines(report.answer, by);
  const total = report.answer?.total;
  const given = answers.answer?.questions ?? [];
  const questions = given.filter(({ question }) => question !== ASKED_FOR_PERSON);
  const requests = given.find(({ question }) => question === ASKED_FOR_PERSON)?.answers[0]?.count;
  const error = report.error ?? hours.error ?? answers.error ?? own.error;
  const title = t(GROUPINGS[by]);

  async function toExcel(): Promise<Blob> {
    const names = Object.keys(FIGURES.measures) as MeasureName[];
    const columns = names.map((name) => ({ title: t(FIGURES.titles[name]), kind: FIGURES.measures[name].kind }));
    const table: Table = {
      name: title,
      columns: [{ title, kind: "text" }, ...columns],
      rows: lines.map((line) => [line.name, ...names.map((name) => FIGURES.measures[name].of(line.sums))]),
    };
    const tables = questions.length > 0 ? [table, answersTable(questions, t)] : [table];
    return workbook(tables);
  }

  return (
    <div className="stack" data-testid="campaign-results">
      <div className="row">
        <PeriodFilter fallback="thisMonth" />
        <div className="wide">
          <Segmented
            aria-label={t("resultsGroupBy")}
            value={by}
            onChange={(by) => setFilters({ by })}
            options={groupings.map((value) => ({ value, label: t(GROUPINGS[value]) }))}
          />
        </div>
        <ExportButton name={t("resultsTitle")} disabled={lines.length === 0} file={toExcel} />
        <Export query={query} sheet="calls" title="resultsAllCalls" />
      </div>
      <Wrong error={error} />
      {!total && !error && <Spin />}
      {total && lines.length === 0 && (
        <Sheet>
          <Vacant title={t("resultsNoAttempts")} hint={t("noCallsHint")} />
        </Sheet>
      )}
      {total && lines.length > 0 && (
        <>
          <Sheet>
            <Totals
              of={FIGURES}
              names={totals}
              now={total}
              before={undefined}
              chosen={measure}
              choose={(measure) => setFilters({ measure })}
            />
            {total.not_dialed > 0 && <Hint>{t("resultsNotDialedApart", { count: total.not_dialed })}</Hint>}
            {requests && <Hint>{say(answerWords(ASKED_FOR_PERSON, "")) + t("colon") + requests}</Hint>}
            {typeof limit === "number" && <Hint>{t("resultsLimitIs", { limit })}</Hint>}
            <Bars lines={lines} measure={measure} isByTime={by === "hour" || by === "day"} limit={limit} />
          </Sheet>
          <Sheet>
            <FiguresTable of={figuresFor(total, isAgentless)} title={title} lines={lines} whole={total} />
            <Formulas of={figuresFor(total, isAgentless)} />
          </Sheet>
          {by === "script" && <Scripts lines={lines} />}
          {hours.answer && <BestTime hours={hours.answer} />}
          <Answers questions={questions} />
        </>
      )}
    </div>
  );
}

function useLines(report: Http.CampaignReport | undefined, by: Grouping): Line<Http.CampaignGroup>[] {
  const { t, say } = useWords();
  const nameOf = useNames();
  function titleOf({ key, name }: Http.CampaignGroup): string {
    if (by === "hour") return hourText(key);
    if (by === "script") return t("resultsScriptVersion", { campaign: name ?? "", version: key.split(".")[1] ?? "" });
    if (by === "outcome") return say(outcomeWords(key));
    if (by === "agent") return key ? nameOf("person", key) : t("resultsNoAgent");
    return name ?? (key || t("resultsNoResult"));
  }
  return (report?.groups ?? []).map((group) => ({
    key: group.key,
    name: titleOf(group),
    link: by === "campaign" ? `${linkTo.campaign(group.key)}/results` : undefined,
    sums: group,
  }));
}

interface BarsProps {
  lines: Line<Http.CampaignGroup>[];
  measure: MeasureName;
  isByTime: boolean;
  /** The limit on abandoned calls in percent, if all lines are of one campaign. */
  limit: number | null | undefined;
}

/** Hours and days stay in their order. Other groups are ranked. */
function Bars({ lines, measure, isByTime, limit }: BarsProps): ReactNode {
  const { t } = useWords();
  const { of, kind } = FIGURES.measures[measure];
  const ranked = lines.toSorted((one, other) => (of(other.sums) ?? 0) - (of(one.sums) ?? 0));
  const shown = isByTime ? lines : ranked.slice(0, BARS_MAX);
  const name = t(FIGURES.titles[measure]);
  const series: Series[] = [{ name, tone: "accent", values: shown.map(({ sums }) => of(sums)) }];
  if (measure === "abandonRate") {
    const limits = shown.map(({ sums }) => sums.limit_percent ?? limit ?? undefined);
    const values = limits.map((percent) => percent && percent / 100);
    if (values.some((value) => value !== undefined))
      series.push({ name: t("complianceLimit"), tone: "talks", line: "dashed", values });
  }
  return (
    <>
      <Chart
        label={name}
        places={shown.map((line) => line.name)}
        series={series}
        lies={!isByTime}
        height={isByTime ? 260 : 70 + shown.length * 30}
        counts={kind === "count"}
        written={(value) => written(value, kind)}
      />
      {shown.length < lines.length && <Hint>{t("resultsTopOnly", { count: shown.length })}</Hint>}
    </>
  );
}

function Scripts({ lines }: { lines: Line<Http.CampaignGroup>[] }): ReactNode {
  const { t } = useWords();
  return (
    <Sheet title={t("resultsScripts")}>
      <dl className="formulas rule-set">
        {lines.map(({ key, name, sums }) => (
          <div key={key}>
            <dt>{name}</dt>
            <dd>{sums.script || <Hint>{t("resultsNoScript")}</Hint>}</dd>
          </div>
        ))}
      </dl>
    </Sheet>
  );
}

function BestTime({ hours: { groups, best_hour: best } }: { hours: Http.CampaignReport }): ReactNode {
  const { t } = useWords();
  const values = groups.map(FIGURES.measures.answerRate.of);
  return (
    <Sheet title={t("resultsBestTime")}>
      {typeof best === "number" ? (
        t("resultsBestHour", { from: hourText(best), to: hourText(best + 1) })
      ) : (
        <Hint>{t("resultsNoBestHour")}</Hint>
      )}
      <Chart
        label={t("resultsAnswerRate")}
        places={groups.map(({ key }) => hourText(key))}
        series={[{ name: t("resultsAnswerRate"), tone: "free", values }]}
        height={200}
        written={(value) => written(value, "percent")}
      />
    </Sheet>
  );
}
