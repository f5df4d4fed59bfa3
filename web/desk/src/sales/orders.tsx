// The list of sales orders. Each opens on the page of its work order.

import { Button, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { linkTo, useFilters } from "../address";
import { useText } from "../context";
import { More } from "../customers/more";
import { ImportButton } from "../imports/button";
import { IMPORT_WITHIN_MS } from "../imports/spreadsheet";
import { useJob } from "../jobs/follow";
import { useNames } from "../names";
import { Sheet, Vacant, When } from "../parts";
import { usePagedRead, useRead } from "../read";
import { zone } from "../workforce/week";
import { money } from "./money";
import { NewSalesOrderDialog } from "./new-order";
import { BalanceMark, Headings, STATES, StateMark } from "./parts";

export function Orders({ mayImport }: { mayImport: boolean }): ReactElement {
  const { job, run } = useJob();
  const { t } = useText();
  const [{ show = "", dialog }, setFilters] = useFilters();
  const isOnSale = useRead("GET /sales/products", {}).answer?.products.some(({ retired }) => !retired);
  const filter = show && { [show in STATES ? "state" : "balance"]: show };
  const orders = usePagedRead("GET /sales/orders", { query: { limit: 50, ...filter } });
  const options = [
    { value: "", label: t("salesAllOrders") },
    ...Object.entries(STATES).map(([value, [key]]) => ({ value, label: t(key) })),
    { value: "unpaid", label: t("salesUnpaid") },
    { value: "refund-due", label: t("salesRefundDue") },
  ];
  const tools = (
    <>
      <Select
        aria-label={t("status")}
        style={{ minWidth: 160 }}
        value={show}
        options={options}
        onChange={(show) => setFilters({ show })}
      />
      {mayImport && (
        <ImportButton
          label={t("salesImport")}
          route="POST /sales/import"
          input={{ query: { zone: zone() } }}
          limitMib={8}
          job={job}
          run={(input) => run("POST /sales/import", input, IMPORT_WITHIN_MS)}
        />
      )}
      <Button className="sales-end" type="primary" disabled={!isOnSale} onClick={() => setFilters({ dialog: "new" })}>
        {t("salesNewOrder")}
      </Button>
    </>
  );
  return (
    <Sheet extra={tools} data-testid="sales-orders">
      {orders.items?.length === 0 && (
        <Vacant title={t("salesNoOrders")} hint={isOnSale === false && t("salesNoProductsHint")}>
          {isOnSale === false && <Button href="#/sales/products">{t("salesProducts")}</Button>}
        </Vacant>
      )}
      {orders.items?.length ? <Rows orders={orders.items} /> : null}
      <More of={orders} />
      {dialog === "new" && <NewSalesOrderDialog />}
    </Sheet>
  );
}

function Rows({ orders }: { orders: Http.SalesOrder[] }): ReactElement {
  const name = useNames();
  return (
    <div className="wide">
      <table className="list sales-table" style={{ minWidth: 720 }}>
        <Headings
          texts={["salesNumber", "date", "salesProducts", "salesSeller", "status", "salesPayment"]}
          figures={["salesNet"]}
        />
        <tbody>
          {orders.map((order) => (
            <tr key={order.number}>
              <th scope="row">
                <a href={linkTo.order(order.number)}>{order.number}</a>
              </th>
              <td>
                <When at={order.at} />
              </td>
              <td>
                {order.lines
                  .slice(0, 3)
                  .map(({ quantity, name }) => `${quantity} × ${name}`)
                  .join(", ")}
                {order.lines.length > 3 && " …"}
              </td>
              <td>{name("person", order.sold_by)}</td>
              <td>
                <StateMark order={order} />
              </td>
              <td>
                <BalanceMark order={order} />
              </td>
              <td className="number">{money(order.net)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
