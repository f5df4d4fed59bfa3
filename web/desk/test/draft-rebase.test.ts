// A draft over people whom a program has changed meanwhile.

import { expect, test } from "vitest";

import { rebase } from "../src/admin/rebase";

const before = { agent: [{ id: "ana" }, { id: "ben" }] };

test("people who were added, changed and removed meanwhile stay so", () => {
  const mine = { agent: [{ id: "ana", name: "Ana" }, { id: "ben" }, { id: "zoe" }] };
  const now = { agent: [{ id: "ana", team: "day" }, { id: "eva" }] };
  expect(rebase(mine, { before, mine, now })).toEqual({
    edits: [
      { key: "agent", entry: 3, value: { id: "eva" } },
      { key: "agent", entry: 1, value: null },
      { key: "agent", entry: 0, value: { id: "ana", name: "Ana", team: "day" } },
    ],
    overwrites: false,
  });
});

test("the draft says when it overwrites a key, a removal or another section", () => {
  const mine = { agent: [{ id: "ana", name: "Ana" }, { id: "ben" }] };
  const renamed = { agent: [{ id: "ana", name: "Anna" }, { id: "ben" }] };
  for (const now of [renamed, { agent: [{ id: "ben" }] }, { ...before, trunk: [{ name: "new" }] }]) {
    expect(rebase(mine, { before, mine, now })).toEqual({ edits: [], overwrites: true });
  }
});
