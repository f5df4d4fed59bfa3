// Opening hours and special days, between the configuration's notation and what a week and a year show. Pure.
//
// The notation stands in docs/reference/configuration.md under `[[calendar]]`; nobody has to know it who uses the pages.

/** Minutes of a day; an end past 24:00 is on the day after. */
export type Range = readonly [from: number, to: number];

export const DAY = 1_440;
const WEEKDAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

const two = (number: number) => String(number).padStart(2, "0");

/** `09:30`; the end of a day is 24:00. */
export function time(minute: number): string {
  const of = minute > DAY ? minute - DAY : minute;
  return `${two(Math.floor(of / 60))}:${two(of % 60)}`;
}

function range(text: string): Range | undefined {
  const found = /^(\d\d):(\d\d)-(\d\d):(\d\d)$/.exec(text);
  if (!found) return undefined;
  const [a, b, c, d] = found.slice(1).map(Number) as [number, number, number, number];
  const [from, to] = [a * 60 + b, c * 60 + d];
  return [from, to <= from ? to + DAY : to];
}

const ranges = (texts: unknown): Range[] => (Array.isArray(texts) ? texts : []).map((text) => range(String(text))).filter((of) => of !== undefined).sort((a, b) => a[0] - b[0]);
const written = (all: readonly Range[]): string[] => all.map(([from, to]) => `${time(from)}-${time(to)}`);

/** The hours of each day, from Monday. */
export function readWeek(hours: Record<string, unknown> = {}): Range[][] {
  const week: Range[][] = WEEKDAYS.map(() => []);
  for (const [days, texts] of Object.entries(hours)) {
    const [first, last = first] = days.split("-");
    const [from, to] = [WEEKDAYS.indexOf(first!), WEEKDAYS.indexOf(last!)];
    if (from >= 0) for (let day = from; day <= to; day += 1) week[day] = ranges(texts);
  }
  return week;
}

/** Days that follow each other with the same hours stand together. */
export function writeWeek(week: readonly Range[][]): Record<string, string[]> {
  const hours: Record<string, string[]> = {};
  for (let day = 0; day < week.length; ) {
    const same = JSON.stringify(week[day]);
    let end = day;
    while (end + 1 < week.length && JSON.stringify(week[end + 1]) === same) end += 1;
    if (week[day]!.length > 0) hours[end > day ? `${WEEKDAYS[day]}-${WEEKDAYS[end]}` : WEEKDAYS[day]!] = written(week[day]!);
    day = end + 1;
  }
  return hours;
}

/** The hours of a day after this part of it was opened or closed. */
export function painted(day: readonly Range[], [from, to]: Range, isOpen: boolean): Range[] {
  const rest = day.flatMap(([a, b]): Range[] => [[a, Math.min(b, from)], [Math.max(a, to), b]]).filter(([a, b]) => a < b);
  const all = (isOpen ? [...rest, [from, to] as const] : rest).sort((a, b) => a[0] - b[0]);
  return all.reduce<Range[]>((joined, [a, b]) => {
    const last = joined.at(-1);
    return last && a <= last[1] ? [...joined.slice(0, -1), [last[0], Math.max(last[1], b)]] : [...joined, [a, b]];
  }, []);
}

/** Days by their date, `2026-12-24` or `12-24` in every year, with their hours. None: closed. */
export type Days = Record<string, Range[]>;

/** Days in a row of which the same is said. */
export interface Span {
  days: string[];
  hours: Range[];
}

const isYearly = (date: string) => date.length === 5;
/** A leap year has all days. */
const utc = (date: string) => Date.parse(`${isYearly(date) ? `2000-${date}` : date}T00:00:00Z`);
const dateOf = (at: number, yearly: boolean) => new Date(at).toISOString().slice(yearly ? 5 : 0, 10);
const following = (date: string) => dateOf(utc(date) + 86_400_000, isYearly(date));

function datesOf(text: string): string[] {
  const [first, last = first] = text.split("..") as [string, string?];
  if (Number.isNaN(utc(first)) || Number.isNaN(utc(last!))) return [];
  const dates = [first];
  while (dates.at(-1) !== last && dates.length < 366) dates.push(following(dates.at(-1)!));
  return dates;
}

export function readDays(closed: unknown, special: unknown): Days {
  const shut = (Array.isArray(closed) ? closed : []).flatMap((text) => datesOf(String(text)).map((date) => [date, []] as const));
  const other = Object.entries((special ?? {}) as Record<string, unknown>).flatMap(([text, hours]) => datesOf(text).map((date) => [date, ranges(hours)] as const));
  return Object.fromEntries([...shut, ...other]);
}

/** What is said, in the order of the year. */
export function spans(days: Days): Span[] {
  return Object.keys(days).sort().reduce<Span[]>((all, date) => {
    const last = all.at(-1);
    const hours = days[date]!;
    if (last && following(last.days.at(-1)!) === date && JSON.stringify(last.hours) === JSON.stringify(hours)) last.days.push(date);
    else all.push({ days: [date], hours });
    return all;
  }, []);
}

export function writeDays(days: Days): { closed: string[]; special: Record<string, string[]> } {
  const named = spans(days).map(({ days, hours }) => [days.length > 1 ? `${days[0]}..${days.at(-1)}` : days[0]!, hours] as const);
  return {
    closed: named.filter(([, hours]) => hours.length === 0).map(([name]) => name),
    special: Object.fromEntries(named.filter(([, hours]) => hours.length > 0).map(([name, hours]) => [name, written(hours)])),
  };
}

/** The days of a year's file of holiday-cn: holidays are closed, make-up workdays have these hours. None if it is no such file. */
export function holidays(text: string, workday: Range[]): Days | undefined {
  try {
    const { days } = JSON.parse(text.trim()) as { days: { date: string; isOffDay: unknown }[] };
    const isDay = ({ date, isOffDay }: (typeof days)[0]) => typeof isOffDay === "boolean" && dateOf(utc(date), false) === date;
    return days.length > 0 && days.every(isDay) ? Object.fromEntries(days.map(({ date, isOffDay }) => [date, isOffDay ? [] : workday])) : undefined;
  } catch {
    return undefined;
  }
}
