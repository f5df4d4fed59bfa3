// A recording that is seen and heard: one line for each side of the conversation.

import { Spin, theme } from "antd";
import { useEffect, useRef, useState } from "react";

import { useText } from "../context";
import { peaks } from "./peaks";

const BARS = 480;
const HEIGHT = 46;

interface Props {
  recording: Blob;
  /** Each new object makes it play from there. */
  start: { ms: number } | undefined;
  onTime: (ms: number) => void;
}

export function Wave({ recording, start, onTime }: Props) {
  const { t } = useText();
  const { token } = theme.useToken();
  const [url] = useState(() => URL.createObjectURL(recording));
  const [sides, setSides] = useState<number[][]>();
  const [at, setAt] = useState(0);
  const audio = useRef<HTMLAudioElement>(null);

  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  useEffect(() => {
    const context = new AudioContext();
    void recording
      .arrayBuffer()
      .then((bytes) => context.decodeAudioData(bytes))
      .then(
        (sound) => setSides(Array.from({ length: sound.numberOfChannels }, (_, side) => peaks(sound.getChannelData(side), BARS))),
        () => setSides([]), // It can be heard all the same.
      )
      .finally(() => void context.close());
  }, [recording]);

  useEffect(() => {
    const player = audio.current;
    if (!start || !player) return;
    const play = (): void => {
      player.currentTime = start.ms / 1000;
      // A browser that refuses leaves the player paused at that place.
      player.play().catch(() => undefined);
    };
    // If it seeks before it has the metadata, Chromium counts all that it skipped as played.
    if (player.readyState >= player.HAVE_METADATA) return play();
    player.addEventListener("loadedmetadata", play);
    return () => player.removeEventListener("loadedmetadata", play);
  }, [start]);

  function seek(event: React.MouseEvent<SVGSVGElement>) {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    if (audio.current) audio.current.currentTime = ((event.clientX - left) / width) * audio.current.duration;
  }

  const colors = [token.colorPrimary, token.colorSuccess];
  return (
    <div data-testid="wave" data-sides={sides?.length ?? 0}>
      {!sides && <Spin />}
      {sides && sides.length > 0 && (
        // The player below does the same by keys.
        <svg viewBox={`0 0 ${BARS} ${HEIGHT * sides.length}`} preserveAspectRatio="none" style={{ width: "100%", height: HEIGHT * sides.length, cursor: "pointer" }} onClick={seek} aria-hidden>
          {sides.map((side, place) => (
            <path
              key={place} stroke={colors[place % 2]} strokeWidth={0.8}
              d={side.map((peak, bar) => `M${bar} ${(place + 0.5 - peak / 2) * HEIGHT}V${(place + 0.5 + peak / 2) * HEIGHT + 0.5}`).join("")}
            />
          ))}
          <path d={`M${at * BARS} 0V${HEIGHT * sides.length}`} stroke={token.colorError} strokeWidth={1} />
        </svg>
      )}
      <audio
        ref={audio} controls preload="auto" autoPlay={!start} src={url} aria-label={t("callRecording")} style={{ width: "100%" }}
        onTimeUpdate={({ currentTarget: { currentTime, duration } }) => (setAt(duration ? currentTime / duration : 0), onTime(currentTime * 1000))}
      />
    </div>
  );
}
