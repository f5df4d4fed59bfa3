// One lead: its data, its customer and its calls.

import { Button, Spin } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { linkTo, rememberPath } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { Sheet, When } from "../../parts";
import { useRead } from "../../read";
import type { Key } from "../../text";
import type { Campaign } from "../api";
import { Facts } from "../parts";
import { LeadCalls } from "../results/lead-calls";
import { LeadActions } from "./actions";
import { LeadForm } from "./form";
import { Consent, State } from "./state";

export function LeadPage({ campaign, number }: { campaign: Campaign; number: number }): ReactElement {
  const { t } = useText();
  const [isEditing, setEditing] = useState(false);
  // A lead that has just been moved or removed is not found, which is no error.
  const [isChanging, setChanging] = useState(false);
  const path = { campaign: campaign.number, lead: number };
  const { answer, error } = useRead("GET /campaigns/{campaign}/leads/{lead}", { path });
  const all = `${linkTo.campaign(campaign.number)}/leads`;
  const isStillHere = rememberPath();

  function onDone({ action, to }: Http.LeadChange): void {
    if (!isStillHere()) return;
    if (to) location.replace(`${linkTo.campaign(to.campaign)}/leads/${number}`);
    else if (action === "remove") location.replace(all);
  }
  return (
    <div className="stack">
      <div className="row">
        <a href={all}>{t("leadsAll")}</a>
        <Button disabled={!answer} onClick={() => setEditing(true)}>
          {t("edit")}
        </Button>
        <LeadActions
          campaign={campaign}
          filter={{ leads: [number] }}
          disabled={!answer}
          onDone={onDone}
          onOpenChange={setChanging}
        />
      </div>
      {!isChanging && <Wrong error={error} />}
      {!answer && !error && <Spin />}
      {answer && (
        <div className="columns">
          <Details campaign={campaign} details={answer} />
          <LeadCalls campaign={campaign.number} lead={number} />
          {isEditing && <LeadForm lead={answer.lead} close={() => setEditing(false)} />}
        </div>
      )}
    </div>
  );
}

function Details({ campaign, details }: { campaign: Campaign; details: Http.LeadDetails }): ReactElement {
  const { lead, list_name, reset_ms, reason, customers } = details;
  const { t } = useText();
  const links = customers.map(({ id, name }) => (
    <div key={id}>
      <a href={linkTo.customer(id)}>{name}</a>
    </div>
  ));
  const facts: [Key, ReactNode][] = [
    ["customer", links.length ? links : t("leadsNoCustomer")],
    ["planPhone", lead.phones.join(", ")],
    ["list", list_name],
    ["state", <State key="state" campaign={campaign} lead={lead} reason={reason} />],
    ["attempts", lead.attempts],
    ["leadsLastReset", reset_ms && <When key="reset" at={reset_ms} />],
    ["planConsent", <Consent key="consent" lead={lead} />],
    ["reference", lead.reference],
    ["leadsZones", lead.zones.replaceAll(",", ", ")],
  ];
  const own = facts.map(([key, value]): [string, ReactNode] => [t(key), value]);
  return (
    <Sheet title={lead.name || lead.phone} data-testid="lead">
      <Facts className="plan-facts plan-notes" of={[...own, ...Object.entries(lead.fields)]} />
    </Sheet>
  );
}
