// Faxes a work order's description and files, and notes that in the order. The reporter's details are left out.

import { App } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { wrong } from "../desk";
import { newId, ORDERS } from "../orders/asking";
import { useWords } from "../orders/words";
import { isAtLeast } from "../rights";
import { FaxButton } from "./send";

export function OrderFax({ detail, files }: { detail: Http.OrderDetail; files: Http.Attachment[] }): ReactNode {
  const { api, person } = useDesk();
  const { t, name, content } = useWords();
  const { message } = App.useApp();
  const { order } = detail;
  if (!isAtLeast(person, "agent", "conversations")) return null;

  function note(number: number): void {
    if (!detail.verbs.includes("note")) return;
    const json: Http.OrderAct = { verb: "note", text: t("faxOrderNote", { number }) };
    api
      .ask(`${ORDERS}/${order.number}?command=${newId()}`, { method: "POST", json })
      .catch((error: unknown) => message.error(wrong(error)));
  }
  const isConfidential = typeof detail.masked_text === "string";
  const initial = {
    subject: `${name(detail.type)} ${order.number}`,
    text: content(detail.masked_text ?? order.text),
    // Files cannot be masked.
    files: isConfidential ? [] : files.map(({ hash, name }) => ({ hash, name })),
    cover: true,
    // The fax is erased with the order. Nobody who reads it sees this link.
    order: order.number,
    // The link to the customer would give a confidential reporter away.
    who: { customer: isConfidential ? null : (detail.customer ?? null) },
  };
  return (
    <div className="fax-of-order">
      <FaxButton draft={`order-${order.number}`} initial={initial} sent={note} />
    </div>
  );
}
