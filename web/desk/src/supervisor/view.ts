// What the floor comes to: who waits in which order, which queue needs somebody, who does what.
//
// Pure: a floor and the time in, what pages show out.

import type { Agent, QueueView } from "tandem-client";

import { isTraceable } from "../customers/links";
import { customerOf, type Call, type Floor } from "../floor";
import { LATE_MS } from "../inbox/media";
import type { Key } from "../text";
import type { Backlog } from "./backlog";

export const waits = (call: Call) => call.phase === "queued" || call.phase === "offered";

/** Who waits, in the order in which they are served within their queue; the longest wait first among queues. */
export function waiting(floor: Floor): Call[] {
  const all = Object.values(floor.calls).filter(waits);
  return all.sort((a, b) => b.priority - a.priority || a.arrived - b.arrived);
}

export const hasNumber = (call: Call) => isTraceable(customerOf(call).number);

/** Those who are the first of their queue. */
export function firsts(waiting: Call[]): Set<string> {
  const queues = new Set<string | undefined>();
  return new Set(waiting.filter(({ queue }) => !queues.has(queue) && queues.add(queue)).map(({ id }) => id));
}

export type Need = "nobody-there" | "nobody-ready" | "long";

export interface Trouble extends Backlog {
  need: Need;
  /** Who serves the queue, is here, and does not take calls: they could be asked. */
  could: Agent[];
}

/** Backlogs that nobody will answer soon, in their order. */
export function troubles(floor: Floor, backlogs: Backlog[], now: number): Trouble[] {
  const agents = Object.values(floor.agents);
  return backlogs.flatMap((backlog): Trouble[] => {
    const serve = agents.filter((agent) => agent.queues.includes(backlog.queue) && agent.state !== "logged-out");
    const could = serve.filter((agent) => agent.state === "not-ready").sort((a, b) => a.since - b.since);
    const isLong = now - backlog.since > LATE_MS[backlog.medium];
    const need = serve.length === 0 ? "nobody-there" : could.length === serve.length ? "nobody-ready" : isLong ? "long" : undefined;
    return need ? [{ ...backlog, need, could }] : [];
  });
}

/** An agent, of this queue if one is given. */
export const serves = (agent: Agent, queue: string | undefined) => agent.role === "agent" && (!queue || agent.queues.includes(queue));

/** As people look for names: 2 before 10. */
export const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name, undefined, { numeric: true });

/** Queues as a floor lists them: in the order of their backlogs, then by name. */
export function ordered(queues: QueueView[], backlogs: Backlog[] = []): QueueView[] {
  const urgent = backlogs.map(({ queue }) => queue);
  const place = ({ id }: QueueView) => (urgent.includes(id) ? urgent.indexOf(id) : urgent.length);
  return [...queues].sort((a, b) => place(a) - place(b) || byName(a, b));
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

export const GROUP_NAMES: Record<Group, Key> = {
  ready: "s_ready", ringing: "s_ringing", talking: "s_talking", wrapUp: "s_wrapUp", notReady: "s_notReady", loggedOut: "s_loggedOut",
};

export function groupOf(state: Agent["state"]): Group {
  return (Object.keys(GROUPS) as Group[]).find((group) => (GROUPS[group] as readonly string[]).includes(state))!;
}
