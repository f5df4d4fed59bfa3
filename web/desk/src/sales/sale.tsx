// The sale on the page of its work order: lines, payment, delivery and returns.

import { Button, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { useRead } from "../read";
import type { Key } from "../text";
import { type Action, ActionDialog } from "./action";
import { money } from "./money";
import { BalanceMark, type Fact, Facts, Headings, StateMark } from "./parts";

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

export function Sale({ work }: { work: Http.WorkOrder }): ReactElement {
  const { t } = useText();
  const { role } = useDesk().person;
  const [chosen, choose] = useState<[Action, Key]>();
  const { answer: order, error } = useRead("GET /sales/orders/{order}", { path: { order: work.number } });
  if (!order) return error ? <Wrong error={error} /> : <Spin />;
  const { address, carrier, tracking } = work.fields;
  const facts: Fact[] = [
    [t("status"), <StateMark key="state" order={order} />],
    [t("salesPayment"), <BalanceMark key="balance" order={order} />],
    [t("salesPaid"), order.paid > 0 && money(order.paid)],
    [t("salesRefunded"), order.refunded > 0 && money(order.refunded)],
    [t("salesAddress"), address],
    [t("salesCarrier"), carrier],
    [t("salesTracking"), tracking],
    // The text of the work order has one row for each line, and then the note.
    [t("salesOrderNote"), work.text.split("\n").slice(order.lines.length).join("\n")],
  ];
  return (
    <div className="stack" data-testid="sale">
      <Lines order={order} />
      <Facts of={facts} />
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
      <Headings texts={["salesProduct"]} figures={["salesPrice", "salesQuantity", "amount"]} />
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
        {sum("whole", order.total)}
        {order.net !== order.total && sum("salesNet", order.net)}
      </tfoot>
    </table>
  );
}
