// The dialog that records a payment, a shipment, a delivery, a return, a refund or a cancellation.

import { Input, InputNumber } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import type { Call } from "../routes";
import type { Key } from "../text";
import { typedMoney } from "./money";
import { amountOf, Field, SaveDialog } from "./parts";

export type Action = Http.SalesAction["action"];

const PAYMENT: Record<string, Key> = { amount: "amount", method: "salesMethod" };

/** What each action asks for, by its name in the request. */
const INPUTS: Record<Action, Record<string, Key>> = {
  pay: PAYMENT,
  refund: PAYMENT,
  ship: { carrier: "salesCarrier", tracking: "salesTracking" },
  deliver: {},
  return: { reason: "reason" },
  cancel: { reason: "reason" },
  "set-address": { address: "salesAddress" },
};

interface Props {
  action: Action;
  title: string;
  order: Http.SalesOrder;
  /** Of its work order. */
  fields: Http.WorkOrder["fields"];
  close: () => void;
}

export function ActionDialog({ action, title, order, fields, close }: Props): ReactElement {
  const { t } = useText();
  const texts: Record<string, string | undefined> = { ...fields, amount: typedMoney(Math.abs(order.balance)) };
  const saved = { typed: texts, returned: {} as Record<string, number> };
  const form = useForm({ name: `sales-order.${order.number}.${action}`, saved });
  const { typed, returned } = form.value;
  const inputs = Object.entries(INPUTS[action]);
  const needsAddress = action === "ship" && !fields["address"];

  async function save(call: Call): Promise<void> {
    const path = { order: order.number };
    const values = inputs.map(([name]) => [
      name,
      name === "amount" ? amountOf(t, typed[name] ?? "") : (typed[name] ?? ""),
    ]);
    const lines = Object.entries(returned).flatMap(([product, quantity]) => (quantity ? [{ product, quantity }] : []));
    if (action === "return" && lines.length === 0) throw new Error(t("salesReturnEmpty"));
    if (needsAddress) {
      const address = typed["address"]?.trim();
      if (!address) throw new Error(t("salesShipNeedsAddress"));
      await call("POST /sales/orders/{order}", { path, json: { action: "set-address", address } });
    }
    const json = { action, ...Object.fromEntries(values), ...(action === "return" && { lines }) };
    await call("POST /sales/orders/{order}", { path, json });
  }

  function returnedLine({ product, name, quantity, returned: before }: Http.SalesLine): ReactElement {
    return (
      <div key={product} className="sales-line">
        <span>{name}</span>
        <InputNumber
          aria-label={t("salesQuantityOf", { name })}
          min={0}
          max={quantity - before}
          precision={0}
          value={returned[product] ?? 0}
          onChange={(count) => form.change({ returned: { ...returned, [product]: count ?? 0 } })}
        />
        <span className="soft number">/ {quantity - before}</span>
      </div>
    );
  }

  return (
    <SaveDialog
      title={`${title} · ${order.number}`}
      buttons={[t("salesConfirm"), t("salesDismiss")]}
      isDangerous={action === "cancel"}
      form={form}
      save={save}
      close={close}
    >
      {action === "return" && order.lines.filter((line) => line.returned < line.quantity).map(returnedLine)}
      {Object.entries({ ...(needsAddress && INPUTS["set-address"]), ...INPUTS[action] }).map(([name, label]) => (
        <Field key={name} label={t(label)}>
          <Input.TextArea
            autoSize
            value={typed[name]}
            onChange={({ target }) => form.change({ typed: { ...typed, [name]: target.value } })}
          />
        </Field>
      ))}
    </SaveDialog>
  );
}
