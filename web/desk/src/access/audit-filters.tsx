// The filters of the audit log, which are kept in the page's address.

import { Checkbox, Input, Select } from "antd";
import type { ReactElement } from "react";

import { type Filters, useFilters } from "../address";
import type { Choice } from "../admin/entries";
import { useText } from "../context";
import { useRead } from "../read";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import type { Takes } from "../routes";
import type { Key } from "../text";
import { ACTIONS, AREAS, nameOf } from "./names";
import { usePeople } from "./people";

/** Days are those of the browser's time zone, and both are included. */
export function queryOf(filters: Filters): NonNullable<Takes<"GET /audit-log">["query"]> {
  const { person, key, area, action, refused, q } = filters;
  const period = periodIn(filters, "always");
  const given = Object.entries({ ...period, person, key, area, action, refused, q }).filter(([, value]) => value);
  return Object.fromEntries(given);
}

export function AuditFilters(): ReactElement {
  const { t, language } = useText();
  const [filters, change] = useFilters();
  const people = usePeople();
  const { q = "", refused } = filters;
  const keys = useRead("GET /api-keys", {}).answer?.items.map(({ name }) => ({ value: name, label: name }));
  const options = (names: typeof AREAS): Choice[] =>
    names.map(([value]) => ({ value, label: nameOf(names, value, language) }));
  const choice = (name: string, label: Key, options: Choice[]): ReactElement => (
    <Select<string | null>
      allowClear
      showSearch={{ optionFilterProp: "label" }}
      style={{ width: 130 }}
      aria-label={t(label)}
      placeholder={t(label)}
      options={options}
      value={filters[name] ?? null}
      onChange={(value) => change({ [name]: value ?? "" })}
    />
  );
  return (
    <div className="row">
      <Input.Search
        key={q}
        allowClear
        style={{ width: 260 }}
        aria-label={t("auditSearch")}
        placeholder={t("auditSearch")}
        defaultValue={q}
        onSearch={(text) => change({ q: text.trim() })}
      />
      {choice("person", "auditPerson", people)}
      {choice("key", "apiKey", keys ?? [])}
      {choice("area", "auditArea", options(AREAS))}
      {choice("action", "action", options(ACTIONS))}
      <PeriodFilter fallback="always" />
      <Checkbox checked={!!refused} onChange={({ target }) => change({ refused: target.checked ? "true" : "" })}>
        {t("auditOnlyRefused")}
      </Checkbox>
    </div>
  );
}
