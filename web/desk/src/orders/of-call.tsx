// Orders at the agent's desk: the caller's own from the first ring on, and a new one with all that the call knows.
//
// A draft belongs to its caller until it is sent or discarded. During other calls it waits in a list.

import { Button } from "antd";
import { useEffect, useState } from "react";
import type { Http, KnownCaller } from "tandem-client";

import { usePathParts } from "../address";
import { DraftList } from "../agent/draft-list";
import { useShortcuts } from "../bar/shortcuts";
import { useDesk } from "../context";
import { customerOf, type Call } from "../floor";
import { useForm } from "../form";
import { useNames } from "../names";
import { Sheet } from "../parts";
import { useRead } from "../read";
import { useCallWords } from "../transcripts/api";
import { appended, confirmedSummary } from "../transcripts/confirmed";
import { OF_SPEECH, utterancesOf } from "../transcripts/dialogue";
import { useSetup } from "./asking";
import { CallOffers } from "./call-offers";
import { blank, NewOrder } from "./form";
import { Order } from "./order";
import { Lines } from "./parts";
import { botsOrder, collectedOf, withSuggestion } from "./suggested";
import { useWords } from "./words";

/** Variables of every flow that say what the order says elsewhere. */
const KNOWN = /^(caller_|called_|queue|(agent|cut_off_from)$)/;

/** The same number finds its draft again; a hidden number only during its call. */
function ownerOf(call: Call): string {
  const { number } = customerOf(call);
  return number && number !== "anonymous" ? number : call.id;
}

/** `written`: the call whose notes are on the screen, which is still the last one while `call` rings. */
export default function OrdersOfCall({ call, written, known }: { call: Call | undefined; written: Call | undefined; known: KnownCaller | undefined }) {
  const { api, notes } = useDesk();
  const { t } = useWords();
  const name = useNames();
  const setup = useSetup();
  const { value: drafts, set: setDrafts } = useForm<Record<string, Http.NewOrder>>({ name: "call-orders", saved: {} });
  // A draft that was opened by hand closes when the next call is answered.
  const [chosen, setChosen] = useState<{ owner: string; during: string | undefined }>();
  const choose = (owner: string) => setChosen({ owner, during: written?.id });
  const owner = chosen && chosen.during === written?.id && drafts[chosen.owner] ? chosen.owner : written ? ownerOf(written) : "";
  const draft = drafts[owner];
  const others = Object.entries(drafts).filter(([other]) => other !== owner);
  const setDraft = (order: Http.NewOrder | undefined) => setDrafts(Object.fromEntries(order ? [...others, [owner, order]] : others));
  const nameOf = ({ reporter }: Http.NewOrder) => reporter?.name || reporter?.phone || t("hidden");
  const [shown, setShown] = useState<number>();
  const who = call && customerOf(call);
  const phone = who?.number === "anonymous" ? "" : (who?.number ?? "");
  // The access log records each search by a number, so only a new call and this agent's own work repeat it.
  const theirs = useRead("GET /orders", phone && setup?.types.length ? { query: { limit: 20, phone, for_customer: known?.customer?.id ?? "" } } : undefined, { isFrozen: true });
  useEffect(() => (setShown(undefined), theirs.again()), [call?.id]);

  // A draft that is begun later takes the summary from the note.
  useEffect(() => confirmedSummary.listen(() => {
    const summary = confirmedSummary.get();
    const [key, order] = Object.entries(drafts).find(([, { reporter }]) => reporter?.call === summary?.call) ?? [];
    if (summary && key && order) setDrafts({ ...drafts, [key]: { ...order, text: appended(order.text, summary.text) } });
  }));

  const learnt = Object.fromEntries(Object.entries(call?.variables ?? {}).filter(([key, value]) => value && !KNOWN.test(key) && !OF_SPEECH.includes(key)));
  const source = { said: useCallWords(setup?.may_open.length ? call : undefined).said, isSpoken: true, collected: collectedOf(learnt, call?.variables ?? {}) };

  async function begin(offered?: Http.SuggestedOrder) {
    if (!call || !setup?.may_open.length) return;
    choose(ownerOf(call));
    if (drafts[ownerOf(call)]) return;
    const said = utterancesOf(call.variables).join(" / ");
    const context = { [t("number")]: call.called, ...(call.queue ? { [t("queue")]: call.queueName ?? name("queue", call.queue) } : {}), ...(said ? { [t("transcriptDialogue")]: said } : {}), ...learnt };
    const type = setup.may_open.find((id) => id === learnt["order_type"]);
    const order = {
      ...blank(setup), ...(type ? { type } : {}), text: notes.about(call).text, fields: { account: known?.customer?.account ?? "", ...learnt },
      reporter: { name: known?.customer?.name ?? who?.name ?? null, phone, customer: known?.customer?.id ?? null, call: call.id, context },
    };
    const hasBot = Boolean(source.collected["bot_task"]);
    const suggested = offered ?? (hasBot ? await botsOrder(api, order.type, source.collected) : undefined);
    const text = appended(suggested?.text ?? (hasBot ? utterancesOf(call.variables).join("\n") : ""), order.text);
    const begun = { ...(suggested ? withSuggestion(order, suggested) : order), ...(hasBot ? { text } : {}) };
    setDrafts((now) => ({ [ownerOf(call)]: begun, ...now }));
  }
  useShortcuts({ KeyO: () => void begin() });
  // The shortcut on another page leads to #/desk/order.
  const isAsked = usePathParts()[0] === "order" && setup !== undefined;
  useEffect(() => void (isAsked && (begin(), location.replace("#/desk"))), [isAsked]);

  if (!setup?.types.length || (!call && !draft && others.length === 0)) return null;
  // All that the caller still waits for, and the latest of the others.
  const orders = (theirs.answer?.items ?? []).filter((order, place) => place < 2 || !order.answered || !order.closed);
  const mayBegin = call && (!draft || owner !== ownerOf(call)) && setup.may_open.length > 0;
  const similar = { show: setShown, listed: orders.map(({ number }) => number) };
  return (
    <>
      <div className="stack" data-testid="orders">
        {draft && (
          <Sheet title={t("orderDraftFor", { who: nameOf(draft) })}>
            <NewOrder key={owner} setup={setup} order={draft} change={setDraft} source={call && owner === ownerOf(call) ? source : undefined} others={similar} close={() => (setDraft(undefined), theirs.again())} />
          </Sheet>
        )}
        {(mayBegin || orders.length > 0 || others.length > 0) && (
          <Sheet title={t("orders")} extra={mayBegin && <Button onClick={() => begin()}>{t("orderNewKeys")}</Button>}>
            <Lines orders={orders} show={setShown} shown={shown} more={({ answer }) => answer && <p className="order-said">{answer}</p>} />
            <DraftList drafts={others.map(([key, order]) => ({ key, title: t("orderDraftFor", { who: nameOf(order) }), open: () => choose(key) }))} />
            {mayBegin && !drafts[ownerOf(call)] && <CallOffers key={call.id} call={call.id} setup={setup} source={source} reporter={{ customer: known?.customer?.id ?? null }} others={similar} begin={begin} />}
          </Sheet>
        )}
      </div>
      {shown && <Order key={shown} number={shown} setup={setup} show={setShown} changed={theirs.again} />}
    </>
  );
}
