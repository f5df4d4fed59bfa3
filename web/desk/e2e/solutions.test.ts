// The solutions as a newcomer sees them.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { Cluster } from "../../client/dist/test/cluster.js";
import { expect, LONG, test } from "./harness";
import { browser, cleanUp, demonstration, signsIn, stops } from "./world";

const HOTLINE = { name: "hotline", language: "zh", all: "全部", finished: "已办结" };
const UTILITY = { name: "utility", language: "en", all: "All", finished: "Solved" };

let chromium: Browser;
let demo: ChildProcess | undefined;
let node: Cluster | undefined;

// Writing weeks of history takes long. The page tour starts the demo with all of it.
if (!LONG) process.env["TANDEM_DEMO_DAYS"] = "4";

test.describe.configure({ timeout: 480_000 });

test.beforeAll(async () => {
  chromium = await browser(600);
});
test.afterEach(async () => {
  await Promise.all(chromium.contexts().map((context) => context.close()));
  node?.end();
  await stops(demo);
});
test.afterAll(async () => {
  await chromium?.close();
  cleanUp();
});

/** Returns the HTTP address. */
async function startDemo(solution: string): Promise<string> {
  const [process, desk] = await demonstration("--solution", solution, "--at", "127.0.50.2");
  demo = process;
  return new URL(desk).host;
}

/** Returns the HTTP address. */
async function startNode(solution: string): Promise<string> {
  node = new Cluster(1);
  await node.start(solution);
  return node.servers[0];
}

async function open(server: string, user: string, language: string, path: string): Promise<Page> {
  const page = await signsIn(await chromium.newContext(), server, user, language);
  await page.goto(`http://${server}/#/${path}`);
  return page;
}

async function tasksCompleted(server: string): Promise<number> {
  const body = JSON.stringify({ user: "sue", password: "sue" });
  const login = await fetch(`http://${server}/api/v1/login`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body,
  });
  const headers = { Authorization: `Bearer ${((await login.json()) as { token: string }).token}` };
  const period = `from=${Date.now() - 3_600_000}&to=${Date.now() + 3_600_000}`;
  const report = await fetch(`http://${server}/api/v1/reports/bot-tasks?${period}`, { headers });
  expect(report.status, await report.clone().text()).toBe(200);
  return ((await report.json()) as { total: { completed: number } }).total.completed;
}

test("the drivers' flow is tried with a customer that the designer makes up", async () => {
  const admin = await open(await (LONG ? startDemo : startNode)("car"), "admin", "en", "flows/main");
  await admin.getByLabel("customer_name").fill("Maria");
  await admin.getByRole("button", { name: "Simulate success", exact: true }).click();
  await expect(admin.getByTestId("trial").getByText("Welcome, Maria.")).toBeVisible();
});

for (const { name, language, all, finished } of LONG ? [HOTLINE, UTILITY] : [HOTLINE]) {
  test(`in the demonstration of ${name}, orders come to their end by themselves`, async () => {
    const server = await startDemo(name);
    const sue = await open(server, "sue", language, "orders");
    const orders = sue.getByTestId("orders");
    await orders.getByText(new RegExp(`^${all} \\d`)).click();
    await expect(orders.getByText(finished).first()).toBeVisible({ timeout: 120_000 });
    // The first thirty are there from the beginning; this one is of a call.
    await expect(orders.getByRole("link", { name: "1031" })).toBeVisible({ timeout: 120_000 });
    await expect.poll(() => tasksCompleted(server), { timeout: 60_000 }).toBeGreaterThan(0);
    if (name !== HOTLINE.name) return;
    await sue.goto(`http://${server}/#/reports/orders`);
    await expect(sue.getByRole("link", { name: /^司机 \d/ })).toBeVisible();
    expect(await sue.locator("main").innerText()).not.toContain("车司");
  });
}
