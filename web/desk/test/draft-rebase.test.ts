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

test("the draft says when it overwrites a key or a removal", () => {
  const mine = { agent: [{ id: "ana", name: "Ana" }, { id: "ben" }] };
  const renamed = { agent: [{ id: "ana", name: "Anna" }, { id: "ben" }] };
  for (const now of [renamed, { agent: [{ id: "ben" }] }]) {
    expect(rebase(mine, { before, mine, now })).toEqual({ edits: [], overwrites: true });
  }
});

test("a new queue keeps somebody else's new trunk and screening rule", () => {
  const [trunk, rule] = [{ name: "new" }, { pattern: "666", action: "deny" }];
  const mine = { ...before, queue: [{ id: "sales" }] };
  const now = { ...before, trunk: [trunk], screen: [rule] };
  expect(rebase(mine, { before, mine, now })).toEqual({
    edits: [
      { key: "trunk", entry: 0, value: trunk },
      { key: "screen", value: null },
      { key: "screen", entry: 0, value: rule },
    ],
    overwrites: false,
  });
  const clashing = { ...mine, screen: [{ pattern: "777", action: "deny" }] };
  expect(rebase(clashing, { before, mine: clashing, now }).overwrites).toBe(true);
});

test("two new people with the same id do not become one", () => {
  const [own, theirs] = [
    { id: "li", name: "Li Na" },
    { id: "li", name: "Li Wei", extension: "801" },
  ];
  const mine = { agent: [own] };
  expect(rebase(mine, { before: {}, mine, now: { agent: [theirs] } }).edits).toEqual([
    { key: "agent", entry: 1, value: theirs },
  ]);
});
