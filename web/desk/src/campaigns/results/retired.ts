// Results that a campaign no longer offers, but that its earlier calls still have. Pure.

import type { Http } from "tandem-client";

import type { Campaign } from "../api";

/** A node of the previous release lists no retired results. */
function allResults({ settings, retired_results = [] }: Campaign): Http.CampaignResult[] {
  return [...settings.results, ...retired_results];
}

export function resultLabel(campaign: Campaign, code: string): string {
  return allResults(campaign).find((result) => result.code === code)?.label ?? code;
}

/** The text of a question or the label of a form field. Only its name is left of one that was removed. */
export function questionText({ settings: { questions, form } }: Campaign, name: string): string {
  return questions.find((one) => one.name === name)?.text ?? form.find((one) => one.name === name)?.label ?? name;
}

/** The options of a picker. A retired result is marked, because a present one may have the same label. */
export function resultChoices(
  campaign: Campaign,
  t: (key: "resultsRetired", values: { label: string }) => string,
): { value: string; label: string }[] {
  return allResults(campaign).map(({ code, label }, index) => ({
    value: code,
    label: index < campaign.settings.results.length ? label : t("resultsRetired", { label }),
  }));
}
