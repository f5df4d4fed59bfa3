import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

import { campaignWords } from "../src/campaigns/timeline";

test("every outcome of a campaign's call has Chinese words in the timeline", () => {
  const openapi = JSON.parse(readFileSync(new URL("../../../docs/openapi.json", import.meta.url), "utf8"));
  const outcomes = Object.keys(openapi.components.schemas.CampaignSettings.properties.retries.properties);
  expect(outcomes.length).toBeGreaterThan(10);
  for (const outcome of outcomes) {
    expect(campaignWords("campaign-attempt", outcome)?.[1][1]).toMatch(/\p{Script=Han}/u);
  }
  expect(campaignWords("call", "busy")).toBeUndefined();
});
