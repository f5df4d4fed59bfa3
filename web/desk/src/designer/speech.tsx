// Speech in the designer: a flow's settings for it, and what the caller says in a simulated call.

import { Button, Input } from "antd";
import { type ReactNode, useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";
import { Fields } from "../admin/field";
import type { Entry, FlowFile } from "../admin/types";
import { toWav } from "../admin/wav";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { Sheet } from "../parts";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { useFlows } from "./drafts";
import { FLOW_SPEECH } from "./steps";

/** The microphone stops by itself after this long. The node takes 20 seconds. */
const RECORDING_MS_MAX = 15_000;

const RECOGNIZED_WITHIN_MS = 40_000;

export function FlowSpeech({ flow, file }: { flow: string; file: FlowFile }): ReactNode {
  const { t } = useText();
  const { drafts } = useFlows();
  const { language, person, do_not_call, announce } = file;
  const [value, setValue] = useState<Entry>({ language, person, do_not_call, announce });
  // Undo, a renamed step and the text view change these too.
  useEffect(() => {
    if (!drafts.isTyped(flow)) setValue({ language, person, do_not_call, announce });
  }, [drafts, flow, language, person, do_not_call, announce]);
  function change(next: Entry): void {
    setValue(next);
    for (const key of Object.keys(FLOW_SPEECH.properties ?? {})) {
      if (next[key] !== value[key]) drafts.type({ key, value: next[key] ?? null }, flow);
    }
  }
  return (
    <Sheet title={t("flowSpeech")} data-testid="flow-speech">
      <div className="flow-narrow">
        <Fields of="do:flow" schema={FLOW_SPEECH} value={value} change={change} />
      </div>
    </Sheet>
  );
}

/** Takes the caller's words, typed or from the microphone. */
export function Say({ listening, say }: { listening: Http.TrialListening; say: (text: string) => void }): ReactNode {
  const { t } = useText();
  const [text, setText] = useState("");
  const [recorder, setRecorder] = useState<MediaRecorder>();
  const { run, isBusy, error } = useWrite({ isInline: true });
  /** Empty once the call has gone on, when a late result no longer applies. */
  const receiver = useRef<typeof say>(undefined);
  useEffect(() => {
    receiver.current = say;
    return () => {
      receiver.current = undefined;
    };
  });
  useEffect(() => {
    if (!recorder) return;
    const timer = setTimeout(() => setRecorder(undefined), RECORDING_MS_MAX);
    return () => {
      clearTimeout(timer);
      release(recorder);
    };
  }, [recorder]);

  async function recognize(call: Call, sound: Blob): Promise<void> {
    if (!receiver.current) return;
    const input = { query: listening, body: await toWav(sound) };
    const heard = await call("POST /flows/try/speech", input, { timeoutMs: RECOGNIZED_WITHIN_MS });
    if (!heard.text) throw new Error(t("noSpeechHeard"));
    receiver.current?.(heard.text);
  }
  async function record(): Promise<void> {
    const next = new MediaRecorder(await navigator.mediaDevices.getUserMedia({ audio: true }));
    if (!receiver.current) return release(next);
    next.ondataavailable = ({ data }): void => void run((call) => recognize(call, data));
    next.start();
    setRecorder(next);
  }

  return (
    <div className="row">
      <Input.Search
        aria-label={t("callerSays")}
        placeholder={t("callerSays")}
        enterButton={t("sayIt")}
        maxLength={500}
        value={text}
        onChange={(event) => setText(event.target.value)}
        onSearch={() => text.trim() && say(text.trim())}
      />
      {/* Browsers give pages a microphone over HTTPS only. */}
      {navigator.mediaDevices && (
        <Button
          danger={recorder !== undefined}
          loading={isBusy}
          onClick={() => (recorder ? setRecorder(undefined) : void run(record))}
        >
          {t(recorder ? "stopMicrophone" : "useMicrophone")}
        </Button>
      )}
      <Wrong error={error} />
    </div>
  );
}

/** Ends the recording, which then delivers its audio, and frees the microphone. */
function release(recorder: MediaRecorder): void {
  recorder.stop();
  for (const track of recorder.stream.getTracks()) track.stop();
}
