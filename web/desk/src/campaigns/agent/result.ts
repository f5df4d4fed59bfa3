// From what an agent has typed to the result that the server takes. Pure.

import type { Http } from "tandem-client";

import { hundredthsOf, typedMoney } from "../../sales/money";
import type { Key, Language } from "../../text";

const YEAR_MS = 365 * 86_400_000;

/** The form as it was typed. */
export interface ResultDraft {
  result: string;
  answers: Record<string, string>;
  amount: string;
  note: string;
  /** In the browser's time zone, as a date and time field writes it. */
  callback: string;
  /** The number to call back, if the agent has changed it. */
  phone?: string;
  isPersonal: boolean;
}

export const BLANK: ResultDraft = { result: "", answers: {}, amount: "", note: "", callback: "", isPersonal: false };

/** The form for correcting a saved result, or else an empty one. */
export function draftOf(saved: Http.CampaignCallResult | null | undefined): ResultDraft {
  if (!saved) return BLANK;
  return {
    result: saved.result,
    answers: saved.answers ?? {},
    amount: typeof saved.amount === "number" ? typedMoney(saved.amount) : "",
    note: saved.note ?? "",
    callback: saved.callback_ms ? typedTime(saved.callback_ms) : "",
    ...(saved.callback_phone ? { phone: saved.callback_phone } : {}),
    isPersonal: saved.personal ?? false,
  };
}

/** Each result's key in lower case: its own, or else its position from 1 to 9, unless another has that digit. */
export function keysOf(results: Http.CampaignResult[]): Map<Http.CampaignResult, string> {
  const keys = new Map<Http.CampaignResult, string>();
  for (const [index, result] of results.entries()) {
    const digit = String(index + 1);
    if (result.key) keys.set(result, result.key.toLowerCase());
    else if (index < 9 && results.every(({ key }) => key !== digit)) keys.set(result, digit);
  }
  return keys;
}

/** A time as a date and time field writes it. It is rounded up, so that an allowed time stays allowed. */
export function typedTime(at: number): string {
  const minute = Math.ceil(at / 60_000);
  return new Date((minute - new Date(minute * 60_000).getTimezoneOffset()) * 60_000).toISOString().slice(0, 16);
}

export function isBookable(due: number, now: number): boolean {
  return due > now && due < now + YEAR_MS;
}

export interface Problem {
  problem: Key;
  label?: string;
}

/** Input that belongs to another result, or to a field that the form no longer has, is left out. */
export function resultOf(
  draft: ResultDraft,
  { form, results }: Pick<Http.CampaignWorkItem, "form" | "results">,
  now: number,
): Http.CampaignCallResult | Problem {
  const kind = results.find(({ code }) => code === draft.result)?.kind;
  if (!kind) return { problem: "leadResultMissing" };
  const given = form.map(({ name }) => [name, answerOf(draft, name).trim()] as const).filter(([, answer]) => answer);
  const result = { result: draft.result, answers: Object.fromEntries(given), note: draft.note.trim() || null };
  if (kind === "sale") {
    const missing = form.find(({ name, required }) => required && !answerOf(draft, name).trim());
    if (missing) return { problem: "leadFieldMissing", label: missing.label };
    if (!draft.amount.trim()) return result;
    const amount = hundredthsOf(draft.amount);
    return amount === undefined ? { problem: "leadAmountInvalid" } : { ...result, amount };
  }
  if (kind !== "callback") return result;
  const due = new Date(draft.callback).getTime();
  if (!isBookable(due, now)) return { problem: "leadCallbackInvalid" };
  const phone = draft.phone?.trim();
  return { ...result, callback_ms: due, personal: draft.isPersonal, ...(phone ? { callback_phone: phone } : {}) };
}

/** A field may be named `constructor`. */
export function answerOf({ answers }: ResultDraft, name: string): string {
  return (Object.hasOwn(answers, name) && answers[name]) || "";
}

/** The weekday and time in each of a lead's comma-separated zones, without repeats. */
export function timeIn(zones: string, at: number, language: Language): string {
  const times = zones.split(",").map((timeZone) => {
    const options = { timeZone, weekday: "short", hour: "2-digit", minute: "2-digit" } as const;
    try {
      return new Date(at).toLocaleString(language === "zh" ? "zh-CN" : "en-GB", options);
    } catch {
      // The zone is newer than the browser.
      return timeZone;
    }
  });
  return [...new Set(times)].join(" / ");
}
