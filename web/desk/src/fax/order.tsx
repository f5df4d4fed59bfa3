// Faxes a work order's description and files, and notes that in the order. The reporter's details are left out.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { useNames } from "../names";
import { useWords } from "../orders/words";
import { isAtLeast } from "../rights";
import { useWrite } from "../write";
import { FaxButton } from "./send";

export function OrderFax({ detail, files }: { detail: Http.OrderDetail; files: Http.Attachment[] }): ReactNode {
  const { person } = useDesk();
  const { t, content } = useWords();
  const names = useNames();
  const { run } = useWrite();
  const { order } = detail;
  if (!isAtLeast(person, "agent", "conversations")) return null;

  function note(number: number): void {
    if (!detail.verbs.includes("note")) return;
    const json: Http.OrderAct = { verb: "note", text: t("faxOrderNote", { number }) };
    void run((call) => call("POST /orders/{order}", { path: { order: order.number }, json }));
  }
  const isConfidential = typeof detail.masked_text === "string";
  const initial = {
    subject: `${names.of(detail.type)} ${order.number}`,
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
