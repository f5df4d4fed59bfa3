// Reading a transcript.

import type { Http } from "tandem-client";

import { type Read, useRead } from "../read";

/** Lines appear as they are spoken. */
const THROTTLE_MS = 200;

/** A call's recording has the call's id. */
export function useTranscript(id: string | undefined): Read<Http.Transcript> {
  return useRead("GET /recordings/{id}/transcript", id ? { path: { id } } : undefined, { throttleMs: THROTTLE_MS });
}
