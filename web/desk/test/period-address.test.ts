// A period is read from the address, and written back as the same days.

import { expect, test } from "vitest";

import { periodOf } from "../src/reports/figures";
import { daysIn, filtersOfDays, periodIn } from "../src/reports/period-address";

test("chosen days include the last one", () => {
  const filters = { period: "days", from: "2026-03-28", to: "2026-03-31" };
  const period = { from: new Date(2026, 2, 28).getTime(), to: new Date(2026, 3, 1).getTime() };
  expect(periodIn(filters, "today")).toEqual(period);
  expect(filtersOfDays(period)).toEqual(filters);
});

test("a period has a name, and the fallback applies without one", () => {
  expect(periodIn({ period: "lastMonth" }, "always")).toEqual(periodOf("lastMonth"));
  expect(periodIn({ period: "soon" }, "thisYear")).toEqual(periodOf("thisYear"));
  expect(periodIn({}, "always")).toBeUndefined();
});

test.each(["", "0202-03-01", "2026-02-30", "2026-04-01", "March"])("%j to 31 March 2026 is no period", (from) => {
  expect(daysIn({ from, to: "2026-03-31" })).toBeUndefined();
});
