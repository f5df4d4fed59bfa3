// The list of work orders: its tabs with their counts, the filters, the table, the pager and the bulk actions.

import { Button, Dropdown, Select, Spin } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import type { Http } from "tandem-client";

import { type Filters, useFilters } from "../address";
import { useDesk } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import { type Read, useRead } from "../read";
import { TabBar } from "../tab-bar";
import { BulkActions } from "./bulk";
import { FilterBar } from "./filters";
import { Wrong } from "./parts";
import { SavedViews } from "./saved-views";
import { OrderTable } from "./table";
import { PAGE_SIZES, pageQuery, TRAY_NAMES, type View } from "./view";
import { TRAYS, useWords } from "./words";

/** The API stops counting here. */
const COUNTED_MAX = 100_000;
const COUNTS_THROTTLE_MS = 2_000;

interface Props {
  setup: Http.OrderSetup;
  view: View;
  list: Read<Http.PageOfWorkOrder>;
  /** The order that covers the list. */
  opened: number | undefined;
  pathOf: (what: number | string) => string;
}

function counted(count: number): string {
  return count.toLocaleString("en") + (count >= COUNTED_MAX ? "+" : "");
}

export function OrderList({ setup, view, list, opened, pathOf }: Props): ReactNode {
  const { role } = useDesk().person;
  const { t, say } = useWords();
  const navigate = useNavigate();
  const [filters, setFilters] = useFilters();
  const isSearch = Boolean(filters["q"]);
  const countsRead = useRead("GET /orders/counts", isSearch ? undefined : { query: view.narrowing }, {
    throttleMs: COUNTS_THROTTLE_MS,
    keepsPrevious: true,
  });
  const counts = countsRead.answer;
  const rows = list.answer?.items.slice(0, view.pageSize);
  const hasMore = (list.answer?.items.length ?? 0) > view.pageSize;

  // A selection belongs to one page of one view, so that no action reaches a row that is not shown.
  const [selection, setSelection] = useState({ query: "", numbers: [] as number[] });
  const query = JSON.stringify(pageQuery(view));
  const selected =
    (selection.query === query && rows?.filter(({ number }) => selection.numbers.includes(number))) || [];
  const select = (numbers: number[]): void => setSelection({ query, numbers });
  const change = (changes: Filters): void => setFilters({ page: undefined, ...changes });

  const tabs = TRAY_NAMES.map((value) => ({
    value,
    label: (
      <span>
        {say(TRAYS[value])} {counts && <b className="number">{counted(counts[value])}</b>}
      </span>
    ),
  }));
  const more = [
    { key: "print", label: t("orderPrint"), onClick: () => window.print() },
    ...(["supervisor", "administrator"].includes(role)
      ? [{ key: "files", label: t("orderFiles"), onClick: () => void navigate(pathOf("files")) }]
      : []),
  ];
  return (
    <div data-testid="orders">
      <Head title={t("orders")}>
        <span className="row no-print order-tools">
          <SavedViews />
          <Dropdown trigger={["click"]} autoFocus menu={{ items: more }}>
            <Button>{t("orderMoreVerbs")}</Button>
          </Dropdown>
          {setup.may_open.length > 0 && (
            <Button type="primary" onClick={() => void navigate(pathOf("new"))}>
              {t("orderNew")}
            </Button>
          )}
        </span>
      </Head>
      <Sheet>
        <FilterBar setup={setup} tray={view.tray} filters={filters} change={change}>
          <TabBar label={t("orderLists")} value={view.tray} tabs={tabs} onChange={(tray) => change({ tray })} />
        </FilterBar>
        <Wrong error={list.error ?? countsRead.error} />
        {!rows && !list.error && <Spin />}
        {rows?.length === 0 && (
          <Vacant title={t(isSearch || Object.keys(view.narrowing).length > 0 ? "orderNoMatch" : "orderNone")}>
            {view.tray !== "all" && <Button onClick={() => change({ tray: "all" })}>{t("orderShowAll")}</Button>}
          </Vacant>
        )}
        {rows && rows.length > 0 && (
          <OrderTable
            view={view}
            rows={rows}
            opened={opened}
            pathOf={pathOf}
            change={change}
            selected={selected.map(({ number }) => number)}
            select={select}
          />
        )}
        {rows && (rows.length > 0 || view.page > 1) && (
          <Pager view={view} shown={rows.length} total={counts?.[view.tray]} hasMore={hasMore} change={change} />
        )}
      </Sheet>
      <BulkActions setup={setup} selected={selected} select={select} changed={isSearch ? list.again : undefined} />
    </div>
  );
}

interface PagerProps {
  view: View;
  shown: number;
  total: number | undefined;
  hasMore: boolean;
  change: (changes: Filters) => void;
}

function Pager({ view: { page, pageSize, sort }, shown, total, hasMore, change }: PagerProps): ReactNode {
  const { t } = useWords();
  const skipped = (page - 1) * pageSize;
  const range = { first: skipped + 1, last: skipped + shown };
  function turnTo(page: number): void {
    change({ page: page > 1 ? String(page) : undefined });
    window.scrollTo(0, 0);
  }
  return (
    <div className="row order-pager">
      <span className="soft" data-testid="range">
        {shown > 0 &&
          (total === undefined
            ? t("orderRange", range)
            : t("orderRangeOf", { ...range, total: counted(Math.max(total, range.last)) }))}
        {!sort && hasMore && ` ${t("orderBestMatches")}`}
      </span>
      <span className="row no-print">
        <Select
          aria-label={t("orderPageSize")}
          value={pageSize}
          popupMatchSelectWidth={false}
          options={PAGE_SIZES.map((count) => ({ value: count, label: t("orderPerPage", { count }) }))}
          onChange={(size) => change({ rows: String(size) })}
        />
        <Button disabled={page === 1} onClick={() => turnTo(page - 1)}>
          {t("previousPage")}
        </Button>
        <Button disabled={!sort || !hasMore} onClick={() => turnTo(page + 1)}>
          {t("nextPage")}
        </Button>
      </span>
    </div>
  );
}
