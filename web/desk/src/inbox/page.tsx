// The inbox: lists at the left, a conversation in the middle, who it is at the right. #/inbox/7 is the address of one.

import "../agent/agent.css";
import "./inbox.css";

import { Button, Spin } from "antd";
import { useState } from "react";
import type { CustomerView, Http } from "tandem-client";

import { useFilters, usePathParts } from "../address";
import { useText } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import { useGet } from "../query";
import { inboxLink, show, useInboxSetup } from "./asking";
import { Conversation } from "./conversation";
import { First, type Begun } from "./first";
import { Lists } from "./lists";

const NO_SETUP: Http.InboxSetup = { channels: [], queues: {}, templates: [] };

export default function InboxPage() {
  const { t } = useText();
  const setup = useInboxSetup() ?? NO_SETUP;
  const [shown = "", from = ""] = usePathParts();
  const [{ customer: id }] = useFilters();
  const customer = useGet<CustomerView>(shown === "new" && id ? `/api/v1/customers/${encodeURIComponent(id)}` : undefined);
  const [offered, setOffered] = useState<Record<string, Begun>>({});
  const outward = setup.channels.filter(({ kind }) => kind === "mail" || kind === "sms");
  const begin = (begun: Begun) => (setOffered({ [shown]: begun }), show(`new/${shown}`));
  return (
    <div className="inbox-page fills-screen">
      <Head title={t("inbox")}>
        {outward.length > 0 && <Button href={inboxLink("new")}>{t("inboxNew")}</Button>}
      </Head>
      <div className="inbox" data-shows={shown ? "one" : "list"}>
        <Lists setup={setup} shown={Number(shown)} />
        {Number(shown) ? <Conversation key={shown} number={Number(shown)} setup={setup} begin={begin} /> : (
          <div className="inbox-middle">
            {shown !== "new" ? <Sheet><Vacant title={t("inboxChoose")} hint={t("inboxKeys")} /></Sheet>
              : customer.error ? <Sheet><Vacant title={customer.error} /></Sheet>
              : setup === NO_SETUP || (id && !customer.answer) ? <Spin />
              : outward.length === 0 ? <Sheet><Vacant title={t("inboxNew")} hint={t("inboxNoOutbound")} /></Sheet>
              : <First key={`${from} ${id}`} from={from} setup={setup} channels={outward} offered={id ? undefined : offered[from]} customer={customer.answer} />}
          </div>
        )}
      </div>
    </div>
  );
}
