// What a person sees of the call centre: agents, calls and queues, from a snapshot and what has changed since.
//
// Pure: news in, another floor out. An agent's floor has the own state, the own calls and the own queues;
// a supervisor's has everybody's. Only the node's views change calls. Events say what a view cannot: how one's own call ended.

import type {
  Agent, Alarm, CallAction, Caller, DeskCall, DialFailure, EventView, KnownCaller, News, OwnView, QueueView, RecordingState, ScreenPop,
  ViewsFrame,
} from "tandem-client";

import { viewsOf } from "./older-node";

/** A call as pages show it. */
export interface Call {
  id: string;
  direction: "inbound" | "outbound";
  caller: Caller;
  called: string;
  queue?: string | undefined;
  queueName?: string | undefined;
  arrived: number;
  /** Since when the agent talks; until then, when it began. */
  since: number;
  phase: DeskCall["phase"];
  /** Who talks, or talked last. */
  agent?: string | undefined;
  /** Whom it is offered to. */
  offeredTo: string[];
  priority: number;
  variables: Record<string, string>;
  recording: RecordingState;
  callBack?: string | undefined;
  /** `called` without the trunk prefix, if it has one. */
  calledCustomer?: string | undefined;
  /** Present if the person at this desk is in it. */
  own?: OwnView | undefined;
}

/** A call that rings for the person at this desk. */
export interface Offer {
  call: string;
  atPhone: boolean;
  /** Since when it rings. */
  since: number;
  until: number;
  known?: KnownCaller | undefined;
  /** The colleague who asks, if it is a consultation. */
  askedBy?: string | undefined;
  /** The person has transferred or parked it, and nobody has taken it. */
  isReturned?: boolean | undefined;
}

/** A call that is over, while something can still be said about it. */
export interface Last {
  call: Call;
  /** What was said. */
  disposition?: string | undefined;
}

export interface Floor {
  /** Who looks. */
  me: string;
  index: number;
  /** What has to be added to this computer's clock to have the cluster's. */
  clockOff: number;
  agents: Record<string, Agent>;
  calls: Record<string, Call>;
  queues: Record<string, QueueView>;
  reasons: Record<string, string>;
  alarms: Record<string, Alarm>;
  nodes: Record<number, boolean>;
  offer?: Offer | undefined;
  last?: Last | undefined;
  /** The id of the person's call, if `calls` still has it. */
  present?: string | undefined;
  /** The call that the person's events are about. Its view may be gone by the time they say how it ended. */
  latest?: Call | undefined;
  /** What the latest offer said about its caller. */
  known?: { call: string; caller: KnownCaller | undefined } | undefined;
  /** The number that the person dialled or consulted last, and whether their own phone has yet to answer. */
  dialled?: { call: string; to: string; awaitsOwnPhone: boolean } | undefined;
  /** The number that the person did not reach, until their next call. Without a `failure`, their own phone did not answer. */
  failed?: { to: string; failure?: DialFailure } | undefined;
  /** Counts changes of one's own mailbox, and of the calls to return in one's queues. */
  mailboxChanges?: number;
}

export function emptyFloor(me: string): Floor {
  return {
    me, index: 0, clockOff: 0, agents: {}, calls: {}, queues: {}, reasons: {}, alarms: {}, nodes: {},
  };
}

/** The call that the person at this desk is in. */
export function ownCall(floor: Floor): Call | undefined {
  const call = floor.calls[floor.present ?? ""];
  return call?.own ? call : undefined;
}

/** Whether the node would carry out this command of the person at this desk. */
export function can(call: Call | undefined, action: CallAction): boolean {
  return call?.own?.actions.includes(action) ?? false;
}

/** Whom a call is about: who called, or who was called from here. */
export function customerOf(call: Pick<Call, "direction" | "caller" | "called" | "calledCustomer" | "callBack">): Caller {
  if (call.callBack) return { ...call.caller, number: call.callBack };
  return call.direction === "outbound" ? { number: call.calledCustomer ?? call.called } : call.caller;
}

