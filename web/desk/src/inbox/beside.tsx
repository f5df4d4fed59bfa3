// What stands beside a conversation: who it is, what the flow found out, articles for them, their history, and a work order made of it.

import { App, Button, Input } from "antd";
import { useEffect, useState, type ReactNode } from "react";
import type { CustomerView, Http } from "tandem-client";

import { Callable } from "../agent/callable";
import { OF_EVERY_FLOW } from "../agent/customer";
import { HandOver, withoutHandOver } from "../bot/hand-over";
import { FLOW_WARNING } from "../bot/words";
import { useModule } from "../branding";
import { useDesk, useText } from "../context";
import CustomerForm from "../customers/form";
import { History } from "../customers/history";
import { useFacts } from "../customers/typed";
import { wrong } from "../desk";
import { useForm } from "../form";
import { Suggestions } from "../knowledge/suggest";
import { useSetup } from "../orders/asking";
import { conversationFiles } from "../orders/conversation-files";
import { blank, NewOrder, ON_THEIR_PAGE } from "../orders/form";
import { Form, Wrong } from "../orders/parts";
import { botsOrder, collectedOf, withSuggestion } from "../orders/suggested";
import { OrderOffers } from "../orders/suggestions";
import { useWords } from "../orders/words";
import { Hint, Mark, Sheet } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";
import { act, ERASED, useKeys, useTitles } from "./asking";
import { SuggestedCustomer } from "./suggested-customer";

/** Of the customer's last messages, an order begins with so many. */
const QUOTED = 10;

interface Props {
  detail: Http.ConversationDetail;
  /** Where there is no room beside the conversation, this lies over it when it is asked for. */
  showsOrder: () => void;
  hide: () => void;
  quote: (text: string, article: number) => void;
  children: ReactNode;
}

export function Beside({ detail, showsOrder, hide, quote, children }: Props) {
  const hasKnowledge = useModule("knowledge");
  const { conversation: it, messages } = detail;
  const { api } = useDesk();
  const { message } = App.useApp();
  const { t } = useText();
  const factsOf = useFacts();
  const { say } = useWords();
  const titles = useTitles();
  const setup = useSetup();
  const { who } = it;
  const customer = useRead("GET /customers/{id}", who.customer ? { path: { id: who.customer } } : undefined).answer;
  const { value: order, set: setOrder } = useForm<Http.NewOrder | undefined>({ name: `conversation.${it.number}.order`, saved: undefined });
  const [identifies, setIdentifies] = useState(false);
  const learnt = Object.fromEntries(Object.entries(it.data).filter(([key, value]) => value && !OF_EVERY_FLOW.includes(key)));
  const theirs = messages.filter(({ by, text }) => by === "customer" && text);
  const source = { said: [it.subject, ...theirs.map(({ text }) => text)].filter((text) => text !== ERASED), isSpoken: false, collected: collectedOf(learnt, it.data) };

  function beginOrder(offered?: Http.SuggestedOrder) {
    if (!setup?.may_open.length) return;
    showsOrder();
    if (order) return;
    const type = setup.may_open.find((id) => id === learnt["order_type"]);
    const begun = {
      ...blank(setup), ...(type ? { type } : {}), text: [it.subject, ...theirs.slice(-QUOTED).map(({ text }) => text)].filter(Boolean).join("\n"), fields: { account: customer?.account ?? "", ...learnt },
      reporter: { name: who.name, phone: who.phone, email: who.email, customer: who.customer, conversation: it.number },
    };
    Promise.all([conversationFiles(api, detail), offered ?? botsOrder(api, begun.type, source.collected)]).then(
      ([files, suggested]) => setOrder((now) => now ?? { ...(suggested ? withSuggestion(begun, suggested) : begun), files }),
      (error: unknown) => message.error(wrong(error)),
    );
  }
  function endOrder(number?: number) {
    setOrder(undefined);
    if (!number) return;
    // Its number here would tell colleagues in the unit who reported a confidential order.
    if (setup?.types.find(({ id }) => id === order?.type)?.confidential) return;
    // The order stands without this word for colleagues, too.
    act(api.call, it.number, { verb: "whisper", text: t("orderOpened", { number }) }).catch(() => undefined);
  }
  useKeys({ KeyO: () => beginOrder() });
  // An order that was begun before the customer was known gets them when they are.
  const { customer: linked, name, phone, email } = order?.reporter ?? {};
  const lacksReporter = order !== undefined && !(linked || name || phone || email);
  useEffect(() => {
    if (order && lacksReporter && who.customer) setOrder({ ...order, reporter: { ...order.reporter, name: who.name, phone: who.phone, email: who.email, customer: who.customer } });
  }, [who.customer, order === undefined]);

  const labelOf = (detail: "phone" | "email", label: string) => (it.unconfirmed?.includes(detail) ? t("inboxUnconfirmed", { label }) : label);
  const facts = [
    [labelOf("phone", t("number")), who.phone && <Callable number={who.phone} name={who.name ?? undefined} />], [labelOf("email", t("email")), who.email], [t("account"), customer?.account],
    ...factsOf({ ...customer?.fields, ...withoutHandOver(it.data) }).filter(([key]) => !OF_EVERY_FLOW.includes(key))
      .map(([key, value]) => [key === "flow_warning" ? say(FLOW_WARNING) : key, value] as const),
  ] as const;
  return (
    <>
      <Button className="inbox-who" onClick={hide}>← {t("inboxConversation")}</Button>
      {order && setup && <Sheet title={t("orderNew")}><NewOrder key={it.number} setup={setup} order={order} change={setOrder} source={source} close={endOrder} /></Sheet>}
      {children}
      <Sheet
        title={titles.customer(it)} data-testid="customer"
        extra={<>{customer?.class && <Mark tone="held">{customer.class}</Mark>}{!identifies && it.address !== ERASED && <Button size="small" onClick={() => setIdentifies(true)}>{t("inboxIdentify")}</Button>}</>}
      >
        {identifies && <Identify it={it} close={() => setIdentifies(false)} />}
        {!identifies && <SuggestedCustomer conversation={it} />}
        <HandOver data={it.data} />
        <dl className="desk-facts">{facts.map(([label, value], place) => value && <div key={place} style={{ display: "contents" }}><dt>{label}</dt><dd>{value}</dd></div>)}</dl>
        {customer?.note && <p className="note-of">{customer.note}</p>}
        {!order && Boolean(setup?.may_open.length) && <p><Button onClick={() => beginOrder()}>{t("orderNewKeys")}</Button></p>}
        {!order && setup && setup.may_open.length > 0 && (
          <OrderOffers key={it.number} setup={setup} source={source} reporter={{ customer: who.customer ?? null, phone: it.unconfirmed?.includes("phone") ? null : (who.phone ?? null) }} others={ON_THEIR_PAGE} begin={beginOrder} />
        )}
      </Sheet>
      {hasKnowledge && !it.merged_into && <Sheet title={t("knowledge")}><Suggestions question={(!it.first_answered && it.question) || (theirs.at(-1)?.text ?? it.subject)} onSend={(text, article) => (hide(), quote(text, article))} /></Sheet>}
      <Sheet><History of={{ conversation: String(it.number) }} /></Sheet>
    </>
  );
}

