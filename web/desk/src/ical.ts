// Reads holidays from an iCalendar file (RFC 5545). Only whole days count, and other events are named as skipped.

import ICAL from "ical.js";

const BYTES_MAX = 2 << 20;

/** Recurring events are expanded until the end of the year that is so far ahead. */
const YEARS_AHEAD = 5;

/** Days of one event, and the occurrences and days of a whole file. */
const EVENT_DAYS_MAX = 366;
const STEPS_MAX = 50_000;

/** The library searches for long before it gives up on a rule. */
const FAILED_RULE_STEPS = 5_000;

const DAY_MS = 86_400_000;

/** The rule parts that holidays use. With others, the library can search forever for a day that does not exist. */
const RULE_PARTS: Record<string, string[]> = {
  DAILY: [],
  WEEKLY: ["BYDAY"],
  MONTHLY: ["BYDAY", "BYMONTHDAY", "BYSETPOS"],
  YEARLY: ["BYDAY", "BYMONTH", "BYMONTHDAY", "BYSETPOS"],
};
const INTERVAL_MAX = 100;

const WORKING_DAY = /[补補]班|(?<!不用?|停止|无需)上班|(^|\P{L})班($|\P{L})|(special|make-?up) work(ing)? ?day/iu;
const HALF_DAY = /half[- ]day|半天/i;

/** How Google describes a day that is not a holiday, or not in the whole country. */
const OBSERVANCE = /^(observance|gedenktag|(public holiday|feiertag) in )|(隐藏|隱藏).*Google/i;

/** Apple's Chinese calendar marks days off and working days with it. Its other events are festivals and solar terms. */
const SPECIAL_DAY = "x-apple-special-day";

export interface Holidays {
  /** `YYYY-MM-DD`, or `MM-DD` for every year. */
  closed: string[];
  /** Make-up working days. */
  working: string[];
  /** The titles of the events that were not taken. Past and cancelled ones are not listed. */
  skipped: string[];
}

interface Reading {
  today: string;
  steps: number;
  /** The occurrences that were moved or cancelled, by the id of their event. */
  replaced: Map<string, string[]>;
}

/** Throws if the file is not a calendar, and a `RangeError` if it is too large. */
export function holidaysFrom(bytes: ArrayBuffer, today: string): Holidays {
  const events = eventsOf(bytes);
  const reading: Reading = { today, steps: 0, replaced: new Map() };
  for (const event of events.filter((one) => one.hasProperty("recurrence-id"))) {
    const id = textOf(event, "uid");
    reading.replaced.set(id, [...(reading.replaced.get(id) ?? []), ...datesOf(event, "recurrence-id")]);
  }
  const hasSpecialDays = events.some((event) => event.hasProperty(SPECIAL_DAY));
  const found = { closed: new Set<string>(), working: new Set<string>(), skipped: new Set<string>() };
  for (const event of events.filter((one) => textOf(one, "status").toUpperCase() !== "CANCELLED")) {
    const title = textOf(event, "summary") || "?";
    try {
      const kind = kindOf(event, hasSpecialDays);
      for (const day of daysOf(event, kind, reading)) found[kind].add(kind === "skipped" ? title : day);
    } catch (error) {
      if (reading.steps > STEPS_MAX) throw error;
      found.skipped.add(title);
    }
  }
  const closed = [...found.closed].filter((day) => !found.closed.has(day.slice(5)) && !found.working.has(day));
  return { closed: closed.sort(), working: [...found.working].sort(), skipped: [...found.skipped] };
}

function decoded(bytes: Uint8Array): string {
  if (bytes[0] === 0xff || bytes[1] === 0) return new TextDecoder("utf-16le").decode(bytes);
  if (bytes[0] === 0xfe || bytes[0] === 0) return new TextDecoder("utf-16be").decode(bytes);
  // Some programs fold a line in the middle of a character (RFC 5545 §3.1).
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  const unfolded = Uint8Array.from(binary.replace(/\r?\n[ \t]/g, ""), (byte) => byte.charCodeAt(0));
  const utf8 = new TextDecoder().decode(unfolded);
  if (!utf8.includes("\ufffd")) return utf8;
  // Western text has no two Chinese characters' worth of accents in a row.
  return new TextDecoder(/[\x80-\xff]{4}/.test(binary) ? "gb18030" : "windows-1252").decode(unfolded);
}

function eventsOf(bytes: ArrayBuffer): ICAL.Component[] {
  if (bytes.byteLength > BYTES_MAX) throw new RangeError("the calendar is larger than 2 MiB");
  const lines = decoded(new Uint8Array(bytes))
    .replace(/\r\n?/g, "\n")
    .replace(/\n[ \t]/g, "")
    .split("\n");
  const text = lines
    .map((line) => line.trim())
    .join("\n")
    .trim();
  if (!/^BEGIN:VCALENDAR/i.test(text)) throw new Error("this is not an iCalendar file");
  // Generators often leave out the type of a date.
  const parsed = ICAL.parse(text.replace(/^(DTSTART|DTEND):(?=\d{8}$)/gim, "$1;VALUE=DATE:"));
  const calendars: unknown[][] = typeof parsed[0] === "string" ? [parsed] : parsed;
  return calendars.flatMap((calendar) => new ICAL.Component(calendar).getAllSubcomponents("vevent"));
}

function textOf(event: ICAL.Component, name: string): string {
  return String(event.getFirstProperty(name)?.toJSON()[3] ?? "");
}

