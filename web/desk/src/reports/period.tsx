// A choice of a period: by its usual name, or from one day to another.

import { DatePicker, Select } from "antd";
import { useState } from "react";

import { useText } from "../context";
import type { Key } from "../text";
import { PERIODS, periodOf, type Period, type PeriodName } from "./figures";

const NAMES: Record<PeriodName, Key> = {
  today: "today", yesterday: "yesterday", thisWeek: "thisWeek", lastWeek: "lastWeek", thisMonth: "thisMonth", lastMonth: "lastMonth", thisYear: "thisYear",
};

interface Props {
  /** What it is at first; `always` stands for no limits. */
  first: PeriodName | "always";
  choose: (period: Period | undefined) => void;
}

export function PeriodChoice({ first, choose }: Props) {
  const { t } = useText();
  const [name, setName] = useState<PeriodName | "always" | "days">(first);
  function named(name: PeriodName | "always" | "days") {
    setName(name);
    if (name !== "days") choose(name === "always" ? undefined : periodOf(name));
  }
  return (
    <>
      <Select
        aria-label={t("period")} value={name} onChange={named} style={{ width: 150 }}
        options={[
          ...(first === "always" ? [{ value: first, label: t("always") }] : []),
          ...PERIODS.map((value) => ({ value, label: t(NAMES[value]) })), { value: "days" as const, label: t("chosenDays") },
        ]}
      />
      {name === "days" && (
        <DatePicker.RangePicker
          aria-label={t("chosenDays")} allowClear={false} autoFocus
          onChange={(days) => days?.[0] && days[1] && choose({ from: days[0].startOf("day").valueOf(), to: days[1].add(1, "day").startOf("day").valueOf() })}
        />
      )}
    </>
  );
}
