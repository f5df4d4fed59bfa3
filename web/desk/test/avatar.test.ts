// An avatar's letters.

import { expect, test } from "vitest";

import { initials } from "../src/avatar";

test.each([
  ["Ana Maria O'Neill", "AO"],
  ["王秀英（模拟）", "王"],
  ["e\u0301lise", "É"],
  ["nora@bakery.example", "N"],
  ["+49 30 555012", ""],
])("%s has the initials %j", (name, letters) => {
  expect(initials(name)).toBe(letters);
});
