// Chooses a period by its name or by its first and last day, and keeps it in the page's address.

import { Input, Select } from "antd";
import type { ReactNode } from "react";

import { useFilters } from "../address";
import { useText } from "../context";
import { Mark } from "../parts";
import { PERIODS, type PeriodName, periodOf } from "./figures";
import { daysIn, filtersOfDays, type PeriodChoiceName, periodIn, periodNameIn } from "./period-address";

const LIMITS = { from: "periodFrom", to: "periodTo" } as const;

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
      <Select<PeriodChoiceName>
        aria-label={t("period")}
        value={name}
        onChange={choose}
        style={{ width: 150 }}
        options={[...names.map((value) => ({ value, label: t(value) })), { value: "days", label: t("chosenDays") }]}
      />
      {name === "days" &&
        (["from", "to"] as const).map((limit) => (
          <Input
            key={limit}
            type="date"
            max="2999-12-31"
            aria-label={t(LIMITS[limit])}
            style={{ width: 150 }}
            value={filters[limit] ?? ""}
            onChange={(event) => setFilters({ [limit]: event.target.value }, { replace: true })}
          />
        ))}
      {name === "days" && !daysIn(filters) && (
        <span role="alert">
          <Mark tone="held">{t("periodInvalid", { period: t(fallback) })}</Mark>
        </span>
      )}
    </>
  );
}
