// Who it is: the customer, what the menu learned, and their history.

import { Button } from "antd";
import type { ReactNode } from "react";
import type { CustomerView, Http, KnownCaller } from "tandem-client";

import { linkTo } from "../address";
import { HandOver, withoutHandOver } from "../bot/hand-over";
import { useIsCampaignCall } from "../campaigns/agent/work";
import { useText } from "../context";
import { CallLink, useLinkCall } from "../customers/call-link";
import { History } from "../customers/history";
import { isTraceable } from "../customers/links";
import { useFacts } from "../customers/typed";
import { customerOf, type Call } from "../floor";
import { Mark, Sheet } from "../parts";
import { Dialogue, OF_SPEECH } from "../transcripts/dialogue";
import { useWrite } from "../write";
import { Callable } from "./callable";
import { editCustomer } from "./customer-drafts";

/** Variables of flows that say what the page says elsewhere. */
export const OF_EVERY_FLOW = ["channel", "message", "written_in", "signed_in_as", "caller_number", "caller_name", "caller_verstat", "called_number", "queue", "agent", "queue_position", "queue_wait_minutes", "handover_note", "handover_by", "cut_off_from", ...OF_SPEECH];

/** `children` stand before the history, which can be long. */
export function Customer({ call, known, learn, children }: { children?: ReactNode; call: Call; known: Http.CallCustomer | undefined; learn: (known: KnownCaller) => void }) {
  const { t } = useText();
  const factsOf = useFacts();
  const { number, name } = customerOf(call);
  const customer = known?.customer ?? undefined;
  // Who calls from a web chat has its conversation for a number.
  const chat = /^chat-(\d+)$/.exec(number)?.[1];
  const { run } = useWrite();
  const link = useLinkCall(call.id, learn);
  const is = (chosen: CustomerView) => chosen.id === customer?.id ? learn({ history: [], ...known, customer: chosen }) : void run(() => link(chosen.id));
  const variables = useIsCampaignCall(call.id) ? {} : call.variables;
  const facts = factsOf({ ...customer?.fields, ...withoutHandOver(variables) }).filter(([key, value]) => value && !OF_EVERY_FLOW.includes(key));
  return (
    <>
      <Sheet
        title={customer ? <a href={linkTo.customer(customer.id)}>{customer.name}</a> : t("customer")} data-testid="customer"
        extra={<>
          {customer?.class && <Mark tone="held">{customer.class}</Mark>}
          <Button size="small" onClick={() => editCustomer(call, customer ?? { ...(name ? { name } : {}), contacts: isTraceable(number) ? [{ channel: "phone", address: number }] : [] }, is)}>{t(customer ? "change" : "add")}</Button>
        </>}
      >
        {!customer && known?.candidates?.length ? (
          <div className="row">
            <span className="soft">{t("whoIsIt")}</span>
            {known.candidates.map((one) => <Button key={one.id} size="small" onClick={() => is(one)}>{one.name}</Button>)}
          </div>
        ) : null}
        <CallLink number={number} known={known} link={link} />
        <HandOver data={call.variables} />
        <dl className="desk-facts">
          {(customer?.contacts ?? [{ channel: "phone", address: number }]).map(({ channel, address }) => (
            <div key={address} style={{ display: "contents" }}><dt>{t(channel === "phone" ? "number" : "contact")}</dt><dd>{channel === "phone" ? <Callable number={address} name={customer?.name} /> : address}</dd></div>
          ))}
          {facts.map(([key, value]) => <div key={key} style={{ display: "contents" }}><dt>{key}</dt><dd>{value}</dd></div>)}
        </dl>
        <Dialogue variables={call.variables} />
        {customer?.note && <p className="note-of">{customer.note}</p>}
        {chat && <p><Button href={`#/inbox/${chat}`}>{t("inboxConversation")} {chat}</Button></p>}
      </Sheet>
      {children}
      <Sheet><History of={customer ? { customer: customer.id } : chat ? { conversation: chat } : isTraceable(number) && known?.link !== "agent" ? { phone: number } : undefined} /></Sheet>
    </>
  );
}
