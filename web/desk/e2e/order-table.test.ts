// The table of work orders on one node: views in the address, bulk actions, printing, and the links of an order.

import type { ChildProcess } from "node:child_process";

import type { Browser, Locator, Page } from "@playwright/test";
import type { Http } from "tandem-client";

import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.51.1:8080";
const CENTRE = `
[[queue]]
id = "service"
[[agent]]
id = "ana"
name = "Ana"
password = "ana"
[[agent]]
id = "admin"
name = "Ada Admin"
password = "admin"
role = "administrator"
[[order_type]]
id = "complaint"
name = "Complaint"
due = 5
checks = ["dispatch"]
[[order_type]]
id = "refund"
name = "Refund"
due = 2
checks = ["dispatch"]
field = [{ id = "amount", name = "Amount", name_zh = "金额", holds = "number" }]
[[unit]]
id = "taxi"
name = "Taxi office"
people = ["admin"]
`;

let node: ChildProcess;
let chromium: Browser;
let token = "";
let ana: Page;
let admin: Page;

async function ask<T>(path: string, json?: unknown, method = "POST"): Promise<T> {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) };
  const answer = await fetch(`http://${SERVER}/api/v1/${path}`, {
    headers,
    ...(json ? { method, body: JSON.stringify(json) } : {}),
  });
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
  return (await answer.json()) as T;
}

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  ({ token } = await ask<{ token: string }>("login", { user: "admin", password: "admin" }));
  // Orders 1001 to 1060. Each tenth is a refund.
  for (let count = 1; count <= 60; count++) {
    const text = count === 7 ? "Booking 202612260001234 was charged twice" : `The driver took a detour, case ${count}`;
    await ask("orders", { type: count % 10 ? "complaint" : "refund", text });
  }
  const viewport = { width: 1366, height: 768 };
  ana = await signsIn(await chromium.newContext({ viewport }), SERVER, "ana");
  admin = await signsIn(await chromium.newContext({ viewport }), SERVER, "admin");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const goes = (page: Page, path: string): Promise<unknown> => page.goto(`http://${SERVER}/#/${path}`);
const button = (within: Page | Locator, name: string): Locator => within.getByRole("button", { name, exact: true });
const links = (page: Page): Locator => page.getByRole("table").getByRole("link");

async function lists(page: Page, numbers: number[]): Promise<void> {
  await expect.poll(async () => (await links(page).allInnerTexts()).map(Number)).toEqual(numbers);
}

test("an agent sees 15 rows, and the filters, the sorting and the page survive an order, Back and a reload", async () => {
  await goes(ana, "orders?tray=open");
  await ana.getByText("1–50 of 60").waitFor();
  const bottoms = (): Promise<number[]> =>
    ana.locator("tbody tr").evaluateAll((rows) => rows.map((row) => row.getBoundingClientRect().bottom));
  await expect.poll(async () => (await bottoms()).filter((bottom) => bottom <= 768).length).toBeGreaterThanOrEqual(15);
  expect(await serious(ana)).toEqual([]);

  await button(ana, "No.").click();
  await button(ana, "Next page").click();
  await lists(ana, [1051, 1052, 1053, 1054, 1055, 1056, 1057, 1058, 1059, 1060]);
  await button(ana, "Filters").click();
  await ana.getByRole("combobox", { name: "Type" }).click();
  await ana.locator(".ant-select-dropdown").getByTitle("Refund").click();
  await button(ana, "No.").click();
  const refunds = [1060, 1050, 1040, 1030, 1020, 1010];
  await lists(ana, refunds);
  await ana.getByText("Open 6", { exact: true }).waitFor();

  await ana.getByText("case 50").click();
  await button(ana, "Next").click();
  await ana.getByRole("heading", { name: "1040 · Refund" }).waitFor();
  await ana.reload();
  await ana.getByRole("link", { name: "Back to list" }).click();
  await lists(ana, refunds);
  await expect.poll(() => new URL(ana.url()).hash).toBe("#/orders?tray=open&sort=number&type=refund&descending=true");

  await button(ana, "Clear filters").click();
  await ana.getByLabel("Search orders").fill("12260001");
  await ana.keyboard.press("Enter");
  await lists(ana, [1007]);
  await ana.goBack();
  await ana.getByText("1–50 of 60").waitFor();
  await expect(ana.getByLabel("Search orders")).toHaveValue("");
});

test("a shared view reaches an agent, who cannot delete it", async () => {
  await goes(admin, "orders?tray=all&type=refund&sort=number");
  await button(admin, "Views").click();
  await admin.getByRole("menuitem", { name: "Save this view…" }).click();
  await admin.getByLabel("View name").fill("Refunds");
  await admin.getByLabel("Share with everyone").check();
  await button(admin, "Save view").click();
  await button(admin, "View: Refunds").waitFor();

  await button(ana, "Views").click();
  await ana.getByRole("menuitem", { name: "Refunds" }).click();
  await lists(ana, [1010, 1020, 1030, 1040, 1050, 1060]);
  await button(ana, "View: Refunds").click();
  await expect(ana.getByRole("menuitem")).toHaveText(["Refunds", "Save this view…"], { useInnerText: true });
  await ana.keyboard.press("Escape");

  await button(admin, "View: Refunds").click();
  await admin.getByRole("menuitem", { name: "Delete view “Refunds”" }).click();
  await button(admin.getByRole("dialog"), "Delete").click();
  await button(admin, "Views").waitFor();
});

