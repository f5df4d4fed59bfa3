// Everything that the live floor and the wall display read, and the filters in their address.

import { useFilters } from "../address";
import { useFloor, useNow } from "../context";
import { useInboxSetup } from "../inbox/asking";
import { MEDIA, type Medium, mediumOf } from "../inbox/media";
import { useRead } from "../read";
import { periodOf } from "../reports/figures";
import type { Key } from "../text";
import { zone } from "../workforce/week";
import { backlogsOf, type Scope, type Sources } from "./backlog";

/** Time alone makes an order overdue and a conversation late, and no change announces that. */
const EVERY_MS = 15_000;
/** These routes count rows, so a busy call centre does not ask for them after every message. */
const TOTALS_THROTTLE_MS = 1_500;
const SERVICE_THROTTLE_MS = 3_000;

export const MEDIUM_NAMES: Record<Medium, Key> = { call: "mediumCall", chat: "mediumChat", mail: "mediumMail" };

export interface Live extends Sources {
  now: number;
  scope: Scope;
  /** The media that this call centre has. */
  media: Medium[];
  /** The sources that have failed, and why. */
  failures: { source: Key; error: string }[];
}

export function useLive(): Live {
  const floor = useFloor();
  const now = useNow();
  const [filters] = useFilters();
  const setup = useInboxSetup();
  const { from, to } = periodOf("today", now);
  const service = { throttleMs: SERVICE_THROTTLE_MS, everyMs: EVERY_MS };
  const today = useRead("GET /reports/queues", { query: { from, to, grain: "hour", zone: zone() } }, service);
  const totals = useRead("GET /totals", {}, { throttleMs: TOTALS_THROTTLE_MS, everyMs: EVERY_MS });
  const conversations = useRead("GET /conversations/live", { query: { from } }, service);

  // An old answer would look like the present.
  const current = totals.error ? undefined : totals.answer;
  const sources: Sources = {
    floor,
    totals: current,
    backlogs: backlogsOf(floor, current, now),
    conversations: conversations.error ? undefined : conversations.answer,
    today: today.error ? undefined : today.answer?.items,
  };
  const errors = [
    ["sourceTotals", totals.error],
    ["sourceConversations", conversations.error],
    ["sourceCalls", today.error],
  ] as const;
  const scope = { queue: filters["queue"], medium: MEDIA.find((medium) => medium === filters["channel"]) };
  const used = [
    "call",
    scope.medium,
    ...(setup?.channels.map(({ kind }) => mediumOf(kind)) ?? []),
    ...sources.backlogs.map(({ medium }) => medium),
  ];
  return {
    ...sources,
    now,
    scope,
    media: MEDIA.filter((medium) => used.includes(medium)),
    failures: errors.flatMap(([source, error]) => (error ? [{ source, error }] : [])),
  };
}

/** The media that get a line or a column of their own: none if the total says it all. */
export function splitOf({ media, scope }: Live): Medium[] {
  return scope.medium || media.length < 2 ? [] : media;
}
