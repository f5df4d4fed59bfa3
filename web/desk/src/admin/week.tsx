// The hours of a week, drawn with the pointer or set to the minute.

import { Button } from "antd";
import { useState, type PointerEvent } from "react";

import { useText } from "../context";
import { DAY, painted, readWeek, time, writeWeek, type Range } from "./hours";

/** What a click opens or closes, in minutes. */
const STEP = 30;
const FINE = 15;

interface Drag {
  days: [number, number];
  minutes: [number, number];
  isOpen: boolean;
}

const low = ([a, b]: [number, number]) => Math.min(a, b);
const high = ([a, b]: [number, number]) => Math.max(a, b);

const covered = (week: Range[][], { days, minutes, isOpen }: Drag): Range[][] =>
  week.map((day, number) => (number < low(days) || number > high(days) ? day : painted(day, [low(minutes), high(minutes) + STEP], isOpen)));

/** What weekdays are called, from Monday. */
export function weekdays(language: "en" | "zh", width: "long" | "short" | "narrow"): string[] {
  const of = new Intl.DateTimeFormat(language === "zh" ? "zh-CN" : "en-GB", { weekday: width, timeZone: "UTC" });
  return Array.from({ length: 7 }, (_, day) => of.format(Date.UTC(2024, 0, 1 + day)));
}

export function Week({ label, value, change }: { label: string; value: Record<string, unknown> | undefined; change: (value: Record<string, string[]>) => void }) {
  const { language } = useText();
  const [drag, setDrag] = useState<Drag>();
  const week = readWeek(value);
  const shown = drag ? covered(week, drag) : week;
  const put = (day: number, ranges: Range[]) => change(writeWeek(week.map((old, number) => (number === day ? ranges : old))));

  /** The day and the half hour under the pointer. */
  function at(event: PointerEvent): [number, number] | undefined {
    const bar = document.elementFromPoint(event.clientX, event.clientY)?.closest<HTMLElement>("[data-day]");
    if (!bar) return undefined;
    const { left, width } = bar.getBoundingClientRect();
    const part = Math.min(Math.max((event.clientX - left) / width, 0), 0.999);
    return [Number(bar.dataset["day"]), Math.floor((part * DAY) / STEP) * STEP];
  }
  function begin(event: PointerEvent) {
    const place = at(event);
    if (!place || event.button !== 0) return;
    event.preventDefault();
    const [day, minute] = place;
    setDrag({ days: [day, day], minutes: [minute, minute], isOpen: !week[day]!.some(([from, to]) => from <= minute && minute < to) });
  }
  function move(event: PointerEvent) {
    const place = drag && at(event);
    if (place) setDrag({ ...drag, days: [drag.days[0], place[0]], minutes: [drag.minutes[0], place[1]] });
  }
  function end() {
    if (drag) change(writeWeek(covered(week, drag)));
    setDrag(undefined);
  }

  return (
    <div className="set-week" role="group" aria-label={label} data-testid="week" onPointerDown={begin} onPointerMove={move} onPointerUp={end} onPointerLeave={end}>
      <div className="set-ticks" aria-hidden>{[0, 6, 12, 18, 24].map((hour) => <span key={hour}>{hour}</span>)}</div>
      {weekdays(language, "short").map((name, day) => (
        <div key={day} className="set-day">
          <span>{name}</span>
          <div className="set-bar" data-day={day} aria-hidden>
            {shown[day]!.map(([from, to]) => <i key={from} style={{ left: `${(from / DAY) * 100}%`, width: `${((Math.min(to, DAY) - from) / DAY) * 100}%` }} />)}
          </div>
          <Times name={name} ranges={shown[day]!} change={(ranges) => put(day, ranges)} />
        </div>
      ))}
    </div>
  );
}

/** The hours of a day in figures. */
export function Times({ name, ranges, change }: { name: string; ranges: Range[]; change: (ranges: Range[]) => void }) {
  const { t } = useText();
  const at = (place: number, range: Range) => change(ranges.map((old, number) => (number === place ? range : old)));
  const last = ranges.at(-1);
  const next: Range = last ? [Math.min(last[1] + 60, DAY - 60), Math.min(last[1] + 300, DAY)] : [540, 1_020];
  return (
    <div className="set-times">
      {ranges.length === 0 && <span className="soft">{t("closedDay")}</span>}
      {ranges.map(([from, to], place) => (
        <span key={place} className="set-line">
          <Minute label={`${name} ${t("from")}`} value={from} from={0} to={DAY - FINE} change={(minute) => at(place, [minute, to > minute ? to : minute + 60])} />
          –
          <Minute label={`${name} ${t("until")}`} value={to} from={from + FINE} to={from + DAY} change={(minute) => at(place, [from, minute])} />
          <Button type="text" size="small" aria-label={`${t("remove")} ${name} ${time(from)}`} onClick={() => change(ranges.filter((_, number) => number !== place))}>✕</Button>
        </span>
      ))}
      {(!last || last[1] < DAY - 120) && <Button type="text" size="small" aria-label={`${t("add")} ${name}`} onClick={() => change([...ranges, next])}>+</Button>}
    </div>
  );
}

function Minute({ label, value, from, to, change }: { label: string; value: number; from: number; to: number; change: (minute: number) => void }) {
  const steps = Array.from({ length: Math.floor((to - Math.ceil(from / FINE) * FINE) / FINE) + 1 }, (_, step) => Math.ceil(from / FINE) * FINE + step * FINE);
  const all = steps.includes(value) ? steps : [value, ...steps];
  return (
    <select aria-label={label} className="set-minute" value={value} onChange={(event) => change(Number(event.target.value))}>
      {all.map((minute) => <option key={minute} value={minute}>{time(minute)}{minute > DAY ? " +1" : ""}</option>)}
    </select>
  );
}
