// One conversation: what can be done, what was written, the box to write in, and beside it the customer.
//
// It counts as read by its own agent only, and only while their page is in sight.

import { Button, Spin } from "antd";
import { useEffect, useRef, useState, useSyncExternalStore } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { draftsOf } from "../drafts";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { Sheet } from "../parts";
import { useRead } from "../read";
import { roleIn } from "../rights";
import { act, ERASED, customerLink, inboxLink, show, useTitles } from "./asking";
import { Beside } from "./beside";
import { Composer, type Composing } from "./composer";
import type { Begun } from "./first";
import { Flags } from "./flags";
import { Labels } from "./labels";
import { State } from "./lists";
import { mediumOf } from "./media";
import { Messages } from "./messages";
import { Verbs } from "./verbs";
import { KINDS } from "./words";

/** A customer's lines that follow each other closely are asked for together. */
const CALM_MS = 100;

function listenToSight(told: () => void): () => void {
  document.addEventListener("visibilitychange", told);
  return () => document.removeEventListener("visibilitychange", told);
}

export function Conversation({ number, setup, begin }: { number: number; setup: Http.InboxSetup; begin: (begun: Begun) => void }) {
  const { api, person } = useDesk();
  const { t, say, time } = useWords();
  const name = useNames();
  const titles = useTitles();
  const [showsCustomer, setShowsCustomer] = useState(false);
  const composing = useRef<Composing>(null);
  const { answer: detail, error } = useRead("GET /conversations/{conversation}", { path: { conversation: number } }, { throttleMs: CALM_MS });
  const isInSight = useSyncExternalStore(listenToSight, () => !document.hidden);
  const it = detail?.conversation;
  const isOwn = it?.agent === person.agent;
  const seen = detail?.messages.at(-1)?.number ?? 0;

  useEffect(() => {
    if (!it) return;
    // A failure shows in the next answer, which tries again.
    if (isInSight && ((isOwn && (it.state === "given" || it.unread > 0)) || it.mentioned?.includes(person.agent))) act(api.call, number, { verb: "read", seen }, { isQuiet: true }).catch(() => undefined);
  }, [it?.version, isInSight]);

  // The news of the erasure may have been missed.
  useEffect(() => {
    if (it?.address === ERASED) draftsOf(person.agent).drop(`conversation.${it.number}`);
  }, [it?.address, it?.number]);

  const back = <Button className="inbox-back" type="text" aria-label={t("inboxBack")} onClick={() => show()}>←</Button>;
  if (!detail || !it) return <div className="inbox-middle"><Sheet title={number} extra={back}>{error ? <Wrong error={error} /> : <Spin />}</Sheet></div>;

  const isHeld = !isOwn && !it.is_reserved && (it.state === "given" || it.state === "open");
  const mayAct = !isHeld || roleIn(person, "conversations") !== "agent";
  const sms = setup.channels.find(({ kind }) => kind === "sms");
  const bySms = sms && it.kind !== "sms" ? (text: string) => begin({ channel: sms.id, to: it.who.phone ?? "", text, who: it.unconfirmed?.length ? {} : it.who }) : undefined;
  const link = customerLink(it);
  const kind = say(KINDS[it.kind]);
  const places = [setup.channels.find(({ id }) => id === it.channel)?.name, it.queue && name("queue", it.queue)];
  const facts = [
    `${kind} ${number}`, ...new Set(places.filter((name) => name !== kind)),
    it.state !== "waiting" && it.agent && name("person", it.agent), ...it.colleagues.filter((one) => one !== it.agent).map((one) => `+ ${name("person", one)}`),
    detail.position && t("inboxPosition", { position: detail.position }), it.wakes && t("inboxUntil", { time: time(it.wakes) }),
  ];
  return (
    <>
      <section className="sheet inbox-talk" aria-label={t("inboxConversation")} data-testid="conversation" data-state={it.state} data-medium={mediumOf(it.kind)}>
        <header>
          {back}
          <div className="inbox-title">
            <h2>{link ? <a href={link} title={t("inboxOpenCustomer")}>{titles.customer(it)}</a> : titles.customer(it)}</h2>
          </div>
          <Button className="inbox-who" aria-expanded={showsCustomer} onClick={() => setShowsCustomer(!showsCustomer)}>{t("inboxDetails")}</Button>
          <Verbs detail={detail} seen={seen} mayAct={mayAct} />
          {it.subject && <h3 className="inbox-subject">{titles.text(it.subject)}</h3>}
          <div className="row inbox-facts">
            <span className="soft small"><State of={it} /> · {facts.filter(Boolean).join(" · ")}</span>
            <Flags of={it} />
          </div>
        </header>
        <Wrong error={error} />
        {it.merged_into && <a className="notice" href={inboxLink(it.merged_into)}>{t("inboxGoesOn", { number: it.merged_into })}</a>}
        <Messages detail={detail} mayAct={mayAct} bySms={bySms} />
        {it.address === ERASED && <p className="notice">{t("inboxErasedIsFinal")}</p>}
        {!it.merged_into && it.address !== ERASED && <Composer ref={composing} it={it} messages={detail.messages} seen={seen} setup={setup} mayAct={mayAct} bySms={bySms} />}
      </section>
      <aside className="inbox-side stack" data-shown={showsCustomer} aria-label={t("customer")}>
        <Beside detail={detail} showsOrder={() => setShowsCustomer(true)} hide={() => setShowsCustomer(false)} quote={(text, article) => composing.current?.quote(text, article)}>
          {!it.merged_into && it.address !== ERASED && <Sheet><Labels conversation={it} setup={setup} reveal={() => setShowsCustomer(true)} /></Sheet>}
        </Beside>
      </aside>
    </>
  );
}
