// Made by generate.mjs from docs/cti-schema.json: do not edit.

/**
 * One agent.
 */
export type Agent = {
  /**
   * The call that the state is about.
   */
  call?: string | null;
  /**
   * Calls taken.
   */
  calls: number;
  /**
   * The number to which all of the person's direct calls are forwarded.
   */
  forwards_to?: string | null;
  /**
   * The name to log in with.
   */
  id: string;
  /**
   * The call that was last with this agent; its disposition can still be given.
   */
  last_call?: string | null;
  /**
   * The name for people.
   */
  name: string;
  /**
   * The shared phone that the agent uses; missing for their own.
   */
  phone?: string | null;
  /**
   * The queues served.
   */
  queues: Array<string>;
  /**
   * Why, when logged out or not ready.
   */
  reason?: string | null;
  /**
   * What the person may do.
   */
  role: Role;
  /**
   * Whether a desk is signed in.
   */
  signed_in: boolean;
  /**
   * Since when.
   */
  since: number;
  /**
   * The state.
   */
  state: State;
  /**
   * When the state ends by itself: of a wrap-up, and of some that are not ready.
   */
  until?: number | null;
};

/**
 * What one agent last saved about a call.
 */
export type AgentResult = {
  /**
   * The agent.
   */
  agent: string;
  /**
   * Their disposition.
   */
  disposition?: string | null;
  /**
   * Their note.
   */
  note?: string | null;
  /**
   * The queue from which they got the call, which names its dispositions.
   */
  queue?: string | null;
};

/**
 * An alarm, for people and programs.
 */
export type Alarm = {
  /**
   * The node that the alarm is about, if it is not the reporting node.
   */
  about?: number | null;
  /**
   * What to do.
   */
  action: string;
  /**
   * What is wrong, in words.
   */
  detail: string;
  /**
   * The id of this one alarm, the same from its beginning to its end.
   */
  id: string;
  /**
   * The kind.
   */
  name: string;
  /**
   * The node that reports it.
   */
  node: number;
  /**
   * How urgent it is.
   */
  severity: Severity;
  /**
   * Since when, in Unix milliseconds of that node's clock.
   */
  since: number;
};

/**
 * An alarm has ended.
 */
export type AlarmCleared = {
  /**
   * The alarm's id.
   */
  id: string;
};

/**
 * A command for a call, named by its `do`.
 */
export type CallAction = "accept" | "decline" | "deflect" | "hang-up" | "hold" | "retrieve" | "mute" | "unmute" | "send-keys" | "pause-recording" | "resume-recording" | "consult" | "alternate" | "reconnect" | "conference" | "drop-party" | "transfer" | "complete-transfer" | "park" | "take-over";

/**
 * A caller who waits to be called back.
 */
export type CallBackView = {
  /**
   * The number to call.
   */
  number: string;
  /**
   * The next call-back is not before this time.
   */
  rests_until?: number | null;
  /**
   * How many call-backs were not answered.
   */
  tries: number;
};

/**
 * The direction of a call.
 */
export type CallDirection = "inbound" | "outbound";

/**
 * Why a person is in a call.
 */
export type CallPart = "offered" | "waiting" | "party" | "consulted" | "supervisor";

/**
 * One call.
 */
export type CallView = {
  /**
   * The agent who talks or talked last.
   */
  agent?: string | null;
  /**
   * When it was answered.
   */
  answered?: number | null;
  /**
   * When it began.
   */
  arrived: number;
  /**
   * Present if the caller has left the line, keeps the place in the queue, and is to be called
   * back.
   */
  call_back?: CallBackView | null;
  /**
   * The dialled number.
   */
  called: string;
  /**
   * The caller.
   */
  caller: Caller;
  /**
   * The consultation of one of them.
   */
  consultation?: ConsultationView | null;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * The expected further wait in milliseconds, if it can be estimated.
   */
  expected_wait_ms?: number | null;
  /**
   * Its id.
   */
  id: string;
  /**
   * Its parties.
   */
  legs: Array<LegView>;
  /**
   * The agents to whom it is offered: several if a queue rings all at once.
   */
  offered_to?: Array<string>;
  /**
   * The node that handles it.
   */
  owner: number;
  /**
   * The legs in the conversation.
   */
  parties?: Array<number>;
  /**
   * The phase of the call.
   */
  phase: Phase;
  /**
   * Its place in the queue, from 1.
   */
  position?: number | null;
  /**
   * The priority; a higher one is served first.
   */
  priority: number;
  /**
   * The queue that it is or was in last.
   */
  queue?: string | null;
  /**
   * The recording.
   */
  recording?: string | null;
  /**
   * Whether an agent has interrupted the recording.
   */
  recording_paused?: boolean;
  /**
   * What the flow has attached for the agent's screen: the `variables` of an offer.
   */
  screen_variables?: Record<string, string>;
  /**
   * The slot in which it is parked.
   */
  slot?: number | null;
  /**
   * The supervisor in it; for supervisors.
   */
  supervision?: SupervisionView | null;
  /**
   * What the IVR collected and looked up.
   */
  variables: Record<string, string>;
};

/**
 * An outside party.
 */