/** The days as they are written, whatever their time zone. */
function datesOf(event: ICAL.Component, name: string): string[] {
  const values: unknown[] = event.getAllProperties(name).flatMap((property) => property.toJSON().slice(3));
  return values.map((value) => String(value).slice(0, 10));
}

function later(day: string, days: number): string {
  return new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10);
}

/** In days, by the clock on the wall. An end at 23:59 counts as midnight. */
function lengthOf(event: ICAL.Component): number {
  const { startDate, endDate } = new ICAL.Event(event, { exceptions: [], strictExceptions: false });
  const minutes = Math.floor(endDate.subtractDate(startDate).toSeconds() / 60);
  return (minutes % 1440 === 1439 ? minutes + 1 : minutes) / 1440 || Number(startDate.isDate);
}

function kindOf(event: ICAL.Component, hasSpecialDays: boolean): keyof Holidays {
  const [title, special, length] = [textOf(event, "summary"), textOf(event, SPECIAL_DAY), lengthOf(event)];
  const isAllDay = /^[\d-]+(T00:00:00Z?)?$/.test(textOf(event, "dtstart")) && length > 0 && Number.isInteger(length);
  // Make-up days are also published with their office hours.
  if (!isAllDay) return /[补補]班/.test(title) ? "working" : "skipped";
  if (special) return special === "ALTERNATE-WORKDAY" ? "working" : "closed";
  // "放假，8日上班" names a holiday and another day.
  if (WORKING_DAY.test(title)) return title.includes("放假") ? "skipped" : "working";
  const isObservance = hasSpecialDays || OBSERVANCE.test(textOf(event, "description").slice(0, 200));
  return isObservance || HALF_DAY.test(title) ? "skipped" : "closed";
}

function spend(reading: Reading, steps: number): void {
  reading.steps += steps;
  if (reading.steps > STEPS_MAX) throw new RangeError("the calendar has too many dates");
}

/** The days from today on. Throws if the event cannot be read. */
function daysOf(event: ICAL.Component, kind: keyof Holidays, reading: Reading): string[] {
  const [first = ""] = datesOf(event, "dtstart");
  const length = Math.ceil(lengthOf(event)) || 1;
  const isReadable = later(first, 0) === first && length > 0 && length <= EVENT_DAYS_MAX;
  if (!isReadable || event.hasProperty("exrule") || event.getAllProperties("rrule").length > 1)
    throw new Error("unsupported event");
  function span(start: string): string[] {
    spend(reading, length);
    return Array.from({ length }, (_, days) => later(start, days));
  }
  const rule = ruleOf(event);
  if (rule && kind === "skipped") return [first];
  const replaced = event.hasProperty("recurrence-id") ? [] : (reading.replaced.get(textOf(event, "uid")) ?? []);
  const [added, excluded] = [datesOf(event, "rdate"), new Set([...datesOf(event, "exdate"), ...replaced])];
  if (rule && kind === "closed" && added.length + excluded.size === 0 && isEveryYear(rule, first, reading.today)) {
    const days = span(first).map((day) => day.slice(5));
    // The days after 28 February depend on the year.
    if (!days.slice(0, -1).includes("02-28") && !days.includes("02-29")) return days;
  }
  const starts = [...(rule ? occurrences(rule, first, reading) : [first]), ...added];
  return starts
    .filter((start) => !excluded.has(start))
    .flatMap(span)
    .filter((day) => day >= reading.today);
}

function ruleOf(event: ICAL.Component): ICAL.Recur | undefined {
  const property = event.getFirstProperty("rrule");
  if (!property) return undefined;
  // The library would read a lunar rule (RFC 7529) as a Gregorian one.
  const isLunar = "rscale" in property.toJSON()[3];
  const rule = property.getFirstValue() as ICAL.Recur;
  const parts = RULE_PARTS[rule.freq];
  if (
    isLunar ||
    !parts ||
    rule.interval > INTERVAL_MAX ||
    Object.keys(rule.parts).some((part) => !parts.includes(part))
  )
    throw new Error("unsupported recurrence");
  return rule;
}

function isEveryYear(rule: ICAL.Recur, first: string, today: string): boolean {
  const [, month, day] = first.split("-").map(Number);
  const parts = Object.entries(rule.parts)
    .map(([part, values]) => `${part}=${values}`)
    .sort()
    .join();
  const isFixed = ["", `BYMONTH=${month}`, `BYMONTH=${month},BYMONTHDAY=${day}`].includes(parts);
  return rule.freq === "YEARLY" && rule.interval === 1 && !rule.isFinite() && isFixed && first < later(today, 365);
}

function occurrences(rule: ICAL.Recur, first: string, reading: Reading): string[] {
  const lastYear = Number(reading.today.slice(0, 4)) + YEARS_AHEAD;
  // Exchange gives the last local midnight in UTC, which east of Greenwich is on the day before.
  const { until } = rule;
  if (until && until.hour >= 11 && until.second === 0 && until.minute % 15 === 0) until.adjust(0, 13, 0, 0);
  const start = ICAL.Time.fromDateString(first);
  spend(reading, FAILED_RULE_STEPS);
  const iterator = rule.iterator(start);
  const days: string[] = [];
  for (let next = iterator.next(); next && next.year <= lastYear; next = iterator.next()) {
    spend(reading, 1);
    // The library moves a day that a month does not have into the next month.
    const months =
      rule.parts.BYMONTH ?? (first.endsWith("02-29") && rule.freq === "YEARLY" ? [start.month] : undefined);
    if (!months || months.includes(next.month)) days.push(next.toString());
  }
  if (days.length === 0) throw new Error("the rule has no dates");
  reading.steps -= FAILED_RULE_STEPS;
  return days;
}
