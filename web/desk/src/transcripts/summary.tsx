// The summary that is proposed after a call. It becomes part of the note only when the agent confirms it.

import "./transcripts.css";

import { Button, Input } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useFloor, useText } from "../context";
import { useForm } from "../form";
import { isTooLong } from "../notes";
import { useRead } from "../read";
import { useWrite } from "../write";
import { useTranscript } from "./api";
import { appended, confirmedSummary } from "./confirmed";
import { Sources } from "./sources";

/** The node waits 30 seconds for the model. */
const PROSE_WITHIN_MS = 40_000;

interface Props {
  call: string;
  note: string;
  setNote: (note: string) => void;
}

export default function Summary(props: Props): ReactNode {
  const { me, last } = useFloor();
  const { value: decided, set: decide } = useForm({ name: `summary.${props.call}.decided`, saved: "" });
  const isDue = !decided && last?.call.id === props.call && last.call.recording !== "off" && last.call.agent === me;
  const { answer } = useTranscript(isDue ? props.call : undefined);
  if (!answer?.lines.some(({ text }) => text)) return null;
  return <Proposal {...props} transcript={answer} close={() => decide("yes")} />;
}

function Proposal(props: Props & { transcript: Http.Transcript; close: () => void }): ReactNode {
  const { call, note, setNote, transcript, close } = props;
  const { t, language } = useText();
  const path = { id: call };
  const quoted = useRead("GET /recordings/{id}/summary", { path, query: { language } });
  // Once the agent begins to edit, a better transcript no longer changes the text.
  const { value: own, set: setOwn } = useForm<Http.CallSummary | undefined>({
    name: `summary.${call}.text`,
    saved: undefined,
  });
  const { run, isBusy: isWriting, error } = useWrite({ isInline: true });
  const summary = own ?? quoted.answer;
  if (!summary) return quoted.error && <div className="notice">{quoted.error}</div>;

  const input = { path, query: { language, prose: true } };
  const rewrite = (): Promise<boolean> =>
    run((ask) => ask("GET /recordings/{id}/summary", input, { timeoutMs: PROSE_WITHIN_MS }).then(setOwn));
  function finish(): void {
    setOwn(undefined);
    close();
  }
  async function confirm(text: string): Promise<void> {
    const whole = appended(note, text);
    if (isTooLong(whole)) throw new Error(t("summaryNoRoom"));
    setNote(whole);
    confirmedSummary.set({ call, text });
    finish();
  }

  return (
    <div className="transcript-summary" data-testid="summary">
      <h3>{t("summaryProposed")}</h3>
      <Input.TextArea
        aria-label={t("summaryProposed")}
        autoSize={{ minRows: 2, maxRows: 10 }}
        readOnly={isWriting}
        value={summary.text}
        onChange={({ target }) => setOwn({ ...summary, text: target.value })}
      />
      <Sources points={summary.points} transcript={transcript} />
      <div className="soft small">
        {summary.is_partial && <b>{t("summaryPartial")} </b>}
        {t("summaryCheck")}
      </div>
      {error && (
        <div role="alert" className="notice">
          {error}
        </div>
      )}
      <div className="row">
        <Button type="primary" disabled={isWriting} onClick={() => run(() => confirm(summary.text))}>
          {t("summaryUse")}
        </Button>
        {summary.can_write_prose && (
          <Button loading={isWriting} onClick={rewrite}>
            {t("summaryProse")}
          </Button>
        )}
        <Button onClick={finish}>{t("summaryDiscard")}</Button>
      </div>
    </div>
  );
}
