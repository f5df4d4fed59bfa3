// A destination is `queue:ID`, `person:ID`, `flow:ID`, `voicemail:QUEUE` or a number. Pure.

import { type Language, say } from "../text";
import { TOGETHER } from "./layout";
import type { Catalog } from "./objects";
import type { Entry } from "./types";
import { word } from "./words";

const KINDS = new Map([
  ["queue", "queue"],
  ["person", "agent"],
  ["flow", "flow"],
  ["service", "service"],
]);

/** What only a number can lead to. */
export const TECHNICAL = ["target", "echo", "reject"];

export function isDestination(kind: string, key: string): boolean {
  const others = [
    "agent.forward_busy",
    "agent.forward_no_answer",
    "agent.forward_signed_out",
    "service.fallback",
    "menu.otherwise",
    "announcement.afterwards",
    "do:transfer.number",
    "number.to",
    "when.to",
  ];
  return (kind === "queue" && key.startsWith("overflow")) || others.includes(`${kind}.${key}`);
}

/** A number has no type. */
export function partsOf(destination: string): [type: string, id: string] {
  const at = destination.indexOf(":");
  return [destination.slice(0, Math.max(at, 0)), destination.slice(at + 1)];
}

export function destinationName(language: Language, catalog: Catalog, destination: string): string {
  const [type, id] = partsOf(destination);
  const kind = KINDS.get(type);
  if (type === "voicemail") return say(language, "adminVoicemailOf", { queue: catalog.title("queue", id) });
  if (TECHNICAL.includes(type)) return word(language, `answer:${type}`);
  return kind ? catalog.title(kind, id) : destination;
}

/** A number stores its destination under one of several keys. */
export function answerOf(entry: Entry): string | undefined {
  const key = TOGETHER["+answer"]?.find((one) => entry[one] !== undefined && entry[one] !== false);
  if (!key) return undefined;
  if (key === "to" || key === "outside") return String(entry[key]);
  return TECHNICAL.includes(key) ? `${key}:` : `${key === "agent" ? "person" : key}:${entry[key]}`;
}

export function answerKeys(destination: string | undefined): Entry {
  const [type, id] = partsOf(destination ?? "");
  const none = Object.fromEntries((TOGETHER["+answer"] ?? []).map((key) => [key, undefined]));
  const first: Entry = { target: "sip:", echo: true, reject: 486 };
  if (TECHNICAL.includes(type)) return { ...none, [type]: first[type] };
  const key = KINDS.get(type);
  return key ? { ...none, [key]: id } : { ...none, to: destination };
}
