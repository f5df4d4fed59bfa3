// The floor as an agent and a supervisor see it, from what a node says.

import { expect, test, vi } from "vitest";
import type { Agent, CallView, DeskCall, EventView, News, OwnView, QueueView, ScreenPop, Snapshot } from "tandem-client";

import { consultationText } from "../src/bar/consultation";
import { failureCodes, failureHint, outcomeKey } from "../src/calls/outcome";
import { timeline } from "../src/calls/timeline";
import { asCustomer } from "../src/dial-string";
import { after, can, emptyFloor, ownCall, type Floor } from "../src/floor";
import { SnapshotPoll } from "../src/older-node";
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

const talks: OwnView = { part: "party", actions: ["hang-up", "hold"], muted: false, others: [], customer: "connected" };
const rings: OwnView = { ...talks, part: "offered", actions: ["accept"], offer: { at_phone: false, since: 5_000, until: 9_000, is_returned: false } };
const view = (own?: OwnView, id = "c1"): DeskCall => ({ ...pop, id, phase: "bridged", since: 6_000, offered_to: [], recording: "on", own: own ?? null });
const show = (floor: Floor, calls: DeskCall[], gone: string[] = [], is_complete = false) => after(floor, { is: "views", views: { calls, gone, is_complete } });
const ended: EventView = { event: "cleared", agent: "ana", call: "c1", by: "caller", cause: "hung-up" };

test("a call rings, is answered, and leaves its result to be said", () => {
  const known = { history: [] };
  let floor = see(begin([agent("ana")]), { event: "offered", agent: "ana", call: pop, at_phone: false, until: 9_000, known });
  floor = show(floor, [view(rings)]);
  expect(floor.offer).toMatchObject({ call: "c1", atPhone: false, until: 9_000, known });
  expect(floor.clockOff).toBe(1_000);

  floor = show(floor, [view(talks)]);
  expect(floor.offer).toBeUndefined();
  expect(ownCall(floor)).toMatchObject({ phase: "bridged", recording: "on", variables: { reason: "order" } });
  const held = see(floor, { event: "held", agent: "ana", call: "c1", by: "agent" }, { event: "of-a-later-release" } as unknown as EventView);
  expect(held.calls, "events change no call").toBe(floor.calls);

  floor = show(see(floor, ended, { event: "disposed", agent: "ana", call: "c1", disposition: "sold" }), [], ["c1"]);
  expect(ownCall(floor)).toBeUndefined();
  expect(floor.last).toMatchObject({ call: { id: "c1" }, disposition: "sold" });
});

test("a call leaves its result to be said if its view went first, or never came", () => {
  const overtaken = see(show(show(begin([agent("ana")]), [view(talks)]), [view(rings, "c2")], ["c1"]), ended);
  expect([overtaken.last?.call.id, overtaken.offer?.call]).toEqual(["c1", "c2"]);
  const missed = see(begin([agent("ana")]), { event: "established", agent: "ana", call: pop }, ended);
  expect(missed.last?.call).toMatchObject({ id: "c1", caller: pop.caller });
});

test("a supervisor's floor has the calls of the latest views, and listening leaves nothing to wrap up", () => {
  let floor = show(begin([agent("ana"), agent("ben")]), [view({ ...talks, part: "supervisor" }), view(undefined, "c2")]);
  floor = see(show(floor, [view()]), ended);
  expect([Object.keys(floor.calls), ownCall(floor), floor.last]).toEqual([["c1", "c2"], undefined, undefined]);
  expect(Object.keys(show(floor, [view(undefined, "c3")], [], true).calls)).toEqual(["c3"]);
});

test("each side of a consultation reads who waits", () => {
  const reads = (change: Partial<OwnView>, aside: boolean) => {
    const { text, who } = consultationText({ ...talks, ...change, consultation: { by: "ana", to: "ben", answered: true, aside } });
    return say("en", text, { who }).replace(/[\u2066-\u2069]/g, "");
  };
  expect(reads({ actions: ["reconnect"], customer: "on-hold" }, true)).toBe("Consulting ben. The customer is on hold.");
  expect(reads({ actions: ["reconnect"] }, false)).toBe("Talking with the customer. ben is on hold.");
  expect(reads({ actions: ["reconnect"], customer: "left" }, true)).toBe("Consulting ben.");
  expect(reads({ part: "consulted" }, true)).toBe("ana is consulting you");
  expect(reads({ part: "consulted" }, false)).toBe("ana has put you on hold.");
  expect(reads({}, true)).toBe("ana is consulting somebody else.");
});

test("at a node of release 1.0.0, the buttons come from a snapshot, which each own event asks for", () => {
  const leg = (number: number, agent?: string) => ({ number, role: agent ? "agent" : "caller", agent: agent ?? null, target: "", state: "answered", held: false }) as const;
  const call: CallView = { ...pop, call_back: null, phase: "consulting", owner: 1, parties: [0, 1], legs: [leg(0), leg(1, "ana"), leg(2, "ben")], consultation: { by: 1, with: 2, answered: true, aside: true } };
  const [ana, ben] = ["ana", "ben"].map((me) => {
    const snapshot: Snapshot = { index: 1, at: 0, agents: [{ ...agent(me, "talking"), call: "c1" }], calls: [call], queues: [], reasons: {} };
    return ownCall(after(emptyFloor(me), { is: "snapshot", snapshot }));
  });
  expect([can(ana, "alternate"), ana?.own?.consultation?.to]).toEqual([true, "ben"]);
  expect([can(ben, "alternate"), can(ben, "hang-up"), ben?.own?.part]).toEqual([false, true, "consulted"]);

  vi.useFakeTimers();
  const ask = vi.fn();
  const poll = new SnapshotPoll("ana", ask);
  poll.hear([ended]);
  for (const agent of ["ben", "cyd"]) poll.hear([{ ...ended, agent }]);
  expect(ask).toHaveBeenCalledTimes(1);
  vi.runAllTimers();
  expect(ask).toHaveBeenCalledTimes(2);
  vi.useRealTimers();
});

test("an agent reads that their own phone was not reached, but not when they gave up", () => {
  const dials: EventView = { event: "dialing", agent: "ana", call: { ...pop, direction: "outbound", called: "0305551601" } };
  const floor = see(begin([agent("ana")]), dials);
  const refused: EventView = { ...ended, by: "system", cause: "refused" };
  expect(see(floor, refused).failed).toEqual({ to: "0305551601" });
  expect(see(floor, { ...ended, by: "agent" }).failed).toBeUndefined();
  expect(see(floor, { event: "delivered", agent: "ana", call: "c1" }, refused).failed).toBeUndefined();
});

test("a customer's number is sent as a link, and an extension or a name is not", () => {
  const numbers = ["0305559002", "+49 30 555-9002", "110", "*851", "ana", "chat-123456"];
  expect(numbers.map(asCustomer)).toEqual(["tel:0305559002", "tel:+49 30 555-9002", ...numbers.slice(2)]);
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
  const segments = ["ringing", "ringing", "talk"].map((kind, began) => ({ kind, began, ended: began + 1, held_ms: 0, rang_ms: 0, came_to: "" }));
  expect(timeline({ direction: "outbound", to: "0301", segments })).toMatchObject([{ kind: "dialling", with: "0301", began: 0, ended: 2 }, { kind: "talk" }]);
  expect(timeline({ direction: "outbound", to: "0301", segments: segments.slice(1) })).toMatchObject([{ kind: "dialling", began: 1, ended: 2 }, { kind: "talk" }]);
  expect(timeline({ direction: "inbound", to: "0301", segments })).toEqual(segments);
});
