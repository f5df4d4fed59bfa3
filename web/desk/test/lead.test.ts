// What the floor says to who leads: whom to help first, and who could.

import { expect, test } from "vitest";
import type { Agent, QueueView } from "tandem-client";

import { emptyFloor, type Call } from "../src/floor";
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
  const found = troubles({ ...emptyFloor("sue"), agents, queues }, 100_000);
  expect(found.map(({ queue, need, could }) => [queue.id, need, could.length])).toEqual([["support", "long", 0], ["sales", "nobody-ready", 1], ["returns", "nobody-there", 0]]);
  expect(ordered(Object.values(queues)).map(({ id }) => id)).toEqual(["support", "sales", "returns", "calm"]);
});
