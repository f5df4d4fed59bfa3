// The latest items of a person's timeline, beside a call or conversation. The person need not be a customer yet.

import "../agent/agent.css";

import { Button } from "antd";
import { type ReactElement, useState } from "react";
import type { Http, PastCall } from "tandem-client";

import { useText } from "../context";
import { Hint } from "../parts";
import { type Fetched, useGet } from "../query";
import type { Page } from "../records";
import { Entry, type Item, itemKey } from "./entry";
import { customerPath } from "./links";

/** Items that are shown before "Show more". */
const FIRST = 8;

export type Whose = { conversation: string } | { customer: string } | { phone: string };

/** What is linked to a conversation or a number, and the customer whom it leads to. */
export function useHistory(of: Whose | undefined): Fetched<Http.CustomerHistory> {
  return useGet(of && `/api/v1/history?${new URLSearchParams(of)}`);
}

function ofContact({ kind, ...contact }: Http.CustomerContact): Item {
  if (kind !== "call" && kind !== "order") return { ...contact, kind: "conversation", category: kind, recordings: [] };
  // A contact has no direction. A call has an agent and no queue if the agent dialled it.
  return { ...contact, kind, category: contact.agent && !contact.queue ? "outbound" : "inbound", recordings: [] };
}

function ofCall({ call, arrived, direction, outcome, note, ...rest }: PastCall): Item {
  const text = note ?? "";
  return { ...rest, kind: "call", id: call, at: arrived, category: direction, state: outcome, text, recordings: [] };
}

interface Props {
  of: Whose | undefined;
  /** The calls that came with the offer. They are shown before the server has answered, with their whole notes. */
  calls?: PastCall[] | undefined;
  /** The call that the history stands beside. */
  besideCall?: string;
}

export function History({ of, calls = [], besideCall }: Props): ReactElement {
  const { t } = useText();
  const [showsAll, setShowsAll] = useState(false);
  const linked = useHistory(of && "customer" in of ? undefined : of);
  const customer = of && "customer" in of ? of.customer : linked.answer?.who.customer;
  const timeline = useGet<Page<Item>>(customer ? `${customerPath(customer)}/timeline` : undefined);

  const items = new Map<string, Item>();
  const sources = [linked.answer?.contacts.map(ofContact), timeline.answer?.items, calls.map(ofCall)];
  for (const item of sources.flatMap((source) => source ?? [])) {
    const known = items.get(itemKey(item));
    items.set(itemKey(item), { ...known, ...item, recordings: [...(known?.recordings ?? []), ...item.recordings] });
  }
  for (const { kind, id } of items.values())
    if (kind === "campaign-attempt") items.delete(itemKey({ kind: "call", id }));
  if (of && "conversation" in of) items.delete(itemKey({ kind: "conversation", id: of.conversation }));
  if (besideCall) items.delete(itemKey({ kind: "call", id: besideCall }));
  const all = [...items.values()].sort((one, other) => other.at - one.at);
  const error = linked.error ?? timeline.error;
  return (
    <div className="history" data-testid="history">
      <h3>{t("contactsAll")}</h3>
      {error && <Hint>{error}</Hint>}
      {all.length === 0 && !error && !linked.isFetching && !timeline.isFetching && <Hint>{t("contactsNone")}</Hint>}
      <ul className="timeline">
        {all.slice(0, showsAll ? undefined : FIRST).map((item) => (
          <Entry key={itemKey(item)} item={item} />
        ))}
      </ul>
      {!showsAll && FIRST < all.length && (
        <Button size="small" onClick={() => setShowsAll(true)}>
          {t("showMoreRows")}
        </Button>
      )}
      {showsAll && timeline.answer?.next && <Hint>{t("timelineCut")}</Hint>}
    </div>
  );
}
