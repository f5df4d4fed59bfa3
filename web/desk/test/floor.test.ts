// The floor as an agent and a supervisor see it, from what a node says.

import { expect, test } from "vitest";
import type { Agent, EventView, News, QueueView, ScreenPop, Snapshot } from "tandem-client";

import { failureCodes, failureHint, outcomeKey } from "../src/calls/outcome";
import { timeline } from "../src/calls/timeline";
import { after, emptyFloor, ownCall, type Floor } from "../src/floor";
import { say } from "../src/text";

const agent = (id: string, state: Agent["state"] = "ready"): Agent => ({
  id, state, name: id, calls: 0, queues: ["sales"], role: "agent", signed_in: true, since: 0,
});

const pop: ScreenPop = {
  id: "c1", direction: "inbound", caller: { number: "4711" }, called: "sales", queue: "sales", queue_name: "Sales",
  arrived: 1_000, wait_ms: 0, variables: { reason: "order" }, priority: 0,
};

function begin(agents: Agent[]): Floor {
  const snapshot: Snapshot = { index: 1, at: 5_000, agents, calls: [], queues: [], reasons: {} };
  return after(emptyFloor("ana"), { is: "snapshot", snapshot }, 4_000);
}

/** What is there when this has happened. */
function see(floor: Floor, ...events: EventView[]): Floor {
  return events.reduce((floor, event, place) => {
    const news: News = { is: "events", events: { index: floor.index + 1, at: 5_000 + place, events: [event] } };
    return after(floor, news, 4_000);
  }, floor);
}

const state = (of: string, state: Agent["state"], call?: string): EventView => ({
  event: "agent-state", agent: of, state, since: 6_000, ...(call ? { call } : {}),
});

test("a call rings, is answered, held, and leaves its result to be said", () => {
  let floor = see(begin([agent("ana")]), { event: "offered", agent: "ana", call: pop, at_phone: false, until: 9_000 });
  expect(floor.offer).toMatchObject({ call: "c1", atPhone: false, until: 9_000 });
  expect(floor.clockOff).toBe(1_000);

  floor = see(floor, { event: "established", agent: "ana", call: pop, recording: "r" }, state("ana", "talking", "c1"));
  expect(floor.offer).toBeUndefined();
  expect(ownCall(floor)).toMatchObject({ phase: "bridged", recording: true, variables: { reason: "order" } });

  floor = see(floor, { event: "held", agent: "ana", call: "c1", by: "agent" });
  expect(ownCall(floor)?.held).toBe(true);

  const cleared: EventView = { event: "cleared", agent: "ana", call: "c1", by: "caller", cause: "hung-up" };
  floor = see(floor, cleared, state("ana", "wrap-up"), { event: "disposed", agent: "ana", call: "c1", disposition: "sold" });
  expect(ownCall(floor)).toBeUndefined();
  expect(floor.last).toMatchObject({ call: { id: "c1" }, disposition: "sold" });
});

test("an offer that ends goes back to the queue, for a supervisor who sees it", () => {
  const offered: EventView = { event: "offered", agent: "ben", call: pop, at_phone: true, until: 9_000 };
  let floor = see(begin([agent("ana"), agent("ben")]), { event: "call-began", call: pop }, { event: "call-queued", call: "c1", queue: "sales", ahead: 0 }, offered);
  expect(floor.offer, "it is another's").toBeUndefined();
  expect(floor.calls["c1"]).toMatchObject({ phase: "offered", offeredTo: ["ben"] });
  floor = see(floor, { event: "offer-ended", agent: "ben", call: "c1", why: "no-answer" });
  expect(floor.calls["c1"]).toMatchObject({ phase: "queued", offeredTo: [] });
  floor = see(floor, { event: "call-ended", call: "c1", outcome: "abandoned", by: "caller", cause: "hung-up" });
  expect(floor.calls).toEqual({});
});

test("a call stays answered for a supervisor while its agent consults", () => {
  const asked: EventView = { event: "offered", agent: "cyd", call: pop, at_phone: true, until: 9_000, asked_by: "ben" };
  let floor = see(begin([agent("ana"), agent("ben"), agent("cyd")]), { event: "established", agent: "ben", call: pop }, asked);
  expect(floor.calls["c1"]).toMatchObject({ phase: "bridged", offeredTo: ["cyd"] });
  floor = see(floor, { event: "offer-ended", agent: "cyd", call: "c1", why: "no-answer" });
  expect(floor.calls["c1"]).toMatchObject({ phase: "bridged", offeredTo: [] });
});