export type Caller = {
  /**
   * The name that came with it.
   */
  name?: string | null;
  /**
   * The number, empty or `anonymous` when hidden.
   */
  number: string;
};

/**
 * Something happened to a thing in the records, which can be read by HTTP.
 */
export type Change = {
  /**
   * The number of the thing; 0 for what is configured of them all.
   */
  about: number;
  /**
   * Whether it is this person's turn to do something about it.
   */
  asks_you: boolean;
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * Its place among all changes.
   */
  number: number;
  /**
   * The kind of thing: `orders`.
   */
  subject: string;
  /**
   * The verb, or the deadline that has come.
   */
  what: string;
};

/**
 * What happened to things in the records.
 */
export type ChangesFrame = {
  /**
   * What happened, in order.
   */
  changes: Array<Change>;
  /**
   * Where to resume from after having seen this.
   */
  through: number;
};

/**
 * The kind of a number or address.
 */
export type Channel = "phone" | "fax" | "email" | "wechat";

/**
 * A frame from a client.
 */
export type ClientFrame = {
  /**
   * Asks for `changes` frames: the `through` of the last one that was received, at any node, or -1 to begin now.
   */
  changes_from?: number | null;
  /**
   * The last index whose events were received: later ones follow. Without it, or when it is too
   * long ago, a snapshot comes first.
   */
  resume_from?: number | null;
  /**
   * The session of an earlier connection, to continue it: the agent's state stays.
   */
  session?: string | null;
  /**
   * Whether the agent signs in at this desk. Without it agents do, and those with another
   * role only watch.
   */
  sign_in?: boolean | null;
  /**
   * What to receive; without it everything that the role may see. When resuming, the same as
   * before: events that were not subscribed then do not follow.
   */
  subscribe?: Subscription | null;
  /**
   * The token of the log-in, unless the upgrade request had it in `Authorization`.
   */
  token?: string | null;
  type: "hello";
  /**
   * The version of this protocol: 1.
   */
  version: number;
} | {
  /**
   * The last index that the client had received when it gave the command: of a reply, events, a
   * snapshot or a pong. A node that was frozen or cut off may read the command much later, after
   * it was repeated elsewhere and 64 other commands followed. Its first result is no longer
   * known then, and only this field shows that it is late. Repeat it unchanged.
   */
  after?: number | null;
  /**
   * What to do.
   */
  command: Do;
  /**
   * Different for each command of an agent, 1 to 64 bytes, such as a random UUID. A command that
   * is repeated with the same id, here or at another node, is not done again and gets the first
   * result.
   */
  id: string;
  type: "command";
} | {
  type: "ping";
} | {
  /**
   * Agents by name; agents can name only themselves.
   */
  agents?: Array<string>;
  /**
   * Calls by id.
   */
  calls?: Array<string>;
  /**
   * Queues with their callers, for supervisors.
   */
  queues?: Array<string>;
  /**
   * All agents of these queues, for supervisors.
   */
  teams?: Array<string>;
  type: "subscribe";
};

/**
 * Why the node ends a connection.
 */
export type CloseReason = "signed-out" | "signed-in-elsewhere" | "connection-lost" | "reconfigured" | "forced-out" | "going-away" | "too-slow" | "silent" | "too-many-errors" | "refused";

/**
 * Why the connection ends.
 */
export type Closing = {
  /**
   * Why.
   */
  why: CloseReason;
};

/**
 * A colleague. Supervisors find more in `/api/v1/agents`.
 */
export type Colleague = {
  /**
   * The name to use for a consultation.
   */
  agent: string;
  /**
   * The name for people.
   */
  name: string;
  /**
   * Whether they have no phone that could ring, so that they are offered no calls.
   */
  no_phone?: boolean;
  /**
   * The state.
   */
  state: State;
};

/**
 * A consultation during a conversation.
 */
export type ConsultationView = {
  /**
   * Whether the consulted party has answered.
   */
  answered: boolean;
  /**
   * Whether the agent talks with the consulted party now; otherwise with the others, while the
   * consulted party waits.
   */
  aside: boolean;
  /**
   * The leg of the agent who consults.
   */
  by: number;
  /**
   * The leg of the consulted party, if there is one yet.
   */
  with?: number | null;
};

/**
 * A number or address.
 */
export type ContactView = {
  /**
   * Numbers may be written in any way, and are kept with the country's code.
   */
  address: string;
  /**
   * The kind of number or address.
   */
  channel: Channel;
};

/**
 * Where the customer is.
 */
export type CustomerState = "connected" | "on-hold" | "holding" | "left";

/**
 * A customer as it is now.
 */
export type CustomerView = {
  /**
   * The customer's account number in other systems; it is unique.
   */
  account?: string | null;
  /**
   * The postal address, in lines.
   */
  address?: string | null;
  /**
   * When it was edited last.
   */
  changed: number;
  /**
   * Who edited it last.
   */
  changed_by: string;
  /**
   * The class of the customer, such as `gold`.
   */
  class?: string | null;
  /**
   * Where to reach them, the preferred first.
   */
  contacts: Array<ContactView>;
  /**
   * Further fields by name.
   */
  fields?: Record<string, string>;
  /**
   * The id.
   */
  id: string;
  /**
   * The name.
   */
  name: string;
  /**
   * A free note.
   */
  note?: string | null;
  /**
   * The version, to be sent with an edit that is based on it.
   */
  version: number;
};

