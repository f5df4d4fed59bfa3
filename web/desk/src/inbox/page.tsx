// The inbox: lists at the left, a conversation in the middle, who it is at the right. #/inbox/7 is the address of one.

import "../agent/agent.css";
import "./inbox.css";

import { Button } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Head, Sheet, Vacant } from "../parts";
import { show, useInboxSetup } from "./asking";
import { Conversation } from "./conversation";
import { First, type Begun } from "./first";
import { Lists } from "./lists";

const NO_SETUP: Http.InboxSetup = { channels: [], queues: {}, templates: [] };

export default function InboxPage() {
  const { t } = useText();
  const setup = useInboxSetup() ?? NO_SETUP;
  const [shown = "", from = ""] = location.hash.split("/").slice(2);
  const [offered, setOffered] = useState<Record<string, Begun>>({});
  const outward = setup.channels.filter(({ kind }) => kind === "mail" || kind === "sms");
  const begin = (begun: Begun) => (setOffered({ [shown]: begun }), show(`new/${shown}`));
  return (
    <div className="inbox-page fills-screen">
      <Head title={t("inbox")}>
        {outward.length > 0 && <Button href="#/inbox/new">{t("inboxNew")}</Button>}
      </Head>
      <div className="inbox" data-shows={shown ? "one" : "list"}>
        <Lists setup={setup} shown={Number(shown)} />
        {Number(shown) ? <Conversation key={shown} number={Number(shown)} setup={setup} begin={begin} /> : (
          <div className="inbox-middle">
            {shown === "new" && outward.length > 0 ? <First key={from} from={from} setup={setup} channels={outward} offered={offered[from]} /> : <Sheet><Vacant title={t("inboxChoose")} hint={t("inboxKeys")} /></Sheet>}
          </div>
        )}
      </div>
    </div>
  );
}
