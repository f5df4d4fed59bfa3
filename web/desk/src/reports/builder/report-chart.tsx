// The chart of a report's first measure: over time with a series for each key, or one bar for each row.

import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import type { Colour } from "../../frame/theme";
import { Chart, type Series } from "../chart";
import { begins } from "../figures";
import { written } from "../table";
import { type Definition, MEASURES } from "./api";

const TONES: Colour[] = ["accent", "held", "free", "writes", "talks", "away"];
const BARS_MAX = 15;

interface Props {
  report: Definition;
  result: Http.ReportResult;
  when: (at: number) => string;
  keys: (row: Http.ReportRow) => string[];
}

export function ReportChart({ report: { measures, grain }, result: { rows, total }, when, keys }: Props): ReactElement {
  const { t } = useText();
  const { title, kind } = MEASURES[measures[0] ?? "contacts"];
  const value = (row: Http.ReportRow | undefined): number | undefined => row?.values[0] ?? undefined;
  const byKeys = new Map<string, Http.ReportRow[]>();
  for (const row of rows) {
    const own = byKeys.get(JSON.stringify(row.keys)) ?? [];
    own.push(row);
    byKeys.set(JSON.stringify(row.keys), own);
  }
  const size = (own: Http.ReportRow[]): number => own.reduce((sum, row) => sum + (value(row) ?? 0), 0);
  const largest = [...byKeys.values()]
    .sort((one, other) => size(other) - size(one))
    .slice(0, grain ? TONES.length : BARS_MAX);
  const nameOf = ([row]: Http.ReportRow[]): string => (row ? keys(row).join(" / ") : "") || t(title);
  const times = grain ? begins(total, grain) : [];
  const lines = grain
    ? largest.map((own) => times.map((at) => own.find(({ from }) => from === at)))
    : [largest.map(([row]) => row)];
  const series = lines.map(
    (line, place): Series => ({
      name: grain ? nameOf(largest[place] ?? []) : t(title),
      tone: TONES[place] ?? "accent",
      values: line.map(value),
      ...(grain && kind !== "count" ? { line: "whole" } : { stacks: true }),
    }),
  );
  if (total.before && lines.length === 1) {
    series.push({
      name: t("earlier"),
      tone: "away",
      values: (lines[0] ?? []).map((row) => row?.before?.[0] ?? undefined),
      ...(grain && { line: "dashed" }),
    });
  }
  return (
    <>
      <Chart
        label={t(title)}
        places={grain ? times.map(when) : largest.map((own) => nameOf(own).slice(0, 30))}
        series={series}
        lies={!grain}
        counts={kind === "count"}
        height={grain ? 260 : 70 + 28 * largest.length}
        written={(figure) => written(figure, kind)}
      />
      {byKeys.size > largest.length && <p className="soft small">{t("rbChartCut", { count: largest.length })}</p>}
    </>
  );
}
