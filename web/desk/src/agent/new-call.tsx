// A call that rings here, and a number to be called.

import { Button, Input } from "antd";
import { useEffect } from "react";
import type { KnownCaller } from "tandem-client";

import { useCommand, useDesk, useText } from "../context";
import { useShown } from "../desk";
import { customerOf, type Call, type Offer } from "../floor";
import { nameIn } from "../house";
import { useKept } from "../kept";
import { Sheet, Since, Until } from "../parts";
import { HandedOver } from "./handover";
import { Title } from "./who";
import { Whom } from "./whom";

export function NewCall({ offer, call, known }: { offer: Offer; call: Call; known: KnownCaller | undefined }) {
  const desk = useDesk();
  const { t } = useText();
  const does = useCommand();
  const { phone } = useShown(desk.lights);
  const house = useShown(desk.directory.house);
  // Whose phone rings lifts it; here that can be the phone of this page.
  const isHere = !offer.atPhone || phone.is === "ringing";
  const decline = () => (offer.atPhone ? desk.phone.decline() : void does({ do: "decline", call: call.id }));
  const by = offer.askedBy && nameIn(house, offer.askedBy);
  const about = known?.customer?.name ?? customerOf(call).name ?? customerOf(call).number;

  function answer() {
    // What is written about the call before is taken until this one begins.
    void desk.notes.save();
    if (offer.atPhone) desk.phone.answer();
    else void does({ do: "accept", call: call.id });
  }

  useEffect(() => {
    const title = document.title;
    document.title = `☎ ${by ?? about}`;
    const pressed = (event: KeyboardEvent) => {
      if (!event.altKey || event.isComposing || event.code !== "KeyA" || !isHere) return;
      event.preventDefault();
      answer();
    };
    window.addEventListener("keydown", pressed);
    return () => {
      document.title = title;
      window.removeEventListener("keydown", pressed);
    };
  });

  return (
    <section className="sheet desk-now desk-rings" role="alertdialog" aria-label={t(by ? "colleagueAsks" : "newCall")} data-testid="offer" data-since={offer.since}>
      {by && <p className="desk-say" style={{ marginTop: 0 }}>{t("asksAbout", { who: by })}</p>}
      <div className="desk-lead">
        <Title call={call} known={known} />
        <span className="number"><Until to={offer.until} /></span>
      </div>
      <div className="desk-marks">
        {call.queueName && <span>{call.queueName}</span>}
        {!by && <span>{t("wait")} <Since from={call.arrived} /></span>}
        {call.callBack && <span>{t("calledBackAt", { number: call.callBack })}</span>}
      </div>
      <HandedOver call={call} />
      <div className="desk-deeds">
        {isHere ? (
          <>
            <Button type="primary" size="large" title="Alt+A" onClick={answer}>{t("answer")}</Button>
            <Button size="large" onClick={decline}>{t("decline")}</Button>
          </>
        ) : (
          <strong>{t("atPhone")}</strong>
        )}
      </div>
    </section>
  );
}

/** What one can do without a call. */
export function Dialler() {
  const { t } = useText();
  const does = useCommand();
  const [slot, setSlot] = useKept("slot");
  const pickUp = () => void does({ do: "pick-up", slot: Number(slot) }).then((isDone) => isDone && setSlot(""));
  return (
    <Sheet title={t("dial")}>
      <div className="stack">
        <Whom name="dial" act={(to) => void does({ do: "dial", to })}>
          {(to, empty) => <Button type="primary" disabled={!to} onClick={() => void does({ do: "dial", to }).then((isDone) => isDone && empty())}>{t("call")}</Button>}
        </Whom>
        <div className="row">
          <label htmlFor="slot" className="soft">{t("pickUpHint")}</label>
          <Input id="slot" inputMode="numeric" style={{ width: 64 }} maxLength={2} value={slot} onChange={(event) => setSlot(event.target.value.replace(/\D/g, ""))} onPressEnter={() => slot && pickUp()} />
          <Button disabled={!slot} onClick={pickUp}>{t("pickUp")}</Button>
        </div>
      </div>
    </Sheet>
  );
}
