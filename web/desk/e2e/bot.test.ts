// An administrator builds a bot and improves it, a customer uses it, and an agent takes over.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { opensAdmin, saves } from "./admin";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.59.1:8080";
const CENTRE = `
[[queue]]
id = "service"
name = "Service"
[[channel]]
id = "web"
name = "Website"
queue = "service"
[channel.chat]
[[order_type]]
id = "loss"
name = "Loss"
field = [{ id = "card", name = "Lost card" }]
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
queues = ["service"]
`;

let node: ChildProcess;
let chromium: Browser;
let page: Page;

test.describe.configure({ mode: "serial" });
test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  page = await signsIn(await chromium.newContext({ viewport: { width: 1366, height: 768 } }), SERVER, "admin");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const clicks = (name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
const fills = (label: string, text: string): Promise<void> => page.getByLabel(label, { exact: true }).fill(text);
const opensTab = (name: string): Promise<void> => page.getByRole("tab", { name }).click();

async function enters(label: string, text: string): Promise<void> {
  await fills(label, text);
  await page.keyboard.press("Enter");
}

async function chooses(name: string, option: string): Promise<void> {
  await page.getByRole("combobox", { name, exact: true }).click();
  await page.locator(".ant-select-dropdown:visible").getByTitle(option, { exact: true }).click();
}

async function says(line: string, reply: string): Promise<void> {
  await enters("What the customer says", line);
  await expect(page.locator(".bot-reply").last()).toContainText(reply);
}

test("a task is made with forms, and the test chat says why", async () => {
  await opensAdmin(page, "bot");
  await enters("Name", "Helper");
  await enters("Title of a new task", "Report a lost card");
  await fills("Title (中文)", "挂失");
  await fills("Examples", "I lost my card\nmy card was stolen\nplease block my card\n我的卡丢了");
  await chooses("Action", "Open a work order");
  await chooses("Type of the new detail", "Number");
  await enters("Name of a new detail", "card number");
  await chooses("Type of the new detail", "Secret (PIN)");
  await enters("Name of a new detail", "PIN");
  await chooses("Field: Lost card", "card number");

  await says("I lost my card, card number 4701", "PIN");
  await expect(page.getByTestId("why")).toContainText(
    /card number: 4701.*\d+ % Report a lost card like “I lost my card”/,
  );
  await says("8642", "4701");
  await says("yes", "We have opened work order");
  await expect(page.getByRole("log")).toContainText("Simulated:");
  expect(await serious(page)).toEqual([]);
});

test("a saved dialogue stops a change that breaks it, and outlasts the designer", async () => {
  await clicks("Save as dialogue");
  await enters("Name of the dialogue", "Loss");
  await expect(page.getByRole("dialog")).toBeHidden();
  await fills("Reply (English)", "Done.");
  await opensTab("Dialogues 1 failed");
  await expect(page.getByTestId("dialogues")).toContainText(/Message 3.*expected “We have opened.*got “Done/s);
  await clicks("Save");
  await expect(page.getByRole("dialog")).toContainText("Loss");
  await clicks("OK");
  await clicks("Undo");
  await expect(page.getByTestId("dialogues")).toContainText("Passed");

  await opensAdmin(page, "flow/helper?step=report_a_lost_card");
  await enters("Step name", "open");
  await expect(page.getByLabel("Edge from bot to open")).toBeAttached();
  await page.getByRole("link", { name: "Edit the bot's tasks" }).click();
  await opensTab("Dialogues");
  await expect(page.getByTestId("dialogues")).toContainText("Passed");
  await saves(page);
});

test("a customer's chat reaches the agent, the report and the examples", async () => {
  await opensAdmin(page, "channel/web?field=flow");
  await chooses("Flow", "Helper");
  await saves(page);

  const visitor = await chromium.newPage();
  await visitor.goto(`http://${SERVER}/chat/web`);
  const log = visitor.locator(".thread");
  async function writes(text: string): Promise<void> {
    await visitor.getByRole("textbox").fill(text);
    await visitor.keyboard.press("Enter");
  }
  await writes("Zoe here, wallet vanished");
  await visitor.getByRole("button", { name: "Report a lost card" }).click();
  await expect(log).toContainText("card number");
  await writes("4701");
  await expect(log).toContainText("PIN");
  await writes("8642");
  await expect(visitor.getByRole("button", { name: "Yes" })).toBeVisible();
  await expect(log).not.toContainText("8642");
  await writes("I want to talk to a person");

  await page.goto(`http://${SERVER}/#/inbox/1`);
  await expect(page.getByTestId("hand-over")).toContainText(/Report a lost card.*Card number4701/);
  await expect(page.getByTestId("order-suggestions")).toContainText(/File as Loss.*Lost card: 4701/);
  await expect(page.locator("main")).not.toContainText("8642");

  await clicks("New order (Alt+O)");
  await expect(page.getByLabel("Lost card", { exact: true })).toHaveValue("4701");
  await clicks("Create order");
  await expect(page.getByTestId("order-suggestions")).toContainText(/Similar open orders.*1001.*wallet vanished/);
  await page.goto(`http://${SERVER}/#/orders/new`);
  await fills("Description", "Lost card 5802, call me on 13800138000");
  await expect(page.getByTestId("order-suggestions")).toContainText("Lost card: 5802 · Phone: 13800138000");
  await expect(page.getByLabel("Description")).toBeFocused();
  expect(await serious(page)).toEqual([]);
  await fills("Lost card", "5803");
  await clicks("Fill in");
  await expect(page.getByLabel("Phone", { exact: true })).toHaveValue("13800138000");
  await expect(page.getByLabel("Lost card", { exact: true })).toHaveValue("5803");
  await clicks("Cancel");

  await page.goto(`http://${SERVER}/#/reports/bot?by=channel`);
  const row = page.getByRole("row", { name: "Report a lost card Website" });
  await expect(row.getByRole("cell")).toHaveText(["1", "0", "1", "0", "0", "0 %"]);
  const [file] = await Promise.all([page.waitForEvent("download"), clicks("Export")]);
  expect(file.suggestedFilename()).toBe("bot-tasks.xlsx");

  await opensAdmin(page, "bot?view=misunderstood");
  await fills("The customer's sentence", "wallet vanished");
  await page.getByRole("button", { name: "Add to a task" }).click();
  await page.getByRole("menuitem", { name: "Report a lost card" }).click();
  await expect(page.getByText("No misunderstood sentences")).toBeVisible();
  await says("my wallet vanished", "card number");
});

test("a look-up needs no confirmation, and asks for the secret again if it fails", async () => {
  await opensAdmin(page, "bot?task=report_a_lost_card");
  await chooses("Action", "Look something up in a web service");
  await expect(page.getByRole("log")).toContainText("“Report a lost card” lacks: URL");
  await fills("URL", `http://${SERVER}/card`);
  await expect(page.getByRole("log")).not.toContainText("lacks");
  await says("4701", "PIN");
  await says("8642", "Thank you");
  await page.getByLabel("Simulate failure").check();
  await expect(page.locator(".bot-reply").last()).toContainText(/did not work.*PIN/s);
});

test("the routing test shows the bot's tasks", async () => {
  await opensAdmin(page, "number/new");
  await fills("Number", "4001");
  await chooses("Route to", "Helper");
  await saves(page);
  await opensAdmin(page, "routing");
  await expect(page.getByTestId("way")).toContainText("Task: Report a lost card");
});
