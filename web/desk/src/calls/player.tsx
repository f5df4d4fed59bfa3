// The player of recordings, with one waveform for each side. The browser fetches the ranges that it plays, and the node
// gives the peaks, so neither the wait nor the tab's memory grows with the recording.

import { theme } from "antd";
import { type MouseEvent, type ReactElement, useEffect, useRef, useState } from "react";

import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { useRead } from "../read";

const SIDE_HEIGHT = 46;
const PEAK_MAX = 255;

/** The node may first have to fetch the recording from the object store. */
const PEAKS_WITHIN_MS = 120_000;

/** Where the audio is. Each new object is loaded anew. */
export interface Source {
  url: string;
}

interface Props {
  id: string;
  source: Source;
  /** Each new object makes it play from there. */
  start: { ms: number } | undefined;
  onTime: (ms: number) => void;
  /** The source has failed, perhaps because its ticket has expired or its node is gone. The next one plays on from there. */
  onFailure: () => void;
}

interface Wanted {
  seconds: number;
  plays: boolean;
}

function resume(player: HTMLAudioElement | null, { seconds, plays }: Wanted): void {
  // If it seeks before it has the metadata, Chromium counts all that it skipped as played.
  if (!player || player.readyState < player.HAVE_METADATA) return;
  if (seconds !== player.currentTime) player.currentTime = seconds;
  // A browser that refuses leaves the player paused at that place.
  if (plays) player.play().catch(() => undefined);
}

export default function Player({ id, source, start, onTime, onFailure }: Props): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const audio = useRef<HTMLAudioElement>(null);
  const [share, setShare] = useState(0);
  // What the listener has chosen. The element forgets it with its source.
  const wanted = useRef<Wanted>({ seconds: 0, plays: true });

  useEffect(() => {
    const player = audio.current;
    if (!player) return;
    player.src = source.url;
    return () => {
      player.defaultPlaybackRate = player.playbackRate;
      // This ends its requests and frees its buffers.
      player.removeAttribute("src");
      player.load();
    };
  }, [source]);

  useEffect(() => {
    if (!start) return;
    wanted.current = { seconds: start.ms / 1_000, plays: true };
    resume(audio.current, wanted.current);
  }, [start]);

  function follow({ currentTarget: player }: { currentTarget: HTMLAudioElement }): void {
    if (player.error || player.readyState < player.HAVE_METADATA) return;
    wanted.current = { seconds: player.currentTime, plays: !player.paused };
    setShare(player.currentTime / player.duration || 0);
    onTime(player.currentTime * 1_000);
  }

  function seek(to: number): void {
    const player = audio.current;
    if (player?.duration) player.currentTime = to * player.duration;
  }

  return (
    <div>
      <div data-testid="wave">
        <Waveform id={id} share={share} onSeek={seek} />
        {/* biome-ignore lint/a11y/useMediaCaption: The transcript is below it. */}
        <audio
          ref={audio}
          controls
          // The access log could not tell this download from listening.
          controlsList="nodownload"
          preload="auto"
          aria-label={t("callRecording")}
          style={{ width: "100%" }}
          onLoadedMetadata={() => resume(audio.current, wanted.current)}
          onTimeUpdate={follow}
          onSeeking={follow}
          onPlay={follow}
          onPause={follow}
          onError={onFailure}
        />
      </div>
      <ExportButton
        name={id}
        formats={["wav"]}
        label={t("downloadRecording")}
        file={() => api.download("GET /recordings/{id}", { path: { id }, query: { download: true } })}
      />
    </div>
  );
}

interface WaveformProps {
  id: string;
  /** The player's position, from 0 to 1. */
  share: number;
  onSeek: (share: number) => void;
}

/** It has its height from the start, so that the controls do not move when the peaks arrive. */
function Waveform({ id, share, onSeek }: WaveformProps): ReactElement {
  const { token } = theme.useToken();
  const options = { isFrozen: true, timeoutMs: PEAKS_WITHIN_MS };
  const { answer, error } = useRead("GET /recordings/{id}/peaks", { path: { id } }, options);
  const height = 2 * SIDE_HEIGHT;
  if (!answer) return <div style={{ minHeight: height, color: token.colorTextSecondary }}>{error}</div>;

  function seek(event: MouseEvent<SVGSVGElement>): void {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    onSeek((event.clientX - left) / width);
  }

  const bars = answer.left.length;
  return (
    // The audio element does the same by keys.
    <svg
      viewBox={`0 0 ${bars} ${height}`}
      preserveAspectRatio="none"
      style={{ display: "block", width: "100%", height, cursor: "pointer" }}
      onClick={seek}
      aria-hidden="true"
    >
      <path d={pathOf(answer.left, 0.5)} stroke={token.colorPrimary} strokeWidth={0.8} />
      <path d={pathOf(answer.right, 1.5)} stroke={token.colorSuccess} strokeWidth={0.8} />
      <path d={`M${share * bars} 0V${height}`} stroke={token.colorError} strokeWidth={1} />
    </svg>
  );
}

/** One bar for each peak. `middle` counts in heights of a side. */
function pathOf(peaks: number[], middle: number): string {
  const bar = (peak: number, at: number): string => {
    const half = peak / PEAK_MAX / 2;
    return `M${at} ${(middle - half) * SIDE_HEIGHT}V${(middle + half) * SIDE_HEIGHT + 0.5}`;
  };
  return peaks.map(bar).join("");
}