/**
 * A call as one person's desk shows it.
 */
export type DeskCall = {
  /**
   * The agent who talks or talked last.
   */
  agent?: string | null;
  /**
   * When it began.
   */
  arrived: number;
  /**
   * The number of a caller who is to be called back.
   */
  call_back?: string | null;
  /**
   * The dialled number.
   */
  called: string;
  /**
   * The same without a trunk's prefix, if an outbound call was dialled with one.
   */
  called_customer?: string | null;
  /**
   * The caller.
   */
  caller: Caller;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * Its id.
   */
  id: string;
  /**
   * The agents to whom it is offered.
   */
  offered_to: Array<string>;
  /**
   * Present if this person is in the call.
   */
  own?: OwnView | null;
  /**
   * The phase of the call; `offered` also while it rings from a queue.
   */
  phase: Phase;
  /**
   * The priority; a higher one is served first.
   */
  priority: number;
  /**
   * The queue that it is or was in last.
   */
  queue?: string | null;
  /**
   * The queue's name for people.
   */
  queue_name?: string | null;
  /**
   * The state of its recording.
   */
  recording: RecordingState;
  /**
   * Since when the agent talks; until then, when it began.
   */
  since: number;
  /**
   * What the flow has attached for the agent's screen.
   */
  variables: Record<string, string>;
};

/**
 * Why a call to a trunk or a SIP address was not answered.
 */
export type DialFailure = {
  /**
   * The Q.850 cause in that response's Reason header.
   */
  q850_cause?: number | null;
  /**
   * Whether the called phone rang, or may have: 180 or early media came first.
   */
  rang: boolean;
  /**
   * What the status and the cause mean.
   */
  reason: FailureReason;
  /**
   * The final SIP status as it was received; missing if no final response came.
   */
  sip_status?: number | null;
};

/**
 * A command.
 */
export type Do = {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "ready";
} | {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "not-ready";
  /**
   * A code of the snapshot's `reasons`, or anything if it lists none.
   */
  reason: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "accept";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "decline";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "hold";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "retrieve";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "hang-up";
} | {
  do: "dial";
  /**
   * The number.
   */
  to: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "consult";
  /**
   * The number.
   */
  to: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "alternate";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "reconnect";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "conference";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "drop-party";
  /**
   * The leg, as in `conferenced` and the call's `parties`.
   */
  leg: number;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "transfer";
  /**
   * The number, or `mailbox:PERSON` for a voicemail; without it: the consulted party.
   */
  to?: string | null;
} | {
  /**
   * The call's id.
   */
  call: string;
  /**
   * A code of the queue's dispositions, or anything if it lists none. Empty: only the note is
   * saved, and the earlier disposition stays.
   */
  disposition: string;
  do: "dispose";
  /**
   * A free note.
   */
  note?: string | null;
} | {
  do: "end-wrap-up";
} | {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "sign-out";
} | {
  /**
   * The agent's name.
   */
  agent: string;
  do: "supervise";
  /**
   * Who hears the supervisor.
   */
  mode: SupervisionMode;
} | {
  /**
   * The agent's name.
   */
  agent: string;
  do: "take-over";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "prioritise";
  /**
   * Higher is served first; without it: high enough to be the first.
   */
  priority?: number | null;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "move-to-queue";
  /**
   * The queue's id.
   */
  queue: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "mute";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "unmute";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "send-keys";
  /**
   * `0`–`9`, `*`, `#`, `A`–`D`, at most 32.
   */
  keys: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "pause-recording";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "resume-recording";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "deflect";
  /**
   * The number.
   */
  to: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "park";
} | {
  do: "pick-up";
  /**
   * 1 to 99.
   */
  slot: number;
} | {
  do: "extend-wrap-up";
  /**
   * Additional seconds, up to the queue's limit.
   */
  seconds: number;
} | {
  do: "use-phone";
  /**
   * Its name, as `/api/v1/phones` lists it; without it: the agent's own phone.
   */
  phone?: string | null;
} | {
  do: "handle-message";
  /**
   * The message's id.
   */
  message: string;
} | {
  /**
   * Whether a key ends them; the key counts for the next question. Without it: yes.
   */
  barge_in?: boolean | null;
  /**
   * The call's id.
   */
  call: string;
  do: "play";
  /**
   * 1 to 32, one after the other.
   */
  prompts: Array<Prompt>;
} | {
  /**
   * Whether keys count while the prompts play. Without it: yes.
   */
  barge_in?: boolean | null;
  /**
   * Milliseconds from key to key; without it 3,000.
   */
  between_digits_ms?: number | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The answer is complete at this number of digits, 1 to 64.
   */
  digits_max: number;
  do: "collect";
  /**
   * Milliseconds to the first key after the prompts, 100 to 60,000; without it 5,000.
   */
  first_digit_ms?: number | null;
  /**
   * Prompts to play first, at most 32.
   */
  prompts?: Array<Prompt>;
  /**
   * The key that ends the answer and is not part of it; without it `#`, empty: none.
   */
  terminator?: string | null;
} | {
  /**
   * The call's id.
   */
  call: string;
  /**
   * What the agent sees: names and texts.
   */
  data?: Record<string, string>;
  do: "enqueue";
  /**
   * 0 to 9, higher is served first; without it 0.
   */
  priority?: number | null;
  /**
   * The queue's id.
   */
  queue: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "set";
  /**
   * Name and text.
   */
  variables: Record<string, string>;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "continue";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "end-call";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "leave-note";
  /**
   * At most 4,000 characters. It replaces an earlier note; an empty one removes it.
   */
  note: string;
} | {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "forward";
  /**
   * The number or colleague; without it the forwarding ends.
   */
  to?: string | null;
};

