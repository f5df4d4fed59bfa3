// Pictures of the pages while a demonstration goes on, for the documentation: `make screenshots`.

import type { ChildProcess } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { afterAll, afterEach, beforeAll, test } from "vitest";
import type { Browser, Page } from "playwright-core";

import { browser, cleanUp, demonstration, goesReady } from "../e2e/world";
import { type Key, type Language, say } from "../src/text";

const FOLDER = join(import.meta.dirname, "../../../docs/screens");
const SIZE = { width: 1360, height: 850 };

/** What moves has moved by then: charts grow, notes come in. */
const STILL_MS = 1_500;

/** By then colleagues talk and customers wait. */
const BUSY_MS = 25_000;

const FIRST_CALL_MS = 90_000;
const SCENE_MS = 400_000;

let demo: ChildProcess;
let desk: string;
let silent: Browser;

beforeAll(async () => {
  mkdirSync(FOLDER, { recursive: true });
  silent = await browser(0);
});
afterEach(async () => {
  await Promise.all(silent.contexts().map((context) => context.close()));
  demo?.kill("SIGINT");
});
afterAll(async () => {
  await silent?.close();
  cleanUp();
});

const wait = (ms: number) => new Promise((then) => setTimeout(then, ms));

async function shows(page: Page, name: string): Promise<void> {
  await page.locator(".ant-spin-spinning").first().waitFor({ state: "hidden" });
  await wait(STILL_MS);
  await page.screenshot({ path: join(FOLDER, `${name}.png`) });
}

async function showsPages(page: Page, names: Record<string, string>): Promise<void> {
  for (const [path, name] of Object.entries(names)) {
    await page.goto(`${new URL(desk).origin}/#/${path}`);
    await shows(page, name);
  }
}

async function plays(...words: string[]): Promise<void> {
  [demo, desk] = await demonstration(...words);
}

async function goesIn(as: Key, language: Language, dark = false): Promise<Page> {
  const page = await (await silent.newContext({ viewport: SIZE })).newPage();
  await page.addInitScript(([language, dark]) => {
    localStorage.setItem("tandem.language", language!);
    localStorage.setItem("tandem.dark", dark!);
  }, [language, String(dark)]);
  await page.goto(desk);
  await page.getByRole("button", { name: say(language, as) }).click();
  await page.getByTestId("connection").waitFor();
  return page;
}

/** The pictures of the README, which it has in both languages. */
async function showsWorkspace(language: Language, note: string, sought: string): Promise<Page> {
  const suffix = language === "zh" ? "-zh" : "";
  const ana = await goesIn("demoAna", language);
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
  await goesReady(ana);
  await ana.getByTestId("offer").waitFor({ timeout: FIRST_CALL_MS });
  if (language === "en") await shows(ana, "agent-offer");
  await ana.getByRole("button", { name: /^(Answer|接听)$/ }).click();
  await ana.getByTestId("call").waitFor();
  await ana.getByRole("textbox", { name: say(language, "note"), exact: true }).fill(note);
  await shows(ana, `agent-call${suffix}`);

  const admin = await goesIn("demoAdministrator", language);
  await wait(BUSY_MS);
  await showsPages(admin, { floor: `supervisor${suffix}`, "orders?tray=all": `orders${suffix}`, "customers/0000000000000001": `customer${suffix}` });
  await admin.keyboard.press("Control+k");
  await admin.getByRole("dialog").locator("input").fill(sought);
  await admin.getByRole("option").first().waitFor();
  await shows(admin, `search${suffix}`);
  await admin.keyboard.press("Escape");
  return admin;
}

test("every page while simulated customers call", async () => {
  await plays("--at", "127.0.48.1");
  const admin = await showsWorkspace("en", "Asked for the invoice of November", "invoice");
  await showsPages(admin, {
    reports: "reports", calls: "calls", customers: "customers", lines: "lines", cluster: "cluster", "admin/flow": "flows",
    admin: "admin", "admin/calendar/new": "opening-hours",
  });
  await admin.goto(`${new URL(desk).origin}/#/admin/menu/new`);
  await admin.getByLabel("Name", { exact: true }).fill("Main menu");
  for (const [key, queue] of [["Key 1", "Orders"], ["Key 2", "Support"]] as const) {
    await admin.getByRole("combobox", { name: key, exact: true }).fill(queue);
    await admin.getByTitle(queue, { exact: true }).last().click();
  }
  await shows(admin, "menu");
}, SCENE_MS);

test("a hotline in Chinese", async () => {
  await plays("--solution", "hotline", "--at", "127.0.48.4");
  await showsPages(await showsWorkspace("zh", "来电人反映出租车多收费，要求退还差价", "出租车"), { admin: "admin-zh" });
  await showsPages(await goesIn("demoSue", "zh"), { "orders/1001": "hotline" });
  await showsPages(await goesIn("demoAdministrator", "zh", true), { floor: "supervisor-chinese-dark" });
}, SCENE_MS);

test("the solution utility", async () => {
  await plays("--solution", "utility", "--at", "127.0.48.2");
  const sue = await goesIn("demoSue", "en");
  await wait(BUSY_MS);
  await showsPages(sue, { "reports/orders": "utility" });
});

test("the solution car", async () => {
  await plays("--solution", "car", "--at", "127.0.48.5");
  const page = await goesIn("demoAdministrator", "en");
  await page.goto(`${new URL(desk).origin}/#/admin/flow/main`);
  await page.getByLabel("customer_name").fill("Maria Keller");
  await page.getByTestId("trial").getByRole("button", { name: "Simulate success" }).click();
  await shows(page, "car");
});

test("a customer asks the toll service's bot, and then a person", async () => {
  await plays("--solution", "etc", "--at", "127.0.48.3");
  const [{ origin }, sue] = [new URL(desk), await goesIn("demoSue", "zh")];
  await sue.goto(`${origin}/#/knowledge`);
  await wait(BUSY_MS);
  await shows(sue, "knowledge");
  const customer = await (await silent.newContext({ viewport: { width: 400, height: 760 }, locale: "zh-CN" })).newPage();
  await customer.goto(`${origin}/chat/chat`);
  await customer.getByRole("textbox").pressSequentially("昨天过收费站被多扣了钱\n");
  for (const [question, answer] of [["卡号是多少", "4701236851"], ["金额是多少", "35 元"]] as const) {
    await customer.getByText(question).first().waitFor();
    await customer.getByRole("textbox").pressSequentially(`${answer}\n`);
  }
  await customer.getByText("请您核对").first().waitFor();
  await shows(customer, "chat");
  await customer.getByRole("button", { name: /人工/ }).last().click();
  await sue.goto(`${origin}/#/inbox/1`);
  await shows(sue, "inbox");
});
