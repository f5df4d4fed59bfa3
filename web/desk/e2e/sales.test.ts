// Sales on one node without any setup: a product, an order from payment to refund, and its buyer's value and segments.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.58.1:8080";
const CENTRE = `
[[queue]]
id = "sales"
[[agent]]
id = "sue"
name = "Sue"
password = "sue"
role = "supervisor"
`;

let node: ChildProcess;
let chromium: Browser;
let sue: Page;

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  sue = await signsIn(await chromium.newContext(), SERVER, "sue");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const click = (name: string): Promise<void> => sue.getByRole("button", { name, exact: true }).click();
const shows = (id: string, text: string): Promise<void> => sue.getByTestId(id).getByText(text).first().waitFor();

async function fill(values: Record<string, string>): Promise<void> {
  for (const [label, value] of Object.entries(values)) await sue.getByRole("dialog").getByLabel(label).fill(value);
}

async function submit(opener: string, values: Record<string, string>, button = "Confirm"): Promise<void> {
  await click(opener);
  await fill(values);
  await click(button);
  await sue.getByRole("dialog").waitFor({ state: "detached" });
}

test("a product is sold to a new number, paid, shipped, partly returned and refunded", async () => {
  await sue.goto(`http://${SERVER}/#/sales/products`);
  await submit("Add product", { Name: "Green tea", Price: "12,50", Category: "Drinks" }, "Save");
  await sue.getByRole("tab", { name: "Orders" }).click();
  await click("New sales order");
  await fill({ "Phone number": "+49305550100", "Customer's name": "Alice Smith" });
  await sue.getByLabel("Add a product").click();
  await sue.getByTitle(/^Green tea/).click();
  await fill({ "Quantity of Green tea": "12", "Delivery address": "7 Lime Road" });
  await click("Place order");
  await shows("sale", "Unpaid 150.00");

  await expect(sue.getByRole("button", { name: "Assign" }), "there is no unit").toHaveCount(0);
  await click("Record payment");
  await fill({ Amount: "151" });
  await click("Confirm");
  await expect(sue.getByRole("dialog").getByRole("alert")).toContainText("at most the 150.00", { useInnerText: true });
  await click("Back");
  await submit("Record payment", {});
  await submit("Ship", { Carrier: "Post", "Tracking number": "RX123" });
  await shows("sale", "RX123");
  await submit("Mark delivered", {});
  await submit("Record return", { "Quantity of Green tea": "2", Reason: "Torn" });
  await shows("sale", "Refund due 25.00");
  await submit("Record refund", {});
  await shows("sale", "Settled");
  await shows("order", "Goods returned");
  expect(await serious(sue)).toEqual([]);
});

test("the buyer's value is on their page, and a custom segment finds them", async () => {
  await sue.getByRole("link", { name: "Alice Smith" }).click();
  await shows("value", "10 × Green tea");
  await expect(sue.getByTestId("value")).toHaveText(/New.*Spent\s+125\.00 Score 2/s, { useInnerText: true });
  await sue.goto(`http://${SERVER}/#/sales/segments`);
  await submit("Thresholds", { "Amount spent, at least, Score 3": "120" }, "Save");
  await click("Add segment");
  await fill({ Name: "Tea drinkers" });
  await sue.getByLabel("Bought from this category").click();
  await sue.getByTitle("Drinks").click();
  await click("Save");
  await shows("custom-segments", "125.00");
  expect(await serious(sue)).toEqual([]);
  await sue.getByRole("link", { name: "Tea drinkers" }).click();
  await sue.getByTestId("members").getByRole("link", { name: "Alice Smith" }).click();
  await shows("value", "Tea drinkers");
  await expect(sue.getByTestId("value")).toContainText("125.00 Score 3", { useInnerText: true });
});

test("the form asks who has a known number, shows a new price, and asks for a missing address", async () => {
  const headers = { "Content-Type": "application/json" };
  const body = JSON.stringify({ user: "sue", password: "sue" });
  const login = await fetch(`http://${SERVER}/api/v1/login`, { method: "POST", headers, body });
  const { token } = (await login.json()) as { token: string };
  async function put(path: string, json: object): Promise<void> {
    const request = { method: "PUT", headers: { ...headers, Authorization: `Bearer ${token}` } };
    const answer = await fetch(`http://${SERVER}/api/v1/${path}`, { ...request, body: JSON.stringify(json) });
    expect(answer.status).toBe(200);
  }
  await sue.goto(`http://${SERVER}/#/sales/orders?dialog=new`);
  await fill({ "Phone number": "+49305550100" });
  await sue.getByLabel("Add a product").click();
  await sue.getByTitle(/^Green tea/).click();
  await click("Place order");
  await shows("new-sales-order", "Choose who is buying.");
  await sue.getByRole("radio", { name: "Alice Smith · 7 Lime Road" }).check();
  await expect(sue.getByLabel("Delivery address")).toHaveValue("7 Lime Road");
  await put("customers/00000000000000a1", {
    name: "Bob Smith",
    contacts: [{ channel: "phone", address: "+49305550100" }],
  });
  await sue.getByRole("radio", { name: "Bob Smith" }).check();

  // The price changes while the order is on its way.
  const raise = (): Promise<void> => put("sales/products/P1", { name: "Green tea", price: 1_400 });
  await sue.route("**/api/v1/sales/orders", (route) => raise().then(() => route.continue()), { times: 1 });
  await click("Place order");
  await click("Place without an address");
  await shows("new-sales-order", "Green tea now costs 14.00");
  await shows("new-sales-order", "The price has changed from 12.50 to 14.00.");
  await sue.getByRole("button", { name: "Place without an address" }).waitFor({ state: "detached" });
  await click("Place order");
  await click("Place without an address");
  await shows("order", "Bob Smith");
  await shows("sale", "Unpaid 14.00");

  await click("Ship");
  await click("Confirm");
  await sue.getByText("Enter the delivery address before shipping.").waitFor();
  await fill({ "Delivery address": "9 Oak Road" });
  await click("Confirm");
  await expect(sue.getByTestId("sale")).toContainText(/Shipped.*9 Oak Road/s);

  // A save keeps what a colleague has saved a moment before.
  await sue.goto(`http://${SERVER}/#/sales/products`);
  await sue
    .getByRole("row", { name: /Green tea/ })
    .getByRole("button")
    .click();
  await fill({ Category: "Teas" });
  await put("sales/products/P1", { name: "Green tea", price: 1_500 });
  await click("Save");
  await expect(sue.getByRole("row", { name: /Green tea/ })).toContainText(/Teas\s*15\.00/);
});

test("an import of past orders asks for the order of dates", async () => {
  await sue.goto(`http://${SERVER}/#/sales/orders`);
  await shows("sales-orders", "Green tea");
  const buffer = Buffer.from("Order,Date,Phone,Product,Quantity,Price\nS1,03/01/2025,+12125550123,Green tea,7,11\n");
  await sue.locator("input[type=file]").setInputFiles({ name: "shop.csv", mimeType: "text/csv", buffer });
  await sue.getByLabel("Dates such as: 03/01/2025").click();
  await sue.getByTitle("Month, day, year").click();
  await click("Import now (1)");
  await expect(sue.getByRole("row", { name: /7 × Green tea/ })).toContainText(/Delivered.*77\.00/);
});
