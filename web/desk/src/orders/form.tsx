// An order as a form, by the fields of its type. What is right is for the node to say.

import { App, Button, Checkbox, Input, Radio, Select } from "antd";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useNames } from "../names";
import { newId } from "../plain-http";
import { useWrite } from "../write";
import { Attach, Form, Wrong } from "./parts";
import type { Source } from "./suggested";
import { FormSuggestions, type Others } from "./suggestions";
import { useWords } from "./words";

interface Props {
  types: Http.OrderType[];
  order: Http.NewOrder;
  change: (order: Http.NewOrder) => void;
}

/** Without what was typed for another type. */
export function fitted(order: Http.NewOrder, types: Http.OrderType[]): Http.NewOrder {
  const fields = types.find(({ id }) => id === order.type)?.field ?? [];
  return { ...order, fields: Object.fromEntries(fields.map(({ id }) => [id, order.fields?.[id] ?? ""])) };
}

/** Digits with a sign and separators. The node reads them, and refuses what it cannot. */
const IS_NUMBER = /^[-+−]?[\d\s.,'’]+$/;

/** Throws what is missing or mistyped, in the page's language. An order that is solved at once needs no fields. */
export function useCheck(): (order: Http.NewOrder, types: Http.OrderType[]) => void {
  const { t } = useWords();
  const name = useNames();
  return (order, types) => {
    const problems = (types.find(({ id }) => id === order.type)?.field ?? []).map((field) => {
      const value = order.fields?.[field.id]?.normalize("NFKC").trim();
      if (!value) return field.required && !order.answer?.trim() && t("orderRequired", { field: name.of(field) });
      return field.holds === "number" && !IS_NUMBER.test(value) && t("orderNotNumber", { field: name.of(field) });
    });
    const message = [!order.text.trim() && t("orderRequired", { field: t("orderText") }), ...problems].filter(Boolean).join("\n");
    if (message) throw new Error(message);
  };
}

export function OrderFields({ types, order, change }: Props) {
  const { t, choice } = useWords();
  const name = useNames();
  const { fields = {}, files = [], reporter = {} } = order;
  const asked = types.find(({ id }) => id === order.type)?.field ?? [];
  const without = (gone: string) => files.filter(({ hash }) => hash !== gone);

  function control(field: Http.OrderField) {
    const value = fields[field.id] ?? "";
    const set = (value = "", attached = files) => change({ ...order, files: attached, fields: { ...fields, [field.id]: value } });
    if (field.holds === "file") {
      return <Attach files={files.filter(({ hash }) => hash === value)} add={(file) => set(file.hash, [...without(value), file])} remove={(hash) => set("", without(hash))} />;
    }
    if (!field.values?.length) return <Input aria-label={name.of(field)} type={field.holds === "date" ? "date" : "text"} inputMode={field.holds === "number" ? "decimal" : "text"} value={value} onChange={(event) => set(event.target.value)} />;
    const options = field.values.map((value) => ({ value, label: choice(field, value) }));
    return <Select aria-label={name.of(field)} allowClear showSearch={{ optionFilterProp: "label" }} popupMatchSelectWidth={false} value={value || null} options={options} onChange={(value: string) => set(value)} />;
  }
  return (
    <>
      <Radio.Group aria-label={t("orderType")} value={order.type} options={types.map((type) => ({ value: type.id, label: name.of(type) }))} onChange={(event) => change({ ...order, type: event.target.value as string })} />
      <div className="order-field">
        {t("orderText")} *
        <Input.TextArea aria-label={t("orderText")} autoFocus aria-required rows={3} value={order.text} onFocus={({ target }) => target.setSelectionRange(order.text.length, order.text.length)} onChange={(event) => change({ ...order, text: event.target.value })} />
      </div>
      <div className="order-fields">
        {asked.map((field) => <div key={field.id} className="order-field">{name.of(field)}{field.required && " *"}{control(field)}</div>)}
        {([["name", "name"], ["phone", "orderPhone"], ["email", "orderEmail"]] as const).map(([key, label]) => (
          <label key={key} className="order-field">{t(label)}<Input value={reporter[key] ?? ""} onChange={(event) => change({ ...order, reporter: { ...reporter, [key]: event.target.value } })} /></label>
        ))}
      </div>
      {types.find(({ id }) => id === order.type)?.confidential && !(reporter.name || reporter.phone || reporter.email) && <div className="soft small">{t("orderNoRequesterHint")}</div>}
      {reporter.customer && (
        <div className="row small">
          <a href={linkTo.customer(reporter.customer)}>{t("orderLinked")}</a>
          <Button size="small" onClick={() => change({ ...order, reporter: { ...reporter, customer: null } })}>{t("orderUnlink")}</Button>
        </div>
      )}
      <Checkbox checked={order.major ?? false} onChange={(event) => change({ ...order, major: event.target.checked })}>{t("orderMajor")}</Checkbox>
    </>
  );
}

/** Its reference makes a second try the same order. */
export const blank = (setup: Http.OrderSetup): Http.NewOrder => ({ type: setup.may_open[0] ?? "", text: "", reference: newId() });

export const ON_THEIR_PAGE: Others = { show: (number) => (location.hash = linkTo.order(number)) };

export function NewOrder({ setup, order, change, close, source, others = ON_THEIR_PAGE }: Omit<Props, "types"> & { setup: Http.OrderSetup; close: (opened?: number) => void; source?: Source | undefined; others?: Others }) {
  const { t } = useWords();
  const { message } = App.useApp();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const types = setup.types.filter(({ id }) => setup.may_open.includes(id));
  const { files = [] } = order;
  const check = useCheck();
  const send = () => run(async (call) => {
    check(order, types);
    const { number } = await call("POST /orders", { json: fitted(order, types) });
    void message.success(t("orderOpened", { number }));
    close(number);
  });
  return (
    <>
      <Form send={send}>
        <OrderFields types={types} order={order} change={change} />
        <Attach
          files={files.filter(({ hash }) => !Object.values(order.fields ?? {}).includes(hash))} add={(file) => change({ ...order, files: [...files, file] })}
          remove={(gone) => change({ ...order, files: files.filter(({ hash }) => hash !== gone) })}
        />
        <label className="order-field">{t("orderAtOnce")}<Input.TextArea rows={1} value={order.answer ?? ""} onChange={(event) => change({ ...order, answer: event.target.value })} /></label>
        <Wrong error={error} />
        <div className="row order-send">
          <Button type="primary" htmlType="submit" loading={isBusy} title="Ctrl+Enter">{t("orderOpen")}</Button>
          <Button onClick={() => close()}>{t("cancel")}</Button>
        </div>
      </Form>
      <FormSuggestions setup={setup} order={order} source={source} others={others} change={change} />
    </>
  );
}
