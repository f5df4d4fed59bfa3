// The sale on the page of its work order: lines, payment, delivery and returns.

import { Button, Spin } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { useGet } from "../query";
import type { Key } from "../text";
import { type Action, ActionDialog } from "./action";
import { SALES } from "./api";
import { money } from "./money";
import { BalanceMark, Headings, StateMark } from "./parts";

/** What can be done now, the likeliest first. */
function actionsOf({ state, balance }: Http.SalesOrder, isSupervisor: boolean): [Action, Key][] {
  const isUnderWay = state === "open" || state === "shipped";
  const all: [boolean, Action, Key][] = [
    [balance < 0 && isSupervisor, "refund", "salesRefund"],
    [state === "open", "ship", "salesShip"],
    [isUnderWay, "deliver", "salesDeliver"],
    [balance > 0, "pay", "salesPay"],
    [state === "shipped", "ship", "salesEditShipment"],
    [state === "shipped" || state === "delivered", "return", "salesReturn"],
    [isUnderWay, "set-address", "salesSetAddress"],
    [state === "open", "cancel", "salesCancel"],
  ];
  return all.filter(([isPossible]) => isPossible).map(([, action, key]) => [action, key]);
}

export function Sale({ work, changed }: { work: Http.WorkOrder; changed: () => void }): ReactElement {
  const { t } = useText();
  const { role } = useDesk().person;
  const [chosen, choose] = useState<[Action, Key]>();
  const { answer: order, error } = useGet<Http.SalesOrder>(`${SALES}/orders/${work.number}`, {
    after: ({ subject, about }) => subject === "orders" && about === work.number,
  });
  if (!order) return error ? <Wrong error={error} /> : <Spin />;
  const { address, carrier, tracking } = work.fields;
  const fact = (key: Key, value: ReactNode): ReactNode =>
    value ? (
      <div>
        <dt>{t(key)}</dt>
        <dd>{value}</dd>
      </div>
    ) : null;
  return (
    <div className="stack" data-testid="sale">
      <Lines order={order} />
      <dl className="sales-facts">
        {fact("salesState", <StateMark order={order} />)}
        {fact("salesPayment", <BalanceMark order={order} />)}
        {fact("salesPaid", order.paid > 0 && money(order.paid))}
        {fact("salesRefunded", order.refunded > 0 && money(order.refunded))}
        {fact("salesAddress", address)}
        {fact("salesCarrier", carrier)}
        {fact("salesTracking", tracking)}
        {/* The text of the work order has one row for each line, and then the note. */}
        {fact("salesOrderNote", work.text.split("\n").slice(order.lines.length).join("\n"))}
      </dl>
      <div className="row no-print">
        {actionsOf(order, role === "supervisor" || role === "administrator").map(([action, key], place) => (
          <Button
            key={key}
            type={place === 0 && action !== "return" ? "primary" : "default"}
            danger={action === "cancel"}
            onClick={() => choose([action, key])}
          >
            {t(key)}
          </Button>
        ))}
      </div>
      {chosen && (
        <ActionDialog
          action={chosen[0]}
          title={t(chosen[1])}
          order={order}
          fields={work.fields}
          done={changed}
          close={() => choose(undefined)}
        />
      )}
    </div>
  );
}

function Lines({ order }: { order: Http.SalesOrder }): ReactElement {
  const { t } = useText();
  const sum = (key: Key, amount: number): ReactElement => (
    <tr>
      <th scope="row" colSpan={3}>
        {t(key)}
      </th>
      <td className="number">{money(amount)}</td>
    </tr>
  );
  return (
    <table className="list sales-table">
      <Headings texts={["salesProduct"]} figures={["salesPrice", "salesQuantity", "salesAmount"]} />
      <tbody>
        {order.lines.map(({ product, name, price, quantity, returned }) => (
          <tr key={product}>
            <td>
              {name}
              {returned > 0 && <div className="soft small">{t("salesReturned") + t("colon") + returned}</div>}
            </td>
            <td className="number">{money(price)}</td>
            <td className="number">{quantity}</td>
            <td className="number">{money(price * quantity)}</td>
          </tr>
        ))}
      </tbody>
      <tfoot>
        {sum("salesTotal", order.total)}
        {order.net !== order.total && sum("salesNet", order.net)}
      </tfoot>
    </table>
  );
}
