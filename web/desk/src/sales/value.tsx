// A customer's value on their page: segments, scores and what they have bought.

import { Button } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { useFilters, useNavigateIfShown } from "../address";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Hint, Sheet } from "../parts";
import { useGet } from "../query";
import type { Key } from "../text";
import { SALES, useCatalogue } from "./api";
import { money } from "./money";
import { NewSalesOrderDialog } from "./new-order";
import { day, segmentName } from "./parts";

/** Products that are named. The others are counted. */
const ITEMS_SHOWN = 10;

/** Shows nothing in a call centre without products. */
export function CustomerValue({ id }: { id: string }): ReactNode {
  const { t } = useText();
  const navigate = useNavigateIfShown();
  const [{ dialog }, setFilters] = useFilters();
  const products = useCatalogue().answer?.products ?? [];
  const { answer, error } = useGet<Http.ValueProfile>(products.length > 0 ? `${SALES}/customers/${id}` : undefined);
  if (products.length === 0) return null;
  const sell = products.some(({ retired }) => !retired) && (
    <Button size="small" onClick={() => setFilters({ dialog: "sale" })}>
      {t("salesNewOrder")}
    </Button>
  );
  return (
    <Sheet title={t("salesValue")} extra={sell} data-testid="value">
      <Wrong error={error} />
      {answer && <Facts profile={answer} />}
      {dialog === "sale" && (
        <NewSalesOrderDialog
          customer={id}
          close={() => setFilters({ dialog: undefined }, { replace: true })}
          onSaved={(_, number) => navigate(`/orders/${number}`, { replace: true })}
        />
      )}
    </Sheet>
  );
}

function Facts({ profile: { value, segments, items } }: { profile: Http.ValueProfile }): ReactElement {
  const { t, language } = useText();
  if (!value) return <Hint>{t("salesNoValue")}</Hint>;
  const scored = (figure: string | number, score: number): ReactElement => (
    <>
      {figure} <span className="soft small">{t("salesScore", { score })}</span>
    </>
  );
  const bought = items.slice(0, ITEMS_SHOWN).map(({ quantity, name }) => `${quantity} × ${name}`);
  if (items.length > ITEMS_SHOWN) bought.push(`+ ${items.length - ITEMS_SHOWN}`);
  const names = [segmentName(t, { id: value.segment }), ...segments.map(({ name }) => name)];
  const facts: [Key, ReactNode][] = [
    ["salesSegment", <b key="names">{names.join("\n")}</b>],
    ["salesLastOrder", scored(day(value.last_order, language), value.scores.recency)],
    ["salesOrderCount", scored(value.orders, value.scores.frequency)],
    ["salesSpent", scored(money(value.money), value.scores.money)],
    ["salesItems", bought.join("\n")],
  ];
  return (
    <dl className="sales-facts">
      {facts.map(([key, value]) => (
        <div key={key}>
          <dt>{t(key)}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
