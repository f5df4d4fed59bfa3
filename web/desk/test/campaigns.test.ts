import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

import { campaignWords } from "../src/campaigns/timeline";

test("every outcome of a campaign's call has Chinese words in the timeline", () => {
  const openapi = JSON.parse(readFileSync(new URL("../../../docs/openapi.json", import.meta.url), "utf8"));
  const outcomes: { const: string }[] = openapi.components.schemas.CampaignOutcome.oneOf;
  expect(outcomes.length).toBeGreaterThan(10);
  for (const outcome of outcomes) {
    expect(campaignWords("campaign-attempt", outcome.const)?.[1][1]).toMatch(/\p{Script=Han}/u);
  }
  expect(campaignWords("call", "busy")).toBeUndefined();
});
