// An agent is warned of a spoofed number, and an administrator then reads that call's audio quality and SIP trace.

import type { ChildProcess } from "node:child_process";

import type { Browser } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, serious, signsIn, singleNode, takesHeadset } from "./world";

const SERVER = "127.0.115.1:8080";
const CARRIER = "127.0.115.2";

const CENTRE = `
[[number]]
number = "sales"
queue = "sales"
[[queue]]
id = "sales"
[[agent]]
id = "ana"
name = "Ana"
password = "ana"
phone_password = "ana"
queues = ["sales"]
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
[[trunk]]
name = "carrier"
address = "sip:${CARRIER}"
prefix = "0"
sources = ["${CARRIER}"]
`;

let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(700)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

test("a call shows its verstat, its audio quality and its SIP trace", async () => {
  const ana = await signsIn(await chromium.newContext(), SERVER, "ana");
  await takesHeadset(ana);
  await goesReady(ana);
  const caller = new Caller("2025550101;verstat=TN-Validation-Failed", CARRIER, 440);
  caller.calls("sales", SERVER);
  await ana.getByTestId("offer").getByText("Number may be spoofed").waitFor();
  await ana.getByRole("button", { name: "Answer" }).click();
  await pageHears(ana, 440);
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin", "zh");
  // Each waits for half a second of audio, and a leg is rated from one second.
  for (let times = 0; times < 3; times++) await caller.hears(700);
  caller.hangsUp();
  await ana.getByText("Call ended").first().waitFor();

  await admin.goto(`http://${SERVER}/#/calls`);
  await admin.locator(".calls-list a[href^='#/calls/']").first().click();
  await admin.getByText("号码可能被伪造").waitFor();
  const quality = admin.getByTestId("audio-quality");
  await quality.locator("summary").click();
  await quality.getByRole("row", { name: /中继 carrier \d\.\d\d/ }).waitFor();
  await quality.getByRole("row", { name: /Ana \d\.\d\d/ }).waitFor();
  const trace = admin.getByTestId("sip-trace");
  await trace.getByText("SIP 跟踪").click();
  await trace.getByText("INVITE", { exact: true }).first().click();
  await trace.getByText("User-Agent: baresip").first().waitFor();
  expect(await serious(admin)).toEqual([]);

  await admin.goto(`http://${SERVER}/#/reports/audio`);
  await admin.getByTestId("audio-report").getByText("中继 carrier").waitFor();
});
