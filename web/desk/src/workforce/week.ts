// Days and times of the shift plan, on this computer's calendar. Pure.

import type { Http } from "tandem-client";

import { formatDate } from "../dates";
import type { Key } from "../text";

/** The kinds of shift codes and of absences. */
export const KINDS: Record<Http.ShiftCodeKind, Key> = {
  shift: "shift",
  leave: "absenceLeave",
  excused: "absenceExcused",
  "day-off": "shiftDayOff",
};

export function zone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** The same time of day, so many days later. */
export function daysLater(at: number, days: number): number {
  const date = new Date(at);
  return date.setDate(date.getDate() + days);
}

/** `09:30`, as a time field writes it. */
export function timeOf(at: number): string {
  return new Date(at).toTimeString().slice(0, 5);
}

export function dayName(at: number, language: string): string {
  const locale = language === "zh" ? "zh-CN" : "en-GB";
  return formatDate(new Date(at), locale, { weekday: "short", day: "numeric", month: "short" });
}

export function hoursOf({ from, to }: Pick<Http.Shift, "from" | "to">): string {
  return `${timeOf(from)}–${timeOf(to)}`;
}

/** The times of a shift on a day. One that does not end after it begins ends on the next day. */
export function timesOn(day: number, start: string, end: string): Pick<Http.Shift, "from" | "to"> {
  const at = (day: number, time: string): number =>
    new Date(day).setHours(Number(time.slice(0, 2)), Number(time.slice(3, 5)), 0, 0);
  return { from: at(day, start), to: at(end > start ? day : daysLater(day, 1), end) };
}

/** A day has 23 hours when the clocks go forward. */
export function isWholeDay({ from, to }: Pick<Http.Absence, "from" | "to">): boolean {
  return to - from >= 23 * 3_600_000;
}

export function absenceName(absence: Http.Absence, t: (key: Key) => string): string {
  return t(KINDS[absence.kind]) + (isWholeDay(absence) ? "" : ` ${hoursOf(absence)}`);
}
