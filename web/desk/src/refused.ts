// The error of a request, and what it says about the outcome.

import type { ErrorBody, ErrorCode } from "tandem-client";

/** A request was refused, or no node answered it. */
export class Refused extends Error {
  constructor(readonly body: ErrorBody) {
    super(body.message);
  }
}

/** The user has decided against an action. No error is shown for it. */
export class Cancelled extends Error {}

export function codeOf(error: unknown): ErrorCode | undefined {
  return error instanceof Refused ? error.body.code : undefined;
}

/** The same request may succeed later, and a write may have been done. */
export function isTemporary(error: unknown): boolean {
  return codeOf(error) === "unavailable" || codeOf(error) === "unknown";
}
