import type { Http } from "tandem-client";
import { expect, test } from "vitest";

import { replyAll } from "../src/inbox/addresses";
import { otherSender } from "../src/inbox/sender";

const conversation = { number: 1, kind: "mail", address: "cara@x", who: { email: "cara@x" } } as Http.Conversation;

test("only the customer's own mail takes somebody out of the copies", () => {
  const after = (...messages: object[]) => replyAll(conversation, messages as Http.Said[]);
  const first = { conversation: 1, by: "customer", others: ["eve@x", "dan@x"] };
  const dans = { conversation: 1, by: "customer", from: "dan@x", others: ["cara@x", "new@x"] };
  expect(after(first, dans)).toEqual(["eve@x", "dan@x", "new@x"]);
  expect(after(first, dans, { ...first, others: ["dan@x"] })).toEqual(["dan@x"]);
  expect(after(first, { conversation: 2, by: "agent", envelope: { cc: ["boss@x"] } })).toEqual(["eve@x", "dan@x"]);
});

test("a merged mail is shown under its own sender", () => {
  expect(otherSender(conversation, { conversation: 2, from: "ann@x" } as Http.Said)).toBe("ann@x");
  expect(otherSender(conversation, { conversation: 2 } as Http.Said)).toBeUndefined();
});
