// An import shows its progress and is cancelled; an administrator finds it among the jobs, in both languages.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { opensAdmin } from "./admin";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.36.31:8080";

/** Enough that the import is still running when Cancel is pressed. */
const CUSTOMERS = 20_000;

const CENTRE = `
[[queue]]
id = "sales"

[[agent]]
id = "admin"
name = "Admin"
password = "admin"
role = "administrator"
`;

let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  node = await singleNode(SERVER, CENTRE);
  chromium = await browser(600);
});
test.afterEach(() => Promise.all(chromium.contexts().map((context) => context.close())));
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

async function imports(page: Page, count: number, changes = count): Promise<void> {
  const rows = Array.from({ length: count }, (_, n) => `A${n},Customer ${n}\n`);
  const buffer = Buffer.from(`account,name\n${rows.join("")}`);
  await page.locator("input[type=file]").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer });
  await page.getByRole("button", { name: `Import now (${changes})` }).click();
}

test("an import is cancelled at its progress bar, and both imports are in the list of jobs", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await opensAdmin(page, "jobs");
  await page.getByText("No jobs in the last 30 days.").waitFor();
  await page.getByRole("link", { name: "Back to work" }).click();
  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("button", { name: "Import" }).first().click();
  // The first import loses its answer, and its repetition waits for the end of the job. So the small one comes first.
  await imports(page, 2);
  await page.getByRole("link", { name: "Customer 1", exact: true }).waitFor();
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await page.getByRole("button", { name: "Import" }).first().click();
  await imports(page, CUSTOMERS, CUSTOMERS - 2);
  const progress = page.getByTestId("job-progress");
  await progress.getByRole("progressbar", { name: "Progress" }).waitFor();
  await progress.getByRole("button", { name: "Cancel" }).click();
  await page.getByText("The import was cancelled.").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await expect(page.getByRole("link", { name: /^Customer \d+$/ })).toHaveCount(2);

  await opensAdmin(page, "jobs");
  await page.getByRole("row", { name: /Import of customers.*Admin.*Done.*added 2 · changed 0/ }).waitFor();
  await page.getByRole("row", { name: /Import of customers.*Admin.*Cancelled/ }).waitFor();
  expect(await serious(page)).toEqual([]);

  const chinese = await signsIn(await chromium.newContext(), SERVER, "admin", "zh");
  await chinese.locator(".rail").getByRole("link", { name: "管理中心" }).click();
  await chinese.getByRole("link", { name: "后台任务" }).click();
  await chinese.getByRole("row", { name: /导入客户.*已取消/ }).waitFor();
});

test("an imported address keeps its lines when the customer is edited", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("button", { name: "Import" }).first().click();
  const buffer = Buffer.from('name,address\nWanda Wolf,"7 Lime Road\nBonn"\n');
  await page.locator("input[type=file]").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer });
  await page.getByRole("button", { name: "Import now (1)" }).click();
  await page.getByRole("link", { name: "Wanda Wolf" }).click();
  await page.getByRole("button", { name: "Edit" }).click();
  const address = page.getByRole("textbox", { name: "Postal address" });
  await address.press("Control+End");
  await address.pressSequentially(" West");
  const saved = page.waitForResponse((response) => response.request().method() === "PUT");
  await page.getByRole("button", { name: "Save" }).click();
  expect((await (await saved).json()).address).toBe("7 Lime Road\nBonn West");
});

test("the preview of an import names a repeated row whose details would be lost", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("button", { name: "Import" }).first().click();
  const buffer = Buffer.from("name,phone,note\nBob,+4930111111,gold\nBob,+4930111111,moved\n");
  await page.locator("input[type=file]").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer });
  await expect(page.getByRole("dialog").getByRole("alert")).toHaveText(/^1 skipped: .* First lines: 3$/);
});

test("columns with unknown headings are mapped in the preview", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("button", { name: "Import" }).first().click();
  const buffer = Buffer.from("Who;Reach\nMia Moor;+4930222222\n");
  await page.locator("input[type=file]").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer });
  for (const [hint, column, meaning] of [
    ["The file needs the headings name", "Column A", "Name"],
    ["Column B (Reach) seems to hold phone numbers", "Column B", "Phone number"],
  ] as const) {
    await page.getByText(hint).waitFor();
    await page.getByLabel(column).fill(meaning);
    await page.getByLabel(column).press("Enter");
  }
  await page.getByRole("button", { name: "Import now (1)" }).click();
  await page.getByRole("link", { name: "Mia Moor" }).waitFor();
  await page.getByRole("row", { name: /Mia Moor.*222/ }).waitFor();
});

test("a page whose script cannot be fetched says so, and the phone bar stays", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.route("**/assets/*.js", (route) => route.abort());
  await page.getByRole("link", { name: "Reports" }).click();
  await page.locator("main").getByRole("button", { name: "Reload" }).waitFor();
  await expect(page.getByTestId("state")).toBeVisible();
});
