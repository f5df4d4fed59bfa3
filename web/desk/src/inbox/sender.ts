// Who sent an incoming message. That is not always the customer: an office may forward for them.

import type { Http } from "tandem-client";

/** The address that a mail, a form or an SMS came from, unless it is the one that is shown for the customer. */
export function otherSender(conversation: Http.Conversation, message: Http.Said): string | undefined {
  const { kind, who, address, number } = conversation;
  // The node names the sender of a merged mail, unless that is this conversation's.
  if (message.conversation !== number) return message.from && message.from !== who.email ? message.from : undefined;
  if (kind !== "mail" && kind !== "form" && kind !== "sms") return undefined;
  const sender = message.from ?? address;
  return sender === (kind === "sms" ? who.phone : who.email) ? undefined : sender;
}
