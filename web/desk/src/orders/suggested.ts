// What the node is asked about an order, and how its suggestions enter a draft.

import type { Http } from "tandem-client";

import type { Api } from "../api";

/** The node reads this many characters. */
const READ_MAX = 2_000;
/** Of a longer text, so many are from its beginning, which has the request. */
const BEGINNING = 500;

type Values = Record<string, string>;

/** The call or conversation that an order is made from. */
export interface Source {
  /** What the customer has said or written. */
  said: string[];
  isSpoken: boolean;
  collected: Values;
}

/** The flow's own variables, and what says which task the bot has handed over. */
export function collectedOf(learnt: Values, { bot_task, bot_status = "open" }: Values): Values {
  return bot_task ? { ...learnt, bot_task, bot_status } : learnt;
}

/** Nothing, while there is nothing to read. */
export function queryOf(source: Source | undefined, typed: string): Http.OrderSuggestionQuery | undefined {
  const lines = [...(source?.said ?? []), typed].flatMap((text) => text.split("\n")).map((line) => line.trim());
  const all = [...[...new Set(lines.filter(Boolean))].join("\n")];
  const read = all.length > READ_MAX ? [...all.slice(0, BEGINNING), "\n", ...all.slice(BEGINNING + 1 - READ_MAX)] : all;
  if (read.length === 0 && !source?.collected["bot_task"]) return undefined;
  return { text: read.join(""), spoken: source?.isSpoken ?? false, collected: source?.collected ?? {} };
}

/** The part of a suggestion for which the draft has nothing yet. */
export function missingIn(order: Http.NewOrder, suggested: Http.SuggestedOrder): Http.SuggestedOrder {
  const fields = Object.entries(suggested.fields).filter(([id]) => !order.fields?.[id]?.trim());
  const phone = order.reporter?.phone?.trim() ? null : (suggested.phone ?? null);
  return { ...suggested, fields: Object.fromEntries(fields), phone };
}

export function withSuggestion(order: Http.NewOrder, { type, fields, phone }: Http.SuggestedOrder): Http.NewOrder {
  const reporter = { ...order.reporter, ...(phone ? { phone } : {}) };
  return { ...order, type, fields: { ...order.fields, ...fields }, reporter };
}

/** What the bot has collected, for the type of its task unless the flow names one. Without an answer, the form still opens. */
export async function botsOrder(
  api: Pick<Api, "call">,
  type: string | undefined,
  collected: Values,
): Promise<Http.SuggestedOrder | undefined> {
  if (!collected["bot_task"]) return undefined;
  const json = { type: type ?? null, collected };
  const answer = await api.call("POST /orders/suggestions", { json }, { timeoutMs: 5_000 }).catch(() => undefined);
  const own = collected["order_type"] === type ? undefined : answer?.types.find(({ from_bot }) => from_bot);
  return own ?? answer?.chosen ?? undefined;
}
