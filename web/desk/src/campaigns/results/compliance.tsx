// The report for regulators: each day's abandoned calls against the limit, the rules in force, and prevented calls.

import { Spin } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";
import { useFilters } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { useWords } from "../../orders/words";
import { Hint, Mark, Sheet, Vacant, When } from "../../parts";
import { useRead } from "../../read";
import { Chart, type Series } from "../../reports/chart";
import { periodIn } from "../../reports/period-address";
import { PeriodFilter } from "../../reports/period-filter";
import { Facts, Table } from "../parts";
import "../../reports/reports.css";
import { written } from "../../reports/table";
import type { Key } from "../../text";
import { purposeKey } from "../rules/purposes";
import { capLines, holidayLines, hourLines, regionLines } from "../rules/summary";
import { outcomeWords } from "../timeline";
import { Export } from "./export";
import { SELDOM, share } from "./measures";
import "./results.css";

export function CampaignCompliance({ campaign }: { campaign: number }): ReactNode {
  const { t } = useText();
  const [filters] = useFilters();
  const query = { campaign, ...periodIn(filters, "thisMonth") };
  const { answer, error } = useRead("GET /reports/campaigns/compliance", { query }, SELDOM);
  const report = answer?.campaigns[0];
  return (
    <div className="stack" data-testid="campaign-compliance">
      <div className="row">
        <PeriodFilter fallback="thisMonth" />
        <Export query={query} sheet="attempts" title="complianceAllAttempts" />
        <Hint>{t("complianceWholeDays")}</Hint>
      </div>
      <Wrong error={error} />
      {!answer && !error && <Spin />}
      {report && (
        <>
          <Sheet title={t("complianceDays")} extra={<Export query={query} sheet="days" title="complianceDays" />}>
            {report.days.length > 0 ? (
              <Days days={report.days} />
            ) : (
              <Vacant title={t("resultsNoAttempts")} hint={t("noCallsHint")} />
            )}
          </Sheet>
          <div className="columns">
            <Sheet title={t("complianceRules")} extra={<Export query={query} sheet="rules" title="complianceRules" />}>
              {report.rule_sets.length === 0 && <Hint>{t("complianceNone")}</Hint>}
              {report.rule_sets.map((used) => (
                <RuleSet key={used.first_ms} used={used} />
              ))}
            </Sheet>
            <Sheet
              title={t("complianceRefusals")}
              extra={<Export query={query} sheet="refusals" title="complianceRefusals" />}
            >
              <Refusals refusals={report.refusals} />
            </Sheet>
          </div>
        </>
      )}
    </div>
  );
}

function Days({ days }: { days: Http.CampaignDay[] }): ReactNode {
  const { t } = useText();
  const above = days.filter((day) => !day.within_limit).length;
  const series: Series[] = [
    { name: t("resultsAbandonRate"), tone: "accent", values: days.map((day) => share(day.abandoned, day.answered)) },
    { name: t("complianceLimit"), tone: "talks", line: "dashed", values: days.map((day) => day.limit_percent / 100) },
  ];
  const titles: Key[] = [
    "attempts",
    "callbacks",
    "goingOn",
    "answered",
    "resultsAbandoned",
    "resultsAbandonRate",
    "complianceLimit",
  ];
  return (
    <>
      <Mark tone={above > 0 ? "talks" : "free"}>
        {above > 0 ? t("complianceDaysAbove", { count: above }) : t("complianceAllKept")}
      </Mark>
      <Chart
        label={t("complianceDays")}
        places={days.map(({ day }) => day)}
        series={series}
        height={220}
        written={(value) => written(value, "percent")}
      />
      <Table title="complianceDays" headings={["complianceDay", ...titles, "state"]} figures={titles}>
        {days.map((day) => (
          <tr key={day.day}>
            <th scope="row">{day.day}</th>
            {(["attempts", "callbacks", "in_progress", "answered", "abandoned"] as const).map((name) => (
              <td key={name} className="number">
                {written(day[name], "count")}
              </td>
            ))}
            <td className="number">{written(share(day.abandoned, day.answered), "percent")}</td>
            <td className="number">{written(day.limit_percent / 100, "percent")}</td>
            <td>
              <Mark tone={day.within_limit ? "free" : "talks"}>
                {t(day.within_limit ? "complianceKept" : "complianceExceeded")}
              </Mark>
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

function RuleSet({ used: { rules, purpose, first_ms, last_ms } }: { used: Http.CampaignRulesUsed }): ReactNode {
  const text = useText();
  const { t } = text;
  const facts: [Key, ReactNode][] = [
    [
      "complianceUsed",
      <span key="used">
        <When at={first_ms} /> – <When at={last_ms} />
      </span>,
    ],
    ["complianceAsOf", rules.as_of],
    ["rulePurpose", purpose ? t(purposeKey(purpose)) : ""],
    ["callingHours", hourLines(text, rules.hours).join("\n")],
    ["ruleHolidays", holidayLines(text, rules.holidays).join("\n")],
    ["complianceConsent", t(rules.needs_consent ? "complianceRequired" : "complianceNotRequired")],
    ["ruleRecorded", (rules.recorded_needs_consent ?? []).map((listed) => t(purposeKey(listed))).join(", ")],
    ["complianceAttemptsMax", rules.attempts_max || t("complianceNoLimit")],
    ["compliancePerDay", rules.attempts_per_day || t("complianceNoLimit")],
    ["complianceGap", rules.gap_minutes],
    ["ruleCaps", capLines(text, rules.caps).join("\n")],
    ["callbacks", t(rules.callbacks_keep_limits ? "ruleCallbacksKeep" : "ruleCallbacksExempt")],
    ["ruleRegions", regionLines(text, rules.regions).join("\n")],
    ["resultsAbandonRate", `≤ ${rules.abandon_percent} %`],
    ["complianceConnect", (rules.connect_ms ?? 0) / 1_000],
    ["complianceRest", rules.rest_hours],
    ["complianceRing", rules.ring_seconds_min],
    ["complianceSources", rules.sources?.join("\n")],
    ["note", rules.notes?.join("\n")],
  ];
  return (
    <div className="rule-set">
      <h3>{rules.name}</h3>
      <Facts className="formulas" of={facts.map(([key, value]) => [t(key), value])} />
    </div>
  );
}

function Refusals({ refusals }: { refusals: Record<string, number> }): ReactNode {
  const { t, say } = useWords();
  const rows = Object.entries(refusals);
  if (rows.length === 0) return <Hint>{t("complianceNone")}</Hint>;
  return (
    <table className="list">
      <tbody>
        {rows.map(([rule, count]) => (
          <tr key={rule}>
            <th scope="row">{say(outcomeWords(rule))}</th>
            <td className="number">{written(count, "count")}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
