// A node reports what is wrong with a channel's table at the table, and names the key in its reason. This finds the field that is meant.

import type { Draft, Fault } from "./drafts";
import { placeOf } from "./entries";
import { LAYOUTS, TOGETHER } from "./layout";

export interface FieldFault {
  /** The number of the channel. */
  entry: number | undefined;
  table: string;
  /** The form that has the field: the table, or `channel`. */
  of: string;
  key: string;
  reason: string;
  /** The field only has to be filled in. */
  isMissing: boolean;
}

const has = (of: string, key: string) => [LAYOUTS[of]!.usual, ...Object.values(LAYOUTS[of]!.more)].flat().includes(key);

export function fieldFault({ text }: Pick<Draft, "text">, { flow, line, reason: coded }: Fault): FieldFault | undefined {
  const place = flow ? undefined : placeOf(text, line);
  const { key, problem: reason } = coded?.params ?? {};
  if (place?.section !== "channel" || !place.key || !TOGETHER["+kind"]!.includes(place.key) || !key || !reason) return undefined;
  const of = [place.key, "channel"].find((of) => has(of, key));
  return of ? { entry: place.entry, table: place.key, of, key, reason, isMissing: coded?.code === "channel-setting-missing" } : undefined;
}
