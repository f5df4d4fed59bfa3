// The work orders page: the table at `#/orders`, and over it an order (`/1001`), the form (`/new`) or files (`/files`).
//
// The table's filters stay in the address of each, and the table stays mounted, so that going back keeps the view.

import "./print.css";
import "./table.css";

import { Button, Spin } from "antd";
import { type ReactNode, useRef } from "react";
import { useLocation } from "react-router";
import type { Http } from "tandem-client";

import { useFilters, useNavigateIfShown, usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { Head, Vacant } from "../parts";
import { useRead } from "../read";
import { roleIn } from "../rights";
import { CreateOrder } from "./create";
import { Exchange } from "./exchange";
import { OrderList } from "./list";
import { Order } from "./order";
import { Wrong } from "./parts";
import { pageQuery, viewOf } from "./view";

export default function OrdersPage(): ReactNode {
  const { person } = useDesk();
  const { t } = useText();
  const { answer: setup, error } = useRead("GET /orders/setup", {});
  if (setup) {
    return (
      <div className="orders-page">
        {setup.types.length === 0 && (
          <Vacant title={t("orderNoTypes")} hint={t("orderNoTypesHint")}>
            {roleIn(person, "work-orders") === "administrator" && (
              <Button type="primary" href="#/admin/order_type/new">
                {t("add")}
              </Button>
            )}
          </Vacant>
        )}
        <Orders setup={setup} />
      </div>
    );
  }
  return error ? <Wrong error={error} /> : <Spin />;
}

function Orders({ setup }: { setup: Http.OrderSetup }): ReactNode {
  const { t } = useText();
  const [part] = usePathParts();
  const [filters] = useFilters();
  const search = new URLSearchParams(useLocation().search);
  const navigate = useNavigateIfShown();
  const view = viewOf(filters);
  // The access log records each search, so only this person's own work repeats it.
  const isFrozen = Boolean(filters["q"]);
  const list = useRead("GET /orders", { query: pageQuery(view) }, { keepsPrevious: true, isFrozen });
  search.delete("customer");
  const pathOf = (what?: number | string): string =>
    `/orders${what ? `/${what}` : ""}${`?${search}`.replace(/^\?$/, "")}`;
  const show = (number?: number): void => navigate(pathOf(number));
  const number = Number(part) || undefined;
  const { previous, next } = useNeighbours(list.answer?.items.slice(0, view.pageSize) ?? [], number);
  const isCovered = number !== undefined || part === "new" || part === "files";

  return (
    <>
      <div hidden={isCovered}>
        <OrderList setup={setup} view={view} list={list} opened={number} pathOf={pathOf} />
      </div>
      {isCovered && (
        <Head title={t("orders")}>
          <span className="row no-print">
            <Button href={`#${pathOf()}`}>{t("orderBack")}</Button>
            {number && (
              <>
                <Button disabled={!previous} onClick={() => show(previous)}>
                  {t("orderPrevious")}
                </Button>
                <Button disabled={!next} onClick={() => show(next)}>
                  {t("orderNext")}
                </Button>
                <Button onClick={() => window.print()}>{t("orderPrint")}</Button>
              </>
            )}
          </span>
        </Head>
      )}
      {number && (
        <Order key={number} number={number} setup={setup} show={show} changed={isFrozen ? list.again : undefined} />
      )}
      {part === "files" && <Exchange setup={setup} query={view.query} />}
      {part === "new" && (
        <CreateOrder
          key={filters["customer"]}
          setup={setup}
          customer={filters["customer"]}
          close={(created) => navigate(pathOf(created), { replace: true })}
        />
      )}
    </>
  );
}

/** The rows around an order. When an action takes it off the list, the row that moved into its place is next. */
function useNeighbours(
  rows: Http.WorkOrder[],
  number: number | undefined,
): { previous?: number | undefined; next?: number | undefined } {
  const last = useRef<{ number: number | undefined; index: number }>(undefined);
  const found = rows.findIndex((row) => row.number === number);
  if (found >= 0) last.current = { number, index: found };
  if (!last.current || last.current.number !== number) return {};
  const { index } = last.current;
  return { previous: rows[index - 1]?.number, next: rows[found >= 0 ? index + 1 : index]?.number };
}
