// Labelled inputs, and rows of them that are added and removed.

import { Button, Input, InputNumber, Select } from "antd";
import type { ReactElement, ReactNode } from "react";

import { Labelled } from "../campaigns/parts";
import { useText } from "../context";
import type { Key } from "../text";

export interface Option {
  value: string;
  label: string;
}

export const plain = (values: string[]): Option[] => values.map((value) => ({ value, label: value }));

interface Labels {
  label: Key;
  help?: Key;
}

interface Props<T> extends Labels {
  value: T | null | undefined;
  change: (value: T) => void;
}

function Field({ label, help, children }: Labels & { children: ReactElement<{ id?: string }> }): ReactElement {
  const { t } = useText();
  return (
    <Labelled label={t(label)} help={help && t(help)}>
      {children}
    </Labelled>
  );
}

export function TextField({ value, change, ...others }: Props<string>): ReactElement {
  return (
    <Field {...others}>
      <Input autoComplete="off" value={value ?? ""} onChange={(event) => change(event.target.value)} />
    </Field>
  );
}

export function NumberField({ value, change, ...others }: Props<number>): ReactElement {
  return (
    <Field {...others}>
      <InputNumber min={0} precision={0} value={value ?? null} onChange={(typed) => change(typed ?? 0)} />
    </Field>
  );
}

type ChoiceProps<T> = Props<T> & { options: Option[]; isOptional?: boolean };

const BY_LABEL = { optionFilterProp: "label" };

/** An optional choice is cleared to the empty text. */
export function Choice({ value, change, options, isOptional = false, ...others }: ChoiceProps<string>): ReactElement {
  const choose = (chosen: string | undefined): void => change(chosen ?? "");
  return (
    <Field {...others}>
      <Select showSearch={BY_LABEL} allowClear={isOptional} options={options} value={value || null} onChange={choose} />
    </Field>
  );
}

export function Choices({ value, change, options, ...others }: ChoiceProps<string[]>): ReactElement {
  return (
    <Field {...others}>
      <Select mode="multiple" showSearch={BY_LABEL} options={options} value={value ?? []} onChange={change} />
    </Field>
  );
}

interface RowsProps<T> extends Props<T[]> {
  add: Key;
  blank: T;
  row: (value: T, change: (value: T) => void) => ReactNode;
}

export function Rows<T>({ label, help, value, change, add, blank, row }: RowsProps<T>): ReactElement {
  const { t } = useText();
  const rows = value ?? [];
  return (
    <fieldset className="source-rows plan-long">
      <legend>{t(label)}</legend>
      {help && <div className="soft small">{t(help)}</div>}
      {[...rows.entries()].map(([place, one]) => (
        <div key={place} className="source-row">
          {row(one, (next) => change(rows.with(place, next)))}
          <Button aria-label={`${t("remove")} ${place + 1}`} onClick={() => change(rows.toSpliced(place, 1))}>
            {t("remove")}
          </Button>
        </div>
      ))}
      <div>
        <Button onClick={() => change([...rows, blank])}>{t(add)}</Button>
      </div>
    </fieldset>
  );
}
