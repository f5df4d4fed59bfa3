// The form for a new work order on the orders page, filled in for a customer if the address names one.

import { Spin } from "antd";
import { type ReactNode, useState } from "react";
import type { CustomerView, Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import { Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { blank, NewOrder } from "./form";
import { Wrong } from "./parts";

interface Props {
  setup: Http.OrderSetup;
  customer: string | undefined;
  close: (created?: number) => void;
}

function prefilled({ id, name, contacts, account, fields }: CustomerView): Partial<Http.NewOrder> {
  const address = (wanted: string): string | null =>
    contacts.find(({ channel }) => channel === wanted)?.address ?? null;
  return {
    fields: { ...fields, account: account ?? "" },
    reporter: { customer: id, name, phone: address("phone"), email: address("email") },
  };
}

export function CreateOrder({ setup, customer, close }: Props): ReactNode {
  const { t } = useText();
  const form = useForm<Http.NewOrder | undefined>({ name: `order.new.${customer ?? ""}`, saved: undefined });
  const [empty] = useState(() => blank(setup));
  const { answer, error } = useRead("GET /customers/{id}", customer ? { path: { id: customer } } : undefined);
  if (setup.may_open.length === 0) return <Vacant title={t("orderMayNotCreate")} />;
  if (customer && !form.value && !answer) return error ? <Wrong error={error} /> : <Spin />;
  return (
    <div className="order-narrow">
      <Sheet title={t("orderNew")}>
        <NewOrder
          setup={setup}
          order={form.value ?? { ...empty, ...(answer && prefilled(answer)) }}
          change={form.set}
          close={(created) => {
            form.discard();
            close(created);
          }}
        />
      </Sheet>
    </div>
  );
}
