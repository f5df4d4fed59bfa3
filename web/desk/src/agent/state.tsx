// What the agent is free for, and how to change it: ready only with a phone that can ring.

import { App, Button, Select } from "antd";
import { useEffect, useState } from "react";

import { useCommand, useDesk, useFloor, useText } from "../context";
import { useShown, wrong } from "../desk";
import { heldConversations } from "../inbox/held";
import { Mark, Since, StateTag, STATES, Until, useReason } from "../parts";
import { keyOf } from "../text";

/** States in which a call holds the agent: what is chosen then holds afterwards. */
const IN_CALL = ["reserved", "ringing", "talking", "held"];

/** Makes the agent ready: with the phone of this page if there is no other. */
export function useReady(): () => Promise<void> {
  const desk = useDesk();
  const does = useCommand();
  const { t } = useText();
  const { message } = App.useApp();
  return async () => {
    if (!(await desk.hasPhone()) && !(await desk.takePhone())) return void message.warning(t("noPhoneNoCalls"));
    await does({ do: "ready" });
  };
}

/** `isLarge`: nothing else is on the page. `writes`: who answers in writing is ready without a phone, too. */
export function OwnState({ isLarge = false, writes = false }: { isLarge?: boolean; writes?: boolean }) {
  const desk = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const { message } = App.useApp();
  const ready = useReady();
  const does = useCommand();
  const finish = useFinish();
  const [isBusy, setBusy] = useState(false);
  const me = floor.agents[desk.person.agent];
  const reasons = Object.entries(floor.reasons);
  const options = reasons.length > 0 ? reasons : [["break", t("notReady")]];
  const why = useReason(me);
  const isFree = me?.state === "ready";
  const held = useShown(heldConversations);
  // The button below what is written about the call does the same.
  const isDone = me?.state === "wrap-up" && floor.last !== undefined;

  async function goesOn() {
    setBusy(true);
    await (me?.state === "wrap-up" ? finish() : writes ? does({ do: "ready" }) : ready());
    setBusy(false);
  }

  async function rests(reason: string) {
    try {
      const result = await desk.command({ do: "not-ready", reason });
      if (result.is === "afterwards") void message.info(t("afterwards"));
    } catch (error) {
      void message.error(wrong(error));
    }
  }

  useEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      // While a word is being written in Chinese, keys belong to that.
      if (!event.altKey || event.isComposing || event.code !== "KeyR" || !me || IN_CALL.includes(me.state)) return;
      event.preventDefault();
      void (isFree ? rests(options[0]![0]!) : goesOn());
    };
    window.addEventListener("keydown", pressed);
    return () => window.removeEventListener("keydown", pressed);
  });

  if (!me) return null;
  const time = <span className="number">{me.until ? <Until to={me.until} /> : <Since from={me.since} />}</span>;
  const size = writes ? "middle" : "large";
  const changes = (
    <>
      {!isFree && !IN_CALL.includes(me.state) && !isDone && <Button type="primary" size={size} title="Alt+R" loading={isBusy} onClick={() => void goesOn()}>{t("ready")}</Button>}
      <Select
        aria-label={t("notReady")} placeholder={t("notReady")} size={size} style={{ width: 150 }} value={null}
        onChange={(reason: string | null) => reason && void rests(reason)} options={options.map(([value, label]) => ({ value: value!, label }))}
      />
    </>
  );
  if (!isLarge) return <div className="agent-state" data-testid="state" data-state={me.state}><StateTag agent={me} />{time}{changes}</div>;
  return (
    <section className="sheet desk-now" data-testid="state" data-state={me.state}>
      <div className="desk-lead"><div className="desk-whom"><Mark tone={STATES[me.state]}>{t(keyOf("s", me.state))}</Mark></div>{time}</div>
      <p className="desk-say soft">{why && `${why} · `}{t(!isFree ? "takesNoCalls" : held > 0 ? "conversationsHoldCalls" : "nextCallHere", { count: held })}</p>
      <div className="desk-deeds">{changes}</div>
    </section>
  );
}

/** The agent has said what there is to say of the last call, and is free for the next one. */
export function useFinish(): () => Promise<void> {
  const desk = useDesk();
  const does = useCommand();
  const { message } = App.useApp();
  return async () => {
    const refused = await desk.notes.done();
    if (refused) return void message.error(wrong(refused));
    const isWrapUp = desk.floor.get().agents[desk.person.agent]?.state === "wrap-up";
    if (isWrapUp && !(await does({ do: "end-wrap-up" }))) return;
    desk.closeLast();
  };
}
