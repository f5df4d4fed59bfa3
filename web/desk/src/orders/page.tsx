// Work orders: the lists at the left, the one that is worked on at the right. #/orders/1001 is the address of an order.

import { Button, Input, Segmented, Spin } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import type { Page } from "../records";
import { ORDERS, useAsked, useDraft, useSetup } from "./asking";
import { Exchange } from "./exchange";
import { blank, NewOrder } from "./form";
import { Order } from "./order";
import { Lines, Wrong } from "./parts";
import { TRAYS, useWords } from "./words";

const ROWS = 50;

/** Longer than the number of an order. */
const IS_PHONE = /^[+(]?\d[\d ()/-]{7,}$/;

const show = (what?: number | string) => (location.hash = what ? `#/orders/${what}` : "#/orders");

export default function OrdersPage() {
  const { person } = useDesk();
  const { t, say } = useWords();
  const setup = useSetup();
  const shown = location.hash.split("/")[2] ?? "";
  const [{ tray, sought, after }, setList] = useState<{ tray: Http.Tray; sought?: string; after?: string }>({ tray: "inbox" });
  const [draft, setDraft] = useDraft<Http.NewOrder>("order");
  const query = new URLSearchParams({ tray, ...(sought ? { [IS_PHONE.test(sought) ? "phone" : "q"]: sought } : {}) });
  // Each search is written down, so none is repeated by itself.
  const list = useAsked<Page<Http.WorkOrder>>(`${ORDERS}?${query}&limit=${ROWS}${after ? `&after=${after}` : ""}`, sought ? 0 : undefined);
  if (!setup) return <Spin />;
  const { items, next } = list.answer ?? {};

  const beside = shown === "files" ? <Exchange setup={setup} query={query} />
    : Number(shown) ? <Order key={shown} number={Number(shown)} setup={setup} show={show} changed={list.again} />
    : draft && <Sheet title={t("orderNew")}><NewOrder setup={setup} order={draft} change={setDraft} close={(number) => (setDraft(undefined), show(number))} /></Sheet>;
  return (
    <>
      <Head title={t("orders")}>
        {["supervisor", "administrator"].includes(person.role) && <Button href="#/orders/files">{t("orderFiles")}</Button>}
        {setup.may_open.length > 0 && <Button type={beside ? "default" : "primary"} onClick={() => (setDraft(draft ?? blank(setup)), show())}>{t("orderNew")}</Button>}
      </Head>
      {setup.types.length === 0 && (
        <Vacant title={t("orderNoTypes")} hint={t("orderNoTypesHint")}>
          {person.role === "administrator" && <Button type="primary" href="#/configuration/order_type/new">{t("add")}</Button>}
        </Vacant>
      )}
      <div className={beside ? "orders order-beside" : "orders"}>
        <Sheet data-testid="orders">
          <div className="stack">
            <div className="wide">
              <Segmented aria-label={t("orders")} value={tray} onChange={(tray) => setList({ tray, sought: sought ?? "" })} options={Object.entries(TRAYS).map(([value, pair]) => ({ value: value as Http.Tray, label: say(pair) }))} />
            </div>
            <Input.Search allowClear aria-label={t("search")} placeholder={t("orderSearch")} onSearch={(text) => setList({ tray: "all", sought: text.trim() })} />
            <Wrong error={list.error} />
            {items?.length === 0 && <Vacant title={t("orderNone")} />}
            {items && <Lines orders={items} setup={setup} show={show} shown={Number(shown)} />}
            {next && <Button onClick={() => setList({ tray, sought: sought ?? "", after: next })}>{t("orderMore")}</Button>}
            {after && <Button onClick={() => setList({ tray, sought: sought ?? "" })}>{t("orderBack")}</Button>}
          </div>
        </Sheet>
        {beside}
      </div>
    </>
  );
}
