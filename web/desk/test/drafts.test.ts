// A draft over what somebody else published meanwhile.

import { expect, test } from "vitest";

import { moved } from "../src/admin/drafts";

const lines = (...lines: string[]) => lines.join("\n") + "\n";
const before = { text: lines("a = 1", "b = 2", "", "", "", "c = 3", "", "", "", "d = 4"), flows: { hello: "x\n", old: "y\n" } };

test("changes of two people stand together", () => {
  const mine = { text: before.text.replace("d = 4", "d = 5"), flows: { hello: "x\n", mine: "m\n" } };
  const now = { text: before.text.replace("a = 1", "a = 0\nnew = 1"), flows: { ...before.flows, theirs: "t\n" } };
  const { texts, clashes } = moved(mine, before, now);
  expect(clashes).toEqual([]);
  expect(texts.text).toBe(now.text.replace("d = 4", "d = 5"));
  expect(texts.flows).toEqual({ hello: "x\n", mine: "m\n", theirs: "t\n" });
});

test("what both changed is named, and mine is kept", () => {
  const mine = { ...before, text: before.text.replace("c = 3", "c = 30") };
  const now = { ...before, text: before.text.replace("c = 3", "c = 31") };
  expect(moved(mine, before, now)).toEqual({ texts: mine, clashes: [""] });
});
