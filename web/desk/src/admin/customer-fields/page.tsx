// The centre's own fields of customers. A field's first name stays its key, so renaming it keeps its values.

import "./fields.css";

import { Button, Input, Select } from "antd";
import type { ReactElement } from "react";

import { useText } from "../../context";
import { ENTRIES_MAX } from "../../customers/draft";
import { type Field, keyOf } from "../../customers/typed";
import { FormNotice, useForm } from "../../form";
import { Head, Hint, Sheet, Vacant } from "../../parts";
import { Cancelled } from "../../refused";
import type { Key } from "../../text";
import { useCatalog } from "../objects";
import { useSaveCentre } from "../save";

const TYPES: Record<NonNullable<Field["type"]>, Key> = {
  text: "text",
  number: "typedNumber",
  date: "date",
  "yes-no": "typedYesNo",
  choice: "typedChoice",
};

function tidied({ key, name, type = "text", choices = [] }: Field): Field {
  const options = [...new Set(choices.map((choice) => choice.trim()).filter(Boolean))];
  const renamed = key && key !== name.trim() ? { key } : {};
  return { name: name.trim(), type, ...renamed, ...(type === "choice" && { choices: options }) };
}

export default function CustomerFieldsPage(): ReactElement {
  const { t } = useText();
  const saveCentre = useSaveCentre();
  const stored = (useCatalog().centre["customer_fields"] ?? []) as Field[];
  const form = useForm<Field[]>({
    name: "customer-fields",
    saved: stored.map((field) => ({ ...field, key: keyOf(field) })),
    about: "/customer-fields",
    async save(fields) {
      if (!(await saveCentre({ customer_fields: fields.map(tidied) }))) throw new Cancelled();
    },
  });
  const { value: fields, set: change, isDirty } = form;

  function row(field: Field, place: number): ReactElement {
    const { key, name, type = "text", choices = [] } = field;
    const edit = (changes: Partial<Field>): void =>
      change(fields.map((old, at) => (at === place ? { ...old, ...changes } : old)));
    const others = fields.filter((other) => other !== field);
    const moveUp = (): void => change([...others.slice(0, place - 1), field, ...others.slice(place - 1)]);
    return (
      <div key={key ?? place} className="typed-field">
        <Input
          aria-label={`${t("customerFieldName")} ${place + 1}`}
          placeholder={t("customerFieldName")}
          autoFocus={!name}
          value={name}
          onChange={({ target }) => edit({ name: target.value })}
        />
        <Select
          aria-label={`${t("type")} ${place + 1}`}
          value={type}
          options={Object.entries(TYPES).map(([value, label]) => ({ value, label: t(label) }))}
          onChange={(chosen) => edit({ type: chosen })}
        />
        <Button type="text" icon="↑" aria-label={`${t("moveUp")} ${name}`} disabled={place === 0} onClick={moveUp} />
        <Button type="text" icon="✕" aria-label={`${t("remove")} ${name}`} onClick={() => change(others)} />
        {type === "choice" && (
          <Input.TextArea
            className="typed-wide"
            aria-label={`${t("typedOptions")} ${place + 1}`}
            placeholder={t("typedOptions")}
            autoSize={{ minRows: 2, maxRows: 10 }}
            value={choices.join("\n")}
            onChange={({ target }) => edit({ choices: target.value.split("\n") })}
          />
        )}
        {key && key !== name.trim() && <div className="typed-wide soft small">{t("typedKey", { key })}</div>}
      </div>
    );
  }

  const add = (
    <Button disabled={fields.length >= ENTRIES_MAX} onClick={() => change([...fields, { name: "", type: "text" }])}>
      {t("customerAddField")}
    </Button>
  );
  return (
    <>
      <Head title={t("typedFields")}>
        {isDirty && <Button onClick={form.discard}>{t("discardChanges")}</Button>}
        <Button type="primary" disabled={!isDirty} loading={form.isBusy} onClick={() => form.submit()}>
          {t("keep")}
        </Button>
      </Head>
      <Sheet>
        <FormNotice form={form} />
        {fields.length === 0 ? (
          <Vacant title={t("typedNone")} hint={t("typedNoneHint")}>
            {add}
          </Vacant>
        ) : (
          <div className="stack">
            <Hint>{t("typedHint")}</Hint>
            {fields.map(row)}
            <div>{add}</div>
          </div>
        )}
      </Sheet>
    </>
  );
}
