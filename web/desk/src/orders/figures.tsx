// The report of work orders: what became of those of a period, beside an earlier one, and what they were about.

import { Segmented } from "antd";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { ExportButton } from "../export-button";
import { useNames } from "../names";
import { Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import type { Span } from "../reports/page";
import { workbook } from "../reports/workbook";
import { useSetup } from "./asking";
import { Wrong } from "./parts";
import { COUNTS, GROUPINGS, useWords } from "./words";

type Count = keyof Http.OrderCounts;
type When = "now" | "period_before" | "year_before";
const COLUMNS = Object.keys(COUNTS) as Count[];

export function OrderFigures({ span: { period, compare } }: { span: Span }) {
  const { t, say, choice } = useWords();
  const name = useNames();
  const setup = useSetup();
  const [{ group }, setFilters] = useFilters();
  const by = (Object.keys(GROUPINGS) as Http.Grouping[]).find((name) => name === group) ?? "unit";
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const { answer, error } = useRead("GET /reports/orders", { query: { from: period.from, to: period.to, by, zone } });
  const { groups = [], words = [], places = [] } = answer ?? {};
  const area = setup?.types.flatMap(({ field = [] }) => field).find(({ id }) => id === "area");
  const named = (key: string) => (by === "area" && area ? choice(area, key) : by === "handler" ? name("person", key) : by === "unit" ? name("unit", key) : by === "type" ? name("order_type", key) : key);
  const rows = [...groups.map((group) => [named(group.key) || t("orderWithout"), [group]] as const), [t("orderTotal"), groups] as const];
  const sum = (of: readonly Http.OrderGroup[], when: When, count: Count) => of.reduce((sum, group) => sum + group[when][count], 0);
  const spots = [[t("orderHotWords"), words], [t("orderHotPlaces"), places]] as const;

  function change(of: readonly Http.OrderGroup[], count: Count) {
    const before = compare && sum(of, compare === "year" ? "year_before" : "period_before", count);
    return before ? (sum(of, "now", count) / before - 1).toLocaleString("en", { style: "percent", signDisplay: "exceptZero" }) : "";
  }
  async function excel() {
    const columns = [{ title: say(GROUPINGS[by]), kind: "text" as const }, ...COLUMNS.map((count) => ({ title: say(COUNTS[count]), kind: "count" as const }))];
    const times = [[t("orders"), "now"], [t("orderPeriodBefore"), "period_before"], [t("orderYearBefore"), "year_before"]] as const;
    return workbook([
      ...times.map(([name, when]) => ({ name: name.slice(0, 31), columns, rows: rows.map(([name, of]) => [name, ...COLUMNS.map((count) => sum(of, when, count))]) })),
      ...spots.map(([name, all]) => ({ name, columns: [{ title: name, kind: "text" as const }, columns[1]!], rows: all.map(({ name, orders }) => [name, orders]) })),
    ]);
  }
  return (
    <div className="stack">
      <Sheet data-testid="order-figures" title={t("orders")} extra={<>
        <div className="wide"><Segmented aria-label={t("orderBy")} value={by} onChange={(group) => setFilters({ group })} options={Object.entries(GROUPINGS).map(([value, pair]) => ({ value: value as Http.Grouping, label: say(pair) }))} /></div>
        <ExportButton name="orders" file={excel} />
      </>}>
        <Wrong error={error} />
        {groups.length === 0 ? answer && <Vacant title={t("orderNone")} /> : (
          <div className="wide" tabIndex={0}>
            <table className="list">
              <thead><tr><th>{say(GROUPINGS[by])}</th>{COLUMNS.map((count) => <th key={count} className="number">{say(COUNTS[count])}</th>)}</tr></thead>
              <tbody>
                {rows.map(([name, of], place) => (
                  <tr key={place}><th>{name}</th>{COLUMNS.map((count) => <td key={count} className="number">{sum(of, "now", count)}<div className="soft small">{change(of, count)}</div></td>)}</tr>
                ))}
              </tbody>
            </table>
          </div>
        )}
      </Sheet>
      {spots.map(([title, all]) => all.length > 0 && (
        <Sheet key={title} title={title}><div className="row">{all.map(({ name, orders }) => <a key={name} className="order-said" href={`#/orders?${new URLSearchParams({ q: name })}`}>{name} <b>{orders}</b></a>)}</div></Sheet>
      ))}
    </div>
  );
}