test("a bulk action says which orders failed and why, and a rejected order is reopened", async () => {
  const { order } = await ask<Http.OrderDetail>("orders/1020");
  await ask("orders/1020", { verb: "refuse", version: order.version, text: "Not ours" });
  await goes(admin, "orders?tray=all&type=refund&sort=number");
  await admin.getByRole("row", { name: /1020.*Rejected/ }).waitFor();
  await admin.getByLabel("Select order 1010").click();
  await admin.getByLabel("Select order 1030").click({ modifiers: ["Shift"] });
  await button(admin.getByTestId("bulk"), "Assign").click();
  const dialog = admin.getByRole("dialog");
  await dialog.getByLabel("Unit").click();
  await admin.locator(".ant-select-dropdown").getByTitle("Taxi office").click();
  await button(dialog, "Assign").click();
  await dialog.getByText("2 updated, 1 failed").waitFor();
  await expect(dialog.getByRole("listitem")).toHaveText([
    "1020 Not possible in the status “Rejected”.",
    "Updated 1010, 1030",
  ]);
  expect(await serious(admin)).toEqual([]);
  await button(dialog, "Done").click();
  await admin.getByRole("row", { name: /1030.*Assigned Taxi office/ }).waitFor();
  await expect(admin.getByTestId("bulk").getByRole("status")).toHaveText("1 selected", { useInnerText: true });

  await admin.getByRole("link", { name: "1020" }).click();
  await button(admin, "Reopen").click();
  await button(admin, "Submit").click();
  await admin.getByText("Comment is required.").waitFor();
  await admin.getByLabel("Comment").fill("Rejected by mistake");
  await button(admin, "Submit").click();
  await admin
    .getByRole("listitem")
    .filter({ hasText: /^Reopened.*Ada Admin.*Rejected by mistake$/ })
    .waitFor();
});

test("paper has the order or the list and nothing of the frame, and a phone does not scroll sideways", async () => {
  for (const [path, text] of [
    ["orders/1007", "charged twice"],
    ["orders?tray=all&type=refund", "All · Type: Refund"],
  ] as const) {
    await goes(ana, path);
    await ana.emulateMedia({ media: "print" });
    await ana.getByText(text).filter({ visible: true }).waitFor();
    await expect(ana.locator("nav, button:not(th button), input").filter({ visible: true })).toHaveCount(0);
    await ana.emulateMedia({ media: "screen" });
  }
  await ana.setViewportSize({ width: 390, height: 844 });
  await ana.getByLabel("Select all on this page").check();
  await expect(ana.getByTestId("bulk").getByRole("button")).toHaveText(
    ["Send reminder", "Add note", "Clear selection"],
    { useInnerText: true },
  );
  await expect
    .poll(() =>
      ana.locator("html, .wide:has(table)").evaluateAll((all) => all.map((one) => one.scrollWidth - one.clientWidth)),
    )
    .toEqual([0, 0]);
  expect(await serious(ana)).toEqual([]);
});

test("an order is created for a customer without a phone, with a number field, and an administrator deletes it", async () => {
  const id = "00000000000000a1";
  const contacts = [{ channel: "email", address: "zoe@example.com" }];
  await ask(`customers/${id}`, { name: "Zoë Lin", contacts, version: 0 }, "PUT");
  await goes(admin, `orders/new?customer=${id}`);
  await expect(admin.getByLabel("E-mail")).toHaveValue("zoe@example.com");
  await admin.getByRole("radio", { name: "Refund" }).check();
  await admin.getByLabel("Amount").fill("twelve");
  expect(await admin.locator("main").getByRole("alert").count()).toBe(0);
  await button(admin, "Create order").click();
  await expect
    .poll(() => admin.locator("main").getByRole("alert").innerText())
    .toBe("Description is required.\nAmount must be a number, such as 1234.5.");
  await admin.getByLabel("Description").fill("A fare was paid twice");
  await admin.getByLabel("Amount").fill("1.234,50");
  await button(admin, "Create order").click();
  const order = admin.getByTestId("order");
  await order.getByText("1234.50", { exact: true }).waitFor();
  await expect(order.getByRole("link", { name: "Zoë Lin" })).toHaveAttribute("href", `#/customers/${id}`);

  await button(order, "More").click();
  await admin.getByRole("menuitem", { name: "Delete", exact: true }).click();
  await button(admin.getByRole("dialog", { name: "Delete order 1061?" }), "Delete").click();
  await order.getByText("(content deleted)").first().waitFor();
  expect(await order.innerText()).not.toMatch(/Zoë|paid twice|Reopen/);
});
