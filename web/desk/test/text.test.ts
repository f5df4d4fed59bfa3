// Every text that a page uses is there, in both languages, and none is there that nobody uses.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { ADMIN_TEXTS } from "../src/admin/texts";
import "../src/campaigns/texts";
import "../src/learning/text";
import "../src/sales/text";
import { apart, clock, keyOf, say, texts } from "../src/text";

const SOURCES = join(import.meta.dirname, "../src");
const source = readdirSync(SOURCES, { recursive: true, encoding: "utf8" })
  .filter((file) => /\.tsx?$/.test(file) && !/\b(text|terms)\.ts$/.test(file))
  .map((file) => readFileSync(join(SOURCES, file), "utf8"))
  .join("\n");

test("each text is used, and each has its places in both languages", () => {
  const places = (text: string) => [...text.matchAll(/\{\w+\}/g)].map(([place]) => place).sort();
  for (const [key, [english, chinese]] of Object.entries(texts)) {
    expect(places(chinese), key).toEqual(places(english));
    // Those of states and phases are composed.
    if (!/^[sporf]_/.test(key)) expect(source.includes(`"${key}"`), `nobody says ${key}`).toBe(true);
  }
});

test("no page outside the Admin area needs its texts before they are loaded", () => {
  const files = readdirSync(SOURCES, { recursive: true, encoding: "utf8" }).filter((file) => /^(?!access|admin|designer|webhooks).*\.tsx?$/.test(file));
  const outside = files.map((file) => readFileSync(join(SOURCES, file), "utf8")).filter((text) => !text.includes('/admin/texts"')).join();
  expect(Object.keys(ADMIN_TEXTS).filter((key) => outside.includes(`t("${key}"`))).toEqual([]);
});

test("a text of one page does not take the place of another's", () => {
  const files = readdirSync(SOURCES, { recursive: true, encoding: "utf8" }).filter((file) => /(text|terms)\.ts$/.test(file));
  const all = files.flatMap((file) => [...readFileSync(join(SOURCES, file), "utf8").matchAll(/^  (\w+): (\[".*"\]),$/gm)].map(([, key, text]) => [key!, text!] as const));
  const said = new Map(all);
  expect(all.filter(([key, text]) => said.get(key) !== text)).toEqual([]);
});

test("no page says anything that stands only in its source", () => {
  const between = [...source.matchAll(/>([^<>{}]*[A-Za-z\u4e00-\u9fff]{3,}[^<>{}]*)</g)].map(([, text]) => text!.trim());
  const spoken = between.filter((text) => /^[A-Z\u4e00-\u9fff]/.test(text) && !/[=;()]|&&/.test(text));
  expect(spoken.filter((text) => !["Tandem", "Promise"].includes(text))).toEqual([]);
});

test("a name that is written from right to left stays in its place", () => {
  expect(apart("Ana Müller")).toBe("Ana Müller");
  expect(apart("שרה")).toBe("\u2068שרה\u2069");
  expect(apart("\u202enafetS\u2069")).toBe("\u2068nafetS\u2069");
  expect(say("en", "importWas", { name: "שרה" })).toContain("\u2068שרה\u2069");
});

test("places are filled, and times read", () => {
  expect(say("en", "quality", { rttMs: 12, jitterMs: 3, lossIn: 0, lossOut: 1 })).toBe("Latency 12 ms, jitter 3 ms, packet loss 0% in and 1% out");
  expect(say("zh", keyOf("s", "wrap-up"))).toBe("话后处理");
  expect([0, 59_999, 61_000, 3_601_000].map(clock)).toEqual(["0:00", "0:59", "1:01", "1:00:01"]);
});
