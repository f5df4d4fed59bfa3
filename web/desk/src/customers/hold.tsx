// Puts a customer and their recordings on legal hold, which protects their data from retention and erasure, or releases them.

import { Button, Input, Modal, Spin } from "antd";
import { type ReactElement, type ReactNode, useEffect, useId, useState } from "react";
import type { CustomerView } from "tandem-client";

import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { Mark, When } from "../parts";
import { useRead } from "../read";
import type { Call } from "../routes";
import { useWrite } from "../write";

class OlderMissing extends Error {}

interface Item {
  recording: string;
  at: number;
  held: { reason?: string | null } | null | undefined;
}

type Page<T> = { items: T[]; next?: string | null; older_missing?: boolean };

/** The items of every page of a list. It fails if some are missing, because a hold must not skip any. */
async function* itemsOf<T>(read: (after: string | null) => Promise<Page<T>>): AsyncGenerator<T> {
  let after: string | null = null;
  do {
    const page = await read(after);
    if (page.older_missing) throw new OlderMissing();
    yield* page.items;
    after = page.next ?? null;
  } while (after);
}

/** The list of recordings has no voicemail, so its hold is read from the access log, which has the newest entry first. */
async function voicemailHold(call: Call, recording: string): Promise<Item["held"]> {
  for await (const access of itemsOf((after) => call("GET /access", { query: { recording, after } })))
    if (!access.refused && ["hold", "release"].includes(access.action))
      return access.action === "hold" ? { reason: access.detail ?? null } : undefined;
  return undefined;
}

/** All recordings and voicemail in the customer's timeline, with their holds. */
async function recordingsOf(call: Call, id: string): Promise<Item[]> {
  const all: Item[] = [];
  for await (const entry of itemsOf((after) =>
    call("GET /customers/{id}/timeline", { path: { id }, query: { after } }),
  )) {
    if (entry.recordings.length === 0) continue;
    const { items } = await call("GET /recordings", { query: { call: entry.id } });
    for (const recording of entry.recordings) {
      const listed = items.find((item) => item.recording === recording);
      all.push({ recording, at: entry.at, held: listed ? listed.held : await voicemailHold(call, recording) });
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
  const { run, isBusy, failure } = useWrite({ isInline: true });
  const path = { id: customer.id };
  const own = useRead("GET /customers/{id}/hold", { path });
  const customerHold = own.answer?.held;
  const [recordings, setRecordings] = useState<{ all: Item[]; failure?: unknown }>();
  // The list takes a request for each call, so it is read only at first and after each action.
  useEffect(() => {
    if (isBusy) return;
    const failed = (failure: unknown): void => setRecordings({ all: [], failure });
    recordingsOf(api.call, customer.id).then((all) => setRecordings({ all }), failed);
  }, [api, customer.id, isBusy]);
  const all = recordings?.all ?? [];
  const mayPlace = own.answer && !customerHold && recordings;
  const problem = failure ?? own.error ?? recordings?.failure;
  const current = (call: Call): Promise<Item[]> | Item[] =>
    recordings?.failure ? [] : recordingsOf(call, customer.id);

  /** A recording's own hold also keeps it from being compressed, and works before an upgrade is final. */
  async function place(call: Call): Promise<void> {
    const json = { reason: reason.trim() };
    for (const { recording: id, held } of await current(call))
      if (!held) await call("POST /recordings/{id}/hold", { path: { id }, json });
    await call("PUT /customers/{id}/hold", { path, json });
  }

  async function release(call: Call): Promise<void> {
    if (customerHold) await call("DELETE /customers/{id}/hold", { path });
    for (const { recording: id, held } of await current(call))
      if (held) await call("DELETE /recordings/{id}/hold", { path: { id } });
  }

  const footer = (
    <div className="row" style={{ justifyContent: "flex-end" }}>
      <Button onClick={close}>{t("done")}</Button>
      {(customerHold || all.some(({ held }) => held)) && (
        <Button danger disabled={isBusy} onClick={() => run(release)}>
          {t("holdRelease")}
        </Button>
      )}
      {mayPlace && (
        <Button type="primary" loading={isBusy} disabled={!reason.trim()} onClick={() => run(place)}>
          {t("holdPlace")}
        </Button>
      )}
    </div>
  );
  return (
    <Modal open title={t("holdTitle")} onCancel={close} footer={footer}>
      <div className="customer-form">
        <p>{t("holdHint")}</p>
        {!recordings && <Spin />}
        <ul className="customer-lines">
          {own.answer && <HoldLine hold={customerHold}>{customer.name}</HoldLine>}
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
        <Wrong error={problem instanceof OlderMissing ? t("olderMissing") : problem} />
      </div>
    </Modal>
  );
}