/**
 * An error.
 */
export type ErrorBody = {
  /**
   * What went wrong, for programs.
   */
  code: ErrorCode;
  /**
   * What went wrong, for people.
   */
  message: string;
  /**
   * The state that was needed.
   */
  needed?: string | null;
  /**
   * Exactly which error this is. Not every error has a reason.
   */
  reason?: ErrorReason | null;
  /**
   * The present state, which does not allow it.
   */
  state?: string | null;
};

/**
 * What went wrong, for programs.
 */
export type ErrorCode = "bad-request" | "unknown-frame" | "unknown-command" | "wrong-version" | "too-large" | "not-logged-in" | "wrong-password" | "locked" | "wrong-role" | "not-signed-in" | "not-found" | "not-your-call" | "wrong-state" | "wrong-phase" | "not-allowed" | "cannot-dial" | "conflict" | "bad-configuration" | "unavailable" | "unknown" | "internal";

/**
 * Something was not done.
 */
export type ErrorFrame = {
  /**
   * The error.
   */
  error: ErrorBody;
  /**
   * The client's id of the command, if it could be read.
   */
  id?: string | null;
};

/**
 * A stable code for one error, with the values that its message contains.
 */
export type ErrorReason = {
  /**
   * One of the codes in `docs/reference/errors.md`. Later releases add codes.
   */
  code: string;
  /**
   * The values, by name.
   */
  params: Record<string, string>;
};

/**
 * Something that happened.
 */