test("a colleague is asked, and all talk", () => {
  let floor = see(begin([agent("ana")]), { event: "established", agent: "ana", call: pop }, state("ana", "talking", "c1"));
  floor = see(floor, { event: "consulting", agent: "ana", call: "c1", to: "ben" });
  expect(ownCall(floor)?.consultation).toEqual({ to: "ben", answered: false, aside: true });
  floor = see(floor, { event: "consultation-answered", agent: "ana", call: "c1" }, { event: "alternated", agent: "ana", call: "c1", aside: false });
  expect(ownCall(floor)?.consultation).toEqual({ to: "ben", answered: true, aside: false });
  const [customer, ben] = [{ leg: 0, number: "0301" }, { leg: 2, agent: "ben", number: "sip:ben@here" }];
  floor = see(floor, { event: "conferenced", agent: "ana", call: "c1", parties: 3, others: [customer, ben] });
  expect(ownCall(floor)).toMatchObject({ phase: "conference", parties: 3, consultation: undefined });
  expect(ownCall(floor)?.others).toEqual([{ leg: 0, name: "0301" }, { leg: 2, name: "ben" }]);
  // The customer leaves while somebody else is asked.
  floor = see(floor, { event: "consulting", agent: "ana", call: "c1", to: "cyd" });
  floor = see(floor, { event: "conferenced", agent: "ana", call: "c1", parties: 2, others: [ben] });
  expect(ownCall(floor)).toMatchObject({ phase: "consulting", others: [{ leg: 2, name: "ben" }] });
});

test("an agent reads why a number was not reached, until the next call", () => {
  const out: ScreenPop = { ...pop, direction: "outbound", called: "0305551601" };
  const failure = { reason: "invalid-number", sip_status: 404, q850_cause: 1, rang: false } as const;
  const dials: EventView = { event: "dialing", agent: "ana", call: out };
  const cleared: EventView = { event: "cleared", agent: "ana", call: "c1", by: "called", cause: "refused", failure };
  let floor = see(begin([agent("ana"), agent("ben")]), dials, { ...cleared, agent: "ben" });
  expect(floor.failed, "it is another's").toBeUndefined();
  floor = see(floor, { event: "call-ended", call: "c1", agent: "ana", outcome: "rejected", by: "called", cause: "refused", failure }, cleared);
  expect(floor.failed).toEqual({ to: "0305551601", failure });
  const key = outcomeKey({ outcome: "rejected", failure });
  expect([say("en", key), say("zh", key), failureCodes(failure)]).toEqual(["Invalid number", "空号或号码错误", "SIP 404, Q.850 1"]);
  floor = see(floor, dials, { event: "consulting", agent: "ana", call: "c1", to: "4712" });
  expect(floor.failed).toBeUndefined();
  floor = see(floor, { event: "consultation-ended", agent: "ana", call: "c1", cause: "refused", failure });
  expect(floor.failed).toEqual({ to: "4712", failure });
});

test("a queue counts the agents who sign in and out after the snapshot", () => {
  const queues = { sales: { id: "sales", signed_in: 0 } as QueueView, support: { id: "support", signed_in: 3 } as QueueView };
  const counts = (floor: Floor) => Object.values(floor.queues).map((queue) => queue.signed_in);
  const floor = see({ ...begin([agent("ben", "logged-out")]), queues }, state("ben", "not-ready"), state("ben", "ready"));
  expect(counts(floor)).toEqual([1, 3]);
  expect(counts(see(floor, state("ben", "logged-out")))).toEqual([0, 3]);
});

test("an outgoing call is cancelled, and an incoming one abandoned", () => {
  const [out, into] = ["outbound", "inbound"].map((direction) => outcomeKey({ outcome: "abandoned", direction }));
  expect([say("en", out!), say("zh", out!), say("en", into!)]).toEqual(["Cancelled", "已取消", "Abandoned"]);
  expect(say("en", outcomeKey({ outcome: "abandoned", segments: [{ kind: "ivr" }] }))).toBe("Hung up in a flow");
});

test("a refusal that may be the provider's says so", () => {
  const hints = [401, 402, 403, 407, 603].map((sip_status) => failureHint({ reason: "rejected", sip_status, rang: false }));
  expect(hints).toEqual([...Array<string>(4).fill("providerRefused"), undefined]);
  expect(failureHint({ reason: "congestion", rang: false })).toBe("trunkUnavailable");
});

test("the timeline of an outgoing call begins with one row that names the number", () => {
  const segments = ["ringing", "ringing", "talk"].map((kind, began) => ({ kind, began, ended: began + 1, held_ms: 0, came_to: "" }));
  expect(timeline({ direction: "outbound", to: "0301", segments })).toMatchObject([{ kind: "dialling", with: "0301", began: 0, ended: 2 }, { kind: "talk" }]);
  expect(timeline({ direction: "outbound", to: "0301", segments: segments.slice(1) })).toMatchObject([{ kind: "dialling", began: 1, ended: 2 }, { kind: "talk" }]);
  expect(timeline({ direction: "inbound", to: "0301", segments })).toEqual(segments);
});
