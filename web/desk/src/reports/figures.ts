// Periods and what is computed from reports of their parts: sums, quotients, and what was before.
//
// Pure. The formulas are those of docs/use/reports.md. Parts begin where the calendar of this computer has them, as the
// server does it for its zone.

import type { Http } from "tandem-client";

export const GRAINS = ["hour", "day", "week", "month"] as const;
export type Grain = (typeof GRAINS)[number];

export const GRAIN_NAMES = { hour: "byHour", day: "byDay", week: "byWeek", month: "byMonth" } as const;

export interface Period {
  from: number;
  to: number;
}

export const PERIODS = ["today", "yesterday", "thisWeek", "lastWeek", "thisMonth", "lastMonth", "thisYear"] as const;
export type PeriodName = (typeof PERIODS)[number];

const DAY_MS = 86_400_000;

/** Midnight of a day of the calendar, so many days, months and years away. */
function away(at: number, { years = 0, months = 0, days = 0 }): number {
  const date = new Date(at);
  return new Date(
    date.getFullYear() + years, date.getMonth() + months, date.getDate() + days,
    date.getHours(), date.getMinutes(), date.getSeconds(), date.getMilliseconds(),
  ).getTime();
}

/** When the part of the calendar began in which this moment is. */
function start(at: number, grain: Grain): number {
  const date = new Date(at);
  if (grain === "hour") return date.setMinutes(0, 0, 0);
  const day = date.setHours(0, 0, 0, 0);
  if (grain === "week") return away(day, { days: -((date.getDay() + 6) % 7) });
  return grain === "month" ? date.setDate(1) : day;
}

function next(at: number, grain: Grain): number {
  if (grain === "hour") return start(at, "hour") + 3_600_000;
  return start(away(start(at, grain), grain === "month" ? { months: 1 } : { days: grain === "week" ? 7 : 1 }), grain);
}

export function periodOf(name: PeriodName, now = Date.now()): Period {
  const whole = (at: number, grain: Grain) => ({ from: start(at, grain), to: next(at, grain) });
  switch (name) {
    case "today": return whole(now, "day");
    case "yesterday": return whole(start(now, "day") - 1, "day");
    case "thisWeek": return whole(now, "week");
    case "lastWeek": return whole(start(now, "week") - 1, "week");
    case "thisMonth": return whole(now, "month");
    case "lastMonth": return whole(start(now, "month") - 1, "month");
    case "thisYear": {
      const from = new Date(new Date(now).getFullYear(), 0, 1).getTime();
      return { from, to: away(from, { years: 1 }) };
    }
  }
}

/** When its parts begin, the first with the period itself. */
export function begins({ from, to }: Period, grain: Grain): number[] {
  const all = [from];
  for (let at = next(from, grain); at < to; at = next(at, grain)) all.push(at);
  return all;
}

/** The finest parts that can still be told from each other. */
export function grainFor({ from, to }: Period): Grain {
  const days = (to - from) / DAY_MS;
  return days <= 2.1 ? "hour" : days <= 63 ? "day" : days <= 190 ? "week" : "month";
}

/** Whether it may be parted so: the server has a limit, and one part is no course. */
export function isFine(period: Period, grain: Grain): boolean {
  const days = (period.to - period.from) / DAY_MS;
  return grain === "hour" ? days <= 31.1 : grain === "day" ? days <= 740 && days > 1.1 : grain === "week" ? days > 7.1 : days > 31.1;
}

/**
 * The same stretch before it, or a year before: whole months with whole months, else the same days of the week. Of a
 * period that goes on, as much as there is of it by now.
 */
export function earlier({ from, to }: Period, how: "before" | "year", now = Date.now()): Period {
  const isOfMonths = [from, to].every((at) => start(at, "month") === at);
  const [first, last] = [new Date(from), new Date(to)];
  const months = (last.getFullYear() - first.getFullYear()) * 12 + last.getMonth() - first.getMonth();
  const days = Math.max(1, Math.round((to - from) / DAY_MS));
  const by = how === "year" ? (isOfMonths ? { years: -1 } : { days: -364 }) : isOfMonths ? { months: -months } : { days: -days };
  return { from: away(from, by), to: Math.min(away(Math.min(to, now), by), from) };
}

/** The sums behind the figures of queues. */
export interface Sums {
  /** Answered, abandoned, flowed out, refused and going on, together. */
  offered: number;
  answered: number;
  abandoned: number;
  flowedOut: number;
  refused: number;
  goingOn: number;
  inTime: number;
  short: number;
  waited: number;
  handled: number;
  handledCalls: number;
  longest: number;
  known: number;
  solved: number;
  scores: number;
  scored: number;
}

const NOTHING: Sums = {
  offered: 0, answered: 0, abandoned: 0, flowedOut: 0, refused: 0, goingOn: 0, inTime: 0, short: 0, waited: 0, handled: 0, handledCalls: 0,
  longest: 0, known: 0, solved: 0, scores: 0, scored: 0,
};

