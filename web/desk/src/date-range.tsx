// Chooses a range of time: one of a list, or a first and a last day.

import { Input, Select } from "antd";
import { type ReactNode, useEffect, useState } from "react";

import type { Filters } from "./address";
import { useText } from "./context";
import { Icon } from "./frame/icons";

interface Props<Value> {
  label?: string;
  value: Value;
  options: { value: Value; label: string }[];
  onChange: (value: Value) => void;
  /** Offers "Custom range" under this value. Its days are `from` and `to` of the filters. */
  custom?: { value: Value; filters: Filters; onChange: (changes: Filters) => void };
}

export function DateRange<Value extends string | number>({
  label,
  value,
  options,
  onChange,
  custom,
}: Props<Value>): ReactNode {
  const { t } = useText();
  return (
    <div className="row date-range">
      <Select<Value>
        aria-label={label ?? t("period")}
        prefix={<Icon name="shifts" size={16} />}
        popupMatchSelectWidth={false}
        listHeight={320}
        value={value}
        options={custom ? [...options, { value: custom.value, label: t("chosenDays") }] : options}
        onChange={(chosen) => onChange(chosen)}
      />
      {custom && custom.value === value && (
        <>
          <Day
            label={t("periodFrom")}
            value={custom.filters["from"] ?? ""}
            onChange={(from) => custom.onChange({ from })}
          />
          <Day label={t("periodTo")} value={custom.filters["to"] ?? ""} onChange={(to) => custom.onChange({ to })} />
        </>
      )}
    </div>
  );
}

/** A year that is typed passes through 0002, 0020 and 0202, which are not reported. */
function Day({ label, value, onChange }: { label: string; value: string; onChange: (day: string) => void }): ReactNode {
  const [typed, setTyped] = useState(value);
  useEffect(() => setTyped(value), [value]);
  return (
    <Input
      type="date"
      max="2999-12-31"
      aria-label={label}
      title={label}
      value={typed}
      onChange={({ target }) => {
        setTyped(target.value);
        if (!target.value.startsWith("0")) onChange(target.value);
      }}
    />
  );
}
