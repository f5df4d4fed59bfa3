// What is suggested while an agent talks or types: an order's type and fields, similar open orders, and articles.
//
// Suggestions stand below the controls, so nothing moves when they come. Only a click takes one.

import { Button } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useModule } from "../branding";
import { useNames } from "../names";
import { type Read, useRead } from "../read";
import { SuggestedArticles } from "../transcripts/articles";
import { useAfterPause } from "../typing";
import { Lines } from "./parts";
import { missingIn, queryOf, type Source, withSuggestion } from "./suggested";
import { useWords } from "./words";

const PAUSE_MS = 600;
/** The last lines of a description, for which articles are looked up. */
const LINES_MAX = 3;

const LIKENESSES = { reporter: "orderSameReporter", field: "orderSameField", text: "orderSameText" } as const;

/** How similar orders are opened, and those that the page lists already. */
export interface Others {
  show: (number: number) => void;
  listed?: number[];
}

function useSuggestions(query: Http.OrderSuggestionQuery | undefined): Read<Http.OrderSuggestions> {
  const paused = useAfterPause(query && JSON.stringify(query), PAUSE_MS);
  const input = query && paused ? { json: JSON.parse(paused) as Http.OrderSuggestionQuery } : undefined;
  return useRead("POST /orders/suggestions", input, { keepsPrevious: true });
}

interface OfferProps {
  setup: Http.OrderSetup;
  order: Http.SuggestedOrder;
  /** The form has this type already. */
  isChosen?: boolean;
  take: (order: Http.SuggestedOrder) => void;
}

function Offer({ setup, order, isChosen, take }: OfferProps): ReactNode {
  const { t, choice } = useWords();
  const name = useNames();
  const type = setup.types.find(({ id }) => id === order.type);
  const fields = (type?.field ?? []).flatMap((field) => {
    const value = order.fields[field.id];
    return value ? [name.of(field) + t("colon") + choice(field, value)] : [];
  });
  const details = order.phone ? [...fields, t("orderPhone") + t("colon") + order.phone] : fields;
  if (!type) return null;
  return (
    <div className="row">
      <Button size="small" className="order-file" onClick={() => take(order)}>
        {isChosen ? t("orderFillIn") : t("orderFileAs", { type: name.of(type) })}
      </Button>
      <span className="soft small">{details.join(" · ")}</span>
    </div>
  );
}

interface ListProps {
  read: Read<Http.OrderSuggestions>;
  others: Others;
  hasOffers: boolean;
  children: ReactNode;
}

function List({ read: { answer, error }, others: { show, listed }, hasOffers, children }: ListProps): ReactNode {
  const { t } = useWords();
  const similar = answer?.similar.filter(({ order }) => !listed?.includes(order.number)) ?? [];
  const why = (wanted: Http.WorkOrder): ReactNode => {
    const same = similar.find(({ order }) => order === wanted)?.same;
    return same && <div className="soft small order-why">{t(LIKENESSES[same])}</div>;
  };
  if (!hasOffers && similar.length === 0 && !error) return null;
  return (
    <div className="order-suggestions" data-testid="order-suggestions">
      {hasOffers && <h3>{t("orderSuggestions")}</h3>}
      {children}
      {similar.length > 0 && (
        <>
          <h3>{t("orderSimilar")}</h3>
          <Lines orders={similar.map(({ order }) => order)} show={show} more={why} />
        </>
      )}
      {error && <div className="soft small">{t("orderSuggestionsFailed", { reason: error })}</div>}
    </div>
  );
}

interface OffersProps {
  setup: Http.OrderSetup;
  source: Source;
  /** The agent's note. */
  typed?: string;
  reporter: Pick<Http.Reporter, "phone" | "customer">;
  others: Others;
  begin: (order: Http.SuggestedOrder) => void;
}

/** For a call or a conversation that has no draft yet. It needs a `key`, or it shows the last customer's for a moment. */
export function OrderOffers({ setup, source, typed = "", reporter, others, begin }: OffersProps): ReactNode {
  const query = queryOf(source, typed);
  const read = useSuggestions(query && { ...query, ...reporter });
  const types = read.answer?.types ?? [];
  return (
    <List read={read} others={others} hasOffers={types.length > 0}>
      {types.map((order) => (
        <Offer key={order.type} setup={setup} order={order} take={begin} />
      ))}
    </List>
  );
}

interface FormProps {
  setup: Http.OrderSetup;
  order: Http.NewOrder;
  source: Source | undefined;
  others: Others;
  change: (order: Http.NewOrder) => void;
}

/** For the form of a new order. They fill only what is empty. */
export function FormSuggestions({ setup, order, source, others, change }: FormProps): ReactNode {
  const hasKnowledge = useModule("knowledge");
  const { type = "", fields = {}, reporter: { phone = null, customer = null } = {} } = order;
  const query = queryOf(source, order.text);
  const read = useSuggestions(query && { ...query, type, fields, phone, customer });
  const lines = useAfterPause(order.text, PAUSE_MS).split("\n");
  const { types = [], chosen } = read.answer ?? {};
  const offers = [...(chosen?.type === type ? [chosen] : []), ...types.filter((one) => one.type !== type)]
    .map((one) => missingIn(order, one))
    .filter((one) => one.type !== type || one.phone || Object.keys(one.fields).length > 0);
  const take = (one: Http.SuggestedOrder): void => change(withSuggestion(order, one));
  return (
    <>
      <List read={read} others={others} hasOffers={offers.length > 0}>
        {offers.map((one) => (
          <Offer key={one.type} setup={setup} order={one} isChosen={one.type === type} take={take} />
        ))}
      </List>
      {hasKnowledge && <SuggestedArticles said={lines.filter((line) => line.trim()).slice(-LINES_MAX)} />}
    </>
  );
}
