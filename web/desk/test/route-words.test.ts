// The routing test speaks the page's language.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { routeWords } from "../src/lines/route-words";

test("every step that a node can write is translated", () => {
  const source = readFileSync(join(import.meta.dirname, "../../../crates/center/src/directory/plan.rs"), "utf8");
  const steps = [...source.matchAll(/why\.push\((?:format!\()?\s*"([^"]+)"/g)].map(([, text]) => text!);
  expect(steps.length).toBeGreaterThanOrEqual(10);
  for (const step of steps) expect(routeWords(step.replace(/\{\w*\}/g, "7"), "zh"), step).not.toMatch(/[a-z]/);
});

test("a step's reason and destination are translated too, and an address stays", () => {
  expect(routeWords("rule 2 does not match: office is closed", "zh")).toBe("规则 2 不匹配：日历 office 处于非营业时间");
  expect(routeWords("otherwise: refusal with 486", "en")).toBe("Default route: rejection (SIP 486)");
  expect(routeWords("sip:$1@example.com", "zh")).toBe("sip:$1@example.com");
});
