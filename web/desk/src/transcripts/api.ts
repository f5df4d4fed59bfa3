// Reading a transcript, and keeping it current.

import { useRef } from "react";
import type { Change, Http } from "tandem-client";

import { type Fetched, useGet } from "../query";

const THROTTLE_MS = 200;
/** Not everybody who may read a voicemail is told of its changes. */
const WAITING_EVERY_MS = 10_000;

export function pathOf(recording: string, what: "transcript" | "summary"): string {
  return `/api/v1/recordings/${encodeURIComponent(recording)}/${what}`;
}

export function isAbout(change: Change, transcript: Http.Transcript | undefined): boolean {
  return change.subject === "transcripts" && change.about === transcript?.number;
}

/** A call's recording has the call's id. `isLive`: the first line may still come, and with it the transcript's number. */
export function useTranscript(recording: string | undefined, isLive = false): Fetched<Http.Transcript> {
  const known = useRef<Http.Transcript>(undefined);
  const fetched = useGet<Http.Transcript>(recording && pathOf(recording, "transcript"), {
    after: (change) =>
      isAbout(change, known.current) || (isLive && !known.current?.number && change.subject === "transcripts"),
    throttleMs: THROTTLE_MS,
    everyMs: known.current?.state === "waiting" ? WAITING_EVERY_MS : undefined,
  });
  known.current = fetched.answer;
  return fetched;
}
