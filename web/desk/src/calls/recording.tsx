// A recording or voicemail: a Play button that becomes the player, and its transcript.

import { App, Button } from "antd";
import { lazy, type ReactElement, type RefObject, Suspense, useEffect, useState } from "react";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Guarded } from "../frame/guarded";

const Wave = lazy(() => import("./wave").then((module) => ({ default: module.Wave })));
const Transcript = lazy(() => import("../transcripts/of-recording"));

export interface Remote {
  playFrom?: (ms: number) => void;
  playingMs?: number | undefined;
}

interface Props {
  id: string;
  /** Tells the button from others in a list, for screen readers. */
  label?: string;
  /** Reading is logged like listening, so long lists show a transcript only with its player. */
  showsTranscript?: boolean;
  /** Gets the function that plays from a time, and the player's time. */
  remote?: RefObject<Remote>;
}

export function Recording({ id, label, showsTranscript, remote }: Props): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { message } = App.useApp();
  const [sound, setSound] = useState<Blob>();
  const [isLoading, setLoading] = useState(false);
  const [start, setStart] = useState<{ ms: number }>();
  const [playingMs, setPlayingMs] = useState<number>();

  function load(): void {
    setLoading(true);
    api
      .file(`/api/v1/recordings/${encodeURIComponent(id)}?format=opus`)
      .then(setSound, (error: unknown) => void message.error(wrong(error)))
      .finally(() => setLoading(false));
  }

  function playFrom(ms: number): void {
    setStart({ ms });
    if (!sound && !isLoading) load();
  }

  useEffect(() => {
    if (remote) remote.current = { playFrom, playingMs };
  });

  return (
    <>
      {sound ? (
        <Suspense>
          <Wave recording={sound} start={start} onTime={setPlayingMs} />
        </Suspense>
      ) : (
        <div>
          <Button size="small" loading={isLoading} aria-label={label && `${t("play")} ${label}`} onClick={load}>
            {t(label ? "play" : "playRecording")}
          </Button>
        </div>
      )}
      {(showsTranscript || sound) && (
        <Guarded>
          <Transcript id={id} play={playFrom} playingMs={playingMs} />
        </Guarded>
      )}
    </>
  );
}
