// An agent dials 911 where no emergency route is set: the trunk gets it whole, and the administrator is told both.

import type { ChildProcess } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";

import type { Browser } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, signsIn, singleNode, takesHeadset } from "./world";

const NODE = "127.0.211.80";
const SERVER = `${NODE}:8080`;
const CENTRE = `
[[queue]]
id = "sales"

[[agent]]
id = "admin"
password = "admin"
role = "administrator"

[[agent]]
id = "ana"
name = "Ana"
password = "ana"

[[trunk]]
name = "carrier"
address = "sip:${NODE}:5090"
prefix = "9"
strip_prefix = true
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

test("911 from the desk reaches the trunk, and the notice appears on any page", async () => {
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin");
  await admin.goto(admin.url().replace(/(#.*)?$/, "#/configuration"));
  await admin.getByTestId("configuration-warnings").getByText("no emergency route is set").waitFor();
  await admin.goto(admin.url().replace(/#.*/, "#/configuration/trunk"));
  await admin.getByText("carrier", { exact: true }).first().click();
  await admin.getByLabel("Emergency numbers", { exact: true }).waitFor();

  const invited = once(createSocket("udp4").bind(5090, NODE).unref(), "message");
  const ana = await signsIn(await chromium.newContext(), SERVER, "ana");
  await takesHeadset(ana);
  await ana.getByRole("button", { name: "Dial" }).click();
  await ana.getByLabel("Name or number").fill("911");
  await ana.getByRole("button", { name: "Call", exact: true }).press("Enter");
  expect(String((await invited)[0])).toMatch(/^INVITE sip:911@/);
  await admin.getByText("Ana (ana) dialled 911").waitFor();
});
