// Figures of any report: the totals to choose from, a table of who or what has them, and the same as a workbook.

import { Button, Tooltip } from "antd";
import type { ReactNode } from "react";

import { useFilters } from "../address";
import { useText } from "../context";
import { colour } from "../frame/theme";
import { clock, type Key } from "../text";
import type { Measure } from "./figures";

/** A figure for people. */
export function written(value: number | undefined, kind: Measure<never>["kind"]): string {
  if (value === undefined || Number.isNaN(value)) return "–";
  switch (kind) {
    case "count": return Math.round(value).toLocaleString("en-GB");
    case "percent": return `${(value * 100).toFixed(value === 0 || value === 1 ? 0 : 1)} %`;
    case "seconds": return clock(value * 1000);
    case "score": return value.toFixed(1);
    case "money": return value.toLocaleString("en-GB", { minimumFractionDigits: 2, maximumFractionDigits: 2 });
  }
}

export interface Figures<S, M extends string> {
  measures: Record<M, Measure<S>>;
  /** A sentence for each: what it counts, and how. */
  helps: Record<M, Key>;
  titles: Record<M, Key>;
}

interface TotalsProps<S, M extends string> {
  of: Figures<S, M>;
  /** Which are shown. */
  names: M[];
  now: S;
  before: S | undefined;
  chosen: M;
  choose: (measure: M) => void;
}

/** The whole period in a row of figures; the chosen one is drawn below. */
export function Totals<S, M extends string>({ of, names, now, before, chosen, choose }: TotalsProps<S, M>) {
  const { t } = useText();
  const hasPast = before !== undefined && names.some((name) => of.measures[name].of(before));
  return (
    <div className="totals">
      {names.map((name) => {
        const measure = of.measures[name];
        const [value, earlier] = [measure.of(now), before && measure.of(before)];
        // Nothing rises against a period without data, or by less than is shown.
        const rises = value !== undefined && earlier !== undefined && hasPast && written(value, measure.kind) !== written(earlier, measure.kind) ? value > earlier : undefined;
        const isGood = rises === undefined || !measure.good ? undefined : rises === (measure.good === "more");
        return (
          <button key={name} type="button" className="figure" title={t(of.helps[name])} aria-pressed={chosen === name} onClick={() => choose(name)}>
            <span>{t(of.titles[name])}</span>
            <b>{written(value, measure.kind)}</b>
            {before && (
              <span style={isGood === undefined ? undefined : { color: colour(isGood ? "free" : "talks") }}>
                {rises === undefined ? "" : rises ? "▲ " : "▼ "}{t("was", { value: written(hasPast ? earlier : undefined, measure.kind) })}
              </span>
            )}
          </button>
        );
      })}
    </div>
  );
}

export interface Line<S> {
  key: string;
  name: string;
  link: string | undefined;
  sums: S;
}

interface TableProps<S, M extends string> {
  of: Figures<S, M>;
  title: string;
  lines: Line<S>[];
  whole: S;
  /** Wraps the text of a figure. The total has no line. */
  cell?: (text: string, name: M, line?: Line<S>) => ReactNode;
}

/** Who or what has which figures. A click on a heading puts the highest first. */
export function FiguresTable<S, M extends string>({ of, title, lines, whole, cell = (text) => text }: TableProps<S, M>) {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const names = Object.keys(of.measures) as M[];
  const by = names.find((name) => name === filters["sort"]);
  const value = (line: Line<S>) => (by ? (of.measures[by].of(line.sums) ?? -1) : 0);
  const sorted = by ? [...lines].sort((a, b) => value(b) - value(a)) : lines;
  return (
    <div className="wide" tabIndex={0} role="region" aria-label={title}>
      <table className="list">
        <thead>
          <tr>
            <th>{title}</th>
            {names.map((name) => (
              <th key={name} className="number" aria-sort={by === name ? "descending" : undefined}>
                <Tooltip title={t(of.helps[name])}>
                  <Button type="text" size="small" className="heading" onClick={() => setFilters({ sort: by === name ? "" : name })}>{t(of.titles[name])}{by === name ? " ↓" : ""}</Button>
                </Tooltip>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {sorted.map((line) => (
            <tr key={line.key}>
              <th scope="row">{line.link ? <a href={line.link}>{line.name}</a> : line.name}</th>
              {names.map((name) => <td key={name} className="number">{cell(written(of.measures[name].of(line.sums), of.measures[name].kind), name, line)}</td>)}
            </tr>
          ))}
        </tbody>
        {lines.length > 1 && (
          <tfoot>
            <tr>
              <th scope="row">{t("whole")}</th>
              {names.map((name) => <td key={name} className="number">{cell(written(of.measures[name].of(whole), of.measures[name].kind), name)}</td>)}
            </tr>
          </tfoot>
        )}
      </table>
    </div>
  );
}

/** What the headings mean, for who wants to compute them again. */
export function Formulas<S, M extends string>({ of }: { of: Figures<S, M> }) {
  const { t } = useText();
  return (
    <details className="soft">
      <summary>{t("formulas")}</summary>
      <dl className="formulas">
        {(Object.keys(of.measures) as M[]).map((name) => <div key={name}><dt>{t(of.titles[name])}</dt><dd>{t(of.helps[name])}</dd></div>)}
      </dl>
    </details>
  );
}
