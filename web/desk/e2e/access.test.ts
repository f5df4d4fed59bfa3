// An administrator creates an API key, finds its requests in the audit log, exports them, and revokes the key.

import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";

import type { Browser } from "@playwright/test";

import { opensAdmin } from "./admin";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.138.90:8080";
const CENTRE = `
[[agent]]
id = "admin"
password = "admin"
role = "administrator"

[[agent]]
id = "ana"
name = "Ana"
password = "ana"

[[queue]]
id = "sales"
name = "Sales team"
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

test("the audit log shows a key with the agent that it acts for", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await opensAdmin(page, "api-keys");
  await page.getByRole("button", { name: "New key" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("Our CRM");
  await dialog.getByRole("button", { name: "Create key" }).click();
  await dialog.getByText("choose at least one scope").waitFor();
  for (const [label, choice] of Object.entries({ Scopes: "Take calls", "May also act for": "Everybody" })) {
    await dialog.getByLabel(label).click();
    await page.getByTitle(choice).click();
    await dialog.getByText("New key").click();
  }
  await dialog.getByRole("button", { name: "Create key" }).click();
  const headers = { authorization: `Bearer ${await page.getByTestId("secret").innerText()}`, "tandem-act-as": "ana" };
  const status = async (path: string): Promise<number> =>
    (await fetch(`http://${SERVER}/api/v1/${path}`, { headers })).status;
  await page.getByRole("button", { name: "I have saved it" }).click();
  expect([await status("cdrs"), await status("customers")]).toEqual([200, 403]);

  await page.getByRole("row", { name: "Our CRM" }).getByRole("link", { name: "Audit log" }).click();
  const rows = page.getByRole("row", { name: "Ana with the key Our CRM" });
  await rows.nth(1).waitFor();
  expect(await serious(page)).toEqual([]);
  await page.getByRole("combobox", { name: "Period" }).click();
  await page.getByTitle("Custom range").click();
  await page.getByLabel("End date").fill(new Date().toLocaleDateString("sv"));
  await page.getByText("Only refused").click();
  await rows.nth(1).waitFor({ state: "detached" });
  await rows.getByText("needs one of these scopes: edit-customers").waitFor();
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Export" }).click(),
  ]);
  const lines = readFileSync(await file.path(), "utf8")
    .trim()
    .split("\r\n");
  expect(lines.slice(1)).toEqual([
    expect.stringMatching(/"Ana","Our CRM",.*"API request","GET \/api\/v1\/customers",".*needs one/),
  ]);

  const login = await page.request.post(`http://${SERVER}/api/v1/login`, {
    data: { user: "admin", password: "admin" },
  });
  const changes = [
    { action: "set", kind: "retention", id: "all", value: { entries: [{ queue: "sales", keep_days: 90 }] } },
  ];
  const admin = { authorization: `Bearer ${(await login.json()).token}` };
  await page.goto(`http://${SERVER}/#/admin/audit-log`);
  await page.getByRole("row", { name: "Export Audit log" }).waitFor();
  await page.request.post(`http://${SERVER}/api/v1/configuration/changes`, { headers: admin, data: { changes } });
  await expect(page.getByRole("row", { name: "Recording retention" })).toContainText(
    /90 days.*Sales team|Sales team.*90 days/,
  );

  await opensAdmin(page, "api-keys");
  await page.getByRole("button", { name: "Revoke" }).click();
  await page.getByRole("tooltip").getByRole("button", { name: "Revoke" }).click();
  await page.getByText("No API keys yet.").waitFor();
  expect(await status("cdrs")).toBe(401);
});
