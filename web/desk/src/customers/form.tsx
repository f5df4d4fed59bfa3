// A customer, to be added or edited. Whoever was slower is told, and sees what the other has written.

import { App, Button, Drawer } from "antd";
import { useState } from "react";
import type { CustomerView } from "tandem-client";

import { Fields, type Schema } from "../admin/field";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";

const TEXT: Schema = { type: "string" };

const CUSTOMER: Schema = {
  type: "object", required: ["name"],
  properties: {
    name: { ...TEXT, word: "customer:name" }, account: { ...TEXT, word: "customer:account" },
    contacts: {
      type: "array", word: "customer:contacts",
      items: { type: "object", required: ["channel", "address"], properties: { channel: { enum: ["phone", "fax", "email", "wechat"], word: "customer:channel" }, address: { ...TEXT, word: "customer:number" } } },
    },
    class: { ...TEXT, word: "customer:class" }, address: { ...TEXT, word: "customer:address" },
    fields: { type: "object", patternProperties: { "": TEXT }, word: "customer:fields" }, note: { ...TEXT, word: "customer:note" },
  },
};

export type Customer = Partial<CustomerView>;

export default function CustomerForm({ customer, close }: { customer: Customer; close: (saved?: CustomerView) => void }) {
  const { api } = useDesk();
  const { t } = useText();
  const { message, modal } = App.useApp();
  const [edited, setEdited] = useState<Record<string, unknown>>(customer);
  const [isBusy, setBusy] = useState(false);
  // Who adds a customer chooses the id: a repetition is no second one.
  const [id] = useState(() => customer.id ?? [...crypto.getRandomValues(new Uint8Array(8))].map((byte) => byte.toString(16).padStart(2, "0")).join(""));
  const isChanged = JSON.stringify(edited) !== JSON.stringify(customer);

  /** What is typed is thrown away on purpose only. */
  function leave() {
    if (!isChanged) return close();
    modal.confirm({ title: t("customerLeave"), okText: t("customerDiscard"), okButtonProps: { danger: true }, cancelText: t("customerGoOn"), onOk: () => close() });
  }

  async function save() {
    setBusy(true);
    const { id: _id, version, changed: _changed, changed_by: _by, ...body } = edited;
    try {
      close(await api.ask<CustomerView>(`/api/v1/customers/${id}`, { method: "PUT", json: { ...body, version: version ?? 0 } }));
    } catch (error) {
      void message.error(wrong(error));
      setBusy(false);
    }
  }

  return (
    <Drawer open size={520} title={t("customer")} onClose={leave} mask={{ closable: !isChanged }} extra={<Button type="primary" loading={isBusy} disabled={!edited["name"]} onClick={() => void save()}>{t("keep")}</Button>}>
      <Fields of="customer" schema={CUSTOMER} value={edited} change={setEdited} />
    </Drawer>
  );
}
