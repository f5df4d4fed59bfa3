// The guides use bold only for labels, so a label that the desk no longer has fails here.

import { readFileSync } from "node:fs";

import { expect, test } from "vitest";

import "../src/campaigns/texts";
import "../src/learning/text";
import "../src/sales/text";
import { COUNTS, FATES, LISTS } from "../src/inbox/words";
import { TRAYS, VERBS } from "../src/orders/words";
import { texts } from "../src/text";

const PAIRS: (readonly [string, string])[] = [texts, COUNTS, FATES, LISTS, TRAYS, VERBS].flatMap((table) =>
  Object.values(table),
);

const GUIDES = [
  "agent",
  "supervisor",
  "campaigns",
  "campaign-leads",
  "campaign-results",
  "campaign-callbacks",
  "campaign-surveys",
  "calling-rules",
  "fax",
  "import",
  "inbox",
  "inbox-settings",
  "quality",
  "shifts",
  "report-builder",
].flatMap((name) => [`${name}.md`, `${name}.zh.md`]);

test.each(GUIDES)("%s names the desk's labels", (file) => {
  const labels = new Set(PAIRS.map(([english, chinese]) => (file.endsWith(".zh.md") ? chinese : english)));
  const guide = readFileSync(new URL(`../../../docs/use/${file}`, import.meta.url), "utf8");
  const bold = [...guide.matchAll(/\*\*([^*]+)\*\*/g)].map(([, label = ""]) => label.replace(/\s+/g, " "));
  expect(bold).not.toEqual([]);
  expect(bold.filter((label) => !labels.has(label))).toEqual([]);
});
