// The filters of lists about staff, which are kept in the page's address.

import { Input, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { type Filters, useFilters } from "../address";
import { useText } from "../context";
import type { Option } from "../inbox/settings/fields";

export function namedIn({ q = "" }: Filters, people: Http.StaffMember[] = []): Http.StaffMember[] {
  return people.filter(({ name }) => name.toLowerCase().includes(q.trim().toLowerCase()));
}

/** The browser's own search cannot find people in rows that are not drawn. */
export function NameFilter(): ReactElement {
  const { t } = useText();
  const [{ q = "" }, setFilters] = useFilters();
  return (
    <Input
      allowClear
      className="staff-choice"
      aria-label={t("findPerson")}
      placeholder={t("findPerson")}
      value={q}
      onChange={(event) => setFilters({ q: event.target.value }, { replace: true })}
    />
  );
}

export function ChoiceFilter({
  name,
  options,
}: {
  name: "state" | "agent" | "queue" | "team";
  options: Option[];
}): ReactElement {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  return (
    <Select
      allowClear
      className="staff-choice"
      aria-label={t(name)}
      placeholder={t(name)}
      showSearch={{ optionFilterProp: "label" }}
      value={filters[name] ?? null}
      options={options}
      onChange={(value?: string | null) => setFilters({ [name]: value ?? "" })}
    />
  );
}