/** One of the customers, a new one, or only what they have said of themselves. */
function Identify({ it, close }: { it: Http.Conversation; close: () => void }) {
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [sought, setSought] = useState("");
  const [who, setWho] = useState(it.who);
  const [adds, setAdds] = useState(false);
  // Each search is written to the access log.
  const found = useRead("GET /customers", sought ? { query: { limit: 8, q: sought } } : undefined, { isFrozen: true });
  const is = (who: Http.Writer) => run((call) => act(call, it.number, { verb: "identify", who }).then(close));

  function isCustomer({ id, name, contacts }: CustomerView) {
    const at = (wanted: string) => contacts.find(({ channel }) => channel === wanted)?.address;
    // Neither the details of the customer before nor the address of a sender, who may only have forwarded, become theirs.
    const kept = (address?: string | null) => (who.customer && who.customer !== id) || address === it.address ? null : address;
    const own = (wanted: string) => contacts.find(({ channel, address }) => channel === wanted && address === it.address)?.address ?? at(wanted);
    is({ customer: id, name, phone: own("phone") ?? kept(who.phone), email: own("email") ?? kept(who.email) });
  }
  const contacts = (["phone", "email"] as const).flatMap((channel) => (who[channel] && (who[channel] !== it.address || who.name === it.who.name && !it.recipient) ? [{ channel, address: who[channel] }] : []));
  return (
    <div className="order-form" data-testid="identify">
      <Input.Search autoFocus allowClear aria-label={t("inboxFind")} placeholder={t("inboxFind")} onSearch={(text) => setSought(text.trim())} />
      {found.answer?.items.length === 0 && <Hint>{t("customersNotFound", { text: sought })}</Hint>}
      {found.answer?.items.map((one) => <Button key={one.id} onClick={() => isCustomer(one)}><span className="order-short">{one.name} <span className="soft">{one.contacts[0]?.address}</span></span></Button>)}
      <Form send={() => is(who.name === it.who.name ? who : { ...who, customer: null })}>
        {([["name", "name"], ["phone", "number"], ["email", "email"]] as const).map(([key, label]) => (
          <label key={key} className="order-field">{t(label)}<Input type={key === "email" ? "email" : "text"} value={who[key] ?? ""} onChange={(event) => setWho({ ...who, [key]: event.target.value || null })} /></label>
        ))}
        <Wrong error={error ?? found.error} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={isBusy}>{t("save")}</Button>
          <Button onClick={close}>{t("cancel")}</Button>
          {!who.customer && <Button onClick={() => setAdds(true)}>{t("inboxAddCustomer")}</Button>}
        </div>
      </Form>
      {adds && <CustomerForm customer={{ ...(who.name ? { name: who.name } : {}), contacts }} close={(saved) => (setAdds(false), saved && isCustomer(saved))} />}
    </div>
  );
}
