// During a rolling upgrade, a page can fail over to a node of release 1.0.0, which sends no views of calls.
//
// The page then asks that node for a snapshot whenever calls have changed, and approximates the views from it. The node
// still refuses a command that does not fit.

import type { CallAction, CallPart, CallView, DeskCall, EventView, OwnView, Snapshot } from "tandem-client";

/** A snapshot of a whole floor is large, so changes of other people's calls are collected. */
const OTHERS_DELAY_MS = 2_000;

/** Decides when to ask for the next snapshot. */
export class SnapshotPoll {
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly me: string,
    private readonly ask: () => void,
  ) {}

  hear(events: EventView[]): void {
    const ofCalls = events.filter((event) => "call" in event);
    if (ofCalls.some((event) => "agent" in event && event.agent === this.me)) this.askNow();
    else if (ofCalls.length > 0) this.timer ??= setTimeout(() => this.askNow(), OTHERS_DELAY_MS);
  }

  askNow(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.ask();
  }
}

export function viewsOf({ calls, agents, queues }: Snapshot, me: string): DeskCall[] {
  const person = agents.find(({ id }) => id === me);
  return calls.map((call) => {
    const offered = call.offered_to ?? [];
    const isOwn = person?.call === call.id && person.state !== "wrap-up";
    return {
      ...call,
      phase: call.phase === "queued" && offered.length > 0 ? "offered" : call.phase,
      since: isOwn ? person.since : (call.answered ?? call.arrived),
      queue_name: queues.find(({ id }) => id === call.queue)?.name ?? null,
      offered_to: offered,
      variables: call.screen_variables ?? {},
      call_back: call.call_back?.number ?? null,
      recording: call.recording == null ? "off" : call.recording_paused ? "paused" : "on",
      own: isOwn ? ownView(call, me, person.state === "held", person.since) : null,
    };
  });
}

function ownView(call: CallView, me: string, holds: boolean, since: number): OwnView {
  const { parties = [], consultation, supervision } = call;
  const legs = call.legs.filter(({ state }) => state !== "ended" && state !== "ending");
  const mine = legs.find(({ agent }) => agent === me);
  const nameOf = (number: number | null | undefined): string => {
    const leg = legs.find((leg) => leg.number === number);
    return leg?.agent ?? (leg?.role === "caller" ? call.caller.number : (leg?.target ?? ""));
  };
  const part = partOf(call, me, mine?.number);
  return {
    part,
    actions: actionsOf(call, part, { leg: mine?.number, muted: mine?.muted ?? false, holds }),
    muted: mine?.muted ?? false,
    others: parties
      .filter((leg) => leg !== mine?.number)
      .map((leg) => ({ leg, name: nameOf(leg), is_consulted: false, is_heard: !holds, hears_you: !holds })),
    offer: part === "offered" ? { at_phone: mine !== undefined, since, until: since, is_returned: false } : null,
    consultation: consultation ? { ...consultation, by: nameOf(consultation.by), to: nameOf(consultation.with) } : null,
    supervision: supervision?.by === me ? supervision : null,
  };
}

function partOf(call: CallView, me: string, leg: number | undefined): CallPart {
  if (call.offered_to?.includes(me)) return "offered";
  if (call.supervision?.by === me) return "supervisor";
  if (leg !== undefined && call.parties?.includes(leg)) return "party";
  return call.consultation ? "consulted" : "waiting";
}

function actionsOf(
  { consultation, recording, recording_paused }: CallView,
  part: CallPart,
  { leg, muted, holds }: { leg: number | undefined; muted: boolean; holds: boolean },
): CallAction[] {
  if (part === "offered") return ["accept", "decline"];
  if (part === "supervisor") return ["hang-up", "take-over"];
  if (part === "waiting") return ["hang-up"];
  const actions: CallAction[] = ["hang-up", "send-keys", holds ? "retrieve" : "hold", muted ? "unmute" : "mute"];
  if (recording != null) actions.push(recording_paused ? "resume-recording" : "pause-recording");
  if (!consultation) actions.push("consult", "transfer", "park", "drop-party");
  else if (consultation.by === leg) actions.push("reconnect", "complete-transfer");
  if (consultation?.answered && consultation.by === leg) actions.push("alternate", "conference");
  return actions;
}
