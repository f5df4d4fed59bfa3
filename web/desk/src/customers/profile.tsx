// One customer: their details, their timeline, and what can be done for them.

import { Button, Spin } from "antd";
import { lazy, type ReactElement, Suspense, useEffect } from "react";
import { useNavigate } from "react-router";
import type { CustomerView } from "tandem-client";

import { useFilters, useNavigateIfShown } from "../address";
import { Callable } from "../agent/callable";
import { useModule } from "../branding";
import { useDesk, useText } from "../context";
import { useDrafts } from "../form";
import { Wrong } from "../orders/parts";
import { Head, Hint, Sheet, Vacant } from "../parts";
import { usePagedRead, useRead } from "../read";
import { Refused } from "../refused";
import { isAtLeast } from "../rights";
import { type Fact, Facts } from "../sales/parts";
import { CustomerValue } from "../sales/value";
import { Actions } from "./actions";
import { CHANNELS } from "./draft";
import { Entry, itemKey, useIsShown } from "./entry";
import { Erase } from "./erase";
import CustomerForm from "./form";
import { LegalHold } from "./hold";
import { Merge } from "./merge";
import { More } from "./more";
import { OptOuts } from "./opt-outs";
import { useFacts } from "./typed";

const CustomerLeads = lazy(async () => ({ default: (await import("../campaigns/leads/customer")).CustomerLeads }));

/**
 * Leads to the customer that a duplicate was merged into. An unsaved edit of the duplicate goes along.
 * If that customer has one too, it stays for the next visit.
 */
function Merged({ from, into }: { from: string; into: string }): undefined {
  const [drafts, navigate] = [useDrafts(), useNavigate()];
  useEffect(() => {
    const { [`customer.${from}`]: draft, [`customer.${into}`]: other } = drafts.all.get();
    const path = `/customers/${into}`;
    if (draft && !other) {
      drafts.set(`customer.${into}`, { ...draft, about: path, hash: `#${path}?dialog=edit` });
      drafts.drop(`customer.${from}`);
    }
    void navigate(draft ? `${path}?dialog=edit` : path, { replace: true });
  }, [drafts, navigate, from, into]);
}

export function Profile({ id }: { id: string }): ReactElement {
  const hasSales = useModule("sales");
  const { person } = useDesk();
  const seesLeads = useModule("campaigns") && isAtLeast(person, "supervisor", "campaigns");
  const { t } = useText();
  const [{ dialog }] = useFilters();
  const { answer: customer, error, failure } = useRead("GET /customers/{id}", { path: { id } });
  const { code, reason } = failure instanceof Refused ? failure.body : {};
  if (reason?.code === "customer-merged") return <Merged from={id} into={reason.params["into"] ?? ""} />;
  if (code === "not-found" || code === "bad-request")
    return (
      <>
        <Head title={t("customer")} />
        <Vacant title={t("customerGone")} hint={t("customerGoneHint")}>
          <Button href="#/customers">{t("customersAll")}</Button>
        </Vacant>
      </>
    );
  if (!customer) return error ? <Wrong error={error} /> : <Spin />;
  return (
    <>
      <a className="customer-back" href="#/customers">
        ← {t("customersAll")}
      </a>
      <Head title={customer.name}>
        <Actions customer={customer} />
      </Head>
      <Wrong error={error} />
      <div className="customer-page">
        <div className="stack">
          <Details customer={customer} />
          {hasSales && <CustomerValue id={id} />}
          <Suspense>{seesLeads && <CustomerLeads id={id} />}</Suspense>
          <OptOuts id={id} />
        </div>
        <Timeline id={id} />
      </div>
      {dialog && <Dialog key={dialog} dialog={dialog} customer={customer} />}
    </>
  );
}

/** A write may be answered after its dialog has gone. It must then neither lead back here nor close another dialog. */
function Dialog({ dialog, customer }: { dialog: string; customer: CustomerView }): ReactElement {
  const { role } = useDesk().person;
  const navigate = useNavigateIfShown();
  const close = (): void => navigate(`/customers/${customer.id}`, { replace: true });
  return (
    <>
      {dialog === "edit" && <CustomerForm customer={customer} close={close} />}
      {dialog === "merge" && role !== "agent" && <Merge customer={customer} close={close} />}
      {dialog === "hold" && role === "administrator" && <LegalHold customer={customer} close={close} />}
      {dialog === "erase" && role === "administrator" && <Erase customer={customer} close={close} />}
    </>
  );
}

function Details({ customer }: { customer: CustomerView }): ReactElement {
  const { t } = useText();
  const [, setFilters] = useFilters();
  const factsOf = useFacts();
  const facts: Fact[] = [
    ...customer.contacts.map(
      ({ channel, address }): Fact => [
        t(CHANNELS[channel]),
        channel === "phone" ? <Callable key={address} number={address} /> : address,
      ],
    ),
    [t("account"), customer.account],
    [t("category"), customer.class],
    [t("customerAddress"), customer.address],
    ...factsOf(customer.fields),
    [t("note"), customer.note],
  ];
  const edit = (
    <Button size="small" onClick={() => setFilters({ dialog: "edit" })}>
      {t("edit")}
    </Button>
  );
  return (
    <Sheet title={t("customerDetails")} extra={edit} data-testid="details">
      {facts.some(([, value]) => value) ? <Facts of={facts} /> : <Hint>{t("customerNoDetails")}</Hint>}
    </Sheet>
  );
}

function Timeline({ id }: { id: string }): ReactElement {
  const { t } = useText();
  const timeline = usePagedRead("GET /customers/{id}/timeline", { path: { id }, query: { limit: 25 } });
  const isShown = useIsShown();
  const shown = timeline.items?.filter(isShown);
  return (
    <Sheet title={t("contactsAll")} data-testid="history">
      {shown?.length === 0 && !timeline.more && <Vacant title={t("contactsNone")} />}
      <ul className="timeline">
        {shown?.map((item) => (
          <Entry key={itemKey(item)} item={item} />
        ))}
      </ul>
      <More of={timeline} />
    </Sheet>
  );
}
