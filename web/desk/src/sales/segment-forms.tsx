// The forms for a custom segment, and for the thresholds of the scores.

import { Button, Input, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Hint } from "../parts";
import { useCatalogue, useSend } from "./api";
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

interface SegmentProps {
  segment: Http.SegmentSize | undefined;
  all: Http.SegmentSize[];
  close: () => void;
}

export function SegmentForm({ segment, all, close }: SegmentProps): ReactElement {
  const { t } = useText();
  const send = useSend();
  const products = useCatalogue().answer?.products ?? [];
  const [typedId, setId] = useState(segment?.id ?? unusedId("segment", all));
  const [rule, setRule] = useState<Http.SegmentRule>(segment?.rule ?? { name: "" });
  const [isDeleting, setDeleting] = useState(false);
  const categories = [...new Set(products.flatMap(({ category }) => category ?? []))];

  function range([key, label]: (typeof RANGES)[number]): ReactElement {
    const [low = 1, high = 5] = rule[key] ?? [];
    const set = (low: number, high: number): void => setRule({ ...rule, [key]: [low, high] });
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
        save={() => send("DELETE", `segments/${segment.id}`)}
        close={close}
      >
        {t("salesDeleteAsk", { name: segment.rule?.name ?? segment.id })}
      </SaveDialog>
    );
  const save = async (): Promise<void> => send("PUT", `segments/${segment?.id ?? checkedId(t, typedId, all)}`, rule);
  return (
    <SaveDialog title={t(segment ? "salesEditSegment" : "salesAddSegment")} save={save} close={close}>
      <Field label={t("salesName")}>
        <Input value={rule.name} onChange={({ target }) => setRule({ ...rule, name: target.value })} />
      </Field>
      {RANGES.map(range)}
      <Field label={t("salesBoughtProduct")}>
        <Select<string | null>
          allowClear
          showSearch
          optionFilterProp="label"
          options={products.map(({ id, name }) => ({ value: id, label: name }))}
          value={rule.product ?? null}
          onChange={(product) => setRule({ ...rule, product: product ?? null })}
        />
      </Field>
      <Field label={t("salesBoughtCategory")}>
        <Select<string | null>
          allowClear
          showSearch
          options={categories.map((value) => ({ value }))}
          value={rule.category ?? null}
          onChange={(category) => setRule({ ...rule, category: category ?? null })}
        />
      </Field>
      <Field label={t("salesId")}>
        <Input disabled={Boolean(segment)} value={typedId} onChange={({ target }) => setId(target.value)} />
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

export function ThresholdsForm({
  thresholds,
  close,
}: {
  thresholds: Http.ValueThresholds;
  close: () => void;
}): ReactElement {
  const { t } = useText();
  const send = useSend();
  const [typed, setTyped] = useState({
    recency_days: thresholds.recency_days.map(String),
    frequency: thresholds.frequency.map(String),
    money: thresholds.money.map(typedMoney),
  });
  const scores = [2, 3, 4, 5].map((score) => t("salesScore", { score }));

  function whole(text: string): number {
    if (!/^\d{1,4}$/.test(text.trim())) throw new Error(t("salesWholeInvalid"));
    return Number(text);
  }
  const save = async (): Promise<void> =>
    send("PUT", "thresholds", {
      recency_days: typed.recency_days.map(whole),
      frequency: typed.frequency.map(whole),
      money: typed.money.map((text) => amountOf(t, text)),
    });

  function row([key, label]: (typeof THRESHOLDS)[number]): ReactElement {
    const set = (place: number, text: string): void =>
      setTyped({ ...typed, [key]: typed[key].map((old, at) => (at === place ? text : old)) });
    return (
      <tr key={key}>
        <th scope="row">{t(label)}</th>
        {scores.map((score, place) => (
          <td key={score}>
            <Input
              aria-label={`${t(label)}, ${score}`}
              inputMode="decimal"
              value={typed[key][place]}
              onChange={({ target }) => set(place, target.value)}
            />
          </td>
        ))}
      </tr>
    );
  }

  return (
    <SaveDialog title={t("salesThresholds")} width={720} save={save} close={close}>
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
