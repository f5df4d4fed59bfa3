// What the floor says to who leads: whom to help first, and who could.

import { expect, test } from "vitest";
import type { Agent, Http, QueueView } from "tandem-client";

import { emptyFloor, type Call } from "../src/floor";
import { backlogsOf, countText, percent, serviceLevelIn, waitingIn, type Sources } from "../src/supervisor/backlog";
import { firsts, ordered, troubles, waiting } from "../src/supervisor/view";

const agent = (id: string, state: Agent["state"], queues: string[]): Agent => ({ id, state, name: id, calls: 0, queues, role: "agent", signed_in: true, since: 0 });
const queue = (id: string, waiting: number, since?: number): QueueView => ({
  id, name: id, waiting, ready: 0, signed_in: 0, available: 0, entered: 0, answered: 0, abandoned: 0, overflowed: 0, answered_wait_ms: 0, dispositions: {},
  ...(since === undefined ? {} : { first_since: since }),
});
const call = (id: string, queue: string, arrived: number, priority = 0) => ({ id, queue, arrived, priority, phase: "queued" }) as Call;

test("who is moved to the front stands first, and the first of each queue is known", () => {
  const calls = { a: call("a", "sales", 1), b: call("b", "sales", 2, 1), c: call("c", "support", 3) };
  const all = waiting({ ...emptyFloor("sue"), calls });
  expect(all.map(({ id }) => id)).toEqual(["b", "a", "c"]);
  expect([...firsts(all)]).toEqual(["b", "c"]);
});

test("a queue in which nobody will answer says who could", () => {
  const agents = { ana: agent("ana", "not-ready", ["sales"]), ben: agent("ben", "talking", ["support"]), cyd: agent("cyd", "logged-out", ["returns"]) };
  const queues = { sales: queue("sales", 1, 50_000), support: queue("support", 2, 10_000), returns: queue("returns", 1, 60_000), calm: queue("calm", 0) };
  const floor = { ...emptyFloor("sue"), agents, queues };
  const waits = backlogsOf(floor, [], 100_000);
  const found = troubles(floor, waits, 100_000);
  expect(found.map(({ queue, need, could }) => [queue, need, could.length])).toEqual([["support", "long", 0], ["sales", "nobody-ready", 1], ["returns", "nobody-there", 0]]);
  expect(ordered(Object.values(queues), waits).map(({ id }) => id)).toEqual(["support", "sales", "returns", "calm"]);
});

const NOW = 20_000_000;
const totalsOf = (...waiting: Http.WaitingItems[]): Http.FeatureTotals[] => [{ feature: "conversations", totals: {}, waiting }];
const chats = { queue: "support", kind: "chat", count: 37, since: NOW - 130_000 };
const mails = { queue: "sales", kind: "mail", count: 4, since: NOW - 3_600_000 };

function sourcesOf(totals: Sources["totals"], calls = 0): Sources {
  const floor = { ...emptyFloor("sue"), index: 1, queues: { sales: queue("sales", calls, NOW - 5_000), support: queue("support", 0) } };
  return { floor, totals, backlogs: backlogsOf(floor, totals, NOW), today: [], conversations: { service: [], held: [] } };
}

test("waiting calls, chats and mails are counted together, and by queue and medium", () => {
  const sources = sourcesOf(totalsOf(mails, chats, { queue: "sales", kind: "chat", count: 0 }), 2);
  expect(waitingIn(sources, {}, NOW)).toEqual({ count: 43, since: mails.since, isLate: true, isPartial: false });
  expect(waitingIn(sources, { medium: "chat" }, NOW)).toMatchObject({ count: 37, since: chats.since, isLate: true });
  expect(waitingIn(sources, { queue: "sales" }, NOW)).toMatchObject({ count: 6, isLate: false });
  expect(sources.backlogs.map(({ medium }) => medium)).toEqual(["call", "chat", "mail"]);
});

test("a count whose source has failed is never a plain zero", () => {
  expect(countText(waitingIn(sourcesOf(undefined), {}, NOW))).toBe("–");
  expect(countText(waitingIn(sourcesOf(undefined, 2), {}, NOW))).toBe("2+");
  expect(countText(waitingIn(sourcesOf(undefined), { medium: "call" }, NOW))).toBe("0");
});

test("the service level counts late conversations, and is a dash without data", () => {
  const today = [{ queue: "sales", offered: 3, going_on: 0, answered_in_time: 3, abandoned_short: 0 } as Http.QueueReport];
  const conversations: Http.LiveConversations = { service: [{ queue: "support", kind: "chat", in_time: 10, late: 37 }], held: [] };
  const levels = ([undefined, "call", "chat", "mail"] as const).map((medium) => percent(serviceLevelIn({ today, conversations }, { medium })));
  expect(levels).toEqual(["26\u202f%", "100\u202f%", "21\u202f%", "–"]);
  expect(serviceLevelIn({ today, conversations: undefined }, {})).toBeUndefined();
  expect(serviceLevelIn({ today: undefined, conversations }, {})).toBeUndefined();
  expect(serviceLevelIn(sourcesOf([]), {})).toBeUndefined();
  expect(percent(0.999)).toBe("99\u202f%");
});

test("a conversation raises an alert after the limit of its medium, or at once if nobody can take it", () => {
  const { floor, backlogs } = sourcesOf(totalsOf(chats, mails));
  const needs = (state: Agent["state"], now: number) =>
    troubles({ ...floor, agents: { ana: agent("ana", state, ["sales", "support"]) } }, backlogs, now).map(({ medium, need }) => `${medium} ${need}`);
  expect(needs("ready", NOW - 20_000)).toEqual([]);
  expect(needs("ready", NOW)).toEqual(["chat long"]);
  expect(needs("ready", NOW + 3 * 3_600_000 + 1)).toEqual(["chat long", "mail long"]);
  expect(needs("not-ready", NOW - 20_000)).toEqual(["chat nobody-ready", "mail nobody-ready"]);
  expect(needs("logged-out", NOW - 20_000)).toEqual(["chat nobody-there", "mail nobody-there"]);
});
