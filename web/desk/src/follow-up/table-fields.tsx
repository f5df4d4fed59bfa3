// The choice of a table in another database, of its columns and conditions, and of what is written back.

import { Alert, Input, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { useText } from "../context";
import { useRead } from "../read";
import type { Key } from "../text";
import type { From } from "./api";
import { Choice, Choices, type Option, plain, Rows, TextField } from "./inputs";
import type { OriginProps } from "./record-fields";

const COMPARISONS: Record<Http.ColumnComparison, Key> = {
  equal: "sourceEqual",
  "not-equal": "sourceNotEqual",
  less: "sourceLess",
  "at-most": "sourceAtMost",
  greater: "sourceGreater",
  "at-least": "sourceAtLeast",
  empty: "sourceEmpty",
  "not-empty": "sourceNotEmpty",
  "days-ago": "sourceDaysAgo",
};

const WRITTEN: Record<Http.WrittenValue, Key> = {
  state: "sourceWriteState",
  outcome: "sourceWriteOutcome",
  "called-at": "sourceWriteTime",
  attempts: "attempts",
  result: "sourceWriteResult",
  amount: "amount",
  note: "sourceWriteNote",
  agent: "agent",
  "needs-person": "sourceWritePerson",
  answer: "sourceWriteAnswer",
};

const SINGLE = [
  ["name_column", "sourceNameColumn", {}],
  ["time_zone_column", "sourceZoneColumn", {}],
  ["consent_column", "sourceConsentColumn", {}],
  ["repeat_column", "sourceRepeatColumn", { help: "sourceRepeatHelp" }],
] as const;

/** Nothing of one table's columns is kept for another. */
export const NO_TABLE: Omit<From<"database">, "kind" | "database"> = {
  table: "",
  key_column: "",
  phone_columns: [],
  name_column: null,
  time_zone_column: null,
  consent_column: null,
  repeat_column: null,
  field_columns: [],
  conditions: [],
  write_back: [],
};

type Props = OriginProps<From<"database">>;

export function TableFields(props: Props): ReactElement {
  const { from, change, choices } = props;
  const { t } = useText();
  const input = from.database ? { path: { database: from.database } } : undefined;
  const { answer, error } = useRead("GET /follow-up/databases/{database}/tables", input);
  const tables = answer?.tables ?? [];
  const place = tables.findIndex(({ schema, name }) => schema === from.schema && name === from.table);
  const columns = tables[place]?.columns;
  function chooseTable(chosen: string): void {
    const table = tables[Number(chosen)];
    if (!table) return;
    const named = (pattern: RegExp): string[] => table.columns.map(({ name }) => name).filter((of) => pattern.test(of));
    change({
      ...NO_TABLE,
      schema: table.schema,
      table: table.name,
      key_column: named(/^id$/i)[0] ?? "",
      phone_columns: named(/phone|mobile|电话|手机/i).slice(0, 1),
      name_column: named(/^(name|姓名)$/i)[0] ?? null,
    });
  }
  if (choices.databases.length === 0) {
    return <Alert className="plan-long" type="info" showIcon title={t("sourceNoDatabases")} />;
  }
  return (
    <>
      <Choice
        label="sourceDatabaseName"
        options={plain(choices.databases)}
        value={from.database}
        change={(database) => change({ ...NO_TABLE, database })}
      />
      <Choice
        label="sourceTable"
        options={tables.map(({ schema, name }, at) => ({ value: String(at), label: `${schema}.${name}` }))}
        value={columns && String(place)}
        change={chooseTable}
      />
      {error && <Alert className="plan-long" type="error" showIcon title={error} />}
      {columns && <Columns {...props} options={plain(columns.map(({ name }) => name))} />}
      {columns && (
        <WriteBack {...props} options={plain(columns.filter((of) => of.is_writable).map(({ name }) => name))} />
      )}
    </>
  );
}

interface CellProps<T> {
  label: Key;
  options: Option[];
  value: T | null | undefined;
  change: (value: T) => void;
}

function Cell<T extends string>({ label, options, value, change }: CellProps<T>): ReactElement {
  const { t } = useText();
  return (
    <Select<T>
      aria-label={t(label)}
      placeholder={t(label)}
      showSearch={{ optionFilterProp: "label" }}
      options={options}
      value={value || null}
      onChange={change}
    />
  );
}

function useOptions(labels: Record<string, Key>): Option[] {
  const { t } = useText();
  return Object.entries(labels).map(([value, label]) => ({ value, label: t(label) }));
}

function Columns({ from, change, options }: Props & { options: Option[] }): ReactElement {
  const { t } = useText();
  const comparisons = useOptions(COMPARISONS);
  return (
    <>
      <Choice
        label="sourceKeyColumn"
        help="sourceKeyHelp"
        options={options}
        value={from.key_column}
        change={(key_column) => change({ key_column })}
      />
      <Choices
        label="sourcePhoneColumns"
        options={options}
        value={from.phone_columns}
        change={(phone_columns) => change({ phone_columns })}
      />
      <TextField
        label="countryCode"
        help="sourceCountryCodeHelp"
        value={from.country_code}
        change={(country_code) => change({ country_code })}
      />
      <Choices
        label="sourceFieldColumns"
        help="sourceFieldsHelp"
        options={options}
        value={from.field_columns}
        change={(field_columns) => change({ field_columns })}
      />
      {SINGLE.map(([name, label, more]) => (
        <Choice
          key={name}
          {...more}
          label={label}
          isOptional
          options={options}
          value={from[name]}
          change={(column) => change({ [name]: column || null })}
        />
      ))}
      <Rows<Http.ColumnCondition>
        label="sourceConditions"
        help="sourceConditionsHelp"
        add="addCondition"
        blank={{ column: "", is: "equal", value: "" }}
        value={from.conditions}
        change={(conditions) => change({ conditions })}
        row={(of, set) => (
          <>
            <Cell label="column" options={options} value={of.column} change={(column) => set({ ...of, column })} />
            <Cell label="comparison" options={comparisons} value={of.is} change={(is) => set({ ...of, is })} />
            {!of.is.endsWith("empty") && (
              <Input
                aria-label={t("sourceValue")}
                placeholder={t("sourceValue")}
                value={of.value}
                onChange={(event) => set({ ...of, value: event.target.value })}
              />
            )}
          </>
        )}
      />
    </>
  );
}

function WriteBack({ from, change, options, questions }: Props & { options: Option[] }): ReactElement {
  const values = useOptions(WRITTEN);
  return (
    <Rows<Http.WrittenColumn>
      label="sourceWriteBack"
      help={options.length > 0 ? "sourceWriteBackHelp" : "sourceReadOnly"}
      add="sourceAddColumn"
      blank={{ column: "", value: "outcome" }}
      value={from.write_back}
      change={(write_back) => change({ write_back })}
      row={(to, set) => (
        <>
          <Cell label="column" options={options} value={to.column} change={(column) => set({ ...to, column })} />
          <Cell label="sourceValue" options={values} value={to.value} change={(value) => set({ ...to, value })} />
          {to.value === "answer" && (
            <Cell
              label="question"
              options={questions}
              value={to.question}
              change={(question) => set({ ...to, question })}
            />
          )}
        </>
      )}
    />
  );
}
