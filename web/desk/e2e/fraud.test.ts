// An agent is told why a call is refused. An administrator raises the limit and lifts a ban.

import type { ChildProcess } from "node:child_process";
import { createSocket } from "node:dgram";

import type { Browser } from "@playwright/test";

import { opensAdmin } from "./admin";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode, takesHeadset } from "./world";

const NODE = "127.0.137.80";
const SERVER = `${NODE}:8080`;
const CENTRE = `
[scanners]
trust_private = false

[[queue]]
id = "sales"

[[agent]]
id = "admin"
name = "Admin"
password = "admin"
role = "administrator"

[[trunk]]
name = "carrier"
address = "sip:${NODE}:5090"
response_seconds = 1

[[call_limit]]
name = "Each agent"
per = "agent"
calls_per_day = 1
premium = "closed"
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

test("a refusal names its cause, and one button each raises the limit and lifts a ban", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await takesHeadset(page);
  const dials = async (number: string, answer: string): Promise<void> => {
    await page.getByLabel("Name or number").fill(number);
    await page.getByRole("button", { name: "Call", exact: true }).press("Enter");
    await page.getByText(answer).first().waitFor();
  };
  await page.getByRole("button", { name: "Dial" }).click();
  await dials("09001234567", "Premium-rate numbers are closed for admin");
  await dials("0305551234", "Congestion");
  await page.getByRole("button", { name: "Dial" }).click();
  await dials("0305559876", "admin has reached today's limit of outgoing calls");

  const scanner = createSocket("udp4").bind(0, "127.0.137.81").unref();
  for (let sent = 0; sent < 150; sent++) scanner.send("not SIP", 5060, NODE);
  await opensAdmin(page, "fraud");
  // Without the notices, whose contrast changes as they fade.
  await page.reload();
  const row = page.getByRole("row", { name: "Admin" });
  await row.getByText("Limit reached").waitFor();
  await row.getByRole("cell", { name: "2", exact: true }).waitFor();
  await page.getByText("127.0.137.81").waitFor();
  expect(await serious(page)).toEqual([]);
  await row.getByRole("button", { name: "Raise for today" }).click();
  await row.getByText("1 / 2").waitFor();
  await page.getByRole("button", { name: "Lift ban" }).click();
  await page.getByText("No address is banned.").waitFor();

  await page.getByRole("link", { name: "Edit call limits" }).click();
  await page.getByText("Each agent").first().click();
  await page.getByRole("combobox", { name: "International numbers" }).waitFor();

  for (const path of ["configuration", "cluster"]) {
    await page.goto(page.url().replace(/#.*/, `#/${path}`));
    await page.reload();
    await page.getByTestId("configuration-warnings").getByText("closed as international").waitFor();
  }
});