export type EventView = {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call that the state is about.
   */
  call?: string | null;
  event: "agent-state";
  /**
   * Why, when logged out or not ready.
   */
  reason?: string | null;
  /**
   * Since when.
   */
  since: number;
  /**
   * The state.
   */
  state: State;
  /**
   * When the state ends by itself.
   */
  until?: number | null;
} | {
  /**
   * The agent to whom it is offered.
   */
  agent: string;
  /**
   * In a consultation: the colleague who calls, for the agent who is consulted.
   */
  asked_by?: string | null;
  /**
   * The phone rings: it has to be answered there, not at the desk.
   */
  at_phone: boolean;
  /**
   * The call, as a screen shows it.
   */
  call: ScreenPop;
  event: "offered";
  /**
   * What is known about the caller, for the agent to whom the call is offered. Missing if
   * the look-up took too long: `GET /api/v1/callers/{number}` gives it.
   */
  known?: KnownCaller | null;
  /**
   * When the offer ends.
   */
  until: number;
} | {
  /**
   * The agent to whom it was offered.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "offer-ended";
  /**
   * Why the customer who was called back was not reached.
   */
  failure?: DialFailure | null;
  /**
   * Why.
   */
  why: OfferEnded;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call, as a screen shows it.
   */
  call: ScreenPop;
  event: "dialing";
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "delivered";
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call, as a screen shows it.
   */
  call: ScreenPop;
  event: "established";
  /**
   * The recording that began.
   */
  recording?: string | null;
} | {
  /**
   * The agent in the call.
   */
  agent: string;
  /**
   * The side that holds.
   */
  by: Party;
  /**
   * The call.
   */
  call: string;
  event: "held";
} | {
  /**
   * The agent in the call.
   */
  agent: string;
  /**
   * The side that held.
   */
  by: Party;
  /**
   * The call.
   */
  call: string;
  event: "retrieved";
} | {
  /**
   * The agent who consults.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "consulting";
  /**
   * The consulted number.
   */
  to: string;
} | {
  /**
   * The agent who consults.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "consultation-answered";
} | {
  /**
   * The agent who consulted.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  /**
   * Why.
   */
  cause: Reason;
  event: "consultation-ended";
  /**
   * Why the consulted number was not reached.
   */
  failure?: DialFailure | null;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * Whether the agent now talks with the consulted party.
   */
  aside: boolean;
  /**
   * The call.
   */
  call: string;
  event: "alternated";
} | {
  /**
   * An agent in the conversation.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "conferenced";
  /**
   * All but this agent.
   */
  others?: Array<TalkerView>;
  /**
   * The number of parties now.
   */
  parties: number;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "transferred";
  /**
   * The number; without it: the consulted party.
   */
  to?: string | null;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The side that ended it.
   */
  by: Party;
  /**
   * The call.
   */
  call: string;
  /**
   * Why.
   */
  cause: Reason;
  event: "cleared";
  /**
   * Why the dialled number was not reached.
   */
  failure?: DialFailure | null;
  /**
   * Until when the wrap-up lasts.
   */
  wrap_up_until?: number | null;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * Which call.
   */
  call: string;
  /**
   * The code.
   */
  disposition: string;
  event: "disposed";
} | {
  /**
   * The agent.
   */
  agent: string;
  event: "signed-in";
} | {
  /**
   * The agent.
   */
  agent: string;
  event: "session-ended";
  /**
   * Why.
   */
  why: SessionEnded;
} | {
  /**
   * The call, as a screen shows it.
   */
  call: ScreenPop;
  event: "call-began";
} | {
  /**
   * The number of callers ahead.
   */
  ahead: number;
  /**
   * The call.
   */
  call: string;
  event: "call-queued";
  /**
   * The queue.
   */
  queue: string;
} | {
  /**
   * The call.
   */
  call: string;
  event: "call-taken-over";
  /**
   * The node that was lost.
   */
  from: number;
  /**
   * The node that handles it now.
   */
  to: number;
} | {
  /**
   * The agent who talked last or dialled.
   */
  agent?: string | null;
  /**
   * The side that ended it.
   */
  by: Party;
  /**
   * The call.
   */
  call: string;
  /**
   * Why.
   */
  cause: Reason;
  event: "call-ended";
  /**
   * Why the dialled number was not reached.
   */
  failure?: DialFailure | null;
  /**
   * The outcome.
   */
  outcome: Outcome;
  /**
   * The last queue that it was in.
   */
  queue?: string | null;
} | {
  event: "queue-changed";
  /**
   * Since when the first of them waits.
   */
  first_since?: number | null;
  /**
   * Which.
   */
  queue: string;
  /**
   * Agents who could get a call from it.
   */
  ready: number;
  /**
   * Callers in it.
   */
  waiting: number;
} | {
  event: "node-changed";
  /**
   * Which.
   */
  node: number;
  /**
   * Whether it is up.
   */
  up: boolean;
} | {
  event: "reconfigured";
} | {
  /**
   * The supervisor.
   */
  agent: string;
  /**
   * The call, as a screen shows it.
   */
  call: ScreenPop;
  event: "supervising";
  /**
   * Who hears the supervisor.
   */
  mode: SupervisionMode;
  /**
   * The agent whose conversation it is.
   */
  of: string;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "muted";
  /**
   * Whether the agent is muted.
   */
  muted: boolean;
} | {
  /**
   * The agent who did it.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "recording-paused";
  /**
   * Whether it is paused.
   */
  paused: boolean;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The call.
   */
  call: string;
  event: "parked";
  /**
   * The slot.
   */
  slot: number;
} | {
  /**
   * The agent.
   */
  agent: string;
  /**
   * The supervisor.
   */
  by: string;
  event: "state-forced";
} | {
  event: "message-left";
  /**
   * Which.
   */
  message: string;
  /**
   * The queue.
   */
  queue: string;
  /**
   * Unhandled messages of the queue.
   */
  waiting: number;
} | {
  /**
   * Who handled it; none if it was dropped as the oldest of too many.
   */
  by?: string | null;
  event: "message-handled";
  /**
   * Which.
   */
  message: string;
  /**
   * The queue.
   */
  queue: string;
  /**
   * Unhandled messages of the queue.
   */
  waiting: number;
} | {
  /**
   * The call, which keeps its place.
   */
  call: string;
  event: "to-be-called-back";
  /**
   * The number to call.
   */
  number: string;
  /**
   * The queue.
   */
  queue: string;
  /**
   * The next call-back is not before this time.
   */
  rests_until?: number | null;
  /**
   * How many call-backs were not answered.
   */
  tries: number;
} | WhatNext & {
  event: "asked";
} | {
  /**
   * The call.
   */
  call: string;
  event: "released";
  /**
   * Whether it has ended; otherwise it continues elsewhere.
   */
  has_ended: boolean;
  /**
   * The service.
   */
  service: string;
} | {
  /**
   * The call.
   */
  call: string;
  event: "prioritised";
  /**
   * Its priority now: the highest is served first.
   */
  priority: number;
  /**
   * The queue.
   */
  queue: string;
} | {
  event: "mailbox-changed";
  /**
   * Whether it waits no more.
   */
  handled: boolean;
  /**
   * `voicemail`, `missed-call` or `cut-off`.
   */
  kind: string;
  /**
   * The id of the entry.
   */
  message: string;
  /**
   * The person, if it is in a person's mailbox.
   */
  person?: string | null;
  /**
   * The queue, if it is in a queue's mailbox.
   */
  queue?: string | null;
} | {
  /**
   * The person.
   */
  agent: string;
  event: "forwarding-changed";
  /**
   * The number; missing if the forwarding has ended.
   */
  to?: string | null;
};

/**
 * What happened at an index.
 */
export type Events = {
  /**
   * The leader's clock then.
   */
  at: number;
  /**
   * What happened, in order.
   */
  events: Array<EventView>;
  /**
   * The index: where to resume from after having seen this.
   */
  index: number;
};

/**
 * The kind of failure of an outgoing call.
 */
export type FailureReason = "busy" | "no-answer" | "invalid-number" | "rejected" | "congestion" | "error" | "call-limit" | "number-closed" | "switched-off" | "suspended";

/**
 * An instruction that took time has ended.
 */
export type InstructionEnded = {
  /**
   * The program's id of it.
   */
  instruction: string;
  /**
   * How.
   */
  result: InstructionResult;
};

