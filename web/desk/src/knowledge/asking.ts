// Searching and reading articles, what the call tells them, and what readers did.

import { useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { Refused, type Api } from "../api";
import { useDesk, useText } from "../context";
import { customerOf, type Call } from "../floor";
import { useRead } from "../read";
import type { Takes } from "../routes";
import { useAfterPause } from "../typing";

/** The lock of a closed browser ends without a write. */
const LOCK_ASKED_EVERY_MS = 20_000;
/** After the last key, until the node is asked. */
const TYPING_MS = 80;
/** A question that stood for so long was meant, and not only on its way to another. */
const MEANT_MS = 1_500;

/** Variables of every flow, which say nothing of the matter. */
const KNOWN = /^(caller_|called_|queue|(agent|cut_off_from|dialogue|heard|announced|bot_language|bot_status)$)/;

/** An address on the knowledge page that keeps the list's search and filters. */
export function withFilters(what?: number | string): string {
  const filters = new URLSearchParams(/^#\/knowledge[^?]*\?(.*)/.exec(location.hash)?.[1]);
  filters.delete("view");
  return `#/knowledge${what ? `/${what}` : ""}${filters.size > 0 ? `?${filters}` : ""}`;
}

export const show = (what?: number | string) => (location.hash = withFilters(what));

/** The published revision of an article, or the one that is `chosen`. */
export function useArticle(article: number, chosen: number | "working" | undefined) {
  const [isLocked, setLocked] = useState(false);
  const options = { everyMs: isLocked ? LOCK_ASKED_EVERY_MS : undefined };
  const usual = useRead("GET /articles/{article}", { path: { article } }, options);
  if (isLocked !== Boolean(usual.answer?.article.lock)) setLocked(!isLocked);
  const revision = chosen === "working" ? usual.answer?.article.working : chosen;
  const isOther = revision && usual.answer && revision !== usual.answer.revision.revision;
  const other = useRead("GET /articles/{article}", isOther ? { path: { article }, query: { revision } } : undefined, options);
  return isOther ? other : usual;
}

export const isOvertaken = (error: unknown) => error instanceof Refused && ["article-changed", "article-locked"].includes(error.body.reason?.code ?? "");

/** For the figures. Nobody waits for it, or is told that it failed. */
export const notes = (api: Api, json: Http.KnowledgeNote) => void api.call("POST /knowledge/notes", { json }, { isQuiet: true }).catch(() => undefined);

export type Occasion = Pick<Http.KnowledgeNote, "queue" | "caller" | "answers">;

/** What a call says about the articles that it may need. Long numbers are accounts and codes, not matters. */
export function occasionOf(call: Call | undefined): Occasion {
  if (!call) return {};
  const answers = Object.entries(call.variables ?? {}).filter(([key, value]) => value && value.length < 60 && !/\d{4}/.test(value) && !KNOWN.test(key));
  const { number } = customerOf(call);
  return { queue: call.queue ?? null, caller: number === "anonymous" ? null : number, answers: answers.slice(0, 10).map((pair) => pair.join("=")).join("\n") };
}

type Sought = NonNullable<Takes<"GET /articles">["query"]>;

/** Articles for what is being typed. The last list stays until the next is there; a question that led nowhere is noted. */
export function useSearch(typed: string, more: { [Name in keyof Sought]?: Sought[Name] | undefined }, isOn = true) {
  const { api } = useDesk();
  const { language } = useText();
  const text = typed.trim();
  const q = useAfterPause(text, TYPING_MS);
  const query = Object.fromEntries(Object.entries({ ...more, q, prefers: language }).filter(([, value]) => value));
  const { answer, error } = useRead("GET /articles", isOn ? { query } : undefined);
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
