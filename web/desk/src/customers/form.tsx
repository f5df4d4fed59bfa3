// Adds or edits a customer. It warns of duplicates, and keeps both edits if somebody else saved first.

import "./customers.css";

import { Alert, App, Button, Drawer } from "antd";
import { type ReactElement, type ReactNode, useEffect, useId, useRef, useState } from "react";
import type { CustomerView } from "tandem-client";

import { linkTo, useNavigateIfShown } from "../address";
import { type Api, Refused } from "../api";
import { useDesk, useText } from "../context";
import { newId, useDraft, useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { refresh } from "../query";
import type { Page } from "../records";
import { roleIn } from "../rights";
import {
  bodyOf,
  type Contact,
  contactProblem,
  isSame,
  type Problems,
  problemsOf,
  rebased,
  TYPE_PROBLEMS,
  type Values,
  valuesOf,
} from "./draft";
import { CustomerFields } from "./fields";
import { CUSTOMERS, customerPath, mergePath } from "./links";

export type Customer = Partial<CustomerView>;

interface Draft {
  /** Chosen here for a new customer, so that a repeated request adds no second one. */
  id: string;
  version: number;
  /** The values of that version. */
  base: Values;
  values: Values;
}

function draftOf(customer: Customer): Draft {
  const random = Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => byte.toString(16).padStart(2, "0"));
  const values = valuesOf(customer);
  return { id: customer.id ?? random.join(""), version: customer.version ?? 0, base: values, values };
}

async function find(api: Api, query: Record<string, string>): Promise<CustomerView[]> {
  return (await api.ask<Page<CustomerView>>(`${CUSTOMERS}?${new URLSearchParams({ ...query, limit: "5" })}`)).items;
}

async function ownersOf(api: Api, { channel, address }: Contact): Promise<CustomerView[]> {
  if (channel === "phone" || channel === "fax") return find(api, { number: address });
  const wanted = address.trim().toLowerCase();
  const found = await find(api, { q: address.trim() });
  return found.filter(({ contacts }) => contacts.some((contact) => contact.address.toLowerCase() === wanted));
}

/** The other customers who have one of the added contacts, by the contact's place in the form. */
async function duplicatesOf(api: Api, { id, version, base, values }: Draft): Promise<Record<string, CustomerView>> {
  const duplicates: Record<string, CustomerView> = {};
  for (const [place, contact] of values.contacts.entries()) {
    if (!contact.address.trim() || (version > 0 && base.contacts.some((old) => isSame(old, contact)))) continue;
    const other = (await ownersOf(api, contact)).find((owner) => owner.id !== id);
    if (other) duplicates[`contact-${place}`] = other;
  }
  return duplicates;
}

interface Props {
  /** Without an id, the first values of a new customer. */
  customer: Customer;
  /** Keeps apart the drafts of new customers who have no number. */
  draftKey?: string;
  close: (saved?: CustomerView) => void;
}

