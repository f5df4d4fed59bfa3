// What a finished job has done: the counts of an import or an erasure, and what an erasure has left for a person to look at.

import type { ReactElement } from "react";

import { useText } from "../context";
import { Hint } from "../parts";
import type { Key } from "../text";
import type { Job } from "./follow";

interface Kept {
  why: string;
  items?: string[];
  more?: number;
}

const COUNTS: [string, Key][] = [
  ["added", "jobAdded"],
  ["changed", "jobChanged"],
  ["unchanged", "jobUnchanged"],
  ["refused", "jobSkipped"],
];

const ERASED: [string, Key][] = [
  ["calls", "erasedCalls"],
  ["conversations", "erasedConversations"],
  ["orders", "erasedOrders"],
];

/** A reason that is not listed is shown in the node's words. */
const KEPT: Record<string, Key> = {
  "legal-hold": "keptLegalHold",
  "open-order": "keptOpenOrder",
  "opt-out": "keptOptOut",
  "other-customer": "keptOtherCustomer",
  partner: "keptPartner",
  "same-name": "keptSameName",
  "same-visitor": "keptSameVisitor",
  "shared-contact": "keptSharedContact",
};

export function JobResult({ job }: { job: Job }): ReactElement | null {
  const { t } = useText();
  if (!job.result) return null;
  if (job.kind === "customer-import") {
    const counts = job.result as Record<string, number>;
    return <Hint> {COUNTS.map(([name, key]) => `${t(key)} ${counts[name] ?? 0}`).join(" · ")}</Hint>;
  }
  if (job.kind === "order-import")
    return <Hint> {`${t("jobImported")} ${(job.result as { taken: number }).taken}`}</Hint>;
  if (job.kind !== "customer-erasure") return null;
  const erased = (job.result as { erased?: Record<string, number> }).erased ?? {};
  const kept = Object.entries((job.result as { kept?: Record<string, Kept> }).kept ?? {});
  return (
    <>
      <Hint> {ERASED.map(([name, key]) => `${t(key)} ${erased[name] ?? 0}`).join(" · ")}</Hint>
      {kept.map(([reason, { why, items, more }]) => {
        const key = KEPT[reason];
        if (!items?.length) return null;
        return (
          <div key={reason}>
            {key ? t(key) : why} {items.join(", ")}
            {more ? ` (+${more})` : ""}
          </div>
        );
      })}
    </>
  );
}
