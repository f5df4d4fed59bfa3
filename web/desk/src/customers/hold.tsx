// Puts a customer and their recordings on legal hold, which protects their data from retention and erasure, or releases them.

import { useQuery } from "@tanstack/react-query";
import { Button, Input, Modal, Spin } from "antd";
import { type ReactElement, type ReactNode, useId, useState } from "react";
import type { CustomerView, Http } from "tandem-client";

import type { Api } from "../api";
import { useDesk, useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Mark, When } from "../parts";
import type { Page } from "../records";
import { customerPath } from "./links";

const RECORDINGS = "/api/v1/recordings";

class OlderMissing extends Error {}

interface Item {
  recording: string;
  at: number;
  held: { reason?: string | null } | null | undefined;
}

/** The items of every page of a list. It fails if some are missing, because a hold must not skip any. */
async function* pagesOf<T>(api: Api, path: string, query: Record<string, string> = {}): AsyncGenerator<T> {
  let after: string | null | undefined;
  do {
    const page = await api.ask<Page<T>>(`${path}?${new URLSearchParams({ ...query, ...(after && { after }) })}`);
    if (page.older_missing) throw new OlderMissing();
    yield* page.items;
    after = page.next;
  } while (after);
}

/** The list of recordings has no voicemail, so its hold is read from the access log, which has the newest entry first. */
async function voicemailHold(api: Api, recording: string): Promise<Item["held"]> {
  for await (const access of pagesOf<Http.AccessView>(api, "/api/v1/access", { recording }))
    if (!access.refused && ["hold", "release"].includes(access.action))
      return access.action === "hold" ? { reason: access.detail ?? null } : undefined;
  return undefined;
}

/** All recordings and voicemail in the customer's timeline, with their holds. */
async function recordingsOf(api: Api, id: string): Promise<Item[]> {
  const all: Item[] = [];
  for await (const call of pagesOf<Http.TimelineItem>(api, `${customerPath(id)}/timeline`)) {
    if (call.recordings.length === 0) continue;
    const { items } = await api.ask<Page<Http.Kept>>(`${RECORDINGS}?call=${call.id}`);
    for (const recording of call.recordings) {
      const listed = items.find((item) => item.recording === recording);
      all.push({ recording, at: call.at, held: listed ? listed.held : await voicemailHold(api, recording) });
    }
  }
  return all;
}

function HoldLine({ hold, children }: { hold: Item["held"]; children: ReactNode }): ReactElement {
  const { t } = useText();
  return (
    <li>
      <span>
        {children} <span className="soft">{hold?.reason}</span>
      </span>
      <Mark tone={hold ? "held" : "away"}>{t(hold ? "holdOn" : "holdOff")}</Mark>
    </li>
  );
}

export function LegalHold({ customer, close }: { customer: CustomerView; close: () => void }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const reasonId = useId();
  const [reason, setReason] = useState("");
  const { isBusy, error, does } = useWork();
  const recordings = useQuery({ queryKey: ["holds", customer.id], queryFn: () => recordingsOf(api, customer.id) });
  const path = `${customerPath(customer.id)}/hold`;
  const own = useQuery({
    queryKey: ["customer-hold", customer.id],
    queryFn: () => api.ask<{ held?: Item["held"] }>(path),
  });
  const customerHold = own.data?.held;
  const all = recordings.data ?? [];
  const mayPlace = own.isSuccess && !customerHold && !recordings.isPending;
  const [held, free] = [all.filter((one) => one.held), all.filter((one) => !one.held)];

  /** A recording's own hold also keeps it from being compressed, and works before an upgrade is final. */
  async function place(): Promise<void> {
    const json: Http.Why = { reason: reason.trim() };
    try {
      for (const { recording } of free) await api.ask(`${RECORDINGS}/${recording}/hold`, { method: "POST", json });
      await api.ask(path, { method: "PUT", json });
    } finally {
      await Promise.all([own.refetch(), recordings.refetch()]);
    }
  }

  async function release(): Promise<void> {
    try {
      if (customerHold) await api.ask(path, { method: "DELETE" });
      for (const { recording } of held) await api.ask(`${RECORDINGS}/${recording}/hold`, { method: "DELETE" });
    } finally {
      await Promise.all([own.refetch(), recordings.refetch()]);
    }
  }

  const footer = (
    <div className="row" style={{ justifyContent: "flex-end" }}>
      <Button onClick={close}>{t("done")}</Button>
      {(customerHold || held.length > 0) && (
        <Button danger disabled={isBusy} onClick={() => does(release)}>
          {t("holdRelease")}
        </Button>
      )}
      {mayPlace && (
        <Button type="primary" loading={isBusy} disabled={!reason.trim()} onClick={() => does(place)}>
          {t("holdPlace")}
        </Button>
      )}
    </div>
  );
  return (
    <Modal open title={t("holdTitle")} onCancel={close} footer={footer}>
      <div className="customer-form">
        <p>{t("holdHint")}</p>
        {recordings.isPending && <Spin />}
        <ul className="customer-lines">
          {own.isSuccess && <HoldLine hold={customerHold}>{customer.name}</HoldLine>}
          {all.map(({ recording, at, held: hold }) => (
            <HoldLine key={recording} hold={hold ?? customerHold}>
              {t("callRecording")} <When at={at} />
            </HoldLine>
          ))}
        </ul>
        {mayPlace && (
          <div className="customer-field">
            <label htmlFor={reasonId}>{t("holdReason")}</label>
            <Input id={reasonId} maxLength={80} value={reason} onChange={(event) => setReason(event.target.value)} />
          </div>
        )}
        <Wrong
          error={
            error ?? own.error ?? (recordings.error instanceof OlderMissing ? t("olderMissing") : recordings.error)
          }
        />
      </div>
    </Modal>
  );
}
