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
  const [isLoaded, setLoaded] = useState(false);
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
    // A player that starts before it knows the recording's length may begin at 0 and seek later.
    if (!start || !isLoaded || !audio.current) return;
    audio.current.currentTime = start.ms / 1000;
    // A browser that refuses leaves the player paused at that place.
    audio.current.play().catch(() => undefined);
  }, [start, isLoaded]);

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
        ref={audio} controls autoPlay={!start} src={url} aria-label={t("callRecording")} style={{ width: "100%" }}
        preload="auto" onLoadedMetadata={() => setLoaded(true)}
        onTimeUpdate={({ currentTarget: { currentTime, duration } }) => (setAt(duration ? currentTime / duration : 0), onTime(currentTime * 1000))}
      />
    </div>
  );
}
