// An administrator connects the example receiver, which verifies signatures with the independent `standardwebhooks`.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { createInterface } from "node:readline";

import type { Browser, Page } from "@playwright/test";

import { opensAdmin } from "./admin";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const HOST = "127.0.73.41";
const SERVER = `${HOST}:8080`;
const CENTRE = `
[[queue]]
id = "sales"
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
`;

let node: ChildProcess;
let receiver: ChildProcess | undefined;
let chromium: Browser;

test.beforeAll(async () => {
  node = await singleNode(SERVER, CENTRE);
  chromium = await browser(600);
});
test.afterAll(async () => {
  await chromium?.close();
  receiver?.kill();
  node?.kill("SIGKILL");
  cleanUp();
});

/** Starts the example afresh, and gives a function that waits for its next line. */
async function receives(secret: string): Promise<() => Promise<string>> {
  if (receiver?.kill()) await once(receiver, "exit");
  const env = { WEBHOOK_SECRET: secret, HOST, NODE_PATH: resolve("node_modules") };
  const started = spawn(process.execPath, ["../../examples/webhook-receiver/receiver.mjs"], { env });
  receiver = started;
  const lines = createInterface({ input: started.stdout })[Symbol.asyncIterator]();
  const next = async (): Promise<string> => (await lines.next()).value ?? "the receiver has ended";
  expect(await next()).toBe("listening on port 9000");
  return next;
}

async function copiesSecret(page: Page): Promise<string> {
  const secret = await page.getByText(/^whsec_/).innerText();
  await page.getByRole("button", { name: "Done" }).click();
  return secret.trim();
}

test("an endpoint is added, tested, rotated, paused and replayed", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  const click = (name: string): Promise<void> => page.getByRole("button", { name, exact: true }).first().click();
  const row = (name: RegExp): Promise<void> => page.getByRole("row", { name }).first().waitFor();
  const TEST = 'webhook.test {"endpoint":1}';
  await opensAdmin(page, "webhooks");
  await click("Add endpoint");
  await page.getByLabel("Name", { exact: true }).fill("CRM");
  await page.getByLabel("URL").press("Enter");
  await page.getByText(/URL must be a valid/).waitFor();
  await page.getByLabel("URL").fill(`http://${HOST}:9000/`);
  await click("Add header");
  await page.getByLabel("Header name").fill("Host");
  await page.getByLabel("Header value").fill("hush");
  await click("Save");
  await page.getByText(/“Host” is reserved/).waitFor();
  await page.getByLabel("Header name").fill("X-API-Key");
  await click("Save");
  const first = await copiesSecret(page);

  await click("Edit");
  await expect(page.getByLabel("Header name")).toHaveValue("X-API-Key");
  await expect(page.getByPlaceholder("Unchanged")).toHaveValue("");
  await page.getByLabel("Name", { exact: true }).fill("Our CRM");
  await click("Save");
  await page.getByText("Our CRM", { exact: true }).waitFor();

  await receives(`whsec_${"A".repeat(32)}`);
  await click("Send test event");
  await row(/webhook.test.*Waiting.*HTTP 401/);
  let next = await receives(first);
  expect(await next()).toBe(TEST);
  await row(/Delivered/);

  await click("Rotate secret");
  await click("OK");
  const second = await copiesSecret(page);
  expect(second).not.toBe(first);
  await click("Send test event");
  expect(await next()).toBe(TEST);
  // The receiver may be ahead of the page, which takes no other click until its write is answered.
  await expect(page.getByRole("row", { name: /webhook.test.*Delivered/ })).toHaveCount(2);

  await click("Pause");
  await page.getByText("Paused", { exact: true }).waitFor();
  next = await receives(second);
  await click("Replay");
  await row(/Waiting 0/);
  expect(await serious(page)).toEqual([]);
  await click("Resume");
  expect(await next()).toBe(TEST);
});
