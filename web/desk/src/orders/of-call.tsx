// Orders at the agent's desk: the caller's own from the first ring on, and a new one with all that the call knows.
//
// A new order stays on the desk until it is sent or thrown away, whatever calls come meanwhile.

import { Button } from "antd";
import { useEffect, useState } from "react";
import type { Http, KnownCaller } from "tandem-client";

import { useDesk } from "../context";
import { customerOf, type Call } from "../floor";
import { Sheet } from "../parts";
import type { Page } from "../records";
import { ORDERS, useAsked, useDraft, useSetup } from "./asking";
import { blank, NewOrder } from "./form";
import { Order } from "./order";
import { Lines } from "./parts";
import { useWords } from "./words";

/** Variables of every flow that say what the order says elsewhere. */
const KNOWN = /^(caller_|called_|queue|agent$)/;

export default function OrdersOfCall({ call, known }: { call: Call | undefined; known: KnownCaller | undefined }) {
  const { notes } = useDesk();
  const { t } = useWords();
  const setup = useSetup();
  const [draft, setDraft] = useDraft<Http.NewOrder>("order");
  const [shown, setShown] = useState<number>();
  const who = call && customerOf(call);
  const phone = who?.number === "anonymous" ? "" : (who?.number ?? "");
  const theirs = useAsked<Page<Http.WorkOrder>>(phone && setup?.types.length ? `${ORDERS}?limit=20&phone=${encodeURIComponent(phone)}` : undefined, 0);
  useEffect(() => (setShown(undefined), theirs.again()), [call?.id]);

  function begin() {
    if (!call || !setup?.may_open.length || draft) return;
    const learnt = Object.fromEntries(Object.entries(call.variables ?? {}).filter(([key, value]) => value && !KNOWN.test(key)));
    const context = { [t("number")]: call.called, ...(call.queue ? { [t("queue")]: call.queueName ?? call.queue } : {}), ...learnt };
    const type = setup.may_open.find((id) => id === learnt["order_type"]);
    setDraft({
      ...blank(setup), ...(type ? { type } : {}), text: notes.about(call).text, fields: { account: known?.customer?.account ?? "", ...learnt },
      reporter: { name: known?.customer?.name ?? who?.name ?? null, phone, call: call.id, context },
    });
  }
  useEffect(() => {
    const pressed = (event: KeyboardEvent) => event.altKey && event.code === "KeyO" && !event.isComposing && (event.preventDefault(), begin());
    window.addEventListener("keydown", pressed);
    return () => window.removeEventListener("keydown", pressed);
  });

  if (!setup?.types.length || (!call && !draft)) return null;
  // All that the caller still waits for, and the latest of the others.
  const orders = (theirs.answer?.items ?? []).filter((order, place) => place < 2 || !order.answered || !order.closed);
  return (
    <>
      <Sheet data-testid="orders" title={t(draft ? "orderNew" : "orders")} extra={!draft && setup.may_open.length > 0 && <Button onClick={begin}>{t("orderNewKeys")}</Button>}>
        {draft && <NewOrder setup={setup} order={draft} change={setDraft} close={() => (setDraft(undefined), theirs.again())} />}
        <Lines orders={orders} setup={setup} show={setShown} shown={shown} more={({ answer }) => answer && <p className="order-said">{answer}</p>} />
      </Sheet>
      {shown && <Order key={shown} number={shown} setup={setup} show={setShown} changed={theirs.again} />}
    </>
  );
}
