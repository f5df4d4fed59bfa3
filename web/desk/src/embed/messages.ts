// What a CRM's page and the phone's frame say to each other. No message carries the token.

/** A call as the company's own pages see it. */
export interface CallValues {
  id: string;
  direction: "inbound" | "outbound";
  /** The customer's number, in either direction. */
  number: string;
  name: string;
  called: string;
  queue: string;
  agent: string;
  variables: Record<string, string>;
}

export type CallEvent = "ringing" | "dialing" | "answered" | "ended";

export interface AgentState {
  agent: string | null;
  state: string;
  call: CallValues | null;
}

export type ToFrame = { is: "dial"; id: number; number: string } | { is: "focus" };

export type ToPage =
  | { is: "loaded" }
  /** Nobody can sign in at this frame's node. */
  | { is: "node-down" }
  | { is: "no-storage" }
  | { is: "layout"; height: number; clip: string; scheme: string }
  | { is: "state"; state: AgentState }
  | { is: "call"; event: CallEvent; call: CallValues }
  | { is: "dialed"; id: number; call: string }
  | { is: "not-dialed"; id: number; code: string; message: string };
