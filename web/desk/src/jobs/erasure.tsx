// The report of an erasure: what was erased, and what was kept and why.

import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useText } from "../context";
import { useRead } from "../read";
import type { Key } from "../text";
import type { Job } from "./follow";

const ERASED: [string, Key][] = [
  ["calls", "erasedCalls"],
  ["recordings", "erasedRecordings"],
  ["voicemail", "erasedVoicemail"],
  ["conversations", "erasedConversations"],
  ["messages", "erasedMessages"],
  ["orders", "erasedOrders"],
  ["attachments", "erasedAttachments"],
];

/** A reason that is not listed is shown in the server's words. */
const KEPT: Record<string, { text: Key; link?: (id: string) => string; item?: Key }> = {
  // A recording's id begins with that of its call.
  "legal-hold": { text: "keptLegalHold", link: (id) => linkTo.call(id.replace(/\W.*/, "")), item: "callRecording" },
  "open-order": { text: "keptOpenOrder", link: linkTo.order },
  "opt-out": { text: "keptOptOut" },
  "other-customer": { text: "keptOtherCustomer", link: linkTo.conversation },
  partner: { text: "keptPartner" },
  webhook: { text: "keptWebhook" },
  "other-caller": { text: "keptOtherCaller", link: linkTo.call },
  "other-requester": { text: "keptOtherRequester", link: linkTo.order },
  "same-name": { text: "keptSameName", link: linkTo.order },
  "same-visitor": { text: "keptSameVisitor", link: linkTo.conversation },
  unconfirmed: { text: "keptUnconfirmed", link: linkTo.conversation },
  "unconfirmed-order": { text: "keptUnconfirmedOrder", link: linkTo.order },
  "shared-contact": { text: "keptSharedContact", link: linkTo.customer, item: "customer" },
  statistics: { text: "keptStatistics" },
  "free-text": { text: "keptFreeText" },
  "raft-log": { text: "keptDisk" },
  disk: { text: "keptDisk" },
  backups: { text: "keptBackups" },
  postgresql: { text: "keptPostgresql" },
};

/** The report keeps no names, because their owners may be erased later. */
function CustomerName({ id, otherwise }: { id: string; otherwise: string }): ReactNode {
  return useRead("GET /customers/{id}", { path: { id } }).answer?.name || otherwise;
}

/** Without `isWhole`, it leaves out the remarks that every erasure has. */
export function ErasureReport({ job, isWhole = false }: { job: Job; isWhole?: boolean }): ReactElement {
  const { t } = useText();
  const { erased = {}, kept = {} } = (job.result ?? {}) as Partial<Http.ErasureReport>;
  const reasons = Object.entries(kept)
    .filter(([, { items }]) => isWhole || items?.length)
    .sort(([, one], [, other]) => (other.items?.length ?? 0) - (one.items?.length ?? 0));

  function named(reason: string, id: string, place: number): ReactNode {
    const { link, item } = KEPT[reason] ?? {};
    const numbered = item ? `${t(item)} ${place + 1}` : id;
    const name = item === "customer" ? <CustomerName id={id} otherwise={numbered} /> : numbered;
    return (
      <span key={id}>
        {place > 0 ? ", " : " "}
        {link ? (
          <a href={link(id)} style={{ color: "var(--accent)", textDecoration: "underline" }}>
            {name}
          </a>
        ) : (
          name
        )}
      </span>
    );
  }

  return (
    <div>
      {t("erasedLabel")}
      {ERASED.map(([name, key]) => `${t(key)} ${erased[name] ?? 0}`).join(" · ")}
      <ul style={{ margin: "8px 0", paddingLeft: 20 }}>
        {reasons.map(([reason, { why, items, more }]) => (
          <li key={reason}>
            {KEPT[reason] ? t(KEPT[reason].text) : why}
            {items?.map((id, place) => named(reason, id, place))}
            {more ? ` (+${more})` : ""}
          </li>
        ))}
      </ul>
    </div>
  );
}
