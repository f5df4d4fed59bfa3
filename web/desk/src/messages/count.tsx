// How many voicemails and calls to return are waiting, beside the name of their page.

import { type ReactNode, useEffect, useRef } from "react";

import { useFloor, useText } from "../context";
import { refresh, useGet } from "../query";
import type { Message, Page } from "../records";

export const MESSAGES = "/api/v1/messages";
export const ALL = `${MESSAGES}?kind=all&personal=true`;
export const WAITING = `${ALL}&waiting=true`;

const COUNT_MAX = 99;
/** A lost trunk cuts off many customers at once. */
const THROTTLE_MS = 700;

/** Changes whenever something is added to one's mailboxes or handled. */
export function useMailboxSign(): string {
  const { queues, mailboxChanges } = useFloor();
  return [mailboxChanges, ...Object.values(queues).map((queue) => queue.messages)].join();
}

export function MessageCount(): ReactNode {
  const { t } = useText();
  const path = `${WAITING}&limit=${COUNT_MAX}`;
  const { answer } = useGet<Page<Message>>(path);
  const sign = useMailboxSign();
  const seen = useRef({ sign, isDue: false });
  useEffect(() => {
    if (seen.current.sign === sign || seen.current.isDue) return;
    seen.current = { sign, isDue: true };
    setTimeout(() => {
      seen.current = { sign: "", isDue: false };
      void refresh(path);
    }, THROTTLE_MS);
  }, [path, sign]);
  if (!answer?.items.length) return null;
  const count = `${answer.items.length}${answer.next ? "+" : ""}`;
  return (
    <b className="count" role="img" aria-label={t("messagesWaiting", { count })} data-testid="message-count">
      {count}
    </b>
  );
}
