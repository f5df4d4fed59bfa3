// What the requester has replied to an order's notices, newest first.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useDesk } from "../context";
import { roleIn } from "../rights";
import { useWords } from "./words";

export function Replies({ detail }: { detail: Http.OrderDetail }): ReactNode {
  const { t, time } = useWords();
  // Handlers have no inbox.
  const hasInbox = roleIn(useDesk().person, "conversations") !== "handler";
  const { order, replies = [] } = detail;
  if (replies.length === 0) return null;
  const items = replies.map((reply, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: replies have no id, and are only appended.
    <li key={index}>
      <span className="soft small">
        {time(reply.at)}
        {reply.order !== order.number && ` · ${t("orderReplyTo", { number: reply.order })}`}
      </span>{" "}
      {hasInbox && (
        <a href={linkTo.conversation(reply.conversation)}>{t("orderConversation", { number: reply.conversation })}</a>
      )}
      <p>{reply.text}</p>
      {reply.files.length > 0 && (
        <p className="soft small">{t("orderReplyFiles", { names: reply.files.join(", ") })}</p>
      )}
    </li>
  ));
  return (
    <div data-testid="order-replies">
      <h3>{t("orderReplies")}</h3>
      <ol className="order-steps">{items.reverse()}</ol>
    </div>
  );
}
