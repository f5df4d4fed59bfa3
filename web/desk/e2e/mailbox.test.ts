// A missed call to an agent's own number: the count, the list, and calling back.

import type { ChildProcess } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";

import type { Browser } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, serious, signsIn, singleNode, takesHeadset } from "./world";

const NODE = "127.0.211.140";
const SERVER = `${NODE}:8080`;
const CENTRE = `
[[queue]]
id = "sales"

[[number]]
number = "201"
agent = "ana"

[[agent]]
id = "ana"
password = "ana"

[[agent]]
id = "sue"
password = "sue"
role = "supervisor"

[[trunk]]
name = "carrier"
address = "sip:${NODE}:5090"
prefix = "0"
`;

let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

test("a missed call is counted and listed for its agent alone, who calls back", async () => {
  const ana = await signsIn(await chromium.newContext(), SERVER, "ana");
  await takesHeadset(ana);
  const caller = new Caller("02075550100", "127.0.211.141", 440);
  caller.calls("201", SERVER);
  await ana.getByRole("button", { name: "Decline" }).click();
  await expect(ana.getByTestId("message-count")).toHaveText("1");

  const sue = await signsIn(await chromium.newContext(), SERVER, "sue", "zh");
  await sue.goto(`http://${SERVER}/#/messages`);
  await sue.getByText("没有待处理的留言。").waitFor();

  await ana.getByTestId("message-count").click();
  const entry = ana.getByTestId("voicemail").getByRole("listitem");
  await expect(entry).toContainText("For you · Missed call");
  await expect(entry.getByRole("button", { name: /Play/ })).toHaveCount(0);
  expect(await serious(ana)).toEqual([]);
  const invited = once(createSocket("udp4").bind(5090, NODE).unref(), "message");
  await entry.getByRole("button", { name: /Call back/ }).click();
  expect(String((await invited)[0])).toMatch(/^INVITE sip:02075550100@/);
  await entry.getByRole("button", { name: /Mark as handled/ }).click();
  await expect(ana.getByTestId("message-count")).toHaveCount(0);
});
