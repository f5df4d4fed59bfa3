// The words of the routing test.

import { expect, test } from "vitest";

import { STEP_WORDS } from "../src/lines/route-words";

test("each step shows the same values in both languages", () => {
  const places = (text: string): string[] => [...(text.match(/\{\w+\}/g) ?? [])].sort();
  for (const [english, chinese] of Object.values(STEP_WORDS)) expect(places(chinese)).toEqual(places(english));
});
