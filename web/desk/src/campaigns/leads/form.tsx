// Edits a lead's name, numbers and columns.

import { Button, Input, Modal } from "antd";
import { type ReactElement, useId } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { FormNotice, useForm } from "../../form";
import { pathOf } from "../api";
import { Labelled } from "../parts";

/** Keeps the inputs of a lead's columns apart from the others. */
const COLUMN = "column:";

/** The text of each input, by its name. */
type Typed = Record<string, string>;

function typedOf({ name, phones, reference, zones, consent, fields }: Http.CampaignLead): Typed {
  const columns = Object.fromEntries(Object.entries(fields).map(([column, value]) => [COLUMN + column, value]));
  return { name, phones: phones.join(", "), reference: reference ?? "", zones, consent: consent ?? "", ...columns };
}

function bodyOf(typed: Typed): Http.LeadBody {
  const text = (name: string): string => typed[name]?.trim() ?? "";
  const columns = Object.keys(typed).filter((name) => name.startsWith(COLUMN));
  const fields = [...columns.map((name) => [name.slice(COLUMN.length), text(name)]), [text("column"), text("value")]];
  return {
    name: text("name"),
    phones: text("phones")
      .split(/\s*[,;，；]\s*/)
      .filter(Boolean),
    reference: text("reference") || null,
    time_zone: text("zones") || null,
    consent: text("consent") || null,
    fields: Object.fromEntries(fields.filter(([, value]) => value)),
  };
}

export function LeadForm({ lead, close }: { lead: Http.CampaignLead; close: () => void }): ReactElement {
  const { t } = useText();
  const id = useId();
  const saved = typedOf(lead);
  const form = useForm({
    name: `lead.${lead.number}`,
    saved,
    save: (typed, call) =>
      call("PUT /campaigns/{campaign}/leads/{lead}", { path: pathOf(lead), json: bodyOf(typed) }).then(close),
  });
  function input(name: string, label: string): ReactElement {
    const Text = saved[name]?.includes("\n") ? Input.TextArea : Input;
    return (
      <Labelled key={name} label={label}>
        <Text value={form.value[name] ?? ""} onChange={({ target }) => form.change({ [name]: target.value })} />
      </Labelled>
    );
  }
  function cancel(): void {
    form.discard();
    close();
  }
  const footer = (
    <>
      <Button onClick={cancel}>{t("cancel")}</Button>
      <Button type="primary" htmlType="submit" form={id} loading={form.isBusy}>
        {t("keep")}
      </Button>
    </>
  );
  return (
    <Modal open width={680} title={lead.name || lead.phone} footer={footer} mask={{ closable: false }} onCancel={close}>
      <form
        id={id}
        className="stack"
        autoComplete="off"
        onSubmit={(event) => {
          event.preventDefault();
          void form.submit();
        }}
      >
        <div className="plan-fields">
          {input("name", t("name"))}
          {input("phones", t("leadsPhones"))}
          {input("reference", t("reference"))}
          {input("zones", t("leadsZones"))}
          {input("consent", t("planConsent"))}
          {Object.keys(lead.fields).map((name) => input(COLUMN + name, name))}
        </div>
        <div className="plan-fields">
          {input("column", t("leadsNewColumn"))}
          {input("value", t("leadsNewValue"))}
        </div>
        <FormNotice form={form} />
      </form>
    </Modal>
  );
}
