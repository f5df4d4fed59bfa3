// The forms for a custom segment, and for the thresholds of the scores.

import { Button, Input, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import { Hint } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { typedMoney } from "./money";
import { amountOf, checkedId, Field, SaveDialog, unusedId } from "./parts";

const SCORES = [1, 2, 3, 4, 5].map((value) => ({ value, label: value }));

const RANGES = [
  ["recency", "salesRecency"],
  ["frequency", "salesFrequency"],
  ["money", "salesMoney"],
] as const;

const THRESHOLDS = [
  ["recency_days", "salesDaysAtMost"],
  ["frequency", "salesOrdersAtLeast"],
  ["money", "salesMoneyAtLeast"],
] as const;

type Threshold = keyof Http.ValueThresholds;

interface SegmentProps {
  segment: Http.SegmentSize | undefined;
  all: Http.SegmentSize[];
  close: () => void;
}

export function SegmentForm({ segment, all, close }: SegmentProps): ReactElement {
  const { t } = useText();
  const products = useRead("GET /sales/products", {}).answer?.products ?? [];
  const [offered] = useState(unusedId("segment", all));
  const saved: Http.SegmentRule & { id: string } = { id: segment?.id ?? offered, name: "", ...segment?.rule };
  const form = useForm({ name: `segment.${segment?.id ?? ""}`, saved });
  const { id, ...rule } = form.value;
  const [isDeleting, setDeleting] = useState(false);
  const categories = [...new Set(products.flatMap(({ category }) => category ?? []))];

  function range([key, label]: (typeof RANGES)[number]): ReactElement {
    const [low = 1, high = 5] = rule[key] ?? [];
    const set = (low: number, high: number): void => form.change({ [key]: [low, high] });
    return (
      <div key={key} className="sales-line">
        <span>{t(label)}</span>
        <Select
          aria-label={t("salesScoreFrom", { score: t(label) })}
          options={SCORES}
          value={low}
          onChange={(low) => set(low, Math.max(low, high))}
        />
        –
        <Select
          aria-label={t("salesScoreTo", { score: t(label) })}
          options={SCORES}
          value={high}
          onChange={(high) => set(Math.min(low, high), high)}
        />
      </div>
    );
  }

  if (segment && isDeleting)
    return (
      <SaveDialog
        title={t("salesDeleteSegment")}
        buttons={[t("salesDeleteSegment"), t("cancel")]}
        isDangerous
        form={form}
        save={(call) => call("DELETE /sales/segments/{id}", { path: { id } })}
        close={close}
      >
        {t("salesDeleteAsk", { name: saved.name })}
      </SaveDialog>
    );
  const save = (call: Call): Promise<unknown> =>
    call("PUT /sales/segments/{id}", { path: { id: segment?.id ?? checkedId(t, id, all) }, json: rule });
  return (
    <SaveDialog
      title={t(segment ? "salesEditSegment" : "salesAddSegment")}
      form={form}
      reads="GET /sales/segments"
      save={save}
      close={close}
    >
      <Field label={t("salesName")}>
        <Input value={rule.name} onChange={({ target }) => form.change({ name: target.value })} />
      </Field>
      {RANGES.map(range)}
      <Field label={t("salesBoughtProduct")}>
        <Select<string | null>
          allowClear
          showSearch
          optionFilterProp="label"
          options={products.map(({ id, name }) => ({ value: id, label: name }))}
          value={rule.product ?? null}
          onChange={(product) => form.change({ product: product ?? null })}
        />
      </Field>
      <Field label={t("salesBoughtCategory")}>
        <Select<string | null>
          allowClear
          showSearch
          options={categories.map((value) => ({ value }))}
          value={rule.category ?? null}
          onChange={(category) => form.change({ category: category ?? null })}
        />
      </Field>
      <Field label={t("salesId")}>
        <Input disabled={Boolean(segment)} value={id} onChange={({ target }) => form.change({ id: target.value })} />
      </Field>
      {segment && (
        <div>
          <Button danger onClick={() => setDeleting(true)}>
            {t("salesDeleteSegment")}
          </Button>
        </div>
      )}
    </SaveDialog>
  );
}

export function ThresholdsForm({ of, close }: { of: Http.ValueThresholds; close: () => void }): ReactElement {
  const { t } = useText();
  // By place, since a list would be merged by its values.
  const texts = (key: Threshold, write: (value: number) => string): [string, string][] =>
    of[key].map((value, place) => [`${key} ${place}`, write(value)]);
  const saved = [...texts("recency_days", String), ...texts("frequency", String), ...texts("money", typedMoney)];
  const form = useForm({ name: "sales-thresholds", saved: Object.fromEntries(saved) });
  const scores = [2, 3, 4, 5].map((score) => t("salesScore", { score }));

  function read(key: Threshold, place: number): number {
    const text = form.value[`${key} ${place}`] ?? "";
    if (key === "money") return amountOf(t, text);
    if (!/^\d{1,4}$/.test(text.trim())) throw new Error(t("salesWholeInvalid"));
    return Number(text);
  }

  function save(call: Call): Promise<unknown> {
    const rows = THRESHOLDS.map(([key]) => [key, scores.map((_, place) => read(key, place))]);
    return call("PUT /sales/thresholds", { json: Object.fromEntries(rows) });
  }

  function row([key, label]: (typeof THRESHOLDS)[number]): ReactElement {
    return (
      <tr key={key}>
        <th scope="row">{t(label)}</th>
        {scores.map((score, place) => (
          <td key={score}>
            <Input
              aria-label={`${t(label)}, ${score}`}
              inputMode="decimal"
              value={form.value[`${key} ${place}`]}
              onChange={({ target }) => form.change({ [`${key} ${place}`]: target.value })}
            />
          </td>
        ))}
      </tr>
    );
  }

  return (
    <SaveDialog
      title={t("salesThresholds")}
      width={720}
      form={form}
      reads="GET /sales/segments"
      save={save}
      close={close}
    >
      <Hint>{t("salesThresholdsHint")}</Hint>
      <div className="wide">
        <table className="list sales-table sales-thresholds">
          <thead>
            <tr>
              <td />
              {scores.map((score) => (
                <th key={score}>{score}</th>
              ))}
            </tr>
          </thead>
          <tbody>{THRESHOLDS.map(row)}</tbody>
        </table>
      </div>
    </SaveDialog>
  );
}
