// A period in the page's address: `?period=lastWeek`, or `?period=days&from=2026-12-01&to=2026-12-07`.

import type { Filters } from "../address";
import { PERIODS, type Period, type PeriodName, periodOf } from "./figures";

/** `always` has no limits. `days` runs from the day `from` to the end of the day `to`. */
export type PeriodChoiceName = PeriodName | "always" | "days";

/** A date field reports the years 2, 20 and 202 while somebody types 2026. */
const DAY = /^(2\d{3})-(\d\d)-(\d\d)$/;

/** The local day of a moment, as a date field writes it. */
export function dayOf(at: number): string {
  const date = new Date(at);
  const parts = [date.getFullYear(), date.getMonth() + 1, date.getDate()];
  return parts.map((part) => String(part).padStart(2, "0")).join("-");
}

function midnight(day: string | undefined, daysLater: number): number | undefined {
  const [, year, month, date] = (DAY.exec(day ?? "") ?? []).map(Number);
  if (!year || !month || !date || dayOf(new Date(year, month - 1, date).getTime()) !== day) return undefined;
  return new Date(year, month - 1, date + daysLater).getTime();
}

/** The chosen days, unless one is missing or the last is before the first. */
export function daysIn(filters: Filters): Period | undefined {
  const [from, to] = [midnight(filters["from"], 0), midnight(filters["to"], 1)];
  return from !== undefined && to !== undefined && from < to ? { from, to } : undefined;
}

export function periodNameIn(filters: Filters, fallback: PeriodName | "always"): PeriodChoiceName {
  return [...PERIODS, "days" as const].find((name) => name === filters["period"]) ?? fallback;
}

/** The period that the address names, or else the fallback. */
export function periodIn(filters: Filters, fallback: PeriodName): Period;
export function periodIn(filters: Filters, fallback: PeriodName | "always"): Period | undefined;
export function periodIn(filters: Filters, fallback: PeriodName | "always"): Period | undefined {
  const name = periodNameIn(filters, fallback);
  if (name === "days") return daysIn(filters) ?? periodIn({}, fallback);
  return name === "always" ? undefined : periodOf(name);
}

/** The filters that name these days on any page. */
export function filtersOfDays({ from, to }: Period): Record<string, string> {
  return { period: "days", from: dayOf(from), to: dayOf(to - 1) };
}
