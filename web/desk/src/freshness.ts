// Keeps everything on the screen current. Pages do nothing for it.
//
// A read is repeated after this desk's writes, after a change event about its own item, when anybody has written a kind of data
// that it depends on, and after a new connection. In a busy centre some kinds are written all the time, so the pause
// after each of those grows while the answer stays the same.

import { type Query, QueryClient } from "@tanstack/react-query";
import type { Change } from "tandem-client";

import type { Desk } from "./desk";
import type { Route } from "./routes";
import { affects, dependsOn, topicsOf } from "./topics";

/** However many changes arrive, a read is repeated once in this time. */
const THROTTLE_MS = 700;
/** The longest pause of a read whose kind of data is written all the time. */
const PAUSE_MAX_MS = 30_000;
/** A kind of data that was not written for this long starts with the shortest pause again. */
const CALM_MS = 3_000;
/** Other people's writes keep the node busy with one read for a twentieth of the time at most. */
const PAUSE_PER_COST = 20;
/** How long a write of this desk holds back the reads that it affects. A longer one, such as an import, shows its progress. */
const HOLD_MAX_MS = 2_000;

/** Nothing is cached once no page shows it: an erased customer must not return with Back. */
export const queries: QueryClient = new QueryClient({
  defaultOptions: { queries: { gcTime: 0, retry: false, networkMode: "always", refetchOnWindowFocus: false } },
});

/** What `read.ts` says about each of its queries. */
export interface Followed extends Record<string, unknown> {
  route: Route;
  /** The number in the path, if the read is about one item. */
  item: number | undefined;
  throttleMs: number | undefined;
}

interface Pace {
  timer?: ReturnType<typeof setTimeout> | undefined;
  dueAt: number;
  /** How long the last two reads took. One slow answer alone says little. */
  costsMs: [number, number];
  /** By topic: when it was last written, and the pause before the next read. */
  topics: Map<string, { at: number; pauseMs: number }>;
}

const paces = new WeakMap<Query, Pace>();
/** This desk's writes that have no answer yet, each by the end of its hold. */
const unanswered = new Map<Promise<unknown>, Route>();
let refreshing: Promise<unknown> = Promise.resolve();

/** Resolves when the screen shows the result of the last write. */
export function refreshed(): Promise<unknown> {
  return refreshing;
}

/** Resolves when the screen shows what this route answers now. */
export async function readAgain(route: Route): Promise<void> {
  await Promise.all(followed().flatMap(([query, read]) => (read.route === route ? [refetch(query, true)] : [])));
  await new Promise((drawn) => setTimeout(drawn));
}

function followed(): [Query, Followed][] {
  const active = queries.getQueryCache().findAll({ type: "active" });
  return active.flatMap((query) => (query.meta?.["route"] ? [[query, query.meta as Followed]] : []));
}

function paceOf(query: Query): Pace {
  const pace: Pace = paces.get(query) ?? { dueAt: 0, costsMs: [0, 0], topics: new Map() };
  paces.set(query, pace);
  return pace;
}

function refetch(query: Query, cancelRefetch: boolean): Promise<void> {
  return queries.refetchQueries({ queryKey: query.queryKey, exact: true, type: "active" }, { cancelRefetch });
}

/** Reads again once the last answer is this old, unless an earlier time is set. */
function schedule(query: Query, pauseMs: number): void {
  const pace = paceOf(query);
  // Before the first answer both times are 0, and `setTimeout` would wrap such a negative delay around to weeks.
  const dueAt = Math.max(Date.now(), Math.max(query.state.dataUpdatedAt, query.state.errorUpdatedAt) + pauseMs);
  if (pace.timer !== undefined && pace.dueAt <= dueAt) return;
  clearTimeout(pace.timer);
  pace.dueAt = dueAt;
  pace.timer = setTimeout(async () => {
    // A running request may be older than the change. It is not cancelled, or a slow line would never show anything.
    if (query.state.fetchStatus === "fetching") await refetch(query, false);
    // Else the page could show a write as done while its dialog is still open and its buttons ignore clicks.
    const { route } = query.meta as Followed;
    await Promise.all([...unanswered].flatMap(([hold, write]) => (affects(write, route) ? [hold] : [])));
    pace.timer = undefined;
    const [before, began] = [query.state.data, Date.now()];
    await refetch(query, false);
    pace.costsMs = [Date.now() - began, pace.costsMs[0]];
    for (const topic of pace.topics.values())
      topic.pauseMs = query.state.data === before ? Math.min(topic.pauseMs * 2, PAUSE_MAX_MS) : THROTTLE_MS;
  }, dueAt - Date.now());
}

function hearWritten(topics: string[]): void {
  for (const [query, { route, throttleMs = THROTTLE_MS }] of followed()) {
    const pace = paceOf(query);
    for (const topic of topics.filter((one) => dependsOn(route, one))) {
      const last = pace.topics.get(topic);
      const pauseMs = last && Date.now() - last.at < CALM_MS ? last.pauseMs : THROTTLE_MS;
      pace.topics.set(topic, { at: Date.now(), pauseMs });
      const restMs = Math.min(Math.min(...pace.costsMs) * PAUSE_PER_COST, PAUSE_MAX_MS);
      schedule(query, Math.max(pauseMs, throttleMs, restMs));
    }
  }
}

function concerns({ subject, about, what }: Change, { route, item }: Followed): boolean {
  const own = topicsOf(route)?.[0];
  if (own === undefined || !subject.startsWith(own)) return false;
  return item === undefined ? what !== "typing" : about === item || about === 0;
}

function hearChanges(changes: Change[]): void {
  for (const [query, read] of followed())
    if (changes.some((change) => concerns(change, read))) schedule(query, read.throttleMs ?? THROTTLE_MS);
}

function hearWrite(write: Route, answer: Promise<unknown>): void {
  // A refused write counts too: what the screen shows may be the reason.
  const refresh = (): void => refreshAfter(write);
  const hold = Promise.race([answer.then(refresh, refresh), new Promise((over) => setTimeout(over, HOLD_MAX_MS))]);
  unanswered.set(hold, write);
  void hold.then(() => unanswered.delete(hold));
}

function refreshAfter(write: Route): void {
  const reads = followed().filter(([, { route }]) => affects(write, route));
  refreshing = Promise.all(
    reads.map(async ([query]) => {
      // A first request cannot be cancelled, and its answer may be older than the write.
      if (query.state.data === undefined && query.state.fetchStatus === "fetching") await refetch(query, false);
      await refetch(query, true);
    }),
  );
}

/** Starts following this desk, and returns the function that stops it. */
export function keepCurrent(desk: Desk): () => void {
  /** What was written while nobody looked at this tab. */
  const missed = new Set<string>();
  function catchUp(): void {
    if (document.hidden) return;
    hearWritten([...missed]);
    missed.clear();
  }
  let link = "";
  const stops = [
    desk.changes.listen(() => hearChanges(desk.changes.get())),
    desk.written.listen(() => {
      for (const topic of desk.written.get()) missed.add(topic);
      catchUp();
    }),
    desk.lights.listen(() => {
      const { connection, server = "" } = desk.lights.get();
      const before = link;
      link = connection === "connected" ? server : "";
      if (link && link !== before) for (const [query] of followed()) schedule(query, 0);
    }),
  ];
  desk.api.onWrite = hearWrite;
  document.addEventListener("visibilitychange", catchUp);
  return () => {
    for (const stop of stops) stop();
    document.removeEventListener("visibilitychange", catchUp);
  };
}