/**
 * How an instruction ended.
 */
export type InstructionResult = {
  is: "finished";
} | {
  /**
   * The keys.
   */
  digits: string;
  is: "digits";
} | {
  is: "no-input";
} | {
  is: "failed";
  /**
   * Why, in words.
   */
  reason: string;
};

/**
 * What is known about a caller.
 */
export type KnownCaller = {
  /**
   * The customers with this number, if there are several; ten at most.
   */
  candidates?: Array<CustomerView>;
  /**
   * The customer with this number, if there is exactly one; otherwise the one with the account
   * number that the flow collected as `account`. An agent's choice for the call comes before both.
   */
  customer?: CustomerView | null;
  /**
   * The customer's latest calls, or else those with the number that belong to no customer. The newest first.
   */
  history: Array<PastCall>;
};

/**
 * How far one party of a call is.
 */
export type LegPhase = "arriving" | "answering" | "dialing" | "ringing" | "answered" | "refusing" | "ending" | "ended";

/**
 * The kind of a party.
 */
export type LegRole = "caller" | "agent" | "trunk" | "target";

/**
 * One party of a call.
 */
export type LegView = {
  /**
   * The agent, if it is an agent's phone.
   */
  agent?: string | null;
  /**
   * Whether its phone holds the call.
   */
  held: boolean;
  /**
   * Whether its agent is muted.
   */
  muted?: boolean;
  /**
   * Its number in the call.
   */
  number: number;
  /**
   * The kind of party.
   */
  role: LegRole;
  /**
   * The state of the leg.
   */
  state: LegPhase;
  /**
   * The called address; empty for the caller.
   */
  target: string;
};

/**
 * Why an offer ended without a conversation.
 */
export type OfferEnded = "no-answer" | "declined" | "phone-refused" | "signed-out" | "reconfigured" | "caller-left" | "call-ended" | "taken-by-another" | "deflected" | "not-reached";

/**
 * Somebody else in a call.
 */
export type OtherParty = {
  /**
   * Whether they hear you.
   */
  hears_you: boolean;
  /**
   * Whether they are consulted, and not in the conversation.
   */
  is_consulted: boolean;
  /**
   * Whether you hear them.
   */
  is_heard: boolean;
  /**
   * The leg, for `drop-party`.
   */
  leg: number;
  /**
   * The agent, or else the number or address.
   */
  name: string;
};

/**
 * The outcome of a call.
 */
export type Outcome = "answered" | "abandoned" | "rejected" | "busy" | "no-answer" | "ivr-completed" | "waited-too-long" | "queue-full" | "failed" | "closed" | "not-reached" | "left-message";

/**
 * A consultation in the person's call.
 */
export type OwnConsultation = {
  /**
   * Whether the consulted party has answered.
   */
  answered: boolean;
  /**
   * Whether the others wait; otherwise the consulted party does.
   */
  aside: boolean;
  /**
   * The agent who consults; missing if an outside party does.
   */
  by?: string | null;
  /**
   * The consulted colleague, or else what was dialled.
   */
  to: string;
};

/**
 * A call that rings for the person.
 */
export type OwnOffer = {
  /**
   * Whether it has to be answered at the phone.
   */
  at_phone: boolean;
  /**
   * Whether the person has transferred or parked the call, and nobody has taken it.
   */
  is_returned: boolean;
  /**
   * When the offer began.
   */
  since: number;
  /**
   * When the offer ends.
   */
  until: number;
};

/**
 * Whom the person supervises.
 */
export type OwnSupervision = {
  /**
   * Who hears the supervisor.
   */
  mode: SupervisionMode;
  /**
   * The agent.
   */
  of: string;
};

/**
 * A person's own part in a call.
 */
export type OwnView = {
  /**
   * The commands that would change something now.
   */
  actions: Array<CallAction>;
  /**
   * Present while a party consults somebody.
   */
  consultation?: OwnConsultation | null;
  /**
   * Missing before a conversation, and between colleagues.
   */
  customer?: CustomerState | null;
  /**
   * Whether the person is muted.
   */
  muted: boolean;
  /**
   * Present while the call is offered to the person.
   */
  offer?: OwnOffer | null;
  /**
   * The other parties of the conversation, and a consulted party who has answered. Never a supervisor.
   */
  others: Array<OtherParty>;
  /**
   * Why the person is in the call.
   */
  part: CallPart;
  /**
   * Present if the person supervises the call.
   */
  supervision?: OwnSupervision | null;
};

/**
 * One side of a call.
 */
export type Party = "caller" | "agent" | "called" | "system";

/**
 * A call that has ended.
 */
export type PastCall = {
  /**
   * The agent who talked last or dialled.
   */
  agent?: string | null;
  /**
   * When.
   */
  arrived: number;
  /**
   * The call.
   */
  call: string;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * The disposition that the agent gave.
   */
  disposition?: string | null;
  /**
   * Why the dialled number was not reached.
   */
  failure?: DialFailure | null;
  /**
   * The agent's note.
   */
  note?: string | null;
  /**
   * The outcome.
   */
  outcome: Outcome;
  /**
   * The queue that it was in last.
   */
  queue?: string | null;
  /**
   * Each agent's own disposition and note, in the order in which they talked.
   */
  results?: Array<AgentResult>;
  /**
   * Milliseconds of conversation.
   */
  talk_ms: number;
};

