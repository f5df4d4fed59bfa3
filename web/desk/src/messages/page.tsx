// What callers have said, and who awaits a call back: of the queues that somebody serves or supervises.

import { App, Button, Switch } from "antd";
import { useEffect, useState } from "react";

import { Callable } from "../agent/callable";
import { Wave } from "../calls/wave";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { useShown, wrong } from "../desk";
import { nameIn } from "../house";
import { Head, Sheet, Vacant, When } from "../parts";
import type { Callback, Message, Page } from "../records";
import { clock } from "../text";
import "./messages.css";

const EVERY_MS = 30_000;
const WEEK_MS = 7 * 24 * 3_600_000;

export default function MessagesPage() {
  const { t } = useText();
  return (
    <>
      <Head title={t("messages")} />
      <div className="messages"><Voicemail /><Callbacks /></div>
    </>
  );
}

/** Asks again when something may have changed; `what` says what. */
function useAsked<T>(path: string, what: unknown): [T[] | undefined, () => void] {
  const { api } = useDesk();
  const [items, setItems] = useState<T[]>();
  const [turn, setTurn] = useState(0);
  const again = () => setTurn((turn) => turn + 1);
  useEffect(() => {
    let isShown = true;
    api.ask<Page<T>>(path).then((page) => isShown && setItems(page.items), () => undefined);
    return () => {
      isShown = false;
    };
  }, [api, path, what, turn]);
  useEffect(() => {
    const timer = setInterval(again, EVERY_MS);
    return () => clearInterval(timer);
  }, []);
  return [items, again];
}

function Voicemail() {
  const { t } = useText();
  const { queues } = useFloor();
  const [isAll, setAll] = useState(false);
  const count = Object.values(queues).reduce((sum, queue) => sum + (queue.messages ?? 0), 0);
  const [items, again] = useAsked<Message>(`/api/v1/messages${isAll ? "" : "?waiting=true"}`, count);
  return (
    <Sheet title={t("voicemail")} extra={<label className="row soft"><Switch size="small" checked={isAll} onChange={setAll} /> {t("messagesToo")}</label>} data-testid="voicemail">
      {items?.length === 0 && <Vacant title={t("noMessages")} hint={t("noMessagesHint")} />}
      <ul className="desk-lines">{items?.map((message) => <Said key={message.id} message={message} again={again} />)}</ul>
    </Sheet>
  );
}

function Said({ message, again }: { message: Message; again: () => void }) {
  const desk = useDesk();
  const { t } = useText();
  const { queues } = useFloor();
  const does = useCommand();
  const notices = App.useApp();
  const house = useShown(desk.directory.house);
  const [sound, setSound] = useState<Blob>();
  const who = message.name ?? message.number;

  async function play() {
    try {
      setSound(await desk.api.file(`/api/v1/recordings/${message.id}`));
    } catch (error) {
      void notices.message.error(wrong(error));
    }
  }

  return (
    <li>
      <div className="desk-line">
        <span>
          {message.name && <strong>{message.name} </strong>}<Callable number={message.number} name={message.name ?? undefined} />
          <div className="soft"><When at={message.left} /> · {queues[message.queue]?.name ?? message.queue} · <span className="number">{clock(message.length_ms)}</span></div>
        </span>
        <span className="row">
          {!sound && <Button aria-label={`${t("play")} ${who}`} onClick={() => void play()}>{t("play")}</Button>}
          {message.handled ? (
            <span className="soft">{message.handled_by ? t("dealtWithBy", { who: nameIn(house, message.handled_by) }) : t("dealtWith")}</span>
          ) : (
            <Button aria-label={`${t("dealtWith")} ${who}`} onClick={() => void does({ do: "handle-message", message: message.id }).then(again)}>{t("dealtWith")}</Button>
          )}
        </span>
      </div>
      {sound && <Wave recording={sound} />}
    </li>
  );
}

function Callbacks() {
  const { t } = useText();
  const { queues, last } = useFloor();
  const [from] = useState(() => Date.now() - WEEK_MS);
  const [items] = useAsked<Callback>(`/api/v1/callbacks?from=${from}`, last?.call.id);
  return (
    <Sheet title={t("toCallBack")} data-testid="callbacks">
      {items?.length === 0 ? <Vacant title={t("nobodyToCallBack")} hint={t("toCallBackHint")} /> : <p className="soft">{t("toCallBackHint")}</p>}
      <ul className="desk-lines">
        {items?.map((caller) => (
          <li key={`${caller.call}-${caller.queue}`} className="desk-line">
            <span>
              {caller.name && <strong>{caller.name} </strong>}<Callable number={caller.number} name={caller.name ?? undefined} />
              <div className="soft"><When at={caller.entered} /> · {queues[caller.queue]?.name ?? caller.queue}</div>
            </span>
            <span className="soft">{t(caller.why === "abandoned" ? "whyAbandoned" : "whyCongested", { time: clock(caller.waited_ms) })}</span>
          </li>
        ))}
      </ul>
    </Sheet>
  );
}
