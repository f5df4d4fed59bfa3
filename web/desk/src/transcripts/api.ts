// Reading a transcript.

import type { Http } from "tandem-client";

import { useFloor } from "../context";
import type { Call } from "../floor";
import { type Read, useRead } from "../read";
import { utterancesOf } from "./dialogue";

/** Lines appear as they are spoken. */
const THROTTLE_MS = 200;

/** A call's recording has the call's id. */
export function useTranscript(id: string | undefined): Read<Http.Transcript> {
  return useRead("GET /recordings/{id}/transcript", id ? { path: { id } } : undefined, { throttleMs: THROTTLE_MS });
}

export interface CallWords extends Read<Http.Transcript> {
  /** A colleague who is only consulted may not read the transcript. */
  mayRead: boolean;
  /** What the customer has said, to the flow and then to people. */
  said: string[];
}

export function useCallWords(call: Call | undefined): CallWords {
  const { me } = useFloor();
  const mayRead = !!call && call.recording !== "off" && (call.agent === me || call.own?.part === "supervisor");
  const read = useTranscript(mayRead ? call.id : undefined);
  const lines = read.answer?.lines.filter(({ speaker, text }) => speaker === "customer" && text) ?? [];
  return { ...read, mayRead, said: [...utterancesOf(call?.variables), ...lines.map(({ text }) => text)] };
}
