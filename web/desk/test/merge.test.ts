// Two people's changes of one thing.

import { expect, test } from "vitest";

import { placeOf } from "../src/inbox/settings/ordered-list";
import { merge } from "../src/merge";

test("changes of different keys are both kept", () => {
  const base = { name: "Sales", ring: 15, hours: { mon: "9-17" } };
  const [mine, theirs] = [
    { ...base, ring: 20 },
    { name: "Shop", ring: 15, hours: { mon: "9-17", tue: "9-12" } },
  ];
  expect(merge(base, mine, theirs)).toEqual({ value: { ...theirs, ring: 20 }, conflicts: [] });
});

test("two new holidays are both kept, and a removed one stays removed", () => {
  const { value, conflicts } = merge(["01-01", "05-01"], ["01-01", "05-01", "12-25"], ["05-01", "10-01"]);
  expect([value, conflicts]).toEqual([["05-01", "10-01", "12-25"], []]);
});

test("entries with an id are merged field by field, in the order that one side gave them", () => {
  const [a, b] = [
    { id: "a", text: "A", key: 1 },
    { id: "b", text: "B", key: 2 },
  ];
  const merged = merge([a, b], [b, { ...a, text: "mine" }], [{ ...a, key: 7 }, b]);
  expect(merged).toEqual({ value: [b, { id: "a", text: "mine", key: 7 }], conflicts: [] });
});

test("entries without an id are merged where each has edited another", () => {
  const merged = merge([{ n: 1 }, { n: 2 }], [{ n: 10 }, { n: 2 }], [{ n: 1 }, { n: 20 }]);
  expect(merged).toEqual({ value: [{ n: 10 }, { n: 20 }], conflicts: [] });
});

test("two edits of one entry are a conflict, never two entries", () => {
  const [base, mine, theirs] = [[{ days: 30 }], [{ days: 60 }], [{ days: 90 }]];
  expect(merge(base, mine, theirs)).toEqual({ value: mine, conflicts: [expect.stringMatching(/days$/)] });
  expect(merge(base, mine, theirs, "theirs").value).toEqual(theirs);
});

test("an edit of what the other has removed is a conflict", () => {
  const merged = merge({ list: [{ id: 1, text: "a" }] }, { list: [{ id: 1, text: "b" }] }, { list: [] });
  expect(merged).toEqual({ value: { list: [{ id: 1, text: "b" }] }, conflicts: ["list.1"] });
});

test("whatever each side adds to or removes from a list holds", () => {
  let seed = 7;
  const random = (below: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  for (let round = 0; round < 500; round++) {
    const base = Array.from({ length: random(6) }, (_, id) => ({ id }));
    const edited = (first: number): { id: number }[] => {
      const list = base.filter(() => random(3) > 0);
      for (let id = first + random(3); id > first; id--) list.splice(random(list.length + 1), 0, { id });
      return list;
    };
    const [mine, theirs] = [edited(100), edited(200)];
    const wanted = new Set(
      [...mine, ...theirs].filter((one) => one.id > 99 || (mine.includes(one) && theirs.includes(one))),
    );
    const { value, conflicts } = merge(base, mine, theirs);
    const ids = (list: Iterable<{ id: number }>): number[] => [...list].map(({ id }) => id).sort();
    expect([ids(value), conflicts]).toEqual([ids(wanted), []]);
  }
});

test("the open entry of a list stays open when a colleague's entry takes its place", () => {
  const [standard, mine, theirs] = [{ name: "Standard" }, { name: "Gold" }, { name: "Silver" }];
  const { value } = merge([standard], [standard, mine], [standard, theirs]);
  expect(value[placeOf({ place: 1, entry: mine }, value)]).toBe(mine);
  expect(placeOf({ place: 1, entry: mine }, [standard, theirs])).toBe(-1);
});
