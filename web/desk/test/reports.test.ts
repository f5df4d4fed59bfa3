// Periods as a calendar has them, and figures as docs/use/reports.md computes them.

import { expect, test } from "vitest";

import type { Http } from "tandem-client";
import { begins, earlier, MEASURES, periodOf, sum } from "../src/reports/figures";

const at = (text: string) => new Date(text).getTime();
const NOW = at("2026-12-23T15:30");
const between = (from: string, to: string) => ({ from: at(from), to: at(to) });

test("a period is what the calendar calls so, and is compared with as much of the one before", () => {
  expect(periodOf("thisWeek", NOW)).toEqual(between("2026-12-21T00:00", "2026-12-28T00:00"));
  expect(periodOf("lastMonth", NOW)).toEqual(between("2026-11-01T00:00", "2026-12-01T00:00"));
  expect(begins(periodOf("today", NOW), "hour")).toHaveLength(24);
  expect(begins(periodOf("thisYear", NOW), "month")).toHaveLength(12);
  expect(earlier(periodOf("today", NOW), "before", NOW)).toEqual(between("2026-12-22T00:00", "2026-12-22T15:30"));
  expect(earlier(periodOf("lastMonth", NOW), "before", NOW)).toEqual(between("2026-10-01T00:00", "2026-11-01T00:00"));
  expect(earlier(periodOf("lastMonth", NOW), "year", NOW)).toEqual(between("2025-11-01T00:00", "2025-12-01T00:00"));
  const { from } = earlier(periodOf("lastWeek", NOW), "year", NOW);
  expect(new Date(from).getDay(), "a Monday with a Monday").toBe(1);
});

test("two hours together have the figures of the documentation's example", () => {
  const hour: Http.QueueReport = {
    queue: "sales", offered: 3, answered: 2, abandoned: 1, flowed_out: 0, refused: 0, going_on: 0, answered_in_time: 2,
    abandoned_short: 1, asa_seconds: 15, aht_seconds: 165, longest_wait_ms: 20_000, known_callers: 2, first_contact_percent: 100, scores: 2, score_average: 6.5,
  };
  const later: Http.QueueReport = {
    ...hour, offered: 4, answered: 1, flowed_out: 1, refused: 1, going_on: 2, answered_in_time: 0, abandoned_short: 0, asa_seconds: 30, aht_seconds: 300,
    longest_wait_ms: 60_000, known_callers: 0, first_contact_percent: null, scores: 1, score_average: 10,
  };
  const sums = sum([hour, later]);
  expect(sums.offered).toBe(sums.answered + sums.abandoned + sums.flowedOut + sums.refused + sums.goingOn);
  const figures = [MEASURES.serviceLevel, MEASURES.abandonment, MEASURES.asa, MEASURES.aht, MEASURES.score].map(({ of }) => of(sums)!.toFixed(3));
  expect(figures).toEqual(["0.333", "0.167", "20.000", "210.000", "7.667"]);
});
