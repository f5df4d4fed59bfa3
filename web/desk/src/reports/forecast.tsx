// A week's forecast of one queue beside the calls and conversations that came.

import { Button, Spin } from "antd";
import { type ReactElement, useMemo } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Hint, Mark, Sheet } from "../parts";
import { useRead } from "../read";
import { Headings } from "../sales/parts";
import { dayName, daysLater, timeOf, zone } from "../workforce/week";
import { REPORT_READ } from "./builder/api";
import { Chart, type Series } from "./chart";
import { periodOf } from "./figures";
import { dayOf, daysIn } from "./period-address";

const SLOT_MS = 1_800_000;

type Figure = (slot: Http.ForecastSlot) => number | null | undefined;

const expected: Figure = (slot) => slot.calls + slot.conversations;
const actual: Figure = (slot) => (slot.actual_calls ?? 0) + (slot.actual_conversations ?? 0);
const total = (slots: Http.ForecastSlot[], figure: Figure): number =>
  slots.reduce((sum, slot) => sum + (figure(slot) ?? 0), 0);
const rounded = (value: number): string => String(Math.round(value * 10) / 10);

function Day({ day, slots }: { day: number; slots: Http.ForecastSlot[] }): ReactElement {
  const { t, language } = useText();
  const past = slots.filter((slot) => typeof slot.actual_calls === "number");
  const came = (figure: Figure): string => (past.length > 0 ? rounded(total(past, figure)) : "–");
  const percent = Math.round(100 * (total(past, actual) / total(past, expected) - 1));
  return (
    <tr>
      <th scope="row">
        {dayName(day, language)}{" "}
        {slots.some((slot) => slot.is_holiday) && <Mark tone="away">{t("forecastHoliday")}</Mark>}
      </th>
      <td className="number">{rounded(total(slots, (slot) => slot.calls))}</td>
      <td className="number">{came((slot) => slot.actual_calls)}</td>
      <td className="number">{rounded(total(slots, (slot) => slot.conversations))}</td>
      <td className="number">{came((slot) => slot.actual_conversations)}</td>
      <td className="number">{Number.isFinite(percent) ? `${percent > 0 ? "+" : ""}${percent} %` : "–"}</td>
    </tr>
  );
}

export function Forecast({ queue }: { queue: string }): ReactElement {
  const { t, language } = useText();
  const [{ week }, setFilters] = useFilters();
  const { from, to } = periodOf("thisWeek", daysIn({ from: week, to: week })?.from);
  const query = { from, to, zone: zone(), queue };
  const { answer: slots, error } = useRead("GET /reports/forecast", { query }, REPORT_READ);
  const { places, series } = useMemo(() => {
    const times = Array.from({ length: Math.ceil((to - from) / SLOT_MS) }, (_, slot) => from + slot * SLOT_MS);
    const known = new Map(slots?.map((slot) => [slot.from, [slot]]));
    const values = (figure: Figure): number[] => times.map((at) => total(known.get(at) ?? [], figure));
    const series: Series[] = [
      { name: t("forecastActual"), tone: "accent", values: values(actual) },
      { name: t("forecastExpected"), tone: "ink", line: "whole", values: values(expected) },
    ];
    return { series, places: times.map((at) => `${dayName(at, language)} ${timeOf(at)}`) };
  }, [slots, from, to, t, language]);
  const weeks = (
    <>
      <Button onClick={() => setFilters({ week: dayOf(daysLater(from, -7)) })}>{t("shiftWeekBefore")}</Button>
      <Button onClick={() => setFilters({ week: dayOf(to) })}>{t("shiftWeekAfter")}</Button>
    </>
  );
  const days = Array.from({ length: 7 }, (_, day) => daysLater(from, day));
  return (
    <Sheet title={t("forecast")} extra={weeks} data-testid="forecast">
      <Wrong error={error} />
      {!slots && !error && <Spin />}
      {slots && <Chart label={t("forecast")} places={places} series={series} height={200} written={rounded} />}
      {slots && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
        <div className="wide" tabIndex={0}>
          <table className="list">
            <Headings
              texts={["shiftDay"]}
              figures={[
                "forecastCalls",
                "forecastActualCalls",
                "forecastConversations",
                "forecastActualConversations",
                "forecastDeviation",
              ]}
            />
            <tbody>
              {days.map((day) => (
                <Day key={day} day={day} slots={slots.filter((slot) => dayOf(slot.from) === dayOf(day))} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      <Hint>{t("forecastHint")}</Hint>
    </Sheet>
  );
}
