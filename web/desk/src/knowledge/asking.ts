// Questions about knowledge that are asked again when an article changes, what the call tells them, and what readers did.

import { useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import type { Api } from "../api";
import { useDesk, useText } from "../context";
import { customerOf, type Call } from "../floor";
import { newId, useAsked } from "../orders/asking";
import type { Page } from "../records";
import { Shown } from "../shown";

export const ARTICLES = "/api/v1/articles";
export const KNOWLEDGE = "/api/v1/knowledge";
export const LIBRARIES = "/api/v1/libraries";

/** However much happens, a page asks once in this time. */
const CALM_MS = 250;
/** After the last key, until the node is asked. */
const TYPING_MS = 80;
/** A question that stood for so long was meant, and not only on its way to another. */
const MEANT_MS = 1_500;

/** Variables of every flow, which say nothing of the matter. */
const KNOWN = /^(caller_|called_|queue|(agent|cut_off_from|dialogue|heard|announced|bot_language|bot_status)$)/;

/** Counts what this desk has changed: readers get no news, not even of their own deeds. */
const deeds = new Shown(0);

/** An address on the knowledge page that keeps the list's search and filters. */
export function withFilters(what?: number | string): string {
  const filters = new URLSearchParams(/^#\/knowledge[^?]*\?(.*)/.exec(location.hash)?.[1]);
  filters.delete("view");
  return `#/knowledge${what ? `/${what}` : ""}${filters.size > 0 ? `?${filters}` : ""}`;
}

export const show = (what?: number | string) => (location.hash = withFilters(what));

export function queryOf(values: Record<string, string | number | boolean | null | undefined>): string {
  return `${new URLSearchParams(Object.entries(values).flatMap(([key, value]) => (value ? [[key, String(value)]] : [])))}`;
}

/** What a path answers; asked again when an article changes. */
export function useKnown<T>(path: string | undefined): ReturnType<typeof useAsked<T>> {
  const { changes } = useDesk();
  const asked = useAsked<T>(path, NaN);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const soon = () => (timer ??= setTimeout(() => ((timer = undefined), asked.again()), CALM_MS));
    const stops = [deeds.listen(() => path && asked.again()), changes.listen(() => path && changes.get().some(({ subject }) => subject === "article") && soon())];
    return () => (clearTimeout(timer), stops.forEach((stop) => stop()));
  }, [changes, path]);
  return asked;
}

export const useLibraries = () => useKnown<Http.LibraryView[]>(LIBRARIES).answer;

/** Does something once, whichever node answers. */
export async function enters(api: Api, path: string, json: unknown, method = "POST"): Promise<Http.KnowledgeResult> {
  try {
    return await api.ask(`${path}?command=${newId()}`, { method, json });
  } finally {
    changed();
  }
}

export const changed = () => deeds.set(deeds.get() + 1);

/** For the figures. Nobody waits for it, or is told that it failed. */
export const notes = (api: Api, json: Http.KnowledgeNote) => void api.ask(`${KNOWLEDGE}/notes`, { method: "POST", json }).catch(() => undefined);

export type Occasion = Pick<Http.KnowledgeNote, "queue" | "caller" | "answers">;

/** What a call says about the articles that it may need. Long numbers are accounts and codes, not matters. */
export function occasionOf(call: Call | undefined): Occasion {
  if (!call) return {};
  const answers = Object.entries(call.variables ?? {}).filter(([key, value]) => value && value.length < 60 && !/\d{4}/.test(value) && !KNOWN.test(key));
  const { number } = customerOf(call);
  return { queue: call.queue ?? null, caller: number === "anonymous" ? null : number, answers: answers.slice(0, 10).map((pair) => pair.join("=")).join("\n") };
}

/** Articles for what is being typed. The last list stays until the next is there; a question that led nowhere is noted. */
export function useSearch(typed: string, more: Parameters<typeof queryOf>[0], isOn = true) {
  const { api } = useDesk();
  const { language } = useText();
  const text = typed.trim();
  const [q, setQ] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setQ(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const { answer, error } = useKnown<Page<Http.ArticleItem>>(isOn ? `${ARTICLES}?${queryOf({ ...more, q, prefers: language })}` : undefined);
  const last = useRef(answer);
  if (answer || error || !isOn) last.current = answer;

  const open = useRef<string>(undefined);
  const served = useRef("");
  function missed() {
    if (open.current) notes(api, { what: "missed", question: open.current });
    open.current = undefined;
  }
  const isAnswered = answer !== undefined && q === text && !more["tray"];
  useEffect(() => {
    if (!text || !(text.startsWith(open.current ?? "") || open.current?.startsWith(text))) missed();
    if (!isAnswered || text.length < 2 || served.current.startsWith(text)) return;
    const timer = setTimeout(() => served.current === text || (open.current = text), MEANT_MS);
    return () => clearTimeout(timer);
  }, [text, isAnswered]);
  useEffect(() => missed, []);

  /** Something is opened. Gives the question, once. */
  function found(): string | undefined {
    const isNew = served.current !== text;
    [open.current, served.current] = [undefined, text];
    return isNew ? text : undefined;
  }
  return { page: last.current, error, found, isCurrent: answer !== undefined && q === text };
}
