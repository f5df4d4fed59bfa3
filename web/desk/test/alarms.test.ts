// Every alarm that a node can raise has a title and an explanation in both languages.

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test, vi } from "vitest";

import { AlarmText } from "../src/cluster/alarm";
import { ALARMS, alarmWords } from "../src/cluster/alarm-words";
import { cluster } from "../src/cluster/text";
import reasons from "../src/error-texts.json";

vi.mock("../src/context", () => ({
  useDesk: () => ({ floor: { get: () => ({ queues: { sales: { name: "销售" }, care: { name: "售后" } } }) } }),
  useText: () => ({
    language: "zh",
    t: (key: keyof typeof cluster | "colon") => (key === "colon" ? "：" : cluster[key][1]),
  }),
}));

const ROOT = join(import.meta.dirname, "../../..");
const read = (file: string) => readFileSync(join(ROOT, file), "utf8");
const source = read("crates/protocol/src/alarm.rs");
const ofCore = [...source.matchAll(/Self::\w+ =>[\s{]*\(\s*"([a-z-]+)"/g)].map(([, name]) => name!);
const ofFeatures = globSync(["crates/features/*/src/alarms.rs", "src/**/alarms.rs"], { cwd: ROOT }).flatMap((file) =>
  [...read(file).matchAll(/= Facts \{\s*name: "([a-z-]+)"/g)].map(([, name]) => name!),
);
const names = [...ofCore, ...ofFeatures];

test("the desk has words for exactly the alarms of the nodes", () => {
  expect(ofCore).toHaveLength(Number(/OF_CORE: \[Self; (\d+)\]/.exec(source)![1]));
  expect(Object.keys(ALARMS).sort()).toEqual([...names].sort());
});

test("each alarm, and an unknown one, is explained in English and in Chinese", () => {
  for (const name of [...names, "of-a-newer-node"]) {
    for (const text of Object.values(alarmWords(name, "en"))) expect(text, name).toMatch(/^[A-Z][ -~]+$/);
    for (const text of Object.values(alarmWords(name, "zh"))) expect(text, name).toMatch(/\p{Script=Han}{2}/u);
  }
  expect(alarmWords("erasure-pending", "en").title).toBe("Erased data is still on a disk");
});

function shownInChinese(name: string, detail: string): string {
  const alarm = { id: "a", name, detail, action: "Do this.", severity: "page", node: 1, since: 0 } as const;
  return renderToStaticMarkup(createElement(AlarmText, { alarm, hasAction: true })).replace(/<.*?>/g, "");
}

test("no alarm shows English or an id on a Chinese page", () => {
  for (const name of [...names, "of-a-newer-node"]) {
    const shown = shownInChinese(name, "李娜 (lina) dialled 120 in call 1f");
    expect(shown.replace(/PostgreSQL|Webhook/g, ""), name).not.toMatch(/[a-z]/);
  }
});

test.each([
  ["nobody-serves-a-queue", "callers wait in sales, and no agent serves it", "销售"],
  [
    "callers-wait",
    "a caller has waited in care for 5 minutes; 40% of the last 20 callers of sales hung up",
    "售后、销售",
  ],
  ["orders-misdated", "order 17 is dated in the future", "工单 17"],
  [
    "emergency-call",
    "李娜 (lina) at phone 301 at site 东区 dialled 120 in call 1f",
    "李娜，话机 301，站点 东区 拨打了 120",
  ],
  ["emergency-call", "phone 301 dialled 119 in call 1f", "话机 301 拨打了 119"],
])("%s names what it is about", (name, detail, subject) => {
  expect(shownInChinese(name, detail)).toContain(`：${subject} `);
});

test("warnings about the configuration are Chinese, except for what an operator types", () => {
  const advice = Object.entries(reasons).filter(([code]) => code.startsWith("advice-"));
  expect(advice.length).toBeGreaterThan(30);
  for (const [code, { zh }] of advice) expect(zh.replace(/`.*?`|\{\w+\}/g, ""), code).not.toMatch(/[a-z]/);
});
