// The call that the agent is in, and everything that can be done with it.

import { App, Button } from "antd";
import { useEffect, useState } from "react";
import type { Do, KnownCaller } from "tandem-client";

import { useCommand, useDesk, useText } from "../context";
import { useShown, wrong } from "../desk";
import type { Call } from "../floor";
import { nameIn } from "../house";
import { Mark, Since } from "../parts";
import { keyOf } from "../text";
import { HandedOver, Handover } from "./handover";
import { Whom } from "./whom";
import { Title } from "./who";

const KEYS = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "*", "0", "#"];

export function OwnCall({ call, known }: { call: Call; known: KnownCaller | undefined }) {
  const { t } = useText();
  const does = useCommand();
  const desk = useDesk();
  const house = useShown(desk.directory.house);
  const { notification } = App.useApp();
  const [showsKeys, setShowsKeys] = useState(false);
  const of = { call: call.id };
  const { consultation } = call;

  /** The slot is told for as long as somebody may have to say it to a colleague. */
  async function park() {
    try {
      const result = await desk.command({ do: "park", ...of });
      if (result.is === "parked") notification.info({ title: t("parked", { slot: result.slot }), duration: 0, key: call.id });
    } catch (error) {
      notification.error({ title: wrong(error) });
    }
  }

  // In the order of the alphabet of no language: first letters of the English words, as the buttons say.
  const shortcuts: Record<string, Do> = {
    KeyH: { do: call.held ? "retrieve" : "hold", ...of },
    KeyM: { do: call.muted ? "unmute" : "mute", ...of },
    KeyE: { do: "hang-up", ...of },
    KeyS: { do: "alternate", ...of },
  };
  useEffect(() => {
    const pressed = (event: KeyboardEvent) => {
      const command = event.altKey && !event.isComposing ? shortcuts[event.code] : undefined;
      if (!command) return;
      event.preventDefault();
      void does(command);
    };
    window.addEventListener("keydown", pressed);
    return () => window.removeEventListener("keydown", pressed);
  });

  return (
    <section className="sheet desk-now" data-testid="call">
      <div className="desk-lead">
        <Title call={call} known={known} />
        <span className="number"><Since from={call.since} /></span>
      </div>
      <div className="desk-marks">
        <Mark tone={call.held ? "held" : "talks"}>{t(call.held ? "held" : keyOf("p", call.phase))}</Mark>
        {call.queueName && <span>{call.queueName}</span>}
        {call.muted && <Mark tone="held">{t("muted")}</Mark>}
        {call.recording && <Mark tone={call.recordingPaused ? "held" : "away"}>{t(call.recordingPaused ? "recordingPaused" : "recording")}</Mark>}
      </div>
      <HandedOver call={call} />
      <div className="desk-deeds">
        <Button size="large" title="Alt+H" onClick={() => void does(shortcuts["KeyH"]!)}>{t(call.held ? "retrieve" : "hold")}</Button>
        <Button size="large" title="Alt+M" onClick={() => void does(shortcuts["KeyM"]!)}>{t(call.muted ? "unmute" : "mute")}</Button>
        <Button size="large" onClick={() => setShowsKeys(!showsKeys)} aria-expanded={showsKeys}>{t("keypad")}</Button>
        {call.recording && (
          <Button size="large" onClick={() => void does({ do: call.recordingPaused ? "resume-recording" : "pause-recording", ...of })}>
            {t(call.recordingPaused ? "resumeRecording" : "pauseRecording")}
          </Button>
        )}
        <Button size="large" onClick={() => void park()}>{t("park")}</Button>
        <Button className="last" size="large" danger type="primary" title="Alt+E" onClick={() => void does(shortcuts["KeyE"]!)}>{t("end")}</Button>
      </div>
      {showsKeys && (
        <div className="desk-keys">
          {KEYS.map((key) => <Button key={key} onClick={() => void does({ do: "send-keys", ...of, keys: key })}>{key}</Button>)}
        </div>
      )}
      {call.others.length > 1 && (
        <div className="row desk-apart" data-testid="others">
          {call.others.map(({ leg, name }) => (
            <Button key={leg} size="small" aria-label={t("letOut", { who: nameIn(house, name) })} onClick={() => void does({ do: "drop-party", ...of, leg })}>
              {nameIn(house, name)} ✕
            </Button>
          ))}
        </div>
      )}
      <div className="desk-apart stack">
        {!consultation && <Handover key={call.id} call={call.id} />}
        {consultation ? (
          <div className="stack" data-testid="consultation">
            <strong>{t(consultation.answered ? "consulting" : "calling", { who: nameIn(house, consultation.to) })}</strong>
            <div className="row">
              <Button type="primary" onClick={() => void does({ do: "transfer", ...of })}>{t("transfer")}</Button>
              <Button disabled={!consultation.answered} title="Alt+S" onClick={() => void does(shortcuts["KeyS"]!)}>{t("alternate")}</Button>
              <Button disabled={!consultation.answered} onClick={() => void does({ do: "conference", ...of })}>{t("conference")}</Button>
              <Button onClick={() => void does({ do: "reconnect", ...of })}>{t("reconnect")}</Button>
            </div>
          </div>
        ) : (
          <Whom name="transfer" act={(to) => void does({ do: "consult", ...of, to })}>
            {(to, empty) => (
              <>
                <Button disabled={!to} onClick={() => void does({ do: "consult", ...of, to }).then((isDone) => isDone && empty())}>{t("ask")}</Button>
                <Button disabled={!to} onClick={() => void does({ do: "transfer", ...of, to }).then((isDone) => isDone && empty())}>{t("transfer")}</Button>
              </>
            )}
          </Whom>
        )}
      </div>
    </section>
  );
}
