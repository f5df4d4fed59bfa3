// The pure parts of the customer form, the global search and the filters of calls.

import { expect, test } from "vitest";

import { conditionOf } from "../src/calls/filters";
import { bodyOf, type Contact, problemsOf, valuesOf } from "../src/customers/draft";
import { merge } from "../src/merge";
import { groupsOf, shownOf } from "../src/search/results";

const phone = (address: string): Contact => ({ channel: "phone", address });

test("the form accepts numbers as people write them, and names what is plainly wrong", () => {
  const written = ["+49 (0)30 555-1601", "１３８００１３８０００", "tel:+4930123;ext=1", ""].map(phone);
  const values = valuesOf({ name: "Ana", contacts: written });
  expect(problemsOf(values)).toEqual({});
  expect(bodyOf(values, 0).contacts).toHaveLength(3);
  const contacts: Contact[] = [phone("ask Ben"), { channel: "email", address: "ana at home" }];
  const fields = Object.entries({ "": "red", car: "blue", "car ": "green" });
  expect(problemsOf({ ...values, name: " ", contacts, fields })).toEqual({
    name: "customerNeedsName",
    "contact-0": "customerBadNumber",
    "contact-1": "customerBadEmail",
    "field-0": "customerFieldNeedsName",
    "field-2": "customerFieldTwice",
  });
});

test("two edits of a customer are combined, with what each added and removed", () => {
  const base = valuesOf({ name: "Ana", contacts: ["11", "22", "33"].map(phone) });
  const mine = { ...base, note: "mine", contacts: ["22", "33", "44"].map(phone) };
  const theirs = { ...base, class: "gold", contacts: ["11", "22", "55"].map(phone) };
  const contacts = ["22", "55", "44"].map(phone);
  expect(merge(base, mine, theirs).value).toEqual({ ...base, note: "mine", class: "gold", contacts });
});

test("customers come first, unless the number of an order was typed", () => {
  const found = [
    { feature: "work-orders", has_more: true, hits: [{ kind: "order", id: "1001", title: "", detail: "" }] },
    { feature: "customers", has_more: false, hits: [{ kind: "customer", id: "a1", title: "", detail: "" }] },
  ];
  const order = (text: string): string[] => groupsOf(found, text).map(({ kind, isCut }) => `${kind} ${isCut}`);
  expect(order("smith")).toEqual(["customer false", "order true"]);
  expect(order("1001 ")).toEqual(["order true", "customer false"]);
});

test("ten orders do not hide an article, and one kind can be listed alone", () => {
  const hit = (kind: string, id: number) => ({ kind, id: `${id}`, title: "", detail: "" });
  const found = [
    { feature: "work-orders", has_more: false, hits: Array.from({ length: 10 }, (_, id) => hit("order", id)) },
    { feature: "knowledge", has_more: false, hits: [hit("article", 1)] },
  ];
  const shown = (only?: string): string[] =>
    shownOf(groupsOf(found, "fare"), only).map(({ kind, hits, isCut }) => `${kind} ${hits.length} ${isCut}`);
  expect(shown()).toEqual(["article 1 false", "order 3 true"]);
  expect(shown("order")).toEqual(["order 10 false"]);
});

test("the address of the Calls page becomes a condition, without values that mean nothing", () => {
  expect(JSON.parse(conditionOf({ number: "+49 (0)30 555", queue: "sales", talk: "1.5" })).all).toEqual([
    { any: [{ number: "+4930555" }, { number: "+4930555*" }] },
    { queue: "sales" },
    { talk_at_least_ms: 1_500 },
  ]);
  expect(conditionOf({ talk: "long", period: "never", colour: "red" })).toBe('{"all":[]}');
});
