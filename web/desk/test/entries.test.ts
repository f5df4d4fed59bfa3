// What refers to what, and which entry a fault is about.

import { expect, test } from "vitest";

import { idFrom, placeOf, renaming, touched } from "../src/admin/entries";

const entries = {
  queue: [{ id: "sales", calendar: "office" }, { id: "help", overflow: "1" }],
  agent: [{ id: "ana", queues: ["sales", "help"], skills: { sales: 5 } }, { id: "ben", queues: ["help"] }],
  number: [{ number: "1", queue: "sales", when: [{ closed: "office", queue: "help" }] }],
  calendar: [{ name: "office", closed: ["12-25"] }],
};

test("people's names become names of the configuration", () => {
  expect(idFrom("Öffnungszeiten Süd", [], "x")).toBe("offnungszeiten-sud");
  expect(idFrom("Sales", ["sales", "sales-2"], "x")).toBe("sales-3");
  expect(idFrom("退货", ["queue"], "queue")).toBe("queue-2");
});

test("whoever names an entry names it by its new name, or does without it", () => {
  const flows = { demo: { steps: { wait: { do: "enqueue", queue: "sales" }, sales: { do: "hang_up" } } } };
  expect(renaming(entries, flows, "queue", "sales", "shop")).toEqual([
    { edit: { key: "agent", entry: 0, value: { id: "ana", queues: ["shop", "help"], skills: { sales: 5 } } } },
    { edit: { key: "number", entry: 0, value: { number: "1", queue: "shop", when: [{ closed: "office", queue: "help" }] } } },
    { flow: "demo", edit: { key: "steps", entry: "wait", value: { do: "enqueue", queue: "shop" } } },
  ]);
  expect(renaming(entries, flows, "queue", "help", undefined).map(({ edit }) => (edit.value as { queues: string[] }).queues)).toEqual([["sales"], []]);
  expect(renaming(entries, flows, "calendar", "office", "days")).toHaveLength(2);
});

test("a line belongs to an entry and a key", () => {
  const text = '[[queue]]\nid = "a"\n[queue.dispositions]\nx = "X"\n[[queue]]\nid = "b"\nring_seconds = 1\n[reasons]\na = "A"\n';
  expect(placeOf(text, 7)).toEqual({ section: "queue", entry: 1, key: "ring_seconds" });
  expect(placeOf(text, 4)).toEqual({ section: "queue", entry: 0, key: "dispositions" });
  expect(placeOf(text, 5)).toEqual({ section: "queue", entry: 1 });
  expect(placeOf(text, 9)).toEqual({ section: "reasons", key: "a" });
  expect(placeOf(text, null)).toBeUndefined();
});

test("what was changed is named as people call it", () => {
  const after = { ...entries, queue: [{ id: "sales", calendar: "office" }, { id: "returns", name: "Returns" }], reasons: { lunch: "Lunch" } };
  expect(touched(entries, after)).toEqual([["queue", ["Returns", "help"]], ["reasons", []]]);
  expect(touched(entries, entries)).toEqual([]);
});
