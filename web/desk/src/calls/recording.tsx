// A recording or voicemail: a Play button that becomes the player, and its transcript.

import { App, Button } from "antd";
import { lazy, type ReactElement, type RefObject, Suspense, useEffect, useRef, useState } from "react";

import { useDesk, useText } from "../context";
import { Guarded } from "../frame/guarded";
import { urlOf } from "../routes";
import { useWrite } from "../write";
import type { Source } from "./player";

const loadPlayer = () => import("./player");
const Player = lazy(loadPlayer);
const Transcript = lazy(() => import("../transcripts/of-recording"));

/** At worst, the node first fetches the recording from the object store. */
const FOUND_WITHIN_MS = 120_000;

/** A player that fails again within this time is given up. */
const RECOVERY_EVERY_MS = 10_000;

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
  const [source, setSource] = useState<Source>();
  const { run, isBusy: isLoading } = useWrite();
  const [start, setStart] = useState<{ ms: number }>();
  const [playingMs, setPlayingMs] = useState<number>();
  const failedAt = useRef(Number.NEGATIVE_INFINITY);

  function load(): Promise<boolean> {
    return run(async (call) => {
      const path = { id };
      const asked = call("GET /recordings/{id}/playback", { path }, { timeoutMs: FOUND_WITHIN_MS });
      const [{ ticket }] = await Promise.all([asked, loadPlayer()]);
      // The node computes any range of A-law at once, and it has half the bytes of linear audio.
      const url = urlOf("GET /recordings/{id}", { path, query: { format: "alaw", ticket } });
      // That node has just answered.
      setSource({ url: api.servers[0] + url });
    });
  }

  async function recover(): Promise<void> {
    const isRepeated = performance.now() - failedAt.current < RECOVERY_EVERY_MS;
    failedAt.current = performance.now();
    if (isRepeated) void message.error(t("recordingFailed"));
    else if (await load()) return;
    setSource(undefined);
    if (playingMs !== undefined) setStart({ ms: playingMs });
  }

  function playFrom(ms: number): void {
    setStart({ ms });
    if (!source && !isLoading) void load();
  }

  useEffect(() => {
    if (remote) remote.current = { playFrom, playingMs };
  });

  return (
    <>
      {source ? (
        <Suspense>
          <Player id={id} source={source} start={start} onTime={setPlayingMs} onFailure={recover} />
        </Suspense>
      ) : (
        <div>
          <Button size="small" loading={isLoading} aria-label={label && `${t("play")} ${label}`} onClick={load}>
            {t(label ? "play" : "playRecording")}
          </Button>
        </div>
      )}
      {(showsTranscript || source) && (
        <Guarded>
          <Transcript id={id} play={playFrom} playingMs={playingMs} />
        </Guarded>
      )}
    </>
  );
}
