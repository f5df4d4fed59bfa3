// What the pages of conversations ask the nodes and have them do, and what they call people and queues.

import { useEffect } from "react";
import type { Change, Http } from "tandem-client";

import { linkTo } from "../address";
import { useDesk, useText } from "../context";
import { linkToCaller } from "../customers/links";
import { Shown, useShown } from "../desk";
import { nameIn } from "../house";
import { newId, useAsked } from "../orders/asking";
import type { Page } from "../records";
import { roleIn } from "../rights";

export const CONVERSATIONS = "/api/v1/conversations";

/** Agents are told only of their own: other lists are asked for again. */
export const LOOK_EVERY_MS = 5_000;

export const isNews = ({ subject }: Change) => subject === "conversation";
export const isMoreThanTyping = (change: Change) => isNews(change) && change.what !== "typing";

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

/** The names of all queues, as the last setup had them: an agent's floor has only their own. */
const queueNames = new Shown<Record<string, string>>({});

export function useInboxSetup(): Http.InboxSetup | undefined {
  const { answer } = useAsked<Http.InboxSetup>(`${CONVERSATIONS}/setup`, 0, { after: isNews, everyMs: 60_000 });
  useEffect(() => answer && queueNames.set(answer.queues), [answer]);
  return answer;
}

export function useList(list: Http.ConversationList, rest: Record<string, string> = {}) {
  const isTold = roleIn(useDesk().person, "conversations") !== "agent" || list === "mine";
  const path = `${CONVERSATIONS}?${new URLSearchParams({ list, ...rest })}`;
  // Each search is written down, so none is repeated by itself.
  return useAsked<Page<Http.Conversation>>(path, rest["q"] ? 0 : undefined, { after: isMoreThanTyping, ...(isTold || rest["q"] ? {} : { everyMs: LOOK_EVERY_MS }) });
}

/** Does a verb. Under the same `command` it is done once. */
export function useAct(): (number: number, act: Http.ConversationAct, command?: string) => Promise<Http.ConversationResult> {
  const { api } = useDesk();
  return (number, json, command = newId()) => api.ask(`${CONVERSATIONS}/${number}?command=${command}`, { method: "POST", json });
}

export function useNames() {
  const { directory, floor, person } = useDesk();
  const { t } = useText();
  const house = useShown(directory.house);
  const queues = { ...useShown(queueNames), ...Object.fromEntries(Object.values(floor.get().queues).map(({ id, name }) => [id, name])) };
  return {
    queues,
    queue: (id: string) => queues[id] ?? id,
    person: (id: string) => (id === person.agent ? person.name : nameIn(house, id)),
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
