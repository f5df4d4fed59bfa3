// Importing this makes the texts of the campaign managers' pages available.

import { followUp } from "../follow-up/text";
import { texts } from "../text";
import { campaignCallbacks } from "./callbacks/text";
import { campaignLeads } from "./leads/text";
import { campaignSettings } from "./planner/settings-text";
import { plannerPages } from "./planner/text";
import { listFiles } from "./planner/upload-text";
import { campaignCalls } from "./results/calls-text";
import { surveyFigures } from "./results/survey-text";
import { ruleTexts } from "./rules/text";

export const CAMPAIGN_TEXTS = {
  ...followUp,
  ...campaignCallbacks,
  ...campaignLeads,
  ...campaignSettings,
  ...plannerPages,
  ...listFiles,
  ...campaignCalls,
  ...surveyFigures,
  ...ruleTexts,
};

Object.assign(texts, CAMPAIGN_TEXTS);
