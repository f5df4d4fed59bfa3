// Errors are translated by their codes, and every code has its texts and its row in the reference.

import { spawnSync } from "node:child_process";
import { join } from "node:path";

import { NotDone } from "tandem-client";
import { afterEach, expect, test, vi } from "vitest";

import { fieldOf } from "../src/admin/faults";
import { Refused } from "../src/api";
import { wrong } from "../src/desk";
import { errorText, errorTextsLoaded } from "../src/errors";

await errorTextsLoaded;

const reason = (code: string, params: Record<string, string> = {}) => ({ code, params });

afterEach(() => {
  vi.unstubAllGlobals();
});

test("every declared code is unique, has both texts, and is in the desk and the reference", () => {
  const generator = join(import.meta.dirname, "../generate-errors.mjs");
  const { status, stderr } = spawnSync(process.execPath, [generator, "--check"], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});

test("the code decides the text, whatever the message says", () => {
  const error = { message: "reworded", reason: reason("config-queue-unknown", { name: "sales" }) };
  expect(errorText("zh", error)).toBe("没有队列 sales");
  expect(errorText("en", error)).toBe("there is no queue sales");
  expect(errorText("en", { message: "", reason: reason("step-unreached", { step: "end" }) })).toBe(
    "nothing leads to step end",
  );
  expect(errorText("en", { message: "", reason: reason("number-unanswered") })).toBe("choose who answers");
});

test("an error without a known code is shown as it came", () => {
  expect(errorText("zh", { message: "there is no queue sales" })).toBe("there is no queue sales");
  expect(errorText("zh", { message: "of a newer node", reason: reason("constructor") })).toBe("of a newer node");
});

test("parameters stay text", () => {
  const error = { message: "", reason: reason("phone-taken", { agent: "{phone}$&", phone: "7" }) };
  expect(errorText("en", error)).toBe("agent {phone}$& is using phone 7");
});

test("errors of requests and of commands follow the page's language", () => {
  const body = { code: "not-found", message: "", reason: reason("park-slot-empty", { slot: "7" }) } as const;
  expect(wrong(new Refused(body))).toBe("nothing is parked in slot 7");
  vi.stubGlobal("document", { documentElement: { lang: "zh-CN" } });
  expect([new Refused(body), new NotDone(body)].map((error) => wrong(error))).toEqual([
    "驻留位 7 没有通话",
    "驻留位 7 没有通话",
  ]);
});

test("a channel's fault finds its field by its parameters", () => {
  const field = (key: string) =>
    fieldOf({ kind: "channel", key: "mail", message: "", reason: reason("channel-setting-missing", { key }) });
  expect(["address", "secret", "unknown"].map(field)).toEqual(["mail.address", "secret", "mail"]);
});

test("a time in an error is shown as a local date", () => {
  const deleted = reason("recording-deleted-at", { id: "r1", at: String(new Date(2027, 0, 3, 14, 5).getTime()) });
  expect(errorText("en", { message: "", reason: deleted })).toMatch(/was deleted at 3 Jan 2027, 14:05$/);
});
