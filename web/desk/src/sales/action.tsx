// The dialog that records a payment, a shipment, a delivery, a return, a refund or a cancellation.

import { Input, InputNumber } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import type { Key } from "../text";
import { useSend } from "./api";
import { typedMoney } from "./money";
import { amountOf, Field, SaveDialog } from "./parts";

export type Action = Http.SalesAction["action"];

const PAYMENT: Record<string, Key> = { amount: "salesAmount", method: "salesMethod" };

/** What each action asks for, by its name in the request. */
const INPUTS: Record<Action, Record<string, Key>> = {
  pay: PAYMENT,
  refund: PAYMENT,
  ship: { carrier: "salesCarrier", tracking: "salesTracking" },
  deliver: {},
  return: { reason: "salesReason" },
  cancel: { reason: "salesReason" },
  "set-address": { address: "salesAddress" },
};

interface Props {
  action: Action;
  title: string;
  order: Http.SalesOrder;
  /** Of its work order. */
  fields: Http.WorkOrder["fields"];
  done: () => void;
  close: () => void;
}

export function ActionDialog({ action, title, order, fields, done, close }: Props): ReactElement {
  const { t } = useText();
  const send = useSend();
  const [typed, setTyped] = useState<Record<string, string | undefined>>({
    ...fields,
    amount: typedMoney(Math.abs(order.balance)),
  });
  const [returned, setReturned] = useState(new Map<string, number>());
  const inputs = Object.entries(INPUTS[action]);

  async function save(): Promise<void> {
    const values = inputs.map(([name]) => [
      name,
      name === "amount" ? amountOf(t, typed[name] ?? "") : (typed[name] ?? ""),
    ]);
    const lines = [...returned]
      .filter(([, quantity]) => quantity > 0)
      .map(([product, quantity]) => ({ product, quantity }));
    if (action === "return" && lines.length === 0) throw new Error(t("salesReturnEmpty"));
    await send("POST", `orders/${order.number}`, {
      action,
      ...Object.fromEntries(values),
      ...(action === "return" && { lines }),
    });
    done();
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
          value={returned.get(product) ?? 0}
          onChange={(count) => setReturned(new Map(returned).set(product, count ?? 0))}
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
      save={save}
      close={close}
    >
      {action === "return" && order.lines.filter((line) => line.returned < line.quantity).map(returnedLine)}
      {inputs.map(([name, label]) => (
        <Field key={name} label={t(label)}>
          <Input.TextArea
            autoSize
            value={typed[name]}
            onChange={({ target }) => setTyped({ ...typed, [name]: target.value })}
          />
        </Field>
      ))}
    </SaveDialog>
  );
}
