// Topics, places and words that are rising, and the alerts of sudden surges.

import "../staff.css";

import { Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { DateRange } from "../date-range";
import { Wrong } from "../orders/parts";
import { Sheet, Vacant, When } from "../parts";
import { KINDS } from "../quality/api";
import { useRead } from "../read";
import { Headings } from "../sales/parts";
import type { Key } from "../text";
import { REPORT_READ, useReportNames } from "./builder/api";
import { linkToContact } from "./builder/contacts";

const WINDOWS: Record<string, Key> = { 1: "trendHour", 24: "trendDay", 168: "trendWeek", 720: "trendMonth" };

/** What each kind is called, and the dimension that names its terms. */
const TERMS: Record<Http.TrendKind, [Key, string]> = {
  "order-type": ["trendOrderType", "channel"],
  result: ["rbResult", "result"],
  label: ["rbLabel", ""],
  place: ["trendPlace", "area"],
  word: ["trendWord", ""],
};

export function Trends(): ReactElement {
  const { t } = useText();
  const names = useReportNames();
  const [filters, setFilters] = useFilters();
  const hours = Object.keys(WINDOWS).find((hours) => hours === filters["hours"]) ?? "24";
  const { answer, error } = useRead("GET /reports/trends", { query: { hours: Number(hours) } }, REPORT_READ);

  function table(rows: [at: number, trend: Http.Trend][]): ReactElement {
    return (
      <div className="wide staff-page">
        <table className="list">
          <Headings texts={["trendTerm", "kind", "trendExamples"]} figures={["rbContacts", "trendExpected"]} />
          <tbody>
            {rows.map(([at, { kind, term, count, expected, examples }]) => (
              <tr key={`${at} ${kind} ${term}`}>
                <th scope="row">
                  {names.value(TERMS[kind][1], term)}
                  <div className="soft small">{at > 0 && <When at={at} />}</div>
                </th>
                <td>{t(TERMS[kind][0])}</td>
                <td>
                  <div className="row">
                    {examples.map(([source, id]) => (
                      <a key={`${source} ${id}`} href={linkToContact(source, id)}>
                        {`${t(KINDS[source as Http.ContactKind])} ${source === "call" ? "" : id}`}
                      </a>
                    ))}
                  </div>
                </td>
                <td className="number">{count}</td>
                <td className="number">{expected.toFixed(1)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    );
  }
  const choice = (
    <DateRange
      value={hours}
      options={Object.entries(WINDOWS).map(([value, key]) => ({ value, label: t(key) }))}
      onChange={(hours) => setFilters({ hours })}
    />
  );
  return (
    <div className="stack">
      <Sheet title={t("trendRising")} extra={choice} data-testid="trends">
        <Wrong error={error} />
        {!answer && !error && <Spin />}
        {answer?.rising.length === 0 && <Vacant title={t(answer.lacks_history ? "trendNoHistory" : "trendNone")} />}
        {answer && answer.rising.length > 0 && table(answer.rising.map((trend) => [0, trend]))}
        <p className="soft small">
          {t("trendHint")} {answer?.is_sampled && t("trendSampled")}
        </p>
      </Sheet>
      {answer && answer.alerts.length > 0 && <Sheet title={t("trendAlerts")}>{table(answer.alerts)}</Sheet>}
    </div>
  );
}
