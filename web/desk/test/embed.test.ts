// What the company's own pages get from a call, and what they can dial.

import { expect, test } from "vitest";

import { dialable, eventsBetween, fillUrl } from "../src/embed/calls";
import type { CallValues } from "../src/embed/messages";

const call: CallValues = {
  id: "1",
  direction: "inbound",
  number: "+4930",
  name: "李&admin=1#{id}",
  called: "",
  queue: "",
  agent: "ana",
  variables: { account: ".." },
};

test("a caller's text cannot change the structure of an address", () => {
  const url = new URL(
    fillUrl("https://crm.example/a/{variables.account}/?n={number}&who={name}&x={variables.constructor}", call),
  );
  expect(url.pathname).toBe("/a/_/");
  expect(Object.fromEntries(url.searchParams)).toEqual({ n: "+4930", who: call.name, x: "" });
});

test.each([
  ["tel:+1-202-555.0100;ext=7", "+12025550100"],
  ["tel://%2B44%20(0)20%207946", "+44207946"],
  [" (030) 12/34 ", "0301234"],
  ["night-desk", "night-desk"],
  ["tel:%", undefined],
  ["", undefined],
  ["sip:1@example.com", undefined],
  ["1".repeat(65), undefined],
])("%s is dialled as %s", (text, number) => expect(dialable(text)).toBe(number));

test("a call that ended between two pages ends before the next one rings", () => {
  const next = { event: "ringing", call: { ...call, id: "2" } } as const;
  expect(eventsBetween({ event: "answered", call }, next)).toEqual([{ event: "ended", call }, next]);
  expect(eventsBetween(next, next)).toEqual([]);
});
