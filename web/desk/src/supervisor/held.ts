// The conversations that each agent is working on.

import type { Http } from "tandem-client";

import type { Text } from "../context";
import { MEDIA } from "../inbox/media";
import { MEDIUM_NAMES } from "./live";

export type Held = Http.LiveConversations["held"];

export function heldByAgent(held: Held | undefined): Map<string, Held> {
  const all = new Map<string, Held>();
  for (const one of held ?? []) all.set(one.agent, [...(all.get(one.agent) ?? []), one]);
  return all;
}

/** For example "Chats 2 · E-mails 1". */
export function heldText(held: Held | undefined, t: Text["t"]): string {
  return MEDIA.flatMap((medium) => {
    const count = held?.filter(({ kind }) => kind === medium).length;
    return count ? [`${t(MEDIUM_NAMES[medium])} ${count}`] : [];
  }).join(" · ");
}
