// Text that is written on a fax.

import { expect, test } from "vitest";

import { wrap } from "../src/fax/drawing";

test("a long annotation is wrapped, and loses nothing", () => {
  expect(wrap("at most 1,100 EUR 同意退款200元", (line) => line.length <= 10)).toEqual([
    "at most ",
    "1,100 EUR ",
    "同意退款200元",
  ]);
});
