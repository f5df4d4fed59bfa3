// Who sent an incoming message. That is not always the customer: an office may forward for them.

import type { Http } from "tandem-client";

/** The address that a mail, a form or an SMS came from, unless it is the one that is shown for the customer. */
export function otherSender(conversation: Http.Conversation, message: Http.Said): string | undefined {
  const { kind, who, address, number } = conversation;
  // A merged conversation has a sender of its own, which is not known here.
  if ((kind !== "mail" && kind !== "form" && kind !== "sms") || message.conversation !== number) return undefined;
  const sender = message.from ?? address;
  return sender === (kind === "sms" ? who.phone : who.email) ? undefined : sender;
}
