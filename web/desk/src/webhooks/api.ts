// The catalogue of events as options of a list.

import type { Http } from "tandem-client";

import { useText } from "../context";
import { useNames } from "../names";
import { useRead } from "../read";

/** Deliveries publish no changes, because there can be hundreds a second. */
export const POLL_MS = 2_000;

export type Endpoint = Http.WebhookEndpoint;

/** Every type, after the patterns that match it. */
export function useEventOptions(): { value: string; title: string }[] {
  const { t } = useText();
  const name = useNames();
  const options = new Map([["*", t("whAllEvents")]]);
  const { answer } = useRead("GET /webhook-events", {});
  for (const type of answer?.items ?? []) {
    options.set(type.name.replace(/\..*/, ".*"), "");
    options.set(type.name, name.of({ name: type.description, name_zh: type.description_zh }));
  }
  return [...options].map(([value, title]) => ({ value, title }));
}
