// A call that rings, with Answer and Decline.

import { Button } from "antd";
import { type ReactNode, useEffect } from "react";

import { HandedOver } from "../agent/handed-over";
import { useParty } from "../agent/who";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { type Call, can, type Offer, ownCall } from "../floor";
import { useNames } from "../names";
import { Since, Until } from "../parts";
import { useShown } from "../shown";
import { Party } from "./party";
import { useShortcuts } from "./shortcuts";

/**
 * A call from a queue, or one to the browser's phone by its number. The phone can ring before the offer arrives, so both
 * have the same buttons: a click that began on one is not lost.
 */
export function Ringing({ offer, call }: { offer: Offer | undefined; call: Call | undefined }): ReactNode {
  const desk = useDesk();
  const { t } = useText();
  const run = useCommand();
  const { phone } = useShown(desk.lights);
  const ringsInBrowser = phone.is === "ringing";

  const answer = useAnswer(call?.id);

  function decline(): void {
    if (ringsInBrowser) desk.operate("decline");
    else if (call) void run({ do: "decline", call: call.id });
  }

  return (
    <div
      className="bar-call bar-ringing"
      role="alertdialog"
      aria-label={t(offer?.askedBy ? "colleagueAsks" : "newCall")}
      data-testid={offer && "offer"}
      data-since={offer?.since}
    >
      {offer && call ? <QueueCaller offer={offer} call={call} /> : ringsInBrowser && <DirectCaller from={phone.from} />}
      <div className="bar-actions">
        {offer && offer.until > offer.since && (
          <span className="soft" title={t("timeToAnswer")}>
            <Until to={offer.until} />
          </span>
        )}
        {(offer?.atPhone || phone.is === "connecting") && !ringsInBrowser ? (
          <b>{t(phone.is === "connecting" ? "connecting" : "atPhone")}</b>
        ) : (
          <AnswerButtons answer={ringsInBrowser || can(call, "accept") ? answer : undefined} decline={decline} />
        )}
      </div>
      {call && <HandedOver call={call} />}
    </div>
  );
}

export function useAnswer(call: string | undefined): () => void {
  const desk = useDesk();
  const run = useCommand();
  return () => {
    // The server takes notes about the previous call only until this one begins.
    void desk.notes.save();
    if (desk.lights.get().phone.is === "ringing") desk.operate("answer");
    else if (call) void run({ do: "accept", call });
  };
}

function QueueCaller({ offer, call }: { offer: Offer; call: Call }): ReactNode {
  const { t } = useText();
  const nameOf = useNames();
  const { name, number } = useParty(call);
  const colleague = offer.askedBy && nameOf("person", offer.askedBy);
  useRingingTitle(colleague ?? name ?? number);
  return (
    <Party call={call}>
      {colleague && <b>{t("asksAbout", { who: colleague })}</b>}
      {offer.isReturned && <b>{t("cameBackUnanswered")}</b>}
      {name && <span>{number}</span>}
      {call.queueName && <span>{call.queueName}</span>}
      {!colleague && !offer.isReturned && (
        <span>
          {t("wait")} <Since from={call.arrived} />
        </span>
      )}
      {call.callBack && <span>{t("calledBackAt", { number: call.callBack })}</span>}
    </Party>
  );
}

function DirectCaller({ from }: { from: string }): ReactNode {
  const { t } = useText();
  const isOwn = ownCall(useFloor())?.phase === "dialing";
  useRingingTitle(from);
  return (
    <div className="bar-party">
      <b>{from}</b>
      {isOwn && <span>{t("answerToDial")}</span>}
    </div>
  );
}

/** A direct call once it is answered: only the phone knows about it. */
export function DirectCall({ number }: { number?: string }): ReactNode {
  const desk = useDesk();
  const { t } = useText();
  const hangUp = (): void => desk.operate("hangUp");
  useShortcuts({ KeyE: hangUp });
  return (
    <div className="bar-call">
      <div className="bar-party">
        <b>{number ? t("emergencyCallTo", { number }) : t("talk")}</b>
      </div>
      <Button type="primary" danger title="Alt+E" onClick={hangUp}>
        {t("end")}
      </Button>
    </div>
  );
}

function AnswerButtons({ answer, decline }: { answer: (() => void) | undefined; decline: () => void }): ReactNode {
  const { t } = useText();
  useShortcuts({ KeyA: answer, KeyX: decline });
  return (
    <>
      <Button type="primary" className="bar-answer" title="Alt+A" disabled={!answer} onClick={answer}>
        {t("answer")}
      </Button>
      {/* Done was in this place a moment ago, and a double click on it must not decline the next call. */}
      <Button title="Alt+X" onClick={(event) => event.detail < 2 && decline()}>
        {t("decline")}
      </Button>
    </>
  );
}

function useRingingTitle(who: string): void {
  useEffect(() => {
    const before = document.title;
    document.title = `☎ ${who}`;
    return () => {
      // A page that was opened meanwhile has set its own title.
      if (document.title.includes("☎")) document.title = before;
    };
  }, [who]);
}
