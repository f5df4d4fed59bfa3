// The ring of this page, made here, so that nothing has to be loaded when it matters. Each browser has its own choice.

import { AudioOutput } from "./audio-output";

export type Tone = "two" | "soft" | "bell";

interface Ringing {
  tone: Tone;
  percent: number;
}

const KEPT = "tandem.ring";
const USUAL: Ringing = { tone: "two", percent: 60 };

/** Hertz, when it begins and how long it lasts in seconds. 425 Hz is heard through a headset and the noise of a room. */
const TONES: Record<Tone, [number, number, number][]> = {
  two: [[425, 0, 0.34], [640, 0.35, 0.34]],
  soft: [[330, 0, 0.7], [415, 0.25, 0.7]],
  bell: [[880, 0, 1.2], [1_320, 0, 0.8], [880, 0.4, 1.2]],
};
const EVERY_MS = 2_000;
const LOUDEST = 0.4;

let context: AudioContext | undefined;
let timer: ReturnType<typeof setInterval> | undefined;
let output: AudioOutput | undefined;
let toRinger: MediaStreamAudioDestinationNode | undefined;

/** The device that rings, which need not be the headset. */
export function ringer(): AudioOutput {
  return (output ??= new AudioOutput(new Audio(), "tandem.ringer"));
}

/** A chosen device is reached through an audio element, since only Chromium lets an `AudioContext` choose one. */
function connectToRinger(context: AudioContext, sound: AudioNode): void {
  const { element } = ringer();
  const fallBack = (): void => void sound.connect(context.destination);
  if (!element.sinkId) return fallBack();
  toRinger ??= context.createMediaStreamDestination();
  element.srcObject ??= toRinger.stream;
  sound.connect(toRinger);
  element.play().catch(fallBack);
}

export function ringing(): Ringing {
  const kept = localStorage.getItem(KEPT);
  return kept ? { ...USUAL, ...(JSON.parse(kept) as Ringing) } : USUAL;
}

export function setRinging(ringing: Ringing): void {
  localStorage.setItem(KEPT, JSON.stringify(ringing));
}

export function rings(does: boolean): void {
  clearInterval(timer);
  timer = undefined;
  if (!does) return;
  ringsOnce();
  timer = setInterval(ringsOnce, EVERY_MS);
}

export function ringsOnce(): void {
  const { tone } = ringing();
  sounds(TONES[tone] ?? TONES.two, tone === "two");
}

/** Somebody has written: short, so that it can be heard beside a call. */
export function chimes(): void {
  sounds([[784, 0, 0.15], [1_047, 0.12, 0.3]], false);
}

function sounds(notes: [number, number, number][], isEven: boolean): void {
  context ??= new AudioContext();
  void context.resume();
  const loudest = (LOUDEST * ringing().percent) / 100;
  for (const [hertz, begins, lasts] of notes) {
    const [source, loudness] = [context.createOscillator(), context.createGain()];
    const from = context.currentTime + begins;
    source.frequency.value = hertz;
    loudness.gain.setValueAtTime(0, from);
    loudness.gain.linearRampToValueAtTime(loudest, from + 0.02);
    if (isEven) loudness.gain.setValueAtTime(loudest, from + lasts - 0.04);
    loudness.gain.linearRampToValueAtTime(0, from + lasts);
    connectToRinger(context, source.connect(loudness));
    source.start(from);
    source.stop(from + lasts);
  }
}
