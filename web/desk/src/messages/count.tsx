// How many voicemails and calls to return are waiting, beside the name of their page.

import { type ReactNode, useEffect } from "react";

import { useDesk, useFloor, useText } from "../context";
import { useRead } from "../read";

const COUNT_MAX = 99;

export function MessageCount(): ReactNode {
  const { t } = useText();
  const query = { kind: "all", personal: true, waiting: true, limit: COUNT_MAX } as const;
  const { answer } = useRead("GET /messages", { query });
  const { written } = useDesk();
  const { queues, mailboxChanges } = useFloor();
  const sign = [mailboxChanges, ...Object.values(queues).map((queue) => queue.messages)].join();
  // A customer who was cut off must not wait for the long pause that reads of calls have in a busy centre.
  useEffect(() => void (sign && written.set(["mailbox"])), [written, sign]);
  if (!answer?.items.length) return null;
  const count = `${answer.items.length}${answer.next ? "+" : ""}`;
  return (
    <b className="count" role="img" aria-label={t("messagesWaiting", { count })} data-testid="message-count">
      {count}
    </b>
  );
}
