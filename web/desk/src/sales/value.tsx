// A customer's value on their page: segments, scores and what they have bought.

import { Button } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Hint, Sheet } from "../parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { money } from "./money";
import { NewSalesOrderDialog } from "./new-order";
import { day, Facts, segmentName } from "./parts";

/** Products that are named. The others are counted. */
const ITEMS_SHOWN = 10;

/** Shows nothing in a call centre without products. */
export function CustomerValue({ id }: { id: string }): ReactNode {
  const { t } = useText();
  const [{ dialog }, setFilters] = useFilters();
  const products = useRead("GET /sales/products", {}).answer?.products ?? [];
  const { answer, error } = useRead("GET /sales/customers/{id}", products.length > 0 ? { path: { id } } : undefined);
  if (products.length === 0) return null;
  const sell = products.some(({ retired }) => !retired) && (
    <Button size="small" onClick={() => setFilters({ dialog: "sale" })}>
      {t("salesNewOrder")}
    </Button>
  );
  return (
    <Sheet title={t("salesValue")} extra={sell} data-testid="value">
      <Wrong error={error} />
      {answer && <Value profile={answer} />}
      {dialog === "sale" && <NewSalesOrderDialog customer={id} />}
    </Sheet>
  );
}

function Value({ profile: { value, segments, items } }: { profile: Http.ValueProfile }): ReactElement {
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
  return <Facts of={facts.map(([key, value]) => [t(key), value])} />;
}
