// Chooses a period by its name or by its first and last day, and keeps it in the page's address.

import type { ReactNode } from "react";

import { useFilters } from "../address";
import { useText } from "../context";
import { DateRange } from "../date-range";
import { Mark } from "../parts";
import { PERIODS, type PeriodName, periodOf } from "./figures";
import { daysIn, filtersOfDays, type PeriodChoiceName, periodIn, periodNameIn } from "./period-address";

/** `fallback` applies while the address names no period. Only `always` offers "Any time". */
export function PeriodFilter({ fallback }: { fallback: PeriodName | "always" }): ReactNode {
  const { t } = useText();
  const [filters, setFilters] = useFilters();
  const name = periodNameIn(filters, fallback);

  function choose(chosen: PeriodChoiceName): void {
    if (chosen === "days") setFilters(filtersOfDays(periodIn(filters, fallback) ?? periodOf("today")));
    else setFilters({ period: chosen === fallback ? "" : chosen, from: "", to: "" });
  }
  const names = fallback === "always" ? (["always", ...PERIODS] as const) : PERIODS;
  return (
    <>
      <DateRange<PeriodChoiceName>
        value={name}
        options={names.map((value) => ({ value, label: t(value) }))}
        onChange={choose}
        custom={{ value: "days", filters, onChange: (days) => setFilters(days, { replace: true }) }}
      />
      {name === "days" && !daysIn(filters) && (
        <span role="alert">
          <Mark tone="held">{t("periodInvalid", { period: t(fallback) })}</Mark>
        </span>
      )}
    </>
  );
}
