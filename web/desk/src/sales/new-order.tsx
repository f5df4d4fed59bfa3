// The form for a new sales order: during a call, on a customer's page, or on the sales page.

import { App, Button, Input, InputNumber, Modal, Radio, Select } from "antd";
import { type ReactElement, type ReactNode, useEffect } from "react";
import type { Http } from "tandem-client";

import { linkTo, useFilters, useNavigateIfShown } from "../address";
import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { Wrong } from "../orders/parts";
import { Hint } from "../parts";
import { useRead } from "../read";
import { Cancelled } from "../refused";
import type { Call } from "../routes";
import { useAfterPause } from "../typing";
import { money } from "./money";
import { Field, StateMark } from "./parts";

/** The pause after the last digit. Every number that is looked up is written into the access log. */
const TYPING_MS = 400;

/** The choice of a buyer who is none of the customers with their number. */
const OTHER = "other";

interface Props {
  /** The buyer's id. Without it and `phone`, the form asks who buys. */
  customer?: string | undefined;
  phone?: string | undefined;
  name?: string | undefined;
  /** The call in which it is sold. */
  call?: string | undefined;
  /** Gets the total in hundredths. */
  onSaved?: (amount: number, number: number) => void;
  /** Told whether the form has products that are not ordered yet. */
  onPending?: (isPending: boolean) => void;
}

interface Line {
  product: string;
  quantity: number;
  /** The price when the line was added, which the buyer may have been told. */
  quoted: number;
}

type Draft = { lines: Line[] } & Partial<Record<"buyer" | "phone" | "name" | "address" | "note", string | undefined>>;

/** Who would get the order. `isLoading` also covers the typing of a number. */
function useBuyers(customer: string | undefined, phone: string, call: string | undefined, isWanted: boolean) {
  const asked = useAfterPause(phone, TYPING_MS);
  const isNamed = isWanted && Boolean(customer || phone.trim());
  const query = { customer: customer ?? null, phone, call: call ?? null };
  const { answer, error } = useRead("GET /sales/buyers", isNamed && asked === phone ? { query } : undefined);
  return { ...answer, customers: answer?.customers ?? [], error, isLoading: isNamed && !answer && !error };
}

/** Shows nothing while no product is on sale. */
export function NewSalesOrder({ customer, call, onSaved, onPending, ...known }: Props): ReactNode {
  const { t } = useText();
  const { modal } = App.useApp();
  const catalogue = useRead("GET /sales/products", {});
  const placed = useRead("GET /sales/orders", call ? { query: { call } } : undefined).answer?.items ?? [];
  const form = useForm<Draft>({ name: `sale.${call ?? customer ?? known.phone ?? ""}`, saved: { lines: [] } });
  const { value: draft, change } = form;
  const { phone = known.phone ?? "", name = known.name ?? "", lines } = draft;
  const products = catalogue.answer?.products ?? [];
  const isPending = lines.length > 0 && products.some(({ retired }) => !retired);
  useEffect(() => onPending?.(isPending), [onPending, isPending]);
  const found = useBuyers(customer, phone, call, isPending || draft.phone !== undefined);
  if (products.every(({ retired }) => retired)) return <Wrong error={catalogue.error} />;

  const price = (id: string): number => products.find((product) => product.id === id)?.price ?? 0;
  const total = lines.reduce((sum, line) => sum + line.quantity * price(line.product), 0);
  // A number alone is no proof: it may be mistyped, shared or reassigned.
  const namesakes = found.customers.filter((one) => one.name.toLowerCase() === (name.trim() || phone).toLowerCase());
  const choice = customer ?? draft.buyer ?? (namesakes.length === 1 ? namesakes[0]?.id : undefined);
  const buyer = found.customers.find(({ id }) => id === choice);
  const usual = found.lead_address ?? buyer?.address ?? "";

  async function place(_: Draft, write: Call): Promise<void> {
    const address = draft.address?.trim() || usual;
    if (found.error) throw new Error(found.error);
    if (found.customers.length > 0 && !buyer && choice !== OTHER) throw new Error(t("salesBuyerChoose"));
    const question = { title: t("salesNoAddress"), okText: t("salesPlaceAnyway"), cancelText: t("salesDismiss") };
    if (!address && (buyer || phone) && !(await modal.confirm(question))) throw new Cancelled();
    const json: Http.NewSalesOrder = {
      lines: lines.map(({ product, quantity }) => ({ product, quantity, expected_price: price(product) })),
      ...(buyer ? { customer: buyer.id } : choice === OTHER && { is_new_customer: true }),
      ...{ phone, name, address, call: call ?? null, note: draft.note ?? null },
    };
    const saved = await write("POST /sales/orders", { json });
    onSaved?.(saved.total, saved.number);
  }

  const buyers = found.customers.map(({ id, name, account, address }) => ({
    value: id,
    label: [name, account, address].filter(Boolean).join(" · "),
  }));
  return (
    <div className="sales-form" data-testid="new-sales-order">
      {placed.toReversed().map((order) => (
        <div key={order.number} role="status">
          <a href={linkTo.order(order.number)}>
            {t("salesPlaced", { number: order.number, amount: money(order.net) })}
          </a>{" "}
          <StateMark order={order} />
        </div>
      ))}
      {!customer && !known.phone && (
        <div className="row">
          <Field label={t("salesPhone")}>
            <Input
              type="tel"
              value={phone}
              onChange={({ target }) => change({ phone: target.value, buyer: undefined })}
            />
          </Field>
          <Field label={t("salesBuyerName")}>
            <Input value={name} onChange={({ target }) => change({ name: target.value })} />
          </Field>
        </div>
      )}
      {!customer && buyers.length > 0 && (
        <fieldset className="sales-buyers">
          <legend className="soft small">{t("salesBuyerMatch")}</legend>
          <Radio.Group
            vertical
            options={[...buyers, { value: OTHER, label: t("salesBuyerOther") }]}
            value={choice}
            onChange={({ target }) => change({ buyer: target.value })}
          />
        </fieldset>
      )}
      {!customer && !known.phone && buyers.length === 0 && <Hint>{t("salesBuyerHint")}</Hint>}
      <Lines products={products} lines={lines} change={(lines) => change({ lines })} />
      {lines.length > 0 && (
        <>
          <Field label={t("salesAddress")}>
            <Input.TextArea
              autoSize
              placeholder={usual}
              value={draft.address ?? usual}
              onChange={({ target }) => change({ address: target.value })}
            />
          </Field>
          <Field label={t("salesOrderNote")}>
            <Input.TextArea autoSize value={draft.note} onChange={({ target }) => change({ note: target.value })} />
          </Field>
          <FormNotice form={form} />
          <div className="row">
            <b className="number">{t("whole") + t("colon") + money(total)}</b>
            <Button
              className="sales-end"
              type="primary"
              disabled={found.isLoading}
              loading={form.isBusy}
              onClick={() => form.submit(place)}
            >
              {t("salesPlace")}
            </Button>
          </div>
        </>
      )}
    </div>
  );
}

