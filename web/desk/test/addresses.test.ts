import type { Http } from "tandem-client";
import { expect, test } from "vitest";

import { parseAddresses, replyAll } from "../src/inbox/addresses";

test("addresses are read as people paste them", () => {
  const pasted = 'a@x.example; "Falk, Tom" <tom@x.example>，李 明 <li@x.example>\nb@x.example,';
  expect(parseAddresses(pasted)).toEqual(["a@x.example", "tom@x.example", "li@x.example", "b@x.example"]);
  expect(parseAddresses("a@x.example Tom <tom@x.example>, nonsense")).toEqual([
    "a@x.example",
    "tom@x.example",
    "nonsense",
  ]);
});

test("a reply goes to those who were on the customer's last mail, and never to a third party", () => {
  const conversation = { address: "nora@x" } as Http.Conversation;
  const after = (...messages: object[]) => replyAll(conversation, messages as Http.Said[]);
  const first = { by: "customer", others: ["tom@x", "[erased]"] };
  const forward = { by: "agent", to: "maker@x", is_forward: true, envelope: { cc: ["boss@x"] } };
  expect(after(first, forward, { by: "customer", from: "maker@x", others: ["boss@x"] })).toEqual(["tom@x"]);
  expect(after(first, { by: "customer", from: "tom@x", others: ["nora@x", "ann@x"] })).toEqual(["tom@x", "ann@x"]);
  expect(after(first, { by: "agent" })).toEqual([]);
  expect(after(first, { by: "customer", is_automatic: true })).toEqual(["tom@x"]);
});
