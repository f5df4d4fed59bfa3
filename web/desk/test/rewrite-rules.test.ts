// The switch for China's 0 writes the rules that the guide shows, and takes a pasted list.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { beginningsIn, localSegments, withLocalSegments } from "../src/admin/rewrite-rules";

test("a pasted list may come from a spreadsheet or a Chinese text", () => {
  const pasted = '1380100\r\n1380101\t"1380102"，１３８０１０３、1380100；号段\n';
  expect(beginningsIn(pasted)).toEqual(["1380100", "1380101", "1380102", "1380103", "号段"]);
});

test("the switch adds and removes its rules, and leaves the others", () => {
  const own = { pattern: "00.", strip: 2, add: "+" };
  expect(localSegments([own])).toBeUndefined();
  const on = withLocalSegments([own], []);
  expect([on[0], on.length, localSegments(on)]).toEqual([own, 5, []]);
  const listed = withLocalSegments([...on, own], ["1380100"]);
  expect([listed.length, listed[3]]).toEqual([6, { pattern: "1[3-9]XXXXXXXXX", add: "0", except: ["1380100"] }]);
  expect(withLocalSegments(listed, undefined)).toEqual([own, own]);
});

test("the guide shows the same rules", () => {
  const guide = readFileSync(join(import.meta.dirname, "../../../docs/administer/trunks.md"), "utf8");
  const lines = withLocalSegments([], ["1380100"]).map((rule) => {
    const keys = Object.entries(rule).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
    return `  { ${keys.join(", ")} },`;
  });
  expect(guide).toContain(lines.join("\n"));
});
