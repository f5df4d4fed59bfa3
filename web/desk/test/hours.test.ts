// Weeks and years as people draw them, and as the configuration says them.

import { expect, test } from "vitest";

import { painted, readDays, readWeek, spans, writeDays, writeWeek } from "../src/admin/hours";

test("a week is read and written as it was", () => {
  const hours = { "mon-thu": ["08:00-12:00", "13:00-18:00"], fri: ["08:00-15:00"], sat: ["22:00-06:00"], sun: ["00:00-24:00"] };
  expect(writeWeek(readWeek(hours))).toEqual(hours);
  expect(writeWeek(readWeek({ mon: ["09:00-17:00"], tue: ["09:00-17:00"] }))).toEqual({ "mon-tue": ["09:00-17:00"] });
});

test("a part of a day opens and closes", () => {
  const day = painted([], [540, 1020], true);
  expect(painted(day, [720, 780], false)).toEqual([[540, 720], [780, 1020]]);
  expect(painted(painted(day, [720, 780], false), [720, 780], true)).toEqual(day);
  expect(painted([[1320, 1800]], [1200, 1330], true)).toEqual([[1200, 1800]]);
});

test("days in a row stand together, also over the end of a month", () => {
  const days = readDays(["2026-12-24", "05-01", "2026-12-30..2027-01-02"], { "12-24": ["08:00-12:00"] });
  expect(Object.keys(days)).toHaveLength(7);
  expect(spans(days)).toHaveLength(4);
  expect(writeDays(days)).toEqual({ closed: ["05-01", "2026-12-24", "2026-12-30..2027-01-02"], special: { "12-24": ["08:00-12:00"] } });
  // What goes over the end of every year is written in two parts that say the same.
  expect(writeDays(readDays(["12-27..01-02"], {}))).toEqual({ closed: ["01-01..01-02", "12-27..12-31"], special: {} });
});