/** The floor after this news. */
export function after(floor: Floor, news: News, now = Date.now()): Floor {
  switch (news.is) {
    case "snapshot": {
      const { snapshot } = news;
      const agents = byId(snapshot.agents);
      const views = { is_complete: true, calls: snapshot.views ?? viewsOf(snapshot, floor.me), gone: [] };
      const shown = withViews({ ...floor, agents }, views);
      return {
        ...shown,
        index: snapshot.index,
        clockOff: snapshot.at - now,
        queues: byId(snapshot.queues),
        reasons: snapshot.reasons,
        last: floor.last?.call.id === agents[floor.me]?.last_call && (shown.offer || !ownCall(shown)) ? floor.last : undefined,
      };
    }
    case "views":
      return withViews(floor, news.views);
    case "events":
      return news.events.events.reduce(
        (floor, event) => happened("agent" in event && event.agent === floor.me ? ownEvent(floor, event) : floor, event),
        { ...floor, index: news.events.index, clockOff: news.events.at - now },
      );
    case "connected":
      // Those that stand are told again.
      return { ...floor, alarms: {} };
    case "alarm-raised":
      return { ...floor, alarms: { ...floor.alarms, [news.alarm.id]: news.alarm } };
    case "alarm-cleared":
      return { ...floor, alarms: without(floor.alarms, news.alarm.id) };
    case "changes":
    case "team":
    case "written":
    case "disconnected":
    case "over":
      return floor;
  }
}

function withViews(floor: Floor, { is_complete, calls: views, gone }: ViewsFrame): Floor {
  const changed = views.map(ofView);
  const calls = { ...(is_complete ? {} : floor.calls), ...byId(changed) };
  for (const id of gone) delete calls[id];
  const own = changed.find((call) => call.own);
  // Views can be ahead of events, so the next call may ring before the end of this one is told.
  const latest = own && (own.id === floor.latest?.id || !own.own?.offer) ? own : floor.latest;
  return withOffer({ ...floor, calls, latest, present: own?.id ?? floor.present });
}

function withOffer(floor: Floor): Floor {
  const call = ownCall(floor);
  if (!call?.own?.offer) return { ...floor, offer: undefined };
  const { at_phone: atPhone, since, until, is_returned: isReturned } = call.own.offer;
  const known = floor.known?.call === call.id ? floor.known.caller : undefined;
  return { ...floor, offer: { call: call.id, atPhone, since, until, isReturned, known, askedBy: call.own.consultation?.by ?? undefined } };
}

/** The causes with which a call ends when somebody gives it up. */
const GIVEN_UP = ["hung-up", "cancelled", "withdrawn", "transferred"];

/** An event about the person at this desk. */
function ownEvent(floor: Floor, event: EventView): Floor {
  switch (event.event) {
    case "offered":
      return withOffer({ ...named(floor, event.call), known: { call: event.call.id, caller: event.known ?? undefined } });
    case "dialing":
      return { ...named(floor, event.call), failed: undefined, dialled: { call: event.call.id, to: event.call.called, awaitsOwnPhone: true } };
    case "delivered":
      return { ...floor, failed: undefined, dialled: undefined };
    case "consulting":
      return { ...floor, failed: undefined, dialled: { call: event.call, to: event.to, awaitsOwnPhone: false } };
    case "established":
      return { ...named(floor, event.call), failed: undefined, dialled: undefined, last: undefined };
    case "consultation-ended":
      return event.failure ? { ...floor, failed: { to: floor.dialled?.to ?? floor.latest?.own?.consultation?.to ?? "", failure: event.failure } } : floor;
    case "offer-ended":
      return event.failure ? { ...floor, failed: { to: latestNumber(floor), failure: event.failure } } : floor;
    case "cleared": {
      const { latest, dialled } = floor;
      const lacksPhone = dialled?.call === event.call && dialled.awaitsOwnPhone && event.by === "system" && !GIVEN_UP.includes(event.cause);
      const failed = event.failure || lacksPhone ? { to: latestNumber(floor), ...(event.failure && { failure: event.failure }) } : undefined;
      // Who only listened has nothing to say about it.
      const isOwn = latest?.id === event.call && latest.own?.part !== "supervisor";
      return { ...floor, failed, dialled: undefined, last: isOwn ? { call: latest } : floor.last };
    }
    case "disposed":
      return floor.last?.call.id === event.call ? { ...floor, last: { ...floor.last, disposition: event.disposition } } : floor;
    default:
      return floor;
  }
}

