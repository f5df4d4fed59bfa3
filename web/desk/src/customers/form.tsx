// Adds or edits a customer. It warns of duplicates, and keeps both edits if somebody else saved first.

import "./customers.css";

import { App, Button, Drawer } from "antd";
import { type ReactElement, type ReactNode, useEffect, useId, useRef, useState } from "react";
import type { CustomerView } from "tandem-client";

import { linkTo, useNavigateIfShown } from "../address";
import { useDesk, useText } from "../context";
import { FormNotice, useForm } from "../form";
import { refreshed } from "../freshness";
import { isSame } from "../merge";
import { useRead } from "../read";
import { Cancelled, Refused } from "../refused";
import { roleIn } from "../rights";
import type { Call } from "../routes";
import {
  bodyOf,
  type Contact,
  contactProblem,
  type Problems,
  problemsOf,
  TYPE_PROBLEMS,
  type Values,
  valuesOf,
} from "./draft";
import { CustomerFields } from "./fields";
import { mergePath } from "./links";

export type Customer = Partial<CustomerView>;

function newCustomerId(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

async function ownersOf(call: Call, { channel, address }: Contact): Promise<CustomerView[]> {
  const isNumber = channel === "phone" || channel === "fax";
  const { items } = await call("GET /customers", { query: { [isNumber ? "number" : "q"]: address.trim(), limit: 5 } });
  const isWanted = (contact: Contact): boolean => contact.address.toLowerCase() === address.trim().toLowerCase();
  return items.filter(({ contacts }) => isNumber || contacts.some(isWanted));
}

/** The other customers who have one of the added contacts, by the contact's place in the form. */
async function duplicatesOf(call: Call, stored: Customer, contacts: Contact[]): Promise<Record<string, CustomerView>> {
  const duplicates: Record<string, CustomerView> = {};
  for (const [place, contact] of contacts.entries()) {
    if (!contact.address.trim() || (stored.version && stored.contacts?.some((old) => isSame(old, contact)))) continue;
    const other = (await ownersOf(call, contact)).find((owner) => owner.id !== stored.id);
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
  const { person } = useDesk();
  const { t } = useText();
  const { modal } = App.useApp();
  const navigate = useNavigateIfShown();
  const formId = useId();
  const element = useRef<HTMLFormElement>(null);
  // A new customer turns out to be stored if an earlier attempt has arrived.
  const [storedId, setStoredId] = useState(customer.id);
  const stored = useRead("GET /customers/{id}", storedId ? { path: { id: storedId } } : undefined).answer ?? customer;
  const base = valuesOf(stored);
  const owner = customer.id ?? customer.contacts?.[0]?.address ?? draftKey ?? customer.name;
  const about = customer.id && `/customers/${customer.id}`;
  // The draft of a new customer keeps their id, so that a repeated request adds no second one.
  const form = useForm<Values & { id?: string }>({ name: `customer.${owner}`, saved: base, about });
  const [offeredId] = useState(newCustomerId);
  const { id = customer.id ?? offeredId, ...values } = form.value;
  const { version = 0 } = stored;
  const [attempts, setAttempts] = useState(0);
  const [refused, setRefused] = useState<Problems>({});
  const [duplicates, setDuplicates] = useState<Record<string, CustomerView>>({});
  const isChanged = !isSame(values, base);
  const problems = { ...(attempts > 0 ? problemsOf(values) : {}), ...refused };
  const isWarned = Object.keys(duplicates).some((place) => place !== "account");

  useEffect(() => {
    if (attempts > 0) element.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus();
  }, [attempts]);

  function change(changes: Partial<Values>): void {
    form.change(customer.id ? changes : { ...changes, id });
    if (changes.fields) setRefused({});
    if (!changes.contacts && changes.account === undefined) return;
    setRefused({});
    setDuplicates({});
  }

  function end(): void {
    form.discard();
    close();
  }

  function leave(): void {
    if (!isChanged) end();
    else
      modal.confirm({
        title: t("customerLeave"),
        okText: t("discardChanges"),
        okButtonProps: { danger: true },
        cancelText: t("customerGoOn"),
        onOk: end,
      });
  }

  /** Shows these beside their fields, and leaves the draft as it is. */
  function stop(problems: Problems, others = duplicates): never {
    setRefused(problems);
    setDuplicates(others);
    throw new Cancelled();
  }

  /** Shows a refusal beside the field that caused it, or throws it in the page's language. */
  async function explain(call: Call, refusal: unknown): Promise<never> {
    if (!(refusal instanceof Refused)) throw refusal;
    const { code, message, reason } = refusal.body;
    const problem = TYPE_PROBLEMS[reason?.code ?? ""];
    if (problem) stop({ [`typed-${encodeURIComponent(reason?.params["field"] ?? "")}`]: problem });
    if (code === "too-large") throw new Error(t("customerTooLarge"));
    if (code === "conflict") return explainConflict(call);
    const place = values.contacts.findIndex(({ address }) => message.includes(JSON.stringify(address.trim())));
    const contact = values.contacts[place];
    if (code !== "bad-request" || !contact) throw refusal;
    stop({ [`contact-${place}`]: contactProblem(contact) });
  }

  async function explainConflict(call: Call): Promise<never> {
    const account = values.account.trim();
    const found = account ? (await call("GET /customers", { query: { account, linear: true } })).items : [];
    const owner = found.find((other) => other.id !== id);
    if (owner) stop({ account: "customerAccountTaken" }, { account: owner });
    await call("GET /customers/{id}", { path: { id }, query: { linear: true } }).catch((failure: unknown) => {
      if (!(failure instanceof Refused) || failure.body.code !== "not-found") throw failure;
      throw new Error(t(failure.body.reason?.code === "customer-merged" ? "customerWasMerged" : "customerGoneHint"));
    });
    setStoredId(id);
    throw new Error(t("customerOutdated"));
  }

  async function save(call: Call, mergeWith?: CustomerView): Promise<void> {
    if (Object.keys(problemsOf(values)).length > 0) stop(refused);
    const found = isWarned || mergeWith ? {} : await duplicatesOf(call, { ...stored, id }, values.contacts);
    if (Object.keys(found).length > 0) stop(refused, found);
    // Two customers cannot share an account number. The merge brings it over.
    const account = mergeWith && mergeWith === duplicates["account"] ? base.account : values.account;
    const json = bodyOf({ ...values, account }, version);
    const saved = await call("PUT /customers/{id}", { path: { id }, json }).catch((refusal: unknown) =>
      explain(call, refusal),
    );
    // Until then, the merge would send the old version and ask about this draft.
    if (mergeWith) await refreshed();
    close(saved);
    if (mergeWith) navigate(version > 0 ? mergePath(id, mergeWith.id) : mergePath(mergeWith.id, id));
  }

  const submit = (mergeWith?: CustomerView): void =>
    void form.submit((_, call) => save(call, mergeWith)).then(() => setAttempts((count) => count + 1));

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
        <Button type="primary" htmlType="submit" form={formId} loading={form.isBusy}>
          {t(isWarned ? "saveAnyway" : "keep")}
        </Button>
      }
    >
      <form
        id={formId}
        ref={element}
        className="customer-form"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          // React passes events from a drawer on to the form that it was opened from.
          event.stopPropagation();
          submit();
        }}
      >
        <FormNotice form={form} />
        <CustomerFields values={values} base={base} change={change} remarks={remarks} invalid={Object.keys(problems)} />
      </form>
    </Drawer>
  );
}
