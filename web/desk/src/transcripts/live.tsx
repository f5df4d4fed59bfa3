// The transcript of a call in progress: on the agent's desk, and in a drawer for a supervisor.

import { Drawer } from "antd";
import type { ReactNode } from "react";

import { useModule } from "../branding";
import { useFloor, useText } from "../context";
import type { Call } from "../floor";
import { Hint, Mark, Sheet } from "../parts";
import { useCallWords, useTranscript } from "./api";
import { SuggestedArticles } from "./articles";
import { Dialogue } from "./dialogue";
import { Lines, Status } from "./lines";

/** It takes no room unless the call is being transcribed. */
export default function CallTranscript({ call }: { call: Call }): ReactNode {
  const hasKnowledge = useModule("knowledge");
  const { t } = useText();
  const { last } = useFloor();
  const { answer, error, mayRead, said } = useCallWords(call);
  if (answer?.state !== "live" && !answer?.lines.length && said.length === 0) return null;
  const isLive = last?.call.id !== call.id;
  return (
    <Sheet title={t(isLive && mayRead ? "transcriptLive" : "transcript")} data-testid="live-transcript">
      <div className="transcript">
        {answer && <Lines transcript={answer} />}
        {!answer?.lines.length && (
          <Hint>{t(call.recording !== "off" ? "transcriptNothingYet" : "transcriptNotRecorded")}</Hint>
        )}
        {isLive && call.recording === "paused" && <Mark tone="held">{t("transcriptPaused")}</Mark>}
        {error && <div className="notice">{error}</div>}
        {hasKnowledge && <SuggestedArticles call={call} said={said} />}
        {answer && answer.lines.length > 0 && <Status transcript={answer} />}
      </div>
    </Sheet>
  );
}

/** It stays open when the call ends. */
export function TranscriptDrawer({ call, who, close }: { call: Call; who: string; close: () => void }): ReactNode {
  const { t } = useText();
  const { answer, error } = useTranscript(call.id);
  const isPaused = useFloor().calls[call.id]?.recording === "paused";
  return (
    <Drawer open size={560} title={t("transcriptOf", { who })} onClose={close}>
      <div className="transcript transcript-tall" data-testid="live-transcript">
        <Dialogue variables={call.variables} />
        {answer && <Lines transcript={answer} />}
        {answer &&
          (answer.lines.length > 0 ? <Status transcript={answer} /> : <Hint>{t("transcriptNothingYet")}</Hint>)}
        {isPaused && <Mark tone="held">{t("transcriptPaused")}</Mark>}
        {error && <div className="notice">{error}</div>}
      </div>
    </Drawer>
  );
}
