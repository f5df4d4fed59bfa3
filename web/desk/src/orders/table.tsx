// The table of work orders: one line for each, with sortable columns and a checkbox for bulk actions.

import { Checkbox } from "antd";
import { type MouseEvent, type ReactNode, useEffect, useRef } from "react";
import type { Http } from "tandem-client";

import type { Filters } from "../address";
import { useNames } from "../names";
import type { Key } from "../text";
import { Flags, Status } from "./parts";
import type { View } from "./view";
import { useWords } from "./words";

const COLUMNS: { name: string; title: Key; sort?: Http.OrderSort }[] = [
  { name: "number", title: "orderNumber", sort: "number" },
  { name: "text", title: "orderText" },
  { name: "type", title: "orderType", sort: "type" },
  { name: "state", title: "status", sort: "state" },
  { name: "unit", title: "orderUnit", sort: "unit" },
  { name: "due", title: "orderNextDue", sort: "due" },
  { name: "created", title: "orderCreated" },
];

/** Characters of a description that a row and its tooltip have. */
const EXCERPT_MAX = 300;

interface Props {
  view: View;
  rows: Http.WorkOrder[];
  opened: number | undefined;
  pathOf: (number: number) => string;
  change: (changes: Filters) => void;
  selected: number[];
  select: (numbers: number[]) => void;
}

export function OrderTable({ view, rows, opened, pathOf, change, selected, select }: Props): ReactNode {
  const { t, shortTime, content } = useWords();
  const name = useNames();
  const numbers = rows.map(({ number }) => number);
  const table = useRef<HTMLTableElement>(null);
  const lastOpened = useRef(opened);
  const lastTicked = useRef(0);

  // Back from an order, its row has the focus, which also scrolls to it.
  useEffect(() => {
    if (!opened) table.current?.querySelector<HTMLElement>(`[data-order="${lastOpened.current}"] a`)?.focus();
    lastOpened.current = opened;
  }, [opened]);

  function tick(number: number, isTicked: boolean, extendsRange: boolean): void {
    const [here, anchor] = [numbers.indexOf(number), numbers.indexOf(lastTicked.current)];
    const range =
      extendsRange && anchor >= 0 ? numbers.slice(Math.min(here, anchor), Math.max(here, anchor) + 1) : [number];
    lastTicked.current = number;
    select([...selected.filter((other) => !range.includes(other)), ...(isTicked ? range : [])]);
  }
  function openRow({ target, currentTarget }: MouseEvent<HTMLElement>): void {
    if ((target as Element).closest("a, .order-tick") || getSelection()?.toString()) return;
    currentTarget.querySelector("a")?.click();
  }
  function heading({ name: column, title, sort }: (typeof COLUMNS)[number]): ReactNode {
    if (!sort)
      return (
        <th key={column} className={`order-col-${column}`}>
          {t(title)}
        </th>
      );
    const direction = view.isDescending ? "descending" : "ascending";
    const isSorted = sort === view.sort;
    return (
      <th key={column} className={`order-col-${column}`} aria-sort={isSorted ? direction : "none"}>
        <button
          type="button"
          onClick={() => change({ sort, descending: isSorted && !view.isDescending ? "true" : undefined })}
        >
          {t(title)} <span aria-hidden>{isSorted && (view.isDescending ? "↓" : "↑")}</span>
        </button>
      </th>
    );
  }
  return (
    <div className="wide">
      <table ref={table} className="order-table" aria-label={t("orders")}>
        <thead>
          <tr>
            <th className="order-tick no-print">
              <Checkbox
                aria-label={t("orderSelectAll")}
                checked={selected.length === rows.length}
                indeterminate={selected.length > 0 && selected.length < rows.length}
                onChange={({ target }) => select(target.checked ? numbers : [])}
              />
            </th>
            {COLUMNS.map(heading)}
          </tr>
        </thead>
        <tbody>
          {rows.map((order) => {
            const { number } = order;
            const [type, unit] = [name("order_type", order.type), name("unit", order.unit)];
            const text = content(order.text).slice(0, EXCERPT_MAX);
            return (
              <tr key={number} data-order={number} data-selected={selected.includes(number)} onClick={openRow}>
                <td className="order-tick no-print">
                  <Checkbox
                    aria-label={t("orderSelect", { number })}
                    checked={selected.includes(number)}
                    onChange={({ target, nativeEvent }) => tick(number, target.checked, nativeEvent.shiftKey)}
                  />
                </td>
                <th scope="row" className="order-col-number">
                  <a href={`#${pathOf(number)}`}>{number}</a>
                </th>
                <td className="order-col-text" title={text}>
                  <Flags order={order} />
                  {text}
                </td>
                <td className="order-col-type" title={type}>
                  {type}
                </td>
                <td className="order-col-state">
                  <Status order={order} />
                </td>
                <td className="order-col-unit" title={unit}>
                  {unit}
                </td>
                <td className="order-col-due" data-label={t("orderNextDue")}>
                  {order.answered ? <s className="soft">{shortTime(order.next_due)}</s> : shortTime(order.next_due)}
                </td>
                <td className="order-col-created">{shortTime(order.opened)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
