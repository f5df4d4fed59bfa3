// Leads from a phone number to its customer. If there is none, or several, it shows the number's own history.

import { Button, Spin } from "antd";
import { type ReactElement, useState } from "react";
import { Navigate } from "react-router";

import { linkTo, useFilters, useNavigateIfShown } from "../address";
import { Callable } from "../agent/callable";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Head, Sheet } from "../parts";
import { useRead } from "../read";
import CustomerForm from "./form";
import { History, useHistory } from "./history";

export function CallerPage({ number }: { number: string }): ReactElement {
  const { t } = useText();
  const navigate = useNavigateIfShown();
  const [isAdding, setAdding] = useState(false);
  // A call from a web chat has the conversation in place of a number.
  const chat = /^chat-(\d+)$/.exec(number)?.[1];
  const [{ call }] = useFilters();
  const linked = useRead("GET /calls/{id}/customer", call ? { path: { id: call } } : undefined);
  // Somebody who may not open the call, such as a missed one, can still look its number up.
  const isByNumber = !call || linked.error !== undefined;
  const owner = useRead(
    "GET /callers/{number}",
    isByNumber && !chat ? { path: { number }, query: { limit: 1 } } : undefined,
  );
  const known = isByNumber ? owner : linked;
  const visitor = useHistory(chat && (isByNumber || linked.answer) ? { conversation: chat } : undefined);
  const id = known.answer?.customer?.id ?? (visitor.answer?.is_suggested ? undefined : visitor.answer?.who.customer);
  const error = known.error ?? visitor.error;
  if (id) return <Navigate replace to={`/customers/${id}`} />;
  if (!known.answer && !visitor.answer) return error ? <Wrong error={error} /> : <Spin />;
  const candidates = known.answer?.candidates ?? [];
  return (
    <>
      <Head title={chat ? t("customerVisitor") : number}>
        {chat ? (
          <Button href={linkTo.conversation(chat)}>{t("customerOpenChat")}</Button>
        ) : (
          <Button type="primary" onClick={() => setAdding(true)}>
            {t("customerAdd")}
          </Button>
        )}
      </Head>
      <div className="customer-page">
        <Sheet title={t(candidates.length > 0 ? "customerSeveral" : "customerUnknown")}>
          {!chat && <Callable number={number} />}
          <ul className="customer-lines">
            {candidates.map((customer) => (
              <li key={customer.id}>
                <a href={linkTo.customer(customer.id)}>{customer.name}</a>
                <span className="soft">{customer.account}</span>
              </li>
            ))}
          </ul>
        </Sheet>
        <Sheet>
          <History of={{ phone: number }} />
        </Sheet>
      </div>
      {isAdding && (
        <CustomerForm
          customer={{ contacts: [{ channel: "phone", address: number }] }}
          close={(saved) => (saved ? navigate(`/customers/${saved.id}`, { replace: true }) : setAdding(false))}
        />
      )}
    </>
  );
}
