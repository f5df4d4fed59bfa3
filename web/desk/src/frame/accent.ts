// Turns the centre's colour into one that is readable on the page. Pure.

/** Above the 4.5 of WCAG AA, because the accent is also read on its own pale wash. */
const CONTRAST_MIN = 6;

const channels = (colour: string): number[] => [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16));

export function mixed(colour: string, other: string, share: number): string {
  const values = channels(colour).map((value, at) => value + ((channels(other)[at] ?? 0) - value) * share);
  return `#${values.map((value) => Math.round(value).toString(16).padStart(2, "0")).join("")}`;
}

function luminance(colour: string): number {
  const linear = (value: number): number => (value <= 10 ? value / 3294.6 : ((value / 255 + 0.055) / 1.055) ** 2.4);
  const [red = 0, green = 0, blue = 0] = channels(colour).map(linear);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

export function contrast(one: string, other: string): number {
  const ratio = (luminance(one) + 0.05) / (luminance(other) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

export function readableOn(background: string, colour: string): string {
  const far = luminance(background) > 0.5 ? "#000000" : "#ffffff";
  const steps = Array.from({ length: 20 }, (_, step) => mixed(colour, far, step / 20));
  return steps.find((step) => contrast(step, background) >= CONTRAST_MIN) ?? far;
}
