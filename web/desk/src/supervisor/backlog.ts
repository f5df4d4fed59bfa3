// What waits in each queue and how well it was served today, for calls and conversations alike.
//
// Pure. A source that has not answered is `undefined`, and so is every figure that depends on it.

import type { Http } from "tandem-client";

import type { Floor } from "../floor";
import { LATE_MS, MEDIA, type Medium } from "../inbox/media";
import { counted, sum } from "../reports/figures";

/** The part of the call centre that a figure is about. */
export interface Scope {
  queue?: string | undefined;
  medium?: Medium | undefined;
}

export interface Sources {
  floor: Floor;
  totals: Http.FeatureTotals[] | undefined;
  conversations: Http.LiveConversations | undefined;
  today: Http.QueueReport[] | undefined;
  backlogs: Backlog[];
}

/** The calls, chats or mails that wait in one queue. */
export interface Backlog {
  queue: string;
  medium: Medium;
  count: number;
  since: number;
}

export interface Waiting {
  count: number;
  /** When the longest wait began. */
  since: number | undefined;
  /** Somebody has waited longer than the limit of their medium. */
  isLate: boolean;
  /** A source is missing, so more may be waiting. */
  isPartial: boolean;
}

export function isIn(scope: Scope, queue: string | null | undefined, medium: string): boolean {
  return (!scope.queue || scope.queue === queue) && (!scope.medium || scope.medium === medium);
}

/** Calls first, then chats, then mails; the longest wait first within each. */
export function backlogsOf(floor: Floor, totals: Sources["totals"], now: number): Backlog[] {
  const calls = Object.values(floor.queues).map(({ id, waiting, first_since }) => ({
    queue: id,
    kind: "call",
    count: waiting,
    since: first_since,
  }));
  const all = [...calls, ...(totals?.find(({ feature }) => feature === "conversations")?.waiting ?? [])];
  return MEDIA.flatMap((medium) =>
    all
      .filter(({ kind, count }) => kind === medium && count > 0)
      .map(({ queue, count, since }) => ({ queue, medium, count, since: since ?? now }))
      .sort((a, b) => a.since - b.since),
  );
}

export function waitingIn(sources: Sources, scope: Scope, now: number): Waiting {
  const found = sources.backlogs.filter(({ queue, medium }) => isIn(scope, queue, medium));
  const lacksCalls = sources.floor.index === 0 && (scope.medium ?? "call") === "call";
  return {
    count: found.reduce((total, { count }) => total + count, 0),
    since: found.length > 0 ? Math.min(...found.map(({ since }) => since)) : undefined,
    isLate: found.some(({ medium, since }) => now - since > LATE_MS[medium]),
    isPartial: lacksCalls || (!sources.totals && scope.medium !== "call"),
  };
}

/** The share that was answered within the target of its medium today. Without anything to count, there is none. */
export function serviceLevelIn(
  { today, conversations }: Pick<Sources, "today" | "conversations">,
  scope: Scope,
): number | undefined {
  if (!today && (scope.medium ?? "call") === "call") return undefined;
  if (!conversations && scope.medium !== "call") return undefined;
  const calls = sum((today ?? []).filter(({ queue }) => isIn(scope, queue, "call")));
  const written = (conversations?.service ?? []).filter(({ queue, kind }) => isIn(scope, queue, kind));
  const inTime = written.reduce((total, one) => total + one.in_time, calls.inTime);
  const all = written.reduce((total, one) => total + one.in_time + one.late, counted(calls));
  return all > 0 ? inTime / all : undefined;
}

/** Rounded down, so that 100 % means everybody. */
export function percent(share: number | undefined): string {
  return share === undefined ? "–" : `${Math.floor(share * 100 + 1e-9)}\u202f%`;
}

/** "3+" where more may be waiting, and a dash in place of a zero that is not certain. */
export function countText({ count, isPartial }: Waiting): string {
  if (!isPartial) return String(count);
  return count > 0 ? `${count}+` : "–";
}
