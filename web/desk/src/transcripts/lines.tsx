// The lines of a transcript, and how far it can be trusted.

import "./transcripts.css";

import { type ReactNode, useLayoutEffect, useRef } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useNames } from "../names";
import { clock } from "../text";

/** Playing begins this much before a line, so that its first sound is heard. */
const LEAD_MS = 300;
/** A reader who is further from the end than this has scrolled back, and is left there. */
const NEAR_END_PX = 40;

interface Props {
  transcript: Http.Transcript;
  /** Plays the recording from this time. Without it, the list follows the newest line. */
  play?: (ms: number) => void;
  /** Where the player is. */
  playingMs?: number | undefined;
}

/** A stream that fails reports that every few seconds. One line says it. */
function withoutRepeatedGaps(lines: Http.TranscriptLine[]): Http.TranscriptLine[] {
  return lines.filter((line, place) => !line.gap || line.gap !== lines[place - 1]?.gap);
}

export function Lines({ transcript: { lines, began }, play, playingMs }: Props): ReactNode {
  const { t } = useText();
  const nameOf = useNames();
  const list = useRef<HTMLDivElement>(null);
  const follows = useRef(!play);
  useLayoutEffect(() => {
    if (follows.current) list.current?.scrollTo({ top: list.current.scrollHeight });
  });
  if (lines.length === 0) return null;

  function scrolled({ scrollHeight, scrollTop, clientHeight }: HTMLElement): void {
    follows.current = !play && scrollHeight - scrollTop - clientHeight < NEAR_END_PX;
  }

  function row({ from, to, speaker, agent, text, gap }: Http.TranscriptLine): ReactNode {
    const [at, key] = [from - began, `${from} ${speaker} ${gap}`];
    const who = agent ? nameOf("person", agent) : t(speaker === "customer" ? "customer" : "transcriptOther");
    const parts = (
      <>
        <span className="number soft small">{clock(at)}</span> <b>{gap && speaker === "other" ? "" : who}</b>{" "}
        {gap ? <i title={gap}>{t("transcriptGap")}</i> : <span dir="auto">{text}</span>}
      </>
    );
    const shared = { className: "transcript-line", "data-speaker": speaker };
    return play ? (
      <button
        key={key}
        {...shared}
        type="button"
        title={t("transcriptPlayFrom", { time: clock(at) })}
        aria-current={playingMs !== undefined && playingMs >= at - LEAD_MS && playingMs < to - began}
        onClick={() => play(Math.max(0, at - LEAD_MS))}
      >
        {parts}
      </button>
    ) : (
      <div key={key} {...shared}>
        {parts}
      </div>
    );
  }

  return (
    // A screen reader must not speak over the caller.
    <div
      ref={list}
      role="log"
      aria-live="off"
      aria-label={t("transcript")}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
      tabIndex={0}
      className="transcript-lines"
      onScroll={({ currentTarget }) => scrolled(currentTarget)}
    >
      {withoutRepeatedGaps(lines).map(row)}
    </div>
  );
}

export function Status({ transcript: { state, problem, lines } }: { transcript: Http.Transcript }): ReactNode {
  const { t } = useText();
  if (problem) {
    const key =
      state === "waiting" ? "transcriptRetrying" : state === "failed" ? "transcriptFailed" : "transcriptPartial";
    return <div className="notice">{t(key, { reason: problem })}</div>;
  }
  const done = lines.length > 0 ? "transcriptMachine" : "transcriptNoSpeech";
  return <div className="soft small">{t(state === "waiting" ? "transcriptWaiting" : done)}</div>;
}
