// What the floor comes to: who waits in which order, which queue needs somebody, who does what.
//
// Pure: a floor and the time in, what pages show out.

import type { Agent, QueueView } from "tandem-client";

import type { Call, Floor } from "../floor";

export const waits = (call: Call) => call.phase === "queued" || call.phase === "offered";

/** Who waits, in the order in which they are served within their queue; the longest wait first among queues. */
export function waiting(floor: Floor): Call[] {
  const all = Object.values(floor.calls).filter(waits);
  return all.sort((a, b) => b.priority - a.priority || a.arrived - b.arrived);
}

/** Those who are the first of their queue. */
export function firsts(waiting: Call[]): Set<string> {
  const queues = new Set<string | undefined>();
  return new Set(waiting.filter(({ queue }) => !queues.has(queue) && queues.add(queue)).map(({ id }) => id));
}

/** After so long a wait somebody has to do something. */
export const LONG_MS = 60_000;

export type Need = "nobody-there" | "nobody-ready" | "long";

export interface Trouble {
  queue: QueueView;
  need: Need;
  /** Who serves the queue, is here, and does not take calls: they could be asked. */
  could: Agent[];
}

/** Queues in which somebody waits and nobody will answer soon, the longest wait first. */
export function troubles(floor: Floor, now: number): Trouble[] {
  const agents = Object.values(floor.agents);
  const waits = Object.values(floor.queues).filter((queue) => queue.waiting > 0 && queue.first_since != null);
  const found = waits.flatMap((queue): Trouble[] => {
    const serve = agents.filter((agent) => agent.queues.includes(queue.id) && agent.state !== "logged-out");
    const could = serve.filter((agent) => agent.state === "not-ready").sort((a, b) => a.since - b.since);
    const isLong = now - queue.first_since! > LONG_MS;
    const need = serve.length === 0 ? "nobody-there" : could.length === serve.length ? "nobody-ready" : isLong ? "long" : undefined;
    return need ? [{ queue, need, could }] : [];
  });
  return found.sort((a, b) => a.queue.first_since! - b.queue.first_since!);
}

/** As people look for names: 2 before 10. */
export const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name, undefined, { numeric: true });

/** Queues as a floor lists them: where somebody waits first, the longest wait first; then by name. */
export function ordered(queues: QueueView[]): QueueView[] {
  const since = (queue: QueueView) => (queue.waiting > 0 ? (queue.first_since ?? Infinity) : Infinity);
  return [...queues].sort((a, b) => (since(a) === since(b) ? byName(a, b) : since(a) - since(b)));
}

/** What agents do, in the order in which a supervisor looks. */
export const GROUPS = {
  ready: ["ready"],
  ringing: ["reserved", "ringing"],
  talking: ["talking", "held"],
  wrapUp: ["wrap-up"],
  notReady: ["not-ready"],
  loggedOut: ["logged-out"],
} as const satisfies Record<string, readonly Agent["state"][]>;
export type Group = keyof typeof GROUPS;

export function groupOf(state: Agent["state"]): Group {
  return (Object.keys(GROUPS) as Group[]).find((group) => (GROUPS[group] as readonly string[]).includes(state))!;
}

/** The call in which somebody supervises, if they do. */
export function supervised(floor: Floor): Call | undefined {
  const own = floor.agents[floor.me]?.call;
  const call = own ? floor.calls[own] : undefined;
  return call?.supervisedBy?.agent === floor.me ? call : undefined;
}
