import { expect, test } from "vitest";

import { shortenedRetention } from "../src/admin/deletions";
import type { Entries } from "../src/admin/entries";

test("only a new or lower limit on existing data is a warning", () => {
  const keeping = (keep_days: number): Entries => ({
    centre: { records: { keep_days } },
    retention: [{ keep_days }],
    channel: [{ id: "mail", keep_days }],
  });
  expect(shortenedRetention(keeping(400), keeping(1))).toEqual(["centre", "retention", "channel"]);
  expect(shortenedRetention({}, keeping(400))).toEqual(["centre", "retention"]);
  expect(shortenedRetention(keeping(1), keeping(400))).toEqual([]);
  expect(shortenedRetention(keeping(1), keeping(1))).toEqual([]);
});
