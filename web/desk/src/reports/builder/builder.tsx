// Builds a report from measures, dimensions and filters. The page's address holds it, so that it can be linked to.

import { Button, Select, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../../address";
import { useText } from "../../context";
import { asValues, Field, ManyOf, OneOf } from "../../inbox/settings/fields";
import { Wrong } from "../../orders/parts";
import { Sheet } from "../../parts";
import { useRead } from "../../read";
import { GRAIN_NAMES, GRAINS, type Grain } from "../figures";
import { periodIn, periodNameIn } from "../period-address";
import { PeriodFilter } from "../period-filter";
import { type Definition, definitionIn, MEASURES, useReportNames } from "./api";
import { periodNameOf, SaveReport } from "./save";
import { Formulas, ReportView } from "./view";

const FIRST: Definition = { measures: ["contacts", "handled"], dimensions: ["channel"] };

export function Builder(): ReactElement {
  const { t } = useText();
  const names = useReportNames();
  const [address, setAddress] = useFilters();
  const [isSaving, setSaving] = useState(false);
  const list = useRead("GET /reports/saved", address["saved"] ? {} : undefined);
  const stored = list.answer?.find(({ id }) => String(id) === address["saved"]);
  if (address["saved"] && !list.answer) return list.error ? <Wrong error={list.error} /> : <Spin />;

  const report = definitionIn(address["report"]) ?? (stored?.saved.report as Definition | undefined) ?? FIRST;
  const { measures, dimensions = [], filters = {} } = report;
  const fallback = stored ? periodNameOf(stored.saved.period) : "thisWeek";
  const edit = (changes: Partial<Definition>): void =>
    setAddress({ report: JSON.stringify({ ...report, ...changes }) });
  const asDimension = (typed: string): string =>
    typed.startsWith("field:") || names.dimensions.some(({ value }) => value === typed) ? typed : `field:${typed}`;
  const dimensionOptions = [
    ...new Set([...names.dimensions.map(({ value }) => value), ...dimensions, ...Object.keys(filters)]),
  ].map((value) => ({ value, label: names.dimension(value) }));
  const save = (
    <Button type="primary" disabled={measures.length === 0} onClick={() => setSaving(true)}>
      {t("rbSave")}
    </Button>
  );
  return (
    <div className="stack">
      <Sheet data-testid="builder">
        <div className="staff-form">
          <div className="row">
            <PeriodFilter fallback={fallback} />
          </div>
          <ManyOf
            label={t("rbMeasures")}
            value={measures}
            options={Object.entries(MEASURES).map(([value, { title }]) => ({ value, label: t(title) }))}
            change={(chosen) => edit({ measures: chosen as Http.ReportMeasure[] })}
          />
          <div className="order-fields">
            <ManyOf
              label={t("rbDimensions")}
              hint={t("rbDimensionsHint")}
              value={dimensions}
              options={dimensionOptions}
              change={(chosen) => edit({ dimensions: [...new Set(chosen.map(asDimension))] })}
            />
            <OneOf
              label={t("grain")}
              none={t("rbWholePeriod")}
              value={report.grain ?? null}
              options={GRAINS.map((value) => ({ value, label: t(GRAIN_NAMES[value]) }))}
              change={(grain) => edit({ grain: grain as Grain | null })}
            />
            <OneOf
              label={t("compareWith")}
              none={t("compareNone")}
              value={report.compare ?? null}
              options={[
                { value: "before", label: t("compareBefore") },
                { value: "year", label: t("compareYear") },
              ]}
              change={(compare) => edit({ compare: compare as Http.ReportComparison | null })}
            />
            <ManyOf
              label={t("rbFilters")}
              hint={t("rbDimensionsHint")}
              value={Object.keys(filters)}
              options={dimensionOptions}
              change={(chosen) =>
                edit({
                  filters: Object.fromEntries(chosen.map(asDimension).map((name) => [name, filters[name] ?? []])),
                })
              }
            />
            {Object.entries(filters).map(([name, values]) => (
              <Field key={name} label={t("rbOnly", { name: names.dimension(name) })}>
                {(id) => (
                  <Select
                    id={id}
                    mode="tags"
                    showSearch={{ optionFilterProp: "label" }}
                    value={values}
                    options={names.values(name)}
                    onChange={(chosen: string[]) =>
                      edit({ filters: { ...filters, [name]: asValues(chosen, names.values(name)) } })
                    }
                  />
                )}
              </Field>
            ))}
          </div>
        </div>
      </Sheet>
      {address["saved"] && !stored && <Wrong error={t("rbGone")} />}
      <ReportView
        title={stored?.saved.name ?? t("rbNew")}
        report={report}
        period={periodIn(address, fallback)}
        actions={save}
      />
      <Formulas />
      {isSaving && (
        <SaveReport
          report={report}
          period={periodNameIn(address, fallback)}
          stored={stored}
          mailboxes={names.mailboxes}
          close={() => setSaving(false)}
          saved={(id) => setAddress({ saved: String(id) })}
        />
      )}
    </div>
  );
}
