// The tabs and the search box above the table of work orders, and its folded filters. On paper they are one line of text.

import { Button, Input, Select } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import type { Http } from "tandem-client";

import type { Filters } from "../address";
import { DateRange } from "../date-range";
import { useNames } from "../names";
import { NARROWING, STATE_NAMES } from "./view";
import { STATES, TRAYS, useWords } from "./words";

interface Props {
  setup: Http.OrderSetup;
  tray: Http.Tray;
  filters: Filters;
  change: (changes: Filters) => void;
  children: ReactNode;
}

export function FilterBar({ setup, tray, filters, change, children }: Props): ReactNode {
  const { t, say } = useWords();
  const name = useNames();
  const { q = "", created, from = "", to = "" } = filters;
  const [typed, setTyped] = useState(q);
  useEffect(() => setTyped(q), [q]);
  const [isExpanded, setExpanded] = useState(false);

  const option = (value: string, label: string): { value: string; label: string } => ({ value, label });
  const selects = [
    { key: "type", label: t("orderType"), options: setup.types.map((type) => option(type.id, name.of(type))) },
    { key: "state", label: t("status"), options: STATE_NAMES.map((state) => option(state, say(STATES[state]))) },
    { key: "unit", label: t("orderUnit"), options: setup.units.map((unit) => option(unit.id, name.of(unit))) },
    {
      key: "major",
      label: t("orderPriority"),
      options: [option("true", t("orderMajor")), option("false", t("orderNormal"))],
    },
  ];
  const periods = [
    option("", t("orderCreatedAnyTime")),
    option("1", t("today")),
    ...["7", "30"].map((count) => option(count, t("lastDays", { count }))),
  ];
  function choose(key: string, value: string | undefined): void {
    change({
      [key]: value,
      // Only the list of all orders has closed ones.
      ...(key === "state" && value === "closed" && { tray: "all" }),
      ...(key === "created" && { from: undefined, to: undefined }),
    });
  }
  const printed = [...selects, { key: "created", label: t("orderCreated"), options: periods }].flatMap(
    ({ key, label, options }) => {
      const value = filters[key];
      const text = value === "dates" ? `${from} – ${to}` : (options.find((of) => of.value === value)?.label ?? value);
      return value ? [label + t("colon") + text] : [];
    },
  );
  return (
    <>
      <p className="only-print">
        {[say(TRAYS[tray]), q && t("search") + t("colon") + q, ...printed].filter(Boolean).join(" · ")}
      </p>
      <div className="order-bar no-print">
        {children}
        <Input.Search
          allowClear
          aria-label={t("orderSearchLabel")}
          placeholder={t("orderSearch")}
          value={typed}
          onChange={(event) => setTyped(event.target.value)}
          onSearch={(text) => change(text.trim() ? { q: text.trim(), tray: "all" } : { q: undefined })}
        />
        <Button
          className={printed.length > 0 ? "is-on" : ""}
          aria-expanded={isExpanded}
          onClick={() => setExpanded(!isExpanded)}
        >
          {t("orderFilters")} {printed.length > 0 && `(${printed.length})`}
        </Button>
        {NARROWING.some((key) => filters[key]) && (
          <Button type="link" onClick={() => change(Object.fromEntries(NARROWING.map((key) => [key, undefined])))}>
            {t("clearFilters")}
          </Button>
        )}
      </div>
      <div className="order-filters no-print" hidden={!isExpanded}>
        {selects.map(({ key, label, options }) => (
          <Select<string | null>
            key={key}
            allowClear
            aria-label={label}
            placeholder={label}
            value={filters[key] ?? null}
            options={options}
            showSearch={{ optionFilterProp: "label" }}
            popupMatchSelectWidth={false}
            onChange={(value) => choose(key, value ?? undefined)}
          />
        ))}
        <DateRange
          label={t("orderCreated")}
          value={created ?? ""}
          options={periods}
          onChange={(value) => choose("created", value)}
          custom={{ value: "dates", filters, onChange: change }}
        />
      </div>
    </>
  );
}
