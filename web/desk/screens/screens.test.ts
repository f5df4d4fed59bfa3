// Pictures of the pages while a demonstration goes on, for the documentation: `make screenshots`.

import type { ChildProcess } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { afterAll, beforeAll, test } from "vitest";
import type { Browser, Page } from "playwright-core";

import { browser, cleanUp, demonstration, goesReady } from "../e2e/world";

const FOLDER = join(import.meta.dirname, "../../../docs/screens");
const SIZE = { width: 1360, height: 850 };

/** What moves has moved by then: charts grow, notes come in. */
const STILL_MS = 1_500;

/** By then colleagues talk and customers wait. */
const BUSY_MS = 25_000;

let demo: ChildProcess;
let desk: string;
let silent: Browser;

beforeAll(async () => {
  mkdirSync(FOLDER, { recursive: true });
  [demo, desk] = await demonstration("--at", "127.0.48.1");
  silent = await browser(0);
});
afterAll(async () => {
  await silent?.close();
  demo.kill("SIGINT");
  cleanUp();
});

const wait = (ms: number) => new Promise((then) => setTimeout(then, ms));

async function shows(page: Page, name: string): Promise<void> {
  await wait(STILL_MS);
  await page.screenshot({ path: join(FOLDER, `${name}.png`) });
}

async function goesIn(as: RegExp, language: string, dark = false): Promise<Page> {
  const page = await (await silent.newContext({ viewport: SIZE })).newPage();
  await page.addInitScript(([language, dark]) => {
    localStorage.setItem("tandem.language", language!);
    localStorage.setItem("tandem.dark", dark!);
  }, [language, String(dark)]);
  await page.goto(desk);
  await page.getByRole("button", { name: as }).click();
  await page.getByTestId("connection").waitFor();
  return page;
}

test("every page while simulated customers call", async () => {
  const ana = await goesIn(/^Ana/, "en");
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
  await goesReady(ana);
  await ana.getByTestId("offer").waitFor();
  await shows(ana, "agent-offer");
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("call").waitFor();
  await ana.getByLabel("Note").fill("Asked for the invoice of November");
  await shows(ana, "agent-call");

  const admin = await goesIn(/administrator/, "en");
  await wait(BUSY_MS);
  const pages = [
    ["floor", "supervisor"], ["reports", "reports"], ["calls", "calls"], ["customers", "customers"], ["lines", "lines"],
    ["cluster", "cluster"], ["flows", "flows"], ["configuration", "configuration"], ["configuration/calendar/new", "opening-hours"],
  ] as const;
  for (const [path, name] of pages) {
    await admin.goto(`${new URL(desk).origin}/#/${path}`);
    await shows(admin, name);
  }
  await shows(await goesIn(/^班长/, "zh", true), "supervisor-chinese-dark");
});

test.each([["hotline", "zh", /^班长/, "orders/1001"], ["utility", "en", /^Sue/, "reports/orders"], ["car", "en", /administrator/, "flows"]])("the solution %s", async (name, language, as, path) => {
  demo.kill("SIGINT");
  [demo, desk] = await demonstration("--solution", name, "--at", "127.0.48.2");
  const page = await goesIn(as, language);
  await wait(BUSY_MS);
  await page.goto(`${new URL(desk).origin}/#/${path}`);
  if (name === "car") {
    await page.getByLabel("customer_name").fill("Maria Keller");
    for (const deed of ["Simulate success", "Continue"]) await page.getByTestId("trial").getByRole("button", { name: deed }).click();
  }
  await shows(page, name);
});

test("a customer asks the toll service's bot, and then a person", async () => {
  demo.kill("SIGINT");
  [demo, desk] = await demonstration("--solution", "etc", "--at", "127.0.48.3");
  const [{ origin }, sue] = [new URL(desk), await goesIn(/^班长/, "zh")];
  await sue.goto(`${origin}/#/knowledge`);
  await wait(BUSY_MS);
  await shows(sue, "knowledge");
  const customer = await (await silent.newContext({ viewport: { width: 400, height: 760 }, locale: "zh-CN" })).newPage();
  await customer.goto(`${origin}/chat/chat`);
  await customer.getByRole("textbox").pressSequentially("昨天过收费站被多扣了钱\n");
  await customer.getByRole("button", { name: /扣/ }).first().click();
  await customer.getByRole("button", { name: "未解决，转人工" }).waitFor();
  await shows(customer, "chat");
  await customer.getByRole("button", { name: "未解决，转人工" }).click();
  await sue.goto(`${origin}/#/inbox/1`);
  await shows(sue, "inbox");
});
