// Labelled inputs, and rows of them that are added and removed.

import { Button, Input, InputNumber, Select } from "antd";
import { type ReactElement, type ReactNode, useId } from "react";

import { useText } from "../context";
import type { Key } from "../text";

export interface Option {
  value: string;
  label: string;
}

export const plain = (values: string[]): Option[] => values.map((value) => ({ value, label: value }));

interface Labelled {
  label: Key;
  help?: Key;
}

interface Props<T> extends Labelled {
  value: T | null | undefined;
  change: (value: T) => void;
}

function Field({ label, help, input }: Labelled & { input: (id: string) => ReactNode }): ReactElement {
  const { t } = useText();
  const id = useId();
  return (
    <div className="source-field">
      <label htmlFor={id}>{t(label)}</label>
      {input(id)}
      {help && <div className="soft small">{t(help)}</div>}
    </div>
  );
}

export function TextField({ value, change, ...others }: Props<string>): ReactElement {
  return (
    <Field
      {...others}
      input={(id) => (
        <Input id={id} autoComplete="off" value={value ?? ""} onChange={(event) => change(event.target.value)} />
      )}
    />
  );
}

export function NumberField({ value, change, ...others }: Props<number>): ReactElement {
  return (
    <Field
      {...others}
      input={(id) => (
        <InputNumber id={id} min={0} precision={0} value={value ?? null} onChange={(typed) => change(typed ?? 0)} />
      )}
    />
  );
}

type ChoiceProps<T> = Props<T> & { options: Option[]; isOptional?: boolean };

/** An optional choice is cleared to the empty text. */
export function Choice({ value, change, options, isOptional = false, ...others }: ChoiceProps<string>): ReactElement {
  return (
    <Field
      {...others}
      input={(id) => (
        <Select
          id={id}
          showSearch={{ optionFilterProp: "label" }}
          allowClear={isOptional}
          options={options}
          value={value || null}
          onChange={(chosen) => change(chosen ?? "")}
        />
      )}
    />
  );
}

export function Choices({ value, change, options, ...others }: ChoiceProps<string[]>): ReactElement {
  return (
    <Field
      {...others}
      input={(id) => (
        <Select
          id={id}
          mode="multiple"
          showSearch={{ optionFilterProp: "label" }}
          options={options}
          value={value ?? []}
          onChange={change}
        />
      )}
    />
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
    <fieldset className="source-rows source-wide">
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
