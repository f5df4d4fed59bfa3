// The inputs of the customer form. Each shows its own problem below it.

import { Button, Input, Select } from "antd";
import { type ReactElement, type ReactNode, useId, useState } from "react";

import { useText } from "../context";
import type { Key } from "../text";
import { CHANNELS, type Contact, ENTRIES_MAX, type Values } from "./draft";
import { type Field, fits, keyOf, useFields } from "./typed";
import { TypedInput } from "./typed-input";

interface Props {
  values: Values;
  /** The values that are stored. */
  base: Values;
  change: (changes: Partial<Values>) => void;
  /** What to say below a field, by the places of `Problems`. */
  remarks: Record<string, ReactNode>;
  invalid: string[];
}

export function CustomerFields({ values, base, change, remarks, invalid }: Props): ReactElement {
  const { t } = useText();
  const id = useId();
  const { contacts, fields } = values;
  const defined = useFields();
  // A free field stays where it is while its name is typed, even if that passes through a defined one.
  const [naming, setNaming] = useState<number>();
  const placeOf = (field: Field): number => fields.findIndex(([name], at) => name === keyOf(field) && at !== naming);
  const typedPlaces = defined.map(placeOf);

  function described(place: string): object {
    const status = invalid.includes(place) ? { status: "error", "aria-invalid": true } : {};
    return { ...status, "aria-describedby": remarks[place] ? `${id}-${place}-remark` : undefined };
  }

  function remark(place: string): ReactNode {
    const className = invalid.includes(place) ? "customer-remark customer-invalid" : "customer-remark";
    return remarks[place] ? (
      <div id={`${id}-${place}-remark`} role="alert" className={className}>
        {remarks[place]}
      </div>
    ) : null;
  }

  function text(key: "name" | "account" | "class" | "address" | "note", label: Key): ReactElement {
    const props = {
      id: `${id}-${key}`,
      value: values[key],
      onChange: (event: { target: { value: string } }) => change({ [key]: event.target.value }),
      ...described(key),
    };
    return (
      <div className="customer-field">
        <label htmlFor={props.id}>{t(label)}</label>
        {key === "address" || key === "note" ? (
          <Input.TextArea {...props} autoSize={{ minRows: 2, maxRows: 10 }} />
        ) : (
          <Input {...props} autoComplete="off" aria-required={key === "name"} />
        )}
        {remark(key)}
      </div>
    );
  }

  function contactRow(contact: Contact, place: number): ReactElement {
    const edit = (changes: Partial<Contact>): void =>
      change({ contacts: contacts.map((old, at) => (at === place ? { ...old, ...changes } : old)) });
    const label = `${t(CHANNELS[contact.channel])} ${place + 1}`;
    return (
      <div key={place} className="customer-row customer-contact">
        <Select
          aria-label={t("customerContactType", { place: place + 1 })}
          value={contact.channel}
          options={Object.entries(CHANNELS).map(([value, key]) => ({ value, label: t(key) }))}
          onChange={(channel) => edit({ channel })}
        />
        <Input
          aria-label={label}
          autoComplete="off"
          inputMode={contact.channel === "email" ? "email" : contact.channel === "wechat" ? "text" : "tel"}
          value={contact.address}
          onChange={(event) => edit({ address: event.target.value })}
          {...described(`contact-${place}`)}
        />
        <Remove what={label} remove={() => change({ contacts: contacts.filter((_, at) => at !== place) })} />
        {remark(`contact-${place}`)}
      </div>
    );
  }

  function typedRow(field: Field, index: number): ReactElement {
    const [key, place, inputId] = [keyOf(field), placeOf(field), `${id}-typed-${index}`];
    const [stored, value] = [new Map(base.fields).get(key) ?? "", fields[place]?.[1] ?? ""];
    const remarkPlace = `typed-${encodeURIComponent(field.name)}`;
    function edit(next: string): void {
      if (next === value) return;
      const entry: Values["fields"] = next ? [[key, next]] : [];
      change({
        fields: place < 0 ? [...fields, ...entry] : fields.flatMap((old, at) => (at === place ? entry : [old])),
      });
    }
    return (
      <div key={key} className="customer-field">
        <label htmlFor={inputId}>{field.name}</label>
        <TypedInput
          id={inputId}
          field={field}
          stored={stored}
          value={value}
          change={edit}
          {...described(remarkPlace)}
        />
        {value === stored && !fits(field, value) && (
          <div className="customer-remark soft small">{t("customerOldValue")}</div>
        )}
        {remark(remarkPlace)}
      </div>
    );
  }

  function fieldRow([name, value]: [string, string], place: number): ReactElement {
    const edit = (field: [string, string]): void =>
      change({ fields: fields.map((old, at) => (at === place ? field : old)) });
    const label = `${t("customerFieldName")} ${place + 1}`;
    return (
      <div key={place} className="customer-row">
        <Input
          aria-label={label}
          placeholder={t("customerFieldName")}
          value={name}
          onFocus={() => setNaming(place)}
          onBlur={() => setNaming(undefined)}
          onChange={(event) => edit([event.target.value, value])}
          {...described(`field-${place}`)}
        />
        <Input.TextArea
          autoSize
          aria-label={`${t("customerFieldValue")} ${place + 1}`}
          placeholder={t("customerFieldValue")}
          value={value}
          onChange={(event) => edit([name, event.target.value])}
        />
        <Remove what={name || label} remove={() => change({ fields: fields.filter((_, at) => at !== place) })} />
        {remark(`field-${place}`)}
      </div>
    );
  }

  const addContact = (channel: Contact["channel"], label: Key): ReactElement => (
    <Button
      size="small"
      disabled={contacts.length >= ENTRIES_MAX}
      onClick={() => change({ contacts: [...contacts, { channel, address: "" }] })}
    >
      {t(label)}
    </Button>
  );
  return (
    <>
      {text("name", "name")}
      <fieldset>
        <legend>{t("customerContacts")}</legend>
        {contacts.map(contactRow)}
        <div className="row">
          {addContact("phone", "customerAddPhone")}
          {addContact("email", "customerAddEmail")}
        </div>
      </fieldset>
      {text("account", "account")}
      {text("class", "category")}
      {text("address", "customerAddress")}
      {defined.map(typedRow)}
      <fieldset>
        <legend>{t("customerFields")}</legend>
        {fields.map((field, place) => (typedPlaces.includes(place) ? null : fieldRow(field, place)))}
        <div>
          <Button
            size="small"
            disabled={fields.length >= ENTRIES_MAX}
            onClick={() => change({ fields: [...fields, ["", ""]] })}
          >
            {t("customerAddField")}
          </Button>
        </div>
      </fieldset>
      {text("note", "note")}
    </>
  );
}

function Remove({ what, remove }: { what: string; remove: () => void }): ReactElement {
  const { t } = useText();
  return <Button type="text" aria-label={`${t("remove")} ${what}`} icon="✕" onClick={remove} />;
}
