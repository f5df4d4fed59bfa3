// What the pages of conversations ask the nodes and have them do, and what they call customers.

import { useEffect } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useText } from "../context";
import { linkToCaller } from "../customers/links";
import { useNames } from "../names";
import { useRead } from "../read";
import type { Call, CallOptions } from "../routes";

/** A link within the inbox keeps the list, its filters and the search. */
export function inboxLink(what?: number | string): string {
  const filters = new URLSearchParams(/\?(.*)/.exec(location.hash)?.[1]);
  filters.delete("customer");
  return `#/inbox${what ? `/${what}` : ""}${String(filters) && `?${filters}`}`;
}

export const show = (what?: number | string) => void (location.hash = inboxLink(what));

/** The page of the customer, or of their phone number while they are not identified. */
export const customerLink = ({ who }: Http.Conversation) => (who.customer ? linkTo.customer(who.customer) : who.phone ? linkToCaller(who.phone) : undefined);

/** What nodes store in place of deleted text. */
export const ERASED = "[erased]";

/** Conversations are written all the time, and hardly ever change the setup. */
const SETUP_THROTTLE_MS = 5_000;

export const useInboxSetup = () => useRead("GET /conversations/setup", {}, { throttleMs: SETUP_THROTTLE_MS }).answer;

/** All queues, as options: an agent's floor has only their own. */
export function useQueues(): { value: string; label: string }[] {
  const name = useNames();
  return Object.entries(useInboxSetup()?.queues ?? {}).map(([id, known]) => ({ value: id, label: name.of({ id, name: known }) }));
}

/** Each search is written to the access log, so none is repeated by itself. */
export const useList = (list: Http.ConversationList, rest: Record<string, string> = {}) => useRead("GET /conversations", { query: { list, ...rest } }, { isFrozen: Boolean(rest["q"]) });

/** Does a verb. */
export const act = (call: Call, conversation: number, json: Http.ConversationAct, options?: CallOptions) => call("POST /conversations/{conversation}", { path: { conversation }, json }, options);

export function useTitles() {
  const { t } = useText();
  return {
    text: (text: string) => (text === ERASED ? t("inboxErased") : text === "[no pages]" ? t("faxNoPages") : text),
    /** The address of a visitor, or at WeChat, is a code that says nothing to people. */
    customer: ({ who, kind, address, number }: Http.Conversation) => [who.name, address].includes(ERASED) ? t("inboxErasedTitle", { number }) : who.name || who.email || who.phone || (kind === "fax" && address === "anonymous" ? t("faxHidden") : ["mail", "sms", "fax"].includes(kind) ? address : t("inboxVisitor", { number })),
  };
}

/** Alt and a key, by its code. While a word is being written in Chinese, keys belong to that. */
export function useKeys(keys: Record<string, (() => void) | false>): void {
  useEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      const does = event.altKey && !event.ctrlKey && !event.isComposing && keys[event.code];
      if (!does) return;
      event.preventDefault();
      // Before the control that has the focus, to which an arrow means something, too.
      event.stopPropagation();
      does();
    };
    window.addEventListener("keydown", pressed, true);
    return () => window.removeEventListener("keydown", pressed, true);
  });
}

/** It was refused because somebody has said something meanwhile. */
export const isUnseen = (error: unknown) => (error as { body?: Http.ErrorBody }).body?.state === "unseen";
