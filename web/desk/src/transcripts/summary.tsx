// The summary that is proposed after a call. It becomes part of the note only when the agent confirms it.

import "./transcripts.css";

import { Button, Input } from "antd";
import { type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useFloor, useText } from "../context";
import { wrong } from "../desk";
import { useKept } from "../kept";
import { isTooLong } from "../notes";
import { useGet } from "../query";
import { isAbout, pathOf, useTranscript } from "./api";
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
  const [decided, decide] = useKept(`summary.${props.call}.decided`);
  const isDue = !decided && last?.call.id === props.call && last.call.recording && last.call.agent === me;
  const { answer } = useTranscript(isDue ? props.call : undefined, true);
  if (!answer?.lines.some(({ text }) => text)) return null;
  return <Proposal {...props} transcript={answer} close={() => decide("yes")} />;
}

function Proposal(props: Props & { transcript: Http.Transcript; close: () => void }): ReactNode {
  const { call, note, setNote, transcript, close } = props;
  const { api } = useDesk();
  const { t, language } = useText();
  const path = `${pathOf(call, "summary")}?language=${language}`;
  const quoted = useGet<Http.CallSummary>(path, { after: (change) => isAbout(change, transcript) });
  // Once the agent begins to edit, a better transcript no longer changes the text.
  const [own, setOwn] = useState<Http.CallSummary>();
  const [error, setError] = useState<string>();
  const [isWriting, setWriting] = useState(false);
  const summary = own ?? quoted.answer;
  if (!summary) return quoted.error && <div className="notice">{quoted.error}</div>;

  function rewrite(): void {
    setWriting(true);
    setError(undefined);
    api
      .ask<Http.CallSummary>(`${path}&prose=true`, { within: PROSE_WITHIN_MS })
      .then(setOwn, (why: unknown) => setError(wrong(why)))
      .finally(() => setWriting(false));
  }

  function confirm(text: string): void {
    const whole = appended(note, text);
    if (isTooLong(whole)) {
      setError(t("summaryNoRoom"));
      return;
    }
    setNote(whole);
    confirmedSummary.set({ call, text });
    close();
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
        <Button type="primary" disabled={isWriting} onClick={() => confirm(summary.text)}>
          {t("summaryUse")}
        </Button>
        {summary.can_write_prose && (
          <Button loading={isWriting} onClick={rewrite}>
            {t("summaryProse")}
          </Button>
        )}
        <Button onClick={close}>{t("summaryDiscard")}</Button>
      </div>
    </div>
  );
}
