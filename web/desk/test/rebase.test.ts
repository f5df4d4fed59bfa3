import { expect, test } from "vitest";

import { rebase } from "../src/orders/rebase";

test("an edit keeps what a colleague has changed in other fields", () => {
  const base = { text: "Rude", fields: { plate: "A1", place: "Station" }, files: ["a"] };
  const mine = { text: "Rude", fields: { plate: "A1", place: "Airport" }, files: [] };
  const theirs = { text: "Very rude", fields: { plate: "B2", place: "Port", day: "Monday" }, files: ["a"] };
  expect(rebase(base, mine, theirs)).toEqual({
    text: "Very rude",
    fields: { plate: "B2", place: "Airport", day: "Monday" },
    files: [],
  });
});
