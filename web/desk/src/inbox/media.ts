// The kinds of work that wait in a queue, and how long each may wait.

import type { Http } from "tandem-client";

/** The most urgent first. `chat` includes SMS and messengers, and `mail` includes web forms and faxes. */
export const MEDIA = ["call", "chat", "mail"] as const;
export type Medium = (typeof MEDIA)[number];

/** A longer wait is shown in red, and raises an alert on the live floor. */
export const LATE_MS: Record<Medium, number> = { call: 60_000, chat: 120_000, mail: 4 * 3_600_000 };

export function mediumOf(kind: Http.ChannelKind): Medium {
  return kind === "mail" || kind === "form" || kind === "fax" ? "mail" : "chat";
}
