// Why a campaign calls, and what follows from that for consent.

import type { Http } from "tandem-client";

import { useText } from "../../context";
import type { Key } from "../../text";

export const PURPOSES: Record<Http.CallPurpose, Key> = {
  marketing: "ruleMarketing",
  survey: "ruleSurvey",
  collections: "ruleCollections",
  service: "ruleService",
};

/** An entry without a purpose applies to all calls. */
export function purposeKey(purpose: Http.CallPurpose | null | undefined): Key {
  return purpose ? PURPOSES[purpose] : "ruleAllCalls";
}

export function usePurposes(): { value: Http.CallPurpose; label: string }[] {
  const { t } = useText();
  return Object.entries(PURPOSES).map(([value, key]) => ({ value: value as Http.CallPurpose, label: t(key) }));
}

/** Whether every lead needs consent, as `CampaignSettings::needs_consent` decides it. */
export function needsConsent({ rules, mode, purpose, detects_machines, mailbox_text }: Http.CampaignSettings): boolean {
  const detects = detects_machines && (mode === "power" || mode === "predictive");
  const playsRecording = mode === "agentless" || (detects && mailbox_text?.trim());
  const isRestricted = rules?.recorded_needs_consent?.some((listed) => !purpose || listed === purpose);
  return Boolean(rules?.needs_consent || (playsRecording && isRestricted));
}
