// One report over all channels: its chart, its table and its workbook. Every figure opens the contacts behind it.

import "../../staff.css";

import { Pagination, Spin } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { ExportButton } from "../../export-button";
import { Wrong } from "../../orders/parts";
import { Sheet, Vacant } from "../../parts";
import { dayName, timeOf } from "../../workforce/week";
import type { Period } from "../figures";
import { dayOf } from "../period-address";
import { written } from "../table";
import { type Kind, workbook } from "../workbook";
import { type Definition, MEASURES, useReport, useReportNames } from "./api";
import { Contacts, type Drilled } from "./contacts";
import { ReportChart } from "./report-chart";

const PAGE_ROWS = 100;

interface Props {
  title: ReactNode;
  report: Definition;
  period: Period;
  actions?: ReactNode;
  shows?: "chart" | "table";
}

export function ReportView({ title, report: wanted, period, actions, shows }: Props): ReactElement {
  const { t, language } = useText();
  const names = useReportNames();
  const { report, answer: result, error, isFetching } = useReport(wanted, period);
  const [drilled, drill] = useState<Drilled>();
  const [chosenPage, setPage] = useState(1);
  const { measures, dimensions = [], grain } = report;
  const rows = grain || dimensions.length > 0 ? (result?.rows ?? []) : [];
  const page = Math.max(1, Math.min(chosenPage, Math.ceil(rows.length / PAGE_ROWS)));
  const headings = [...(grain ? [t("time")] : []), ...dimensions.map(names.dimension)];
  const when = (at: number): string =>
    grain === "month" ? dayOf(at).slice(0, 7) : dayName(at, language) + (grain === "hour" ? ` ${timeOf(at)}` : "");
  const keys = (row: Http.ReportRow): string[] =>
    row.keys.map((key, place) => names.value(dimensions[place] ?? "", key));
  const labels = (row: Http.ReportRow): string[] => [...(grain ? [when(row.from)] : []), ...keys(row)];

  function figures(row: Http.ReportRow, label: string): ReactElement[] {
    const filters = {
      ...report.filters,
      ...Object.fromEntries(row.keys.map((key, place) => [dimensions[place], [key]])),
    };
    return measures.map((measure, place) => {
      const { title, kind } = MEASURES[measure];
      const value = row.values[place] ?? undefined;
      const open = (): void =>
        drill({ title: `${t(title)}${t("colon")}${label}`, measure, filters, from: row.from, to: row.to });
      return (
        <td key={measure} className="number">
          {value === undefined || (value === 0 && kind === "count") ? (
            written(value, kind)
          ) : (
            <button type="button" className="staff-link" onClick={open}>
              {written(value, kind)}
            </button>
          )}
          {row.before && (
            <div className="soft small">{t("was", { value: written(row.before[place] ?? undefined, kind) })}</div>
          )}
        </td>
      );
    });
  }
  async function excel({ total }: Http.ReportResult): Promise<Blob> {
    const times = grain ? [{ title: t("time"), kind: (grain === "hour" ? "time" : "date") as Kind }] : [];
    const texts = dimensions.map((name) => ({ title: names.dimension(name), kind: "text" as Kind }));
    const columns = [
      ...times,
      ...texts,
      ...measures.map((measure) => ({ title: t(MEASURES[measure].title), kind: MEASURES[measure].kind })),
    ];
    const sheet = (name: string, of: "values" | "before") => {
      const values = (row: Http.ReportRow): (number | undefined)[] =>
        (row[of] ?? []).map((value) => value ?? undefined);
      const last = [...headings.map((_, place) => (place === 0 ? t("whole") : undefined)), ...values(total)];
      return {
        name,
        columns,
        rows: [...rows.map((row) => [...(grain ? [row.from] : []), ...keys(row), ...values(row)]), last],
      };
    };
    return workbook([sheet(t("reports"), "values"), ...(total.before ? [sheet(t("earlier"), "before")] : [])]);
  }
  const extra = (
    <>
      {isFetching && <Spin size="small" />}
      {actions}
      {shows !== "chart" && result && <ExportButton name="report" file={() => excel(result)} />}
    </>
  );
  const isEmpty = result?.rows.length === 0;
  return (
    <Sheet title={title} extra={extra} data-testid="report">
      <Wrong error={error} />
      {result?.is_team_only && <p className="soft small">{t("rbTeamOnly")}</p>}
      {result?.is_incomplete && <p className="notice">{t("rbIncomplete")}</p>}
      {isEmpty && <Vacant title={t("rbNothing")} hint={t("noCallsHint")} />}
      {result && rows.length > 1 && shows !== "table" && (
        <ReportChart report={report} result={result} when={when} keys={keys} />
      )}
      {result && !isEmpty && (shows !== "chart" || rows.length < 2) && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
        <div className="wide staff-page" tabIndex={0}>
          <table className="list">
            <thead>
              <tr>
                {(headings.length > 0 ? headings : [t("period")]).map((heading) => (
                  <th key={heading}>{heading}</th>
                ))}
                {measures.map((measure) => (
                  <th key={measure} className="number" title={t(MEASURES[measure].help)}>
                    {t(MEASURES[measure].title)}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.slice((page - 1) * PAGE_ROWS, page * PAGE_ROWS).map((row) => (
                <tr key={JSON.stringify([row.from, row.keys])}>
                  {labels(row).map((label, place) => (
                    <th key={headings[place]} scope="row">
                      {label}
                    </th>
                  ))}
                  {figures(row, labels(row).join(" / "))}
                </tr>
              ))}
            </tbody>
            <tfoot>
              <tr>
                <th scope="row" colSpan={Math.max(1, headings.length)}>
                  {t("whole")}
                </th>
                {figures(result.total, t("whole"))}
              </tr>
            </tfoot>
          </table>
          <Pagination
            hideOnSinglePage
            simple
            showSizeChanger={false}
            current={page}
            pageSize={PAGE_ROWS}
            total={rows.length}
            onChange={setPage}
          />
        </div>
      )}
      {dimensions.includes("label") && <p className="soft small">{t("rbLabelsHint")}</p>}
      {drilled && <Contacts drilled={drilled} close={() => drill(undefined)} />}
    </Sheet>
  );
}

/** What the measures mean. */
export function Formulas(): ReactElement {
  const { t } = useText();
  return (
    <details className="soft">
      <summary>{t("formulas")}</summary>
      <dl className="formulas">
        {Object.values(MEASURES).map(({ title, help }) => (
          <div key={title}>
            <dt>{t(title)}</dt>
            <dd>{t(help)}</dd>
          </div>
        ))}
      </dl>
    </details>
  );
}