/**
 * The phase of a call.
 */
export type Phase = "arriving" | "ivr" | "queued" | "offered" | "dialing" | "bridged" | "consulting" | "conference" | "echo" | "ended" | "parked";

/**
 * A sign of life.
 */
export type Pong = {
  /**
   * Everything up to here has been sent.
   */
  index: number;
};

/**
 * What a caller hears: exactly one of `text`, `spell` and `file`.
 */
export type Prompt = {
  /**
   * A file in the folder of prompts.
   */
  file?: string | null;
  /**
   * The language of the text; without it `en`.
   */
  language?: string | null;
  /**
   * Text to be spoken character by character, as a number by its digits.
   */
  spell?: string | null;
  /**
   * Text to be spoken.
   */
  text?: string | null;
};

/**
 * How many callers wait in a queue.
 */
export type QueueLoad = {
  /**
   * The expected wait of a new caller in milliseconds, if somebody waits and it can be estimated.
   */
  expected_wait_ms?: number | null;
  /**
   * The queue's id.
   */
  id: string;
  /**
   * Callers in it.
   */
  waiting: number;
};

/**
 * One queue.
 */
export type QueueView = {
  /**
   * Of them, given up by the caller.
   */
  abandoned: number;
  /**
   * Of them, answered by an agent.
   */
  answered: number;
  /**
   * The average wait of answered callers in milliseconds.
   */
  answered_wait_ms: number;
  /**
   * Of them, those who are ready, in a call or in wrap-up.
   */
  available: number;
  /**
   * The dispositions that an agent can give: code and name. Empty: anything.
   */
  dispositions: Record<string, string>;
  /**
   * Calls that entered since it was configured.
   */
  entered: number;
  /**
   * The expected wait of a new caller in milliseconds, if it can be estimated.
   */
  expected_wait_ms?: number | null;
  /**
   * Since when the first of them waits.
   */
  first_since?: number | null;
  /**
   * Its id.
   */
  id: string;
  /**
   * Unhandled voicemail messages.
   */
  messages?: number;
  /**
   * The name for people.
   */
  name: string;
  /**
   * Of them, overflowed or ended by the queue.
   */
  overflowed: number;
  /**
   * Agents who could get a call from it.
   */
  ready: number;
  /**
   * Agents who serve it and are signed in.
   */
  signed_in: number;
  /**
   * Of them, those who have left the line and are to be called back.
   */
  to_call_back?: number;
  /**
   * Callers in it.
   */
  waiting: number;
};

/**
 * Why a leg or a call ended.
 */
export type Reason = "hung-up" | "cancelled" | "refused" | "no-answer" | "lost" | "peer-gone" | "withdrawn" | "flow-ended" | "waited-too-long" | "reconfigured" | "failed" | "transferred";

/**
 * The state of a call's recording.
 */
export type RecordingState = "off" | "on" | "paused" | "consultation";

/**
 * A command was done.
 */
export type ReplyFrame = {
  /**
   * The client's id of the command.
   */
  id: string;
  /**
   * The index at which it was done, or was found to be done. Its events may come before or
   * after this.
   */
  index: number;
  /**
   * The result.
   */
  result: ResultView;
};

/**
 * The result of a command.
 */
export type ResultView = {
  is: "done";
} | {
  is: "already";
} | {
  /**
   * The call's id.
   */
  call: string;
  is: "dialing";
} | {
  is: "signed-in";
} | {
  is: "afterwards";
} | {
  is: "parked";
  /**
   * 1 to 99.
   */
  slot: number;
};

/**
 * The permissions of a person or program. Each role of a person includes those before it.
 */
export type Role = "service" | "handler" | "agent" | "supervisor" | "administrator";

/**
 * A ringing or connected call, as a screen shows it.
 */
export type ScreenPop = {
  /**
   * When it began.
   */
  arrived: number;
  /**
   * For a call-back: the number that is called when an agent accepts. There is no caller on the
   * line yet.
   */
  call_back?: string | null;
  /**
   * The dialled number.
   */
  called: string;
  /**
   * The caller.
   */
  caller: Caller;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * The call.
   */
  id: string;
  /**
   * Its priority.
   */
  priority: number;
  /**
   * The queue that it came through.
   */
  queue?: string | null;
  /**
   * The queue's name for people.
   */
  queue_name?: string | null;
  /**
   * What the IVR collected and looked up.
   */
  variables: Record<string, string>;
  /**
   * Milliseconds in queues so far.
   */
  wait_ms: number;
};

/**
 * A frame to a client.
 */
export type ServerFrame = Welcome & {
  type: "welcome";
} | Snapshot & {
  type: "snapshot";
} | Events & {
  type: "events";
} | ReplyFrame & {
  type: "reply";
} | ErrorFrame & {
  type: "error";
} | Pong & {
  type: "pong";
} | Alarm & {
  type: "alarm-raised";
} | AlarmCleared & {
  type: "alarm-cleared";
} | ChangesFrame & {
  type: "changes";
} | TeamFrame & {
  type: "team";
} | ViewsFrame & {
  type: "views";
} | WrittenFrame & {
  type: "written";
} | Closing & {
  type: "closing";
};