/** A call may end before any view of it is sent, as when the connection is lost meanwhile. It still needs its result. */
function named(floor: Floor, pop: ScreenPop): Floor {
  if (floor.latest?.id === pop.id) return floor;
  const view: DeskCall = { ...pop, phase: "ended", since: pop.arrived, offered_to: [], recording: "off" };
  return { ...floor, latest: floor.calls[pop.id] ?? ofView(view) };
}

function latestNumber({ latest }: Floor): string {
  return latest ? customerOf(latest).number : "";
}

function happened(floor: Floor, event: EventView): Floor {
  switch (event.event) {
    case "agent-state": {
      const known = floor.agents[event.agent];
      if (!known) return floor;
      const { state, since, reason, until, call } = event;
      return withAgent(withStaff(floor, known, state), { ...known, state, since, reason: reason ?? null, until: until ?? null, call: call ?? null });
    }
    case "signed-in":
      return editAgent(floor, event.agent, { signed_in: true });
    case "session-ended":
      return editAgent(floor, event.agent, { signed_in: false });
    case "forwarding-changed":
      return editAgent(floor, event.agent, { forwards_to: event.to ?? null });
    case "queue-changed": {
      const known = floor.queues[event.queue];
      if (!known) return floor;
      const { waiting, ready, first_since } = event;
      const changed = { ...known, waiting, ready, first_since: first_since ?? null };
      return { ...floor, queues: { ...floor.queues, [event.queue]: changed } };
    }
    case "node-changed":
      return { ...floor, nodes: { ...floor.nodes, [event.node]: event.up } };
    case "message-left":
    case "message-handled": {
      const known = floor.queues[event.queue];
      const changed = known && { ...known, messages: event.waiting };
      return changed ? { ...floor, queues: { ...floor.queues, [event.queue]: changed } } : floor;
    }
    case "mailbox-changed":
      return event.queue && !floor.queues[event.queue] ? floor : { ...floor, mailboxChanges: (floor.mailboxChanges ?? 0) + 1 };
    // Also an event that only a newer node knows.
    default:
      return floor;
  }
}

function ofView(view: DeskCall): Call {
  const { id, direction, caller, called, arrived, since, phase, priority, variables, recording } = view;
  return {
    id, direction, caller, called, arrived, since, phase, priority, variables, recording,
    queue: view.queue ?? undefined,
    queueName: view.queue_name ?? undefined,
    agent: view.agent ?? undefined,
    offeredTo: view.offered_to,
    callBack: view.call_back ?? undefined,
    calledCustomer: view.called_customer ?? undefined,
    own: view.own ?? undefined,
  };
}

function byId<T extends { id: string }>(all: T[]): Record<string, T> {
  return Object.fromEntries(all.map((one) => [one.id, one]));
}

function without<T>(all: Record<string, T>, id: string): Record<string, T> {
  const { [id]: _gone, ...rest } = all;
  return rest;
}

function withAgent(floor: Floor, agent: Agent): Floor {
  return { ...floor, agents: { ...floor.agents, [agent.id]: agent } };
}

/** No event tells how many agents of a queue are signed in, so the count follows their states. */
function withStaff(floor: Floor, agent: Agent, state: Agent["state"]): Floor {
  const change = Number(agent.state === "logged-out") - Number(state === "logged-out");
  if (change === 0) return floor;
  const served = agent.queues.flatMap((id) => floor.queues[id] ?? []);
  return { ...floor, queues: { ...floor.queues, ...byId(served.map((queue) => ({ ...queue, signed_in: queue.signed_in + change }))) } };
}

function editAgent(floor: Floor, id: string, change: Partial<Agent>): Floor {
  const known = floor.agents[id];
  return known ? withAgent(floor, { ...known, ...change }) : floor;
}
