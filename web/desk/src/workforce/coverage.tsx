// Planned people against needed agents in each half hour of a week, with the gaps.

import { type ReactElement, useMemo } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Mark, Sheet } from "../parts";
import { Chart, type Series } from "../reports/chart";
import type { Period } from "../reports/figures";
import { dayName, timeOf } from "./week";

const SLOT_MS = 1_800_000;

export function Coverage({ slots, from, to }: Period & { slots: Http.ShiftCoverage[] }): ReactElement {
  const { t, language } = useText();
  const { places, series } = useMemo(() => {
    const known = new Map(slots.map((slot) => [slot.from, slot]));
    const times = Array.from({ length: Math.ceil((to - from) / SLOT_MS) }, (_, slot) => from + slot * SLOT_MS);
    const all = times.map((at) => known.get(at) ?? { planned: 0, needed: 0 });
    const series: Series[] = [
      { name: t("shiftPlanned"), tone: "accent", stacks: true, values: all.map(({ planned }) => planned) },
      {
        name: t("shiftGap"),
        tone: "talks",
        stacks: true,
        values: all.map(({ planned, needed }) => Math.max(0, needed - planned)),
      },
      { name: t("shiftNeeded"), tone: "ink", line: "whole", values: all.map(({ needed }) => needed) },
    ];
    return { series, places: times.map((at) => `${dayName(at, language)} ${timeOf(at)}`) };
  }, [slots, from, to, t, language]);
  const gaps = slots.filter(({ planned, needed }) => planned < needed).length;
  const verdict = slots.some(({ needed }) => needed > 0) ? (
    <Mark tone={gaps > 0 ? "talks" : "free"}>{gaps > 0 ? t("shiftGaps", { count: gaps }) : t("shiftNoGaps")}</Mark>
  ) : (
    <span className="soft">{t("shiftNoForecast")}</span>
  );
  return (
    <Sheet title={t("shiftCoverage")} extra={verdict} data-testid="coverage">
      {slots.length > 0 && (
        <Chart counts label={t("shiftCoverage")} places={places} series={series} height={200} written={String} />
      )}
      <div className="soft small">{t("shiftCoverageHint")}</div>
    </Sheet>
  );
}