/**
 * Why a session ended.
 */
export type SessionEnded = "signed-out" | "signed-in-elsewhere" | "connection-lost" | "reconfigured" | "forced-out";

/**
 * How urgent it is.
 */
export type Severity = "ticket" | "page";

/**
 * Everything that a client sees, as of an index.
 */
export type Snapshot = {
  /**
   * Agents: only the own one, or for supervisors all.
   */
  agents: Array<Agent>;
  /**
   * For programs of services: their open questions, as in the event `asked`.
   */
  asked?: Array<WhatNext>;
  /**
   * The leader's clock then.
   */
  at: number;
  /**
   * Calls: only the own ones, or for supervisors all.
   */
  calls: Array<CallView>;
  /**
   * The index.
   */
  index: number;
  /**
   * Queues: only those that the agent serves, or for supervisors all.
   */
  queues: Array<QueueView>;
  /**
   * Why an agent can be not ready: code and name. Empty: anything.
   */
  reasons: Record<string, string>;
  /**
   * The calls in place of `calls`, if this connection gets views.
   */
  views?: Array<DeskCall> | null;
};

/**
 * The state of an agent.
 */
export type State = "logged-out" | "not-ready" | "ready" | "reserved" | "ringing" | "talking" | "held" | "wrap-up";

/**
 * What to receive: everything about any of these. If all are empty: everything that the role may
 * see.
 */
export type Subscription = {
  /**
   * Agents by name; agents can name only themselves.
   */
  agents?: Array<string>;
  /**
   * Calls by id.
   */
  calls?: Array<string>;
  /**
   * Queues with their callers, for supervisors.
   */
  queues?: Array<string>;
  /**
   * All agents of these queues, for supervisors.
   */
  teams?: Array<string>;
};

/**
 * Who hears the supervisor. The supervisor always hears the whole conversation.
 */
export type SupervisionMode = "listen" | "whisper" | "barge";

/**
 * A supervisor in an agent's conversation.
 */
export type SupervisionView = {
  /**
   * The supervisor.
   */
  by: string;
  /**
   * The leg of the supervisor's phone.
   */
  leg: number;
  /**
   * Who hears the supervisor.
   */
  mode: SupervisionMode;
  /**
   * The agent.
   */
  of: string;
};

/**
 * One party of a conversation.
 */
export type TalkerView = {
  /**
   * The agent, if it is an agent's phone.
   */
  agent?: string | null;
  /**
   * The leg.
   */
  leg: number;
  /**
   * The number, or the address that was called.
   */
  number: string;
};

/**
 * What has changed around a desk. The first one of a connection has every field.
 */
export type TeamFrame = {
  /**
   * Up to eight colleagues who are signed in, the ready ones first. Replaces the earlier list.
   */
  colleagues?: Array<Colleague> | null;
  /**
   * A digest of the names of people, queues and numbers. When it changes, names that were looked up may be out of date.
   */
  names?: string | null;
  /**
   * Of the queues that this person serves, those whose figures have changed.
   */
  queues?: Array<QueueLoad> | null;
  /**
   * Who has no phone that could ring: this person, and for a supervisor the ready agents in their scope. Replaces the
   * earlier list.
   */
  without_phone?: Array<string> | null;
};

/**
 * The calls whose views have changed.
 */
export type ViewsFrame = {
  /**
   * Each replaces the earlier view of its call.
   */
  calls: Array<DeskCall>;
  /**
   * The calls that have ended, or that this client sees no longer.
   */
  gone: Array<string>;
  /**
   * Whether these are all calls, so that any other is gone.
   */
  is_complete: boolean;
};

/**
 * The answer to hello.
 */
export type Welcome = {
  /**
   * The person who logged in.
   */
  agent: string;
  /**
   * How long the session waits for the client when the connection is lost.
   */
  grace_seconds: number;
  /**
   * The node that serves this connection.
   */
  node: number;
  /**
   * Whether the session is the one that hello named.
   */
  resumed: boolean;
  /**
   * The addresses of all nodes, to connect to another one if this one fails.
   */
  servers: Array<string>;
  /**
   * The session, to be sent when connecting again. The client has to keep it secret.
   */
  session?: string | null;
  /**
   * The version of the protocol.
   */
  version: number;
  /**
   * Whether this connection gets the views of calls. A node of release 1.0.0 sends none.
   */
  views?: boolean;
};

/**
 * A program has to say what is next for a call.
 */
export type WhatNext = {
  /**
   * The call, with all its variables.
   */
  call: ScreenPop;
  /**
   * The last instruction, and how it ended; missing for a new call.
   */
  ended?: InstructionEnded | null;
  /**
   * The service.
   */
  service: string;
  /**
   * The number of this question about the call. If the id of an instruction is made of the call
   * and this number, it takes effect once, even if several processes of the program send it, or
   * repeat it.
   */
  turn: number;
  /**
   * When the call continues without the program.
   */
  until: number;
};

/**
 * The kinds of data that were written since the last such frame. It names no item and no person.
 */
export type WrittenFrame = {
  /**
   * `calls`, `configuration`, or a subject of the audit log, such as `orders`.
   */
  topics: Array<string>;
};
