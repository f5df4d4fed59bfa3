// Writes against a node that remembers idempotency keys, over a line that loses requests or answers.

import { beforeEach, expect, test, vi } from "vitest";

import { Once } from "../src/once";
import { Refused } from "../src/refused";

class Node {
  readonly done: string[] = [];
  /** What happens to the next requests. */
  losses: ("request" | "answer")[] = [];
  private readonly keys = new Map<string, string>();

  reply(once: Once, text: string): Promise<string> {
    const send = async (key = ""): Promise<string> => this.receive(key, text);
    return once.write({ target: "POST /conversations/1", content: { verb: "reply", text }, send });
  }

  private receive(key: string, text: string): string {
    const refusal = (code: "unavailable" | "conflict" | "bad-request", reason: string) =>
      new Refused({ code, message: reason, reason: { code: reason, params: {} } });
    const loss = this.losses.shift();
    if (loss === "request") throw refusal("unavailable", "no-node-answers");
    if (!this.keys.has(key) && text !== "") this.done.push(text);
    this.keys.set(key, this.keys.get(key) ?? text);
    if (loss === "answer") throw refusal("unavailable", "no-node-answers");
    if (this.keys.get(key) !== text) throw refusal("conflict", "request-id-reused");
    if (text === "") throw refusal("bad-request", "text-empty");
    return text;
  }
}

let node: Node;
let once: Once;

beforeEach(() => {
  const stored = new Map<string, string>();
  vi.stubGlobal("sessionStorage", {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => stored.set(key, value),
    removeItem: (key: string) => stored.delete(key),
  });
  [node, once] = [new Node(), new Once([0])];
});

test("a lost answer is fetched again, and the same text can then be sent on purpose", async () => {
  node.losses = ["answer"];
  expect(await node.reply(once, "Hello")).toBe("Hello");
  expect(node.done).toEqual(["Hello"]);
  await node.reply(once, "Hello");
  expect(node.done).toEqual(["Hello", "Hello"]);
});

test("a double click is one write, and another text waits its turn", async () => {
  await Promise.all(["Hello", "Hello", "Bye"].map((text) => node.reply(once, text)));
  expect(node.done).toEqual(["Hello", "Bye"]);
});

test.each([false, true])("an edited retry is not sent if the first attempt arrived; reloaded: %s", async (reloads) => {
  node.losses = ["answer", "answer"];
  await expect(node.reply(once, "Helo")).rejects.toThrow("write-unconfirmed");
  await expect(node.reply(reloads ? new Once([0]) : once, "Hello")).rejects.toThrow("earlier-attempt-arrived");
  expect(node.done).toEqual(["Helo"]);
});

test("an edited retry is sent if the first attempt never arrived", async () => {
  node.losses = ["request", "request"];
  await expect(node.reply(once, "Helo")).rejects.toThrow("write-unconfirmed");
  await node.reply(once, "Hello");
  expect(node.done).toEqual(["Hello"]);
});

test("an edited retry is sent if the first attempt was refused", async () => {
  node.losses = ["answer", "answer"];
  await expect(node.reply(once, "")).rejects.toThrow("write-unconfirmed");
  await node.reply(once, "Hello");
  expect(node.done).toEqual(["Hello"]);
});
