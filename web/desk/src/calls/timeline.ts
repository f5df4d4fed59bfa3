// The rows of a call's timeline.

import type { Http } from "tandem-client";

/**
 * An outgoing call begins with up to two ringing segments, for the agent's phone and for the number. The record says neither
 * which is which nor whether anything rang, so they become one row of the kind `dialling`.
 */
export function timeline({ direction, to, segments }: Pick<Http.CdrView, "direction" | "to" | "segments">): Http.SegmentView[] {
  const [first, second] = segments;
  if (direction !== "outbound" || first?.kind !== "ringing") return segments;
  const last = second?.kind === "ringing" ? second : first;
  return [{ ...last, kind: "dialling", with: to, began: first.began }, ...segments.slice(last === first ? 1 : 2)];
}
