// The latest items of a person's timeline, beside a call or conversation. The person need not be a customer yet.

import "../agent/agent.css";

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Hint } from "../parts";
import { type Read, useRead } from "../read";
import { Entry, type Item, itemKey, useIsShown } from "./entry";

/** Items that are shown before "Show more". */
const FIRST = 8;

/** Items that the server sends at most. */
const PAGE = 100;

export type Whose = { conversation: string | number } | { customer: string } | { phone: string };

/** What is linked to a conversation or a number, and the customer whom it leads to. */
export function useHistory(of: Whose | undefined): Read<Http.CustomerHistory> {
  const query = of && "conversation" in of ? { conversation: Number(of.conversation) } : of;
  return useRead("GET /history", query && { query });
}

interface Props {
  of: Whose | undefined;
  /** The call that the history stands beside. */
  besideCall?: string;
}

export function History({ of, besideCall }: Props): ReactElement {
  const { t } = useText();
  const [showsAll, setShowsAll] = useState(false);
  const id = of && "customer" in of ? of.customer : undefined;
  const timeline = useRead("GET /customers/{id}/timeline", id ? { path: { id } } : undefined);
  const history = useHistory(id ? undefined : of);
  const { answer, error } = id ? timeline : history;
  const isBeside = ({ kind, id }: Item): boolean =>
    kind === "conversation"
      ? of !== undefined && "conversation" in of && id === `${of.conversation}`
      : id === besideCall;
  const isShown = useIsShown();
  const all = answer?.items.filter((item) => isShown(item) && !isBeside(item)) ?? [];
  return (
    <div className="history" data-testid="history">
      <h3>{t("contactsAll")}</h3>
      {error && <Hint>{error}</Hint>}
      {answer?.older_missing && <Hint>{t("olderMissing")}</Hint>}
      {all.length === 0 && (answer || !of) && <Hint>{t("contactsNone")}</Hint>}
      <ul className="timeline">
        {all.slice(0, showsAll ? undefined : FIRST).map((item) => (
          <Entry key={itemKey(item)} item={item} />
        ))}
      </ul>
      {!showsAll && FIRST < all.length && (
        <Button size="small" onClick={() => setShowsAll(true)}>
          {t("showMore")}
        </Button>
      )}
      {showsAll && answer?.items.length === PAGE && <Hint>{t("timelineCut")}</Hint>}
    </div>
  );
}
