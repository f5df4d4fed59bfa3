// The transcript under a recording's player. A click on a line plays from there.

import { Button } from "antd";
import type { ReactNode } from "react";

import { useDesk, useText } from "../context";
import { roleIn } from "../rights";
import { useWrite } from "../write";
import { useTranscript } from "./api";
import { Lines, Status } from "./lines";

interface Props {
  id: string;
  play: (ms: number) => void;
  playingMs: number | undefined;
}

export default function RecordingTranscript({ id, play, playingMs }: Props): ReactNode {
  const { person } = useDesk();
  const { t } = useText();
  const { run } = useWrite();
  const { answer, error } = useTranscript(id);
  if (!answer) return error && <div className="transcript soft small">{error}</div>;
  if (answer.state === "none") return null;

  const retry = (): Promise<boolean> => run((call) => call("POST /recordings/{id}/transcript", { path: { id } }));
  const mayRetry =
    ["failed", "partial"].includes(answer.state) && ["supervisor", "administrator"].includes(roleIn(person, "calls"));
  return (
    <div className="transcript" data-testid="transcript" data-state={answer.state}>
      <Lines transcript={answer} play={play} playingMs={playingMs} />
      <Status transcript={answer} />
      {mayRetry && (
        <div>
          <Button size="small" onClick={retry}>
            {t("transcriptAgain")}
          </Button>
        </div>
      )}
    </div>
  );
}
