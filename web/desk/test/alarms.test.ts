// Every alarm that a node can raise has a title and an explanation in both languages.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { ALARMS, alarmWords } from "../src/cluster/alarm-words";

const source = readFileSync(join(import.meta.dirname, "../../../crates/protocol/src/alarm.rs"), "utf8");
const names = [...source.matchAll(/Self::\w+ =>\s*\(\s*"([a-z-]+)"/g)].map(([, name]) => name!);

test("the desk has words for exactly the alarms of the nodes", () => {
  expect(names).toHaveLength(Number(/ALL: \[Self; (\d+)\]/.exec(source)![1]));
  expect(Object.keys(ALARMS).sort()).toEqual([...names].sort());
});

test("each alarm, and an unknown one, is explained in English and in Chinese", () => {
  for (const name of [...names, "of-a-newer-node"]) {
    for (const text of Object.values(alarmWords(name, "en"))) expect(text, name).toMatch(/^[A-Z][ -~]+$/);
    for (const text of Object.values(alarmWords(name, "zh"))) expect(text, name).toMatch(/\p{Script=Han}{2}/u);
  }
  expect(alarmWords("erasure-pending", "en").title).toBe("Erased data is still on a disk");
});
