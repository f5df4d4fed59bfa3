// The addresses of a mail: reading what was typed, and who gets a copy of a reply. Pure.

import type { Http } from "tandem-client";

/** The addresses in a list as people type or paste it: `a@example.org; "Falk, Tom" <tom@example.org>`. */
export function parseAddresses(typed: string): string[] {
  return typed
    .replace(/"[^"]*"(?=\s*<)/g, " ")
    .split(/[\n,;，；、]/)
    .flatMap((entry) => {
      const words = entry.split(/[\s<>]+/).filter(Boolean);
      // Words before an address in brackets are a name. Others are kept, so that the node can refuse them.
      return entry.trimEnd().endsWith(">")
        ? words.filter((word, at) => word.includes("@") || at === words.length - 1)
        : words;
    });
}

/**
 * Who was on the last mail between the recipient and us, and on others' mails to the recipient since then.
 * A third party that wrote only to us is not among them.
 */
export function replyAll(conversation: Http.Conversation, messages: Http.Said[]): string[] {
  const recipient = conversation.recipient ?? conversation.address;
  let all: string[] = [];
  for (const message of messages) {
    const { by, from, to, others = [], envelope, is_forward, is_automatic } = message;
    // An answer in a merged conversation went to that one's customer.
    const isOwn = message.conversation === conversation.number;
    if (by === "customer" && !is_automatic) {
      const everybody = [from ?? conversation.address, ...others];
      if (everybody[0] === recipient) all = everybody;
      else if (everybody.includes(recipient)) all = [...all, ...everybody];
    } else if (by === "agent" && isOwn && !is_forward && (to ?? conversation.address) === recipient) {
      all = envelope?.cc ?? [];
    }
  }
  // An erased address has no @.
  return [...new Set(all)].filter((address) => address !== recipient && address.includes("@"));
}

export function isMail({ kind }: Http.Conversation): boolean {
  return kind === "mail" || kind === "form";
}
