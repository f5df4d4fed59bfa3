// What was written and done in a conversation, by customer, bot and people, and what became of our messages.
//
// Follows the end for whoever is there, and leaves whoever reads further up where they are. A mail's HTML is shown
// in a frame of its own, which runs no script and loads nothing.

import { Button, Modal, Popconfirm } from "antd";
import { useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { useModule } from "../branding";
import { useDesk, useNow } from "../context";
import { FaxMessage } from "../fax/message";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { Mark, When } from "../parts";
import { useWrite } from "../write";
import { isMail } from "./addresses";
import { act, inboxLink, useTitles } from "./asking";
import { MailActions } from "./mail-actions";
import { Envelope, MessageText } from "./message-text";
import { EVENTS, FATES } from "./words";
import { otherSender } from "./sender";

/** Pictures and voice notes of so many of the last messages are fetched without a click. */
const AT_ONCE = 30;

const MAIL_HEAD = `<!doctype html><meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src 'unsafe-inline'">
<base target="_blank"><style>html { background: white; color: black; font: 14px/1.5 sans-serif; overflow-wrap: anywhere } img { max-width: 100% }</style>`;

interface Props {
  detail: Http.ConversationDetail;
  mayAct: boolean;
  bySms: ((text: string) => void) | undefined;
}

export function Messages(props: Props) {
  const { detail } = props;
  const { t } = useWords();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [earlier, setEarlier] = useState<Pick<Http.ConversationDetail, "messages" | "has_more">>();
  const [leftAt, setLeftAt] = useState<number>();
  const [box, lines] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const isAtEnd = useRef(true);
  const first = detail.messages[0]?.number ?? 0;
  const all = [...(earlier?.messages.filter(({ number }) => number < first) ?? []), ...detail.messages];
  const last = all.at(-1);

  const toEnd = () => box.current?.scrollTo({ top: box.current.scrollHeight });
  useEffect(() => {
    const sizes = new ResizeObserver(() => isAtEnd.current && toEnd());
    [box, lines].forEach(({ current }) => sizes.observe(current!));
    return () => sizes.disconnect();
  }, []);
  const top = useRef(0);
  function scrolled({ scrollHeight, scrollTop, clientHeight }: HTMLElement) {
    // Only who goes up leaves the end: a picture that arrives moves it, too.
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < 40 || (isAtEnd.current && scrollTop >= top.current);
    top.current = scrollTop;
    setLeftAt(isAtEnd.current ? undefined : (leftAt ?? last?.number));
  }
  const more = () => run(async (call) => {
    const page = await call("GET /conversations/{conversation}", { path: { conversation: detail.conversation.number }, query: { before: all[0]!.number } });
    setEarlier({ messages: [...page.messages, ...all], has_more: page.has_more });
    requestAnimationFrame(() => document.getElementById(`said-${all[0]!.number}`)?.scrollIntoView({ block: "nearest" }));
  });
  return (
    <>
      <div ref={box} className="inbox-messages" role="log" tabIndex={0} aria-label={t("inboxMessages")} onScroll={(event) => scrolled(event.currentTarget)}>
        <div ref={lines}>
          {(earlier ?? detail).has_more && <Button size="small" loading={isBusy} onClick={more}>{t("inboxEarlier")}</Button>}
          <Wrong error={error} />
          {all.map((said, place) => (said.by === "event" ? <Event key={said.number} said={said} /> : <Message key={said.number} said={said} isRecent={all.length - place <= AT_ONCE} {...props} />))}
        </div>
      </div>
      <div className="inbox-typing soft small">
        <Typing it={detail.conversation} />
        {leftAt !== undefined && leftAt !== last?.number && <Button size="small" type="link" onClick={toEnd}>{t("inboxLatest")}</Button>}
      </div>
    </>
  );
}

function Typing({ it }: { it: Http.Conversation }) {
  const { person } = useDesk();
  const { t } = useWords();
  const name = useNames();
  const titles = useTitles();
  const now = useNow();
  const typing = Object.entries(it.typing).filter(([who, until]) => until > now && who !== person.agent);
  return <span className="row" role="status">{typing.map(([who]) => <Mark key={who} tone={who ? "held" : "away"}>{t("inboxTypes", { who: who ? name("person", who) : titles.customer(it) })}</Mark>)}</span>;
}

function Event({ said }: { said: Http.Said }) {
  const { say, time } = useWords();
  const name = useNames();
  const [what = "", ...rest] = said.text in EVENTS ? [said.text] : said.text.split(" ");
  const of = rest.join(" ");
  const about = !of ? "" : what === "snoozed" && Number(of) ? `→ ${time(Number(of))}` : what === "moved" ? name("queue", of) : what.startsWith("split") ? <a href={inboxLink(of)}>{of}</a>
    : ["merged", "redirected", "rule", "rated"].includes(what) ? of : name("person", of);
  return <div id={`said-${said.number}`} className="inbox-event soft small">{say(EVENTS[what]) || what} {about}{said.agent && said.agent !== of && ` · ${name("person", said.agent)}`} · <When at={said.at} /></div>;
}

function Message({ said, isRecent, detail, mayAct, bySms }: Props & { said: Http.Said; isRecent: boolean }) {
  const hasKnowledge = useModule("knowledge");
  const { conversation: it, messages } = detail;
  const { t, say } = useWords();
  const name = useNames();
  const titles = useTitles();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [showsMail, setShowsMail] = useState(false);
  const { by, fate } = said;
  const writer = by === "customer" ? otherSender(it, said) ?? titles.customer(it) : by === "bot" ? t("inboxBot") : by === "notice" ? t("inboxNotice") : name("person", said.agent);
  const isOutsider = by === "customer" && (said.conversation === it.number || isMail(it) || Boolean(it.who.email)) && Boolean(said.from) && ![it.recipient, it.who.email, it.who.phone].includes(said.from);
  const isFirst = !detail.has_more && messages.find((one) => one.conversation === said.conversation && one.by !== "event") === said;
  const isInDoubt = fate === "failed" || fate === "unknown";
  const words = ({ text, files }: Http.Said) => JSON.stringify([text, files]);
  const mayRepeat = isInDoubt && mayAct && said.conversation === it.number && !messages.some((later) => later.number > said.number && later.fate && words(later) === words(said));
  const resend = () => run((call) => act(call, it.number, { verb: "resend", message: said.number }));
  return (
    <article id={`said-${said.number}`} className="inbox-said" data-by={by}>
      <div className="soft small">
        {[writer, said.is_forward && t("mailForwarded"), said.to && t("inboxSentTo", { address: said.to }), by === "whisper" && t("inboxWhispered"), said.is_automatic && t("inboxAutomatic"), said.conversation !== it.number && `${t("inboxConversation")} ${said.conversation}`].filter(Boolean).join(" · ")} · <When at={said.at} />
        {isOutsider && <> <Mark tone="held">{t("mailOutsider")}</Mark></>}
        {isMail(it) && mayAct && !it.merged_into && (by === "customer" || by === "agent") && <MailActions detail={detail} said={said} />}
      </div>
      <Envelope said={said} />
      <div className="inbox-bubble">
        <MessageText said={said} conversation={it.number} isRecent={isRecent} isFirst={isFirst} />
        {said.fax && <FaxMessage detail={detail} said={said} fax={said.fax} isRecent={isRecent} mayAct={mayAct && !it.merged_into} />}
        {said.is_sealed && <p className="soft">{t("inboxSealed")}</p>}
        {said.choices.length > 0 && <div className="row small">{said.choices.map(({ key, label }) => <span key={key} className="order-said">{it.kind !== "chat" && `${key} `}{label || key}</span>)}</div>}
        {hasKnowledge && said.article && <a className="small" href={`#/knowledge/${said.article[0]}`}>{t("inboxArticle", { number: said.article[0] })}</a>}
        {said.html && <div><Button size="small" onClick={() => setShowsMail(true)}>{t("inboxWholeMail")}</Button></div>}
        {said.html && (
          <Modal centered destroyOnHidden open={showsMail} width={900} title={it.subject || t("inboxWholeMail")} footer={null} onCancel={() => setShowsMail(false)}>
            <iframe className="inbox-mail" title={t("inboxWholeMail")} sandbox="allow-popups allow-popups-to-escape-sandbox" referrerPolicy="no-referrer" srcDoc={MAIL_HEAD + said.html} />
          </Modal>
        )}
      </div>
      {fate && (
        <div className="row soft small" data-fate={fate}>
          {isInDoubt ? <Mark tone={fate === "failed" ? "talks" : "held"}>{say(FATES[fate])}</Mark> : say(FATES[fate])}
          {fate !== "sending" && said.detail && <span>{said.detail}</span>}
          {mayRepeat && fate === "failed" && <Button size="small" loading={isBusy} onClick={resend}>{t("inboxResend")}</Button>}
          {mayRepeat && fate === "unknown" && <Popconfirm title={t("inboxResendAsk")} okText={t("inboxResend")} onConfirm={resend}><Button size="small" loading={isBusy}>{t("inboxResend")}</Button></Popconfirm>}
          {mayRepeat && bySms && said.text && <Button size="small" onClick={() => bySms(said.text)}>{t("inboxBySms")}</Button>}
        </div>
      )}
      <Wrong error={error} />
    </article>
  );
}
