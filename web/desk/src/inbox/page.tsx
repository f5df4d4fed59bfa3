// The inbox: lists at the left, a conversation in the middle, who it is at the right. #/inbox/7 is the address of one.

import "../agent/agent.css";
import "./inbox.css";

import { Button, Dropdown, Spin } from "antd";
import { lazy, Suspense, useState } from "react";
import type { Http } from "tandem-client";

import { useFilters, usePathParts } from "../address";
import { useDesk, useText } from "../context";
import { SendFax, useFaxChannels } from "../fax/send";
import { Icon } from "../frame/icons";
import { Head, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { isAtLeast } from "../rights";
import { inboxLink, show, useInboxSetup } from "./asking";
import { Conversation } from "./conversation";
import { First, type Begun } from "./first";
import { Lists } from "./lists";
import { OwnResponses } from "./own-responses";
import { usePreferences } from "./preferences";

const Settings = lazy(() => import("./settings/page"));

const NO_SETUP: Http.InboxSetup = { channels: [], queues: {}, templates: [], labels: [], results: [], requires_result: false, calendars: [] };

export default function InboxPage() {
  const { t } = useText();
  const { person } = useDesk();
  const shared = useInboxSetup();
  const own = Object.entries(usePreferences().answers).map(([id, text]) => ({ id, text }));
  const setup = shared ? { ...shared, templates: [...own, ...shared.templates.filter(({ id }) => own.every((one) => one.id !== id))] } : NO_SETUP;
  const [showsResponses, setShowsResponses] = useState(false);
  const [shown = "", from = ""] = usePathParts();
  const [{ customer: id }] = useFilters();
  const customer = useRead("GET /customers/{id}", shown === "new" && id ? { path: { id } } : undefined);
  const [offered, setOffered] = useState<Record<string, Begun>>({});
  const outward = setup.channels.filter(({ kind }) => kind === "mail" || kind === "sms");
  const begin = (begun: Begun) => (setOffered({ [shown]: begun }), show(`new/${shown}`));
  const [sendsFax, setSendsFax] = useState(false);
  const hasFax = useFaxChannels().length > 0;
  const menu = [
    ...(hasFax ? [{ key: "fax", label: t("faxSend"), onClick: () => setSendsFax(true) }] : []),
    { key: "responses", label: t("inboxOwnResponses"), onClick: () => setShowsResponses(true) },
    // The settings are in the Admin area, which supervisors cannot open.
    ...(isAtLeast(person, "supervisor", "conversations") && !isAtLeast(person, "administrator", "system") ? [{ key: "settings", label: t("inboxSettings"), onClick: () => location.assign("#/inbox/settings") }] : []),
  ];
  if (shown === "settings") return <Suspense fallback={<Spin />}><Settings /></Suspense>;
  return (
    <div className="inbox-page fills-screen">
      {sendsFax && <SendFax draft="new" initial={{}} sent={show} close={() => setSendsFax(false)} />}
      {showsResponses && <OwnResponses close={() => setShowsResponses(false)} />}
      <div className="inbox" data-shows={shown ? "one" : "list"}>
        <Head title={t("inbox")}>
          {outward.length > 0 && <Button type={shown ? "default" : "primary"} href={inboxLink("new")}>{t("inboxNew")}</Button>}
          <Dropdown autoFocus trigger={["click"]} menu={{ items: menu }}><Button aria-label={t("inboxOptions")} title={t("inboxOptions")} aria-haspopup="menu" icon={<Icon name="more" size={18} />} /></Dropdown>
        </Head>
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