export function sum(reports: Http.QueueReport[]): Sums {
  return reports.reduce((sums, of) => ({
    offered: sums.offered + of.offered + (of.going_on ?? 0),
    answered: sums.answered + of.answered,
    abandoned: sums.abandoned + of.abandoned,
    flowedOut: sums.flowedOut + of.flowed_out,
    refused: sums.refused + of.refused,
    goingOn: sums.goingOn + (of.going_on ?? 0),
    inTime: sums.inTime + of.answered_in_time,
    short: sums.short + of.abandoned_short,
    waited: sums.waited + (of.asa_seconds ?? 0) * of.answered,
    handled: sums.handled + (of.aht_seconds ?? 0) * (of.handled ?? of.answered),
    handledCalls: sums.handledCalls + (of.handled ?? of.answered),
    longest: Math.max(sums.longest, of.longest_wait_ms / 1000),
    known: sums.known + of.known_callers,
    solved: sums.solved + ((of.first_contact_percent ?? 0) * of.known_callers) / 100,
    scores: sums.scores + of.scores,
    scored: sums.scored + (of.score_average ?? 0) * of.scores,
  }), NOTHING);
}

const ratio = (of: number, by: number) => (by > 0 ? of / by : undefined);

/** What a figure is: how it is written, and whether more of it is better. */
export interface Measure<S> {
  of: (sums: S) => number | undefined;
  kind: "count" | "percent" | "seconds" | "score" | "money";
  good?: "more" | "less";
}

/** The calls that the service level and the abandonment rate are shares of. */
export const counted = (sums: Sums) => sums.offered - sums.goingOn - sums.short;

/** In the order in which people read them; docs/use/reports.md has the formulas. */
export const MEASURES = {
  offered: { of: (sums) => sums.offered, kind: "count" },
  answered: { of: (sums) => sums.answered, kind: "count" },
  abandoned: { of: (sums) => sums.abandoned, kind: "count", good: "less" },
  flowedOut: { of: (sums) => sums.flowedOut, kind: "count" },
  refused: { of: (sums) => sums.refused, kind: "count", good: "less" },
  goingOn: { of: (sums) => sums.goingOn, kind: "count" },
  serviceLevel: { of: (sums) => ratio(sums.inTime, counted(sums)), kind: "percent", good: "more" },
  abandonment: { of: (sums) => ratio(sums.abandoned - sums.short, counted(sums)), kind: "percent", good: "less" },
  asa: { of: (sums) => ratio(sums.waited, sums.answered), kind: "seconds", good: "less" },
  longest: { of: (sums) => (sums.offered > sums.goingOn ? sums.longest : undefined), kind: "seconds", good: "less" },
  aht: { of: (sums) => ratio(sums.handled, sums.handledCalls), kind: "seconds" },
  firstContact: { of: (sums) => ratio(sums.solved, sums.known), kind: "percent", good: "more" },
  score: { of: (sums) => ratio(sums.scored, sums.scores), kind: "score", good: "more" },
} satisfies Record<string, Measure<Sums>>;

const total = <R>(all: R[], of: (one: R) => number) => all.reduce((sum, one) => sum + of(one), 0);

/** The figures of agents. */
export const AGENT_MEASURES = {
  talks: { of: (all) => total(all, (one) => one.talks), kind: "count" },
  talkTotal: { of: (all) => total(all, (one) => one.talk_ms - one.hold_ms) / 1000, kind: "seconds" },
  holdTotal: { of: (all) => total(all, (one) => one.hold_ms) / 1000, kind: "seconds" },
  otherTalk: { of: (all) => total(all, (one) => one.other_talk_ms ?? 0) / 1000, kind: "seconds" },
  missedOffers: { of: (all) => total(all, (one) => one.missed_offers ?? 0), kind: "count", good: "less" },
  wrapTotal: { of: (all) => total(all, (one) => one.wrap_up_ms) / 1000, kind: "seconds" },
  availableTotal: { of: (all) => total(all, (one) => one.available_ms) / 1000, kind: "seconds" },
  notReadyTotal: { of: (all) => total(all, (one) => one.not_ready_ms) / 1000, kind: "seconds" },
  occupancy: {
    of: (all) => {
      const handling = total(all, (one) => one.talk_ms + (one.other_talk_ms ?? 0) + one.wrap_up_ms);
      return ratio(handling, handling + total(all, (one) => one.available_ms));
    },
    kind: "percent",
  },
  score: { of: (all) => ratio(total(all, (one) => (one.score_average ?? 0) * one.scores), total(all, (one) => one.scores)), kind: "score", good: "more" },
} satisfies Record<string, Measure<Http.AgentReport[]>>;

/** The figures of numbers. */
export const NUMBER_MEASURES = {
  callsAll: { of: (all) => total(all, (one) => one.calls), kind: "count" },
  answered: { of: (all) => total(all, (one) => one.answered), kind: "count" },
  abandoned: { of: (all) => total(all, (one) => one.abandoned), kind: "count", good: "less" },
  served: { of: (all) => total(all, (one) => one.served), kind: "count" },
  leftInFlow: { of: (all) => total(all, (one) => one.left_in_flow ?? 0), kind: "count" },
  unserved: { of: (all) => total(all, (one) => one.unserved - (one.left_in_flow ?? 0)), kind: "count", good: "less" },
  waitMean: { of: (all) => ratio(total(all, (one) => (one.asa_seconds ?? 0) * (one.answered_waits ?? 0)), total(all, (one) => one.answered_waits ?? 0)), kind: "seconds", good: "less" },
  talkMean: { of: (all) => ratio(total(all, (one) => (one.agent_talk_seconds ?? 0) * (one.agent_talks ?? 0)), total(all, (one) => one.agent_talks ?? 0)), kind: "seconds" },
} satisfies Record<string, Measure<Http.NumberReport[]>>;
