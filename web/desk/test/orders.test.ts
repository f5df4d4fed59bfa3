// The address of the table of work orders, its bulk actions, and the files that an order takes from a conversation.

import type { Http } from "tandem-client";
import { expect, test } from "vitest";

import { bulkVerbs } from "../src/orders/bulk-rules";
import { conversationFiles } from "../src/orders/conversation-files";
import { botsOrder, missingIn, queryOf, withSuggestion } from "../src/orders/suggested";
import { pageQuery, savedFilters, viewOf } from "../src/orders/view";
import { type Call, urlOf } from "../src/routes";

test.each([
  [{}, "tray=inbox&sort=due&limit=51"],
  [{ tray: "all", page: "3", rows: "100" }, "tray=all&sort=number&descending=true&limit=101&offset=200"],
  [{ q: "20261226", page: "2" }, "tray=all&q=20261226&limit=51"],
  [{ tray: "open", major: "false", sort: "unit" }, "tray=open&major=false&sort=unit&limit=51"],
  [{ tray: "none", sort: "none", page: "-1", rows: "7", created: "x" }, "tray=inbox&sort=due&limit=51"],
])("the address %o asks for %s", (filters, query) => {
  expect(urlOf("GET /orders", { query: pageQuery(viewOf(filters)) })).toBe(`/api/v1/orders?${query}`);
});

test("periods are whole local days, and include the last one", () => {
  const day = (date: number): number => new Date(2026, 11, date).getTime();
  const now = new Date(2026, 11, 26, 15);
  expect(viewOf({ created: "7" }, now).narrowing).toEqual({ from: day(20) });
  expect(viewOf({ created: "dates", from: "2026-12-01", to: "2026-12-07" }, now).narrowing).toEqual({
    from: day(1),
    to: day(8),
  });
  expect(viewOf({ created: "dates", to: "2026-12-07" }, now).narrowing).toEqual({ to: day(8) });
});

test("a saved view has the list and its filters, but no page", () => {
  expect(savedFilters({ page: "2", unit: "taxi", customer: "a1" })).toEqual({ tray: "inbox", unit: "taxi" });
});

test("bulk actions follow the role, the person's units and the type's rules", () => {
  const setup: Http.OrderSetup = {
    types: [{ id: "complaint" }, { id: "quiet", rule: [{ verb: "urge", by: [] }] }],
    units: [
      { id: "taxi", people: ["tao"] },
      { id: "centre", leaders: ["rui"], offices: ["dispatcher"], types: ["complaint"] },
    ],
    partners: [],
    may_open: [],
  };
  const orders = (type: string): Http.WorkOrder[] =>
    [
      { type, state: "unassigned" },
      { type, state: "assigned", unit: "taxi" },
    ] as Http.WorkOrder[];
  expect(bulkVerbs({ agent: "tao", role: "handler" }, setup, orders("complaint"))).toEqual(["sign", "note"]);
  expect(bulkVerbs({ agent: "rui", role: "handler" }, setup, orders("complaint"))).toEqual(["assign", "urge", "note"]);
  expect(bulkVerbs({ agent: "rui", role: "handler" }, setup, orders("quiet"))).toEqual([]);
  expect(bulkVerbs({ agent: "sue", role: "supervisor" }, setup, orders("quiet"))).toEqual(["assign", "note", "close"]);
});

test("an order takes each file of a conversation once, also from earlier pages, and none of internal notes", async () => {
  const said = (number: number, by: Http.SaidBy, hash: string): unknown => ({
    number,
    by,
    files: [{ hash, name: `${hash}.png`, bytes: 1 }],
  });
  const page = (has_more: boolean, ...messages: unknown[]): Http.ConversationDetail =>
    ({ conversation: { number: 7 }, has_more, messages }) as Http.ConversationDetail;
  const earlier: Record<string, unknown> = {
    "/api/v1/conversations/7?before=3": page(false, said(1, "customer", "a"), said(2, "customer", "b")),
  };
  const call: Call = async (route, input) => earlier[urlOf(route, input)] as never;
  const files = await conversationFiles({ call }, page(true, said(3, "agent", "b"), said(4, "whisper", "c")));
  expect(files).toEqual([
    { hash: "a", name: "a.png" },
    { hash: "b", name: "b.png" },
  ]);
});

test("a suggestion fills only what is empty", () => {
  const draft = { type: "a", text: "Mine", fields: { plate: "B1", day: " " }, reporter: { phone: "110" } };
  const suggested = { type: "b", fields: { plate: "B2", day: "2027-01-02" }, phone: "120", text: "x", from_bot: true };
  const fields = { plate: "B1", day: "2027-01-02" };
  expect(withSuggestion(draft, missingIn(draft, suggested))).toEqual({ ...draft, type: "b", fields });
});

test("nothing is asked about an empty text, and a long one keeps its beginning and its end", () => {
  const source = { said: [" ", ""], isSpoken: false, collected: { account: "7" } };
  expect(queryOf(source, "\n")).toBeUndefined();
  const text = queryOf({ ...source, said: ["First", "好".repeat(3_000), "First"] }, "Last")?.text;
  expect([text?.length, text?.slice(0, 6), text?.slice(-5)]).toEqual([2_000, "First\n", "\nLast"]);
});

test("the type that a flow names goes before that of the bot's task", async () => {
  const [own, chosen] = ["loss", "fault"].map((type) => ({ type, fields: {}, from_bot: type === "loss" }));
  const api = { call: (() => Promise.resolve({ types: [own], chosen, similar: [] })) as Call };
  expect(await botsOrder(api, "fault", { bot_task: "Lost card" })).toBe(own);
  expect(await botsOrder(api, "fault", { bot_task: "Lost card", order_type: "fault" })).toBe(chosen);
  expect(await botsOrder(api, "fault", {})).toBeUndefined();
});