export default function CustomerForm({ customer, draftKey, close }: Props): ReactElement {
  const { api, person } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const navigate = useNavigateIfShown();
  const formId = useId();
  const form = useRef<HTMLFormElement>(null);
  const { isBusy, error, does } = useWork();
  const [first] = useState(() => draftOf(customer));
  const owner = customer.id ?? customer.contacts?.[0]?.address ?? draftKey ?? customer.name;
  const [kept, keep] = useDraft<Draft>(`customer.${owner}`);
  const [attempts, setAttempts] = useState(0);
  const [refused, setRefused] = useState<Problems>({});
  const [duplicates, setDuplicates] = useState<Record<string, CustomerView>>({});
  const [isOutdated, setOutdated] = useState(false);
  const draft = kept ?? first;
  const { id, version, base, values } = draft;
  const isChanged = !isSame(values, base);
  const problems = { ...(attempts > 0 ? problemsOf(values) : {}), ...refused };
  const isWarned = Object.keys(duplicates).some((place) => place !== "account");

  useEffect(() => {
    if (attempts > 0) form.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus();
  }, [attempts]);

  function change(changes: Partial<Values>): void {
    keep({ ...draft, values: { ...values, ...changes } });
    if (changes.fields) setRefused({});
    if (!changes.contacts && changes.account === undefined) return;
    setRefused({});
    setDuplicates({});
  }

  function end(saved?: CustomerView): void {
    keep(undefined);
    close(saved);
  }

  function leave(): void {
    if (!isChanged) end();
    else
      modal.confirm({
        title: t("customerLeave"),
        okText: t("customerDiscard"),
        okButtonProps: { danger: true },
        cancelText: t("customerGoOn"),
        onOk: () => end(),
      });
  }

  /** Shows a refusal beside the field that caused it, or throws it in the page's language. */
  async function explain(refusal: unknown): Promise<void> {
    if (!(refusal instanceof Refused)) throw refusal;
    const { code, message, reason } = refusal.body;
    const problem = TYPE_PROBLEMS[reason?.code ?? ""];
    if (problem) {
      // The field may have been defined or changed since the form was opened.
      await refresh("/api/v1/customer-fields");
      return setRefused({ [`typed-${encodeURIComponent(reason?.params["field"] ?? "")}`]: problem });
    }
    if (code === "too-large") throw new Error(t("customerTooLarge"));
    if (code === "conflict") return explainConflict();
    const place = values.contacts.findIndex(({ address }) => message.includes(JSON.stringify(address.trim())));
    const contact = values.contacts[place];
    if (code !== "bad-request" || !contact) throw refusal;
    setRefused({ [`contact-${place}`]: contactProblem(contact) });
  }

  async function explainConflict(): Promise<void> {
    const account = values.account.trim();
    const owner = account ? (await find(api, { account, linear: "true" })).find((other) => other.id !== id) : undefined;
    if (owner) {
      setRefused({ account: "customerAccountTaken" });
      return setDuplicates({ account: owner });
    }
    const latest = await api.ask<CustomerView>(`${customerPath(id)}?linear=true`).catch((failure: unknown) => {
      if (!(failure instanceof Refused) || failure.body.code !== "not-found") throw failure;
      throw new Error(t(failure.body.reason?.code === "customer-merged" ? "customerWasMerged" : "customerGoneHint"));
    });
    keep({ ...draftOf(latest), values: rebased(base, values, valuesOf(latest)) });
    setOutdated(true);
  }

  async function save(mergeWith?: CustomerView): Promise<void> {
    if (Object.keys(problemsOf(values)).length > 0) return;
    if (!isWarned && !mergeWith) {
      const found = await duplicatesOf(api, draft);
      if (Object.keys(found).length > 0) return setDuplicates(found);
    }
    // Two customers cannot share an account number. The merge brings it over.
    const account = mergeWith && mergeWith === duplicates["account"] ? base.account : values.account;
    const json = bodyOf({ ...values, account }, version);
    try {
      const saved = await api.ask<CustomerView>(`${customerPath(id)}?command=${newId()}`, { method: "PUT", json });
      void refresh(CUSTOMERS);
      end(saved);
      if (mergeWith) navigate(version > 0 ? mergePath(id, mergeWith.id) : mergePath(mergeWith.id, id));
    } catch (refusal) {
      await explain(refusal);
    }
  }

  const submit = (mergeWith?: CustomerView): void =>
    does(() => save(mergeWith).finally(() => setAttempts((count) => count + 1)));

  const remarks: Record<string, ReactNode> = {};
  for (const [place, problem] of Object.entries(problems)) remarks[place] = t(problem);
  for (const [place, other] of Object.entries(duplicates))
    remarks[place] = (
      <>
        {t(place === "account" ? "customerAccountTaken" : "customerContactTaken")}{" "}
        <a href={linkTo.customer(other.id)}>{other.name}</a>{" "}
        {roleIn(person, "customers") !== "agent" && (
          <Button size="small" onClick={() => submit(other)}>
            {t("customerSaveAndMerge")}
          </Button>
        )}
      </>
    );

  return (
    <Drawer
      open
      size={520}
      title={t(customer.id ? "customerEdit" : "customerAdd")}
      onClose={leave}
      mask={{ closable: !isChanged }}
      extra={
        <Button type="primary" htmlType="submit" form={formId} loading={isBusy}>
          {t(isWarned ? "customerSaveAnyway" : "keep")}
        </Button>
      }
    >
      <form
        id={formId}
        ref={form}
        className="customer-form"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          // React passes events from a drawer on to the form that it was opened from.
          event.stopPropagation();
          submit();
        }}
      >
        {isOutdated && <Alert type="warning" showIcon title={t("customerOutdated")} />}
        <Wrong error={error} />
        <CustomerFields values={values} base={base} change={change} remarks={remarks} invalid={Object.keys(problems)} />
      </form>
    </Drawer>
  );
}