/** The address opens it with `dialog`. It leads to the placed order. */
export function NewSalesOrderDialog({ customer }: { customer?: string }): ReactElement {
  const navigate = useNavigateIfShown();
  const [, setFilters] = useFilters();
  const close = (): void => setFilters({ dialog: undefined }, { replace: true });
  return (
    <Modal open title={useText().t("salesNewOrder")} footer={null} maskClosable={false} onCancel={close}>
      <NewSalesOrder customer={customer} onSaved={(_, number) => navigate(`/orders/${number}`, { replace: true })} />
    </Modal>
  );
}

interface LinesProps {
  products: Http.Product[];
  lines: Line[];
  change: (lines: Line[]) => void;
}

function Lines({ products, lines, change }: LinesProps): ReactElement {
  const { t } = useText();
  const offered = products.filter(({ id, retired }) => !retired && lines.every(({ product }) => product !== id));

  function add(id: string | null): void {
    const product = offered.find((one) => one.id === id);
    if (product) change([...lines, { product: product.id, quantity: 1, quoted: product.price }]);
  }

  function row(line: Line): ReactElement {
    const { name = line.product, price = 0 } = products.find(({ id }) => id === line.product) ?? {};
    const count = (quantity: number): void =>
      change(lines.map((other) => (other === line ? { ...line, quantity } : other)));
    return (
      <div key={line.product} className="sales-line">
        <span>
          {name}
          {price !== line.quoted && (
            <div role="alert" className="sales-changed small">
              {t("salesPriceChanged", { from: money(line.quoted), to: money(price) })}
            </div>
          )}
        </span>
        <InputNumber
          aria-label={t("salesQuantityOf", { name })}
          min={1}
          max={100_000}
          precision={0}
          value={line.quantity}
          onChange={(quantity) => quantity && count(quantity)}
        />
        <span className="number">{money(price * line.quantity)}</span>
        <Button
          type="text"
          aria-label={t("salesRemoveLine", { name })}
          onClick={() => change(lines.filter((other) => other !== line))}
        >
          ✕
        </Button>
      </div>
    );
  }

  return (
    <>
      {lines.map(row)}
      <Select<string | null>
        aria-label={t("salesAddLine")}
        placeholder={t("salesAddLine")}
        showSearch
        optionFilterProp="label"
        value={null}
        options={offered.map(({ id, name, price }) => ({ value: id, label: `${name} · ${id} · ${money(price)}` }))}
        onChange={add}
      />
    </>
  );
}
