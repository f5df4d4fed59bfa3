// The paths of webhooks, and the catalogue of events as options of a list.

import type { Http } from "tandem-client";

import { useText } from "../context";
import { useGet } from "../query";

export const WEBHOOKS = "/api/v1/webhooks";

/** Deliveries publish no changes, because there can be hundreds a second. */
export const POLL_MS = 2_000;

export type Endpoint = Http.WebhookEndpoint;

/** Every type, after the patterns that match it. */
export function useEventOptions(): { value: string; title: string }[] {
  const { t, language } = useText();
  const options = new Map([["*", t("whAllEvents")]]);
  const { answer } = useGet<Http.WebhookEventTypes>("/api/v1/webhook-events");
  for (const type of answer?.items ?? []) {
    options.set(type.name.replace(/\..*/, ".*"), "");
    options.set(type.name, language === "zh" ? type.description_zh : type.description);
  }
  return [...options].map(([value, title]) => ({ value, title }));
}
