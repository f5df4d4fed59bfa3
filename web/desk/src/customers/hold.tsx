// Puts a customer's recordings on legal hold, which protects them from retention and erasure, or releases them.

import { useQuery } from "@tanstack/react-query";
import { Button, Input, Modal, Spin } from "antd";
import { type ReactElement, useId, useState } from "react";
import type { CustomerView, Http } from "tandem-client";

import type { Api } from "../api";
import { useDesk, useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Hint, Mark, When } from "../parts";
import type { Page } from "../records";
import { customerPath } from "./links";

const RECORDINGS = "/api/v1/recordings";

/** All recordings in the customer's timeline that this person may open, with their holds. */
async function recordingsOf(api: Api, id: string): Promise<Http.Kept[]> {
  const all: Http.Kept[] = [];
  let after: string | null | undefined;
  do {
    const query = new URLSearchParams({ limit: "1000", ...(after && { after }) });
    const page = await api.ask<Page<Http.TimelineItem>>(`${customerPath(id)}/timeline?${query}`);
    for (const call of page.items.filter(({ recordings }) => recordings.length > 0))
      all.push(...(await api.ask<Page<Http.Kept>>(`${RECORDINGS}?call=${call.id}`)).items);
    after = page.next;
  } while (after);
  return all;
}

export function LegalHold({ customer, close }: { customer: CustomerView; close: () => void }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const reasonId = useId();
  const [reason, setReason] = useState("");
  const { isBusy, error, does } = useWork();
  const recordings = useQuery({ queryKey: ["holds", customer.id], queryFn: () => recordingsOf(api, customer.id) });
  const all = recordings.data ?? [];
  const [held, free] = [all.filter((one) => one.held), all.filter((one) => !one.held)];

  async function apply(chosen: Http.Kept[], request: { method: string; json?: Http.Why }): Promise<void> {
    try {
      for (const { recording } of chosen) await api.ask(`${RECORDINGS}/${recording}/hold`, request);
    } finally {
      await recordings.refetch();
    }
  }

  const footer = (
    <div className="row" style={{ justifyContent: "flex-end" }}>
      <Button onClick={close}>{t("done")}</Button>
      {held.length > 0 && (
        <Button danger disabled={isBusy} onClick={() => does(() => apply(held, { method: "DELETE" }))}>
          {t("holdRelease", { count: held.length })}
        </Button>
      )}
      {free.length > 0 && (
        <Button
          type="primary"
          loading={isBusy}
          disabled={!reason.trim()}
          onClick={() => does(() => apply(free, { method: "POST", json: { reason: reason.trim() } }))}
        >
          {t("holdPlace", { count: free.length })}
        </Button>
      )}
    </div>
  );
  return (
    <Modal open title={t("holdTitle")} onCancel={close} footer={footer}>
      <div className="customer-form">
        <p>{t("holdHint")}</p>
        {recordings.isPending && <Spin />}
        {recordings.data?.length === 0 && <Hint>{t("holdNothing")}</Hint>}
        <ul className="customer-lines">
          {all.map(({ recording, call, held: hold }) => (
            <li key={recording}>
              <span>
                {t("callRecording")} <When at={call.arrived} /> <span className="soft">{hold?.reason}</span>
              </span>
              <Mark tone={hold ? "held" : "away"}>{t(hold ? "holdOn" : "holdOff")}</Mark>
            </li>
          ))}
        </ul>
        {free.length > 0 && (
          <div className="customer-field">
            <label htmlFor={reasonId}>{t("holdReason")}</label>
            <Input id={reasonId} maxLength={80} value={reason} onChange={(event) => setReason(event.target.value)} />
          </div>
        )}
        <Wrong error={error ?? recordings.error} />
      </div>
    </Modal>
  );
}
