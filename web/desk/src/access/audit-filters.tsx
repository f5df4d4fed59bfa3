// The filters of the audit log, which are kept in the page's address.

import { Checkbox, Input, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { type Filters, useFilters } from "../address";
import { useText } from "../context";
import { useGet } from "../query";
import type { Page } from "../records";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import type { Key } from "../text";
import { ACTIONS, AREAS, nameOf } from "./names";
import { KEYS } from "./new-key";
import type { People } from "./people";

/** Days are those of the browser's time zone, and both are included. */
export function queryOf(filters: Filters): string {
  const { person, key, area, action, refused, q } = filters;
  const period = periodIn(filters, "always");
  const given = Object.entries({ ...period, person, key, area, action, refused, q }).filter(([, value]) => value);
  return new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
}

export function AuditFilters({ people }: { people: People }): ReactElement {
  const { t, language } = useText();
  const [filters, change] = useFilters();
  const { q = "", refused } = filters;
  const keys = useGet<Page<Http.ApiKeyView>>(KEYS).answer?.items.map(({ name }) => ({ value: name, label: name }));
  const options = (names: typeof AREAS): People["options"] =>
    names.map(([value]) => ({ value, label: nameOf(names, value, language) }));
  const choice = (name: string, label: Key, options: People["options"]): ReactElement => (
    <Select<string | null>
      allowClear
      showSearch={{ optionFilterProp: "label" }}
      style={{ width: 170 }}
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
        style={{ width: 250 }}
        aria-label={t("auditSearch")}
        placeholder={t("auditSearch")}
        defaultValue={q}
        onSearch={(text) => change({ q: text.trim() })}
      />
      {choice("person", "auditPerson", people.options)}
      {choice("key", "apiKey", keys ?? [])}
      {choice("area", "auditArea", options(AREAS))}
      {choice("action", "auditAction", options(ACTIONS))}
      <PeriodFilter fallback="always" />
      <Checkbox checked={!!refused} onChange={({ target }) => change({ refused: target.checked ? "true" : "" })}>
        {t("auditOnlyRefused")}
      </Checkbox>
    </div>
  );
}
