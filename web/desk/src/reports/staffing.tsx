// How many agents a queue needs in each half hour of the week, from the calls and conversations of the last weeks.

import { InputNumber, Select, Spin } from "antd";
import { useState } from "react";

import { useFilters } from "../address";
import { useText } from "../context";
import { DateRange } from "../date-range";
import { ExportButton } from "../export-button";
import { useNames } from "../names";
import { Hint, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { zone } from "../workforce/week";
import { REPORT_READ } from "./builder/api";
import { Forecast } from "./forecast";
import { workbook } from "./workbook";

const WEEKS = [4, 8, 13, 26, 52];
const DAYS = [1, 2, 3, 4, 5, 6, 7];

const clockOf = (minute: number) => `${Math.floor(minute / 60)}:${String(minute % 60).padStart(2, "0")}`;

export function Staffing() {
  const { t, language } = useText();
  const name = useNames();
  const [filters, setFilters] = useFilters();
  const numberIn = (name: string, max: number) => (/^[1-9]\d*$/.test(filters[name] ?? "") ? Math.min(Number(filters[name]), max) : undefined);
  const weeks = WEEKS.find((weeks) => String(weeks) === filters["weeks"]) ?? 4;
  const [target, threshold] = [numberIn("target", 99) ?? 80, numberIn("seconds", 600) ?? 20];
  const work = numberIn("work", 7_200) ?? 300;
  const queue = filters["queue"];
  const [to] = useState(Date.now);
  const query = { from: to - weeks * 7 * 86_400_000, to, zone: zone(), target_percent: target, threshold_seconds: threshold, conversation_seconds: work };
  const { answer, error } = useRead("GET /reports/staffing", { query }, { ...REPORT_READ, keepsPrevious: true });

  const slots = answer?.items;
  const known = [...new Set(slots?.map((slot) => slot.queue))];
  const shown = queue ?? known[0];
  const its = slots?.filter((slot) => slot.queue === shown) ?? [];
  const most = Math.max(1, ...its.map(({ agents }) => agents));
  const [first, last] = [Math.min(...its.map(({ minute }) => minute)), Math.max(...its.map(({ minute }) => minute))];
  const minutes = its.length > 0 ? Array.from({ length: (last - first) / 30 + 1 }, (_, place) => first + place * 30) : [];
  // 5 January 2026 was a Monday.
  const day = (weekday: number) => new Date(2026, 0, 4 + weekday).toLocaleDateString(language === "zh" ? "zh-CN" : "en-GB", { weekday: "short" });

  async function toExcel() {
    const columns = [{ title: t("queue"), kind: "text" as const }, { title: t("weekday"), kind: "text" as const }, { title: t("time"), kind: "seconds" as const }, { title: t("calls"), kind: "score" as const }, { title: t("aht"), kind: "seconds" as const }, { title: t("agents"), kind: "count" as const }, { title: t("serviceLevel"), kind: "percent" as const }, { title: t("forecastConversations"), kind: "score" as const }];
    const rows = (slots ?? []).map((slot) => [name("queue", slot.queue), day(slot.weekday), slot.minute * 60, slot.calls, slot.aht_seconds, slot.agents, slot.service_level_percent / 100, slot.conversations]);
    return workbook([{ name: t("staffing"), columns, rows }]);
  }

  const week = (
    <Sheet
      title={t("staffing")} data-testid="report"
      extra={
        <>
          <Select aria-label={t("queue")} value={shown ?? null} placeholder={t("queue")} onChange={(queue) => setFilters({ queue: queue ?? "" })} style={{ width: 180 }} options={known.map((id) => ({ value: id, label: name("queue", id) }))} />
          <DateRange value={weeks} onChange={(weeks) => setFilters({ weeks: String(weeks) })} options={WEEKS.map((count) => ({ value: count, label: t("lastWeeks", { count }) }))} />
          <InputNumber aria-label={t("targetPercent")} suffix="%" min={1} max={99} precision={0} value={target} onChange={(value) => value && setFilters({ target: String(Math.round(value)) }, { replace: true })} style={{ width: 84 }} />
          <InputNumber aria-label={t("targetSeconds")} suffix={t("secondsUnit")} min={1} max={600} precision={0} value={threshold} onChange={(value) => value && setFilters({ seconds: String(Math.round(value)) }, { replace: true })} style={{ width: 84 }} />
          <InputNumber aria-label={t("forecastConversationWork")} prefix={t("forecastConversationWork")} suffix={t("secondsUnit")} min={1} max={7_200} precision={0} value={work} onChange={(value) => value && setFilters({ work: String(Math.round(value)) }, { replace: true })} style={{ width: 250 }} />
          <ExportButton name={t("staffing")} disabled={!slots?.length} file={toExcel} />
        </>
      }
    >
      {error && <Vacant title={error} />}
      {!slots && !error && <Spin />}
      {slots && its.length === 0 && <Vacant title={t("noCalls")} hint={t("staffingVacant")} />}
      {its.length > 0 && (
        <>
          <Hint>{t("staffingHelp", { target, threshold })}</Hint>
          {its[0]?.aht_is_assumed && its.some(({ calls }) => calls > 0) && <Hint>{t("staffingAssumed", { seconds: Math.round(its[0].aht_seconds) })}</Hint>}
          <div className="wide" tabIndex={0} role="region" aria-label={t("staffing")}>
            <table className="list half-hours">
              <thead><tr><th>{t("time")}</th>{DAYS.map((weekday) => <th key={weekday} className="number">{day(weekday)}</th>)}</tr></thead>
              <tbody>
                {minutes.map((minute) => (
                  <tr key={minute}>
                    <th scope="row">{clockOf(minute)}</th>
                    {DAYS.map((weekday) => {
                      const slot = its.find((slot) => slot.weekday === weekday && slot.minute === minute);
                      const share = slot ? Math.round((slot.agents / most) * 45) + 8 : 0;
                      const title = slot && t("slotHelp", { calls: slot.calls.toFixed(1), conversations: slot.conversations.toFixed(1), level: Math.round(slot.service_level_percent) });
                      return <td key={weekday} className="number" title={title} style={{ background: `color-mix(in srgb, var(--accent) ${share}%, var(--sheet))` }}>{slot?.agents ?? ""}</td>;
                    })}
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        </>
      )}
    </Sheet>
  );
  return <div className="stack">{week}{shown && <Forecast queue={shown} />}</div>;
}
