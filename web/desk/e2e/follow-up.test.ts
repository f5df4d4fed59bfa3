// A supervisor fills a list from the customers, and sets the message for people who are not reached.

import type { ChildProcess } from "node:child_process";

import type { Browser, Locator, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.36.79:8080";

/** The campaign stays a draft, so nothing is dialled or sent. */
const CENTRE = `
[[queue]]
id = "sales"

[[agent]]
id = "sue"
password = "sue"
role = "supervisor"

[[channel]]
id = "sms"
queue = "sales"
secret = "password"
smpp = { host = "127.0.36.79", system_id = "shop", from = "10690" }
`;

const CUSTOMERS = `name,phone,class
Ann Lee,+12125550123,gold
Bo Park,+13125550188,basic
Cy Dunn,+19995550100,gold
`;

let node: ChildProcess;
let chromium: Browser;
let page: Page;

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  page = await signsIn(await chromium.newContext(), SERVER, "sue");
  const url = `http://${SERVER}/api/v1`;
  const login = await page.request.post(`${url}/login`, { data: { user: "sue", password: "sue" } });
  const options = { headers: { Authorization: `Bearer ${(await login.json()).token}` }, failOnStatusCode: true };
  await page.request.post(`${url}/customers/import`, { ...options, data: CUSTOMERS });
  await page.request.post(`${url}/campaigns`, { ...options, data: { name: "Care", queue: "sales" } });
  await page.goto(`http://${SERVER}/#/campaigns/1/lists`);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const button = (name: string): Locator => page.getByRole("button", { name, exact: true });

test("a list is filled from the customers, after a preview", async () => {
  await button("Add from a source").click();
  await page.getByLabel("Class", { exact: true }).fill("gold");
  await button("Preview").click();
  const preview = page.getByTestId("source-preview");
  await preview.getByText("Ann Lee").waitFor();
  await expect(preview).toContainText("is not a valid number in its country", { useInnerText: true });
  expect(await serious(page)).toEqual([]);
  await button("Add the list").click();
  await page.getByTestId("list-source").getByText("Rows read: 2 · Skipped: 1").waitFor();
});

test("the message for people who are not reached is checked and saved", async () => {
  await button("Write a message").click();
  const [notice, text] = [page.getByTestId("unreached-notice"), page.getByLabel("Message", { exact: true })];
  await text.fill("Hello {First name}");
  await notice.getByRole("button", { name: "Save" }).click();
  await notice.getByText("cannot be a variable").waitFor();
  await text.fill("Hello {name}");
  // Approving depends on the message, so it is saved first.
  await page.getByRole("button", { name: /^Approve (?!and)/ }).click();
  await button("Save and continue").click();
  await page.getByRole("status").getByText("Approved", { exact: true }).waitFor();
  await button("Stop sending").waitFor();
});
