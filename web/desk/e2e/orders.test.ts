// A hotline's day on three nodes, with a real caller, people in Chinese and English, and a node that dies; and the
// administrator who sets up more.

import { readFileSync } from "node:fs";

import type { Browser, Page } from "@playwright/test";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { opensAdmin, saves } from "./admin";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, serious, signsIn } from "./world";

const [ONE, TWO, THREE] = SERVERS as [string, string, string];
const [NUMBER, PHONE, VOICE] = ["13800138000", "127.0.50.1", 600];

const cluster = new Cluster();
let chromium: Browser;

test.beforeAll(async () => {
  await cluster.start("hotline", `[[number]]\nnumber = "+86${NUMBER}"\ntarget = "sip:${NUMBER}@${PHONE}"\n`);
  chromium = await browser(VOICE);
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

const at = async (server: string, user: string, language = "en") => signsIn(await chromium.newContext(), server, user, language);
/** Two Chinese characters stand on a button with a space between them. */
const presses = (page: Page, name: string) => page.getByRole("button", { name: new RegExp(`^${[...name].join(" ?")}$`) }).click();
const reads = (page: Page, text: string | RegExp) => page.getByTestId("order").getByText(text).first().waitFor();
const opens = (page: Page) => page.getByTestId("orders").getByRole("link", { name: "1001" }).click();

async function says(page: Page, verb: string, words?: string): Promise<void> {
  await presses(page, verb);
  const box = page.getByTestId("order").locator("textarea");
  if (words) await box.fill(words);
  await box.press("Control+Enter");
  await box.waitFor({ state: "detached" });
}

test("a complaint is accepted, assigned, returned, redone, answered and rated, and a node dies in between", async () => {
  const caller = new Caller(NUMBER, PHONE, 1_000);
  const [ana, rui, tao] = [await at(ONE, "ana"), await at(TWO, "rui"), await at(THREE, "tao", "zh")];
  await goesReady(ana);
  await ana.locator("[data-testid=state][data-state=ready]").waitFor();
  caller.calls("service", ONE);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByLabel("Note").fill("The driver refused the meter");

  // By keys alone, with what was typed so far.
  await ana.getByRole("button", { name: /^New order/ }).waitFor();
  await ana.keyboard.press("Alt+O");
  await ana.getByLabel("Description").waitFor();
  await ana.keyboard.type(" twice");
  for (const key of ["Tab", "Tab", "T", "a", "x", "Enter"]) await ana.keyboard.press(key, { delay: 100 });
  expect(await serious(ana)).toEqual([]);
  await ana.keyboard.press("Control+Enter");
  await ana.getByTestId("orders").getByRole("button", { name: /1001.*refused the meter twice/ }).waitFor();
  caller.hangsUp();
  await presses(ana, "Done");

  await opens(rui);
  await reads(rui, /5 working days from/);
  // An action waits for the unsaved edit, and a double click acts once.
  await presses(rui, "More");
  await rui.getByRole("menuitem", { name: "Edit" }).or(rui.getByRole("button", { name: "Edit", exact: true })).click();
  await rui.getByLabel("Description").fill("The driver refused the meter twice, at the station");
  await rui.getByRole("button", { name: "Mark reviewed" }).dblclick();
  await rui.getByRole("dialog").getByRole("button", { name: /^Save/ }).click();
  await expect(rui.getByRole("listitem").filter({ hasText: /^Reviewed/ })).toHaveCount(1);
  await expect(rui.locator(".order-text")).toHaveText(/at the station$/);
  await expect(rui.getByTestId("order").getByRole("alert")).toHaveCount(0);
  await says(rui, "Assign");
  await opens(tao);
  await reads(tao, "对承办单位保密");
  expect(await tao.locator("main").innerText()).not.toContain(NUMBER);
  await expect(tao.getByRole("navigation").getByRole("link")).toHaveText(["工单", "知识库", "学习", "质检", "排班"], { useInnerText: true });
  await says(tao, "退单", "缺少车牌号");
  await reads(rui, "缺少车牌号");

  cluster.kill(TWO);
  await says(rui, "Assign", "The plate is A10001");
  await opens(tao);
  await presses(tao, "签收");
  await reads(tao, "已签收");
  await reads(rui, "Accepted");
  await expect(rui.getByRole("listitem").filter({ hasText: "Accepted" })).toContainText("Tao 涛", { useInnerText: true });
  await expect(rui.getByRole("listitem").filter({ hasText: "缺少车牌号" })).toHaveText(/^Returned Taxi office Tao 涛/, { useInnerText: true });

  // Both reply at once: the second is stopped, sees the first, and keeps the words.
  await presses(rui, "Reply");
  await rui.getByLabel("Comment").fill("Is the fare paid back?");
  await says(tao, "回复", "已批评教育");
  await presses(rui, "Submit");
  await reads(rui, "Someone else has just updated this order");
  await reads(rui, "已批评教育");
  await expect(rui.getByLabel("Comment")).toHaveValue("Is the fare paid back?");
  // Each action has its own words: those for the unit are not the answer to the caller.
  await presses(rui, "Request rework");
  await expect(rui.getByLabel("Comment")).toHaveValue("");
  await rui.getByLabel("Comment").fill("Is the fare paid back?");
  await presses(rui, "Approve reply");
  await expect(rui.getByTestId("order").locator("textarea")).toHaveValue("已批评教育");
  await says(rui, "Request rework");
  await reads(tao, "Is the fare paid back?");
  await presses(tao, "回复");
  await tao.locator("input[type=file]").setInputFiles({ name: "收据.png", mimeType: "image/png", buffer: readFileSync("../../docs/screens/lines.png") });
  await reads(tao, "收据.png");
  await says(tao, "回复", "车费已退还");
  await until("the picture is shown", () => rui.getByAltText("收据.png").evaluate((picture: HTMLImageElement) => picture.naturalWidth > 0));
  await says(rui, "Approve reply");
  await tao.setViewportSize({ width: 390, height: 800 });
  expect([...(await serious(rui)), ...(await serious(tao))]).toEqual([]);

  // The caller is first: the answer is there while it rings.
  caller.calls("service", ONE);
  await ana.getByTestId("offer").waitFor();
  await ana.getByTestId("orders").getByText("车费已退还").waitFor();
  caller.hangsUp();
  await ana.locator("[data-testid=state][data-state=ready]").waitFor();
  await ana.getByRole("link", { name: "Work orders" }).click();
  await opens(ana);
  await expect(ana.getByRole("link", { name: "View call" })).toHaveAttribute("href", /^#\/calls\/.+/);
  await ana.getByRole("button", { name: new RegExp(NUMBER) }).click();
  await caller.rings();
  caller.answers();
  await caller.hears(VOICE);
  await presses(ana, "Record rating");
  await ana.getByRole("radio", { name: "5" }).check();
  await presses(ana, "Submit");
  await reads(tao, "已办结");
  caller.hangsUp();
  await Promise.all([ana, rui, tao].map((page) => page.close()));
});

test("an administrator adds a type and next year's holidays, and reads the figures", async () => {
  const admin = await at(ONE, "admin");
  await admin.goto(`http://${ONE}/#/admin/order_type/new`);
  await admin.getByLabel("Name", { exact: true }).fill("Lost property");
  await admin.getByLabel("Time unit").click();
  await admin.getByTitle("Working days").click();
  await presses(admin, "Save");
  await admin.getByText(/orking days need a calendar/).first().waitFor();
  await admin.getByLabel("Business hours", { exact: true }).click();
  await admin.getByTitle("office").click();
  await admin.getByRole("button", { name: "Add: Fields" }).click();
  await admin.locator(".set-inner").getByLabel("Name", { exact: true }).pressSequentially("Bus line");
  await saves(admin);
  await opensAdmin(admin, "calendar/office");
  const days = [{ name: "元旦", date: "2054-01-01", isOffDay: true }, { name: "元旦", date: "2054-01-04", isOffDay: false }];
  await admin.locator("input[type=file]").setInputFiles({ name: "2054.json", mimeType: "application/json", buffer: Buffer.from(JSON.stringify({ year: 2054, days })) });
  await admin.locator('.set-shut[data-date="2054-01-01"]').waitFor();
  await admin.locator('.set-other[data-date="2054-01-04"]').waitFor();
  await saves(admin);
  await admin.getByRole("link", { name: "Back to work" }).click();
  await admin.getByRole("link", { name: "Work orders" }).click();
  await presses(admin, "New order");
  await admin.getByRole("radio", { name: "Lost property" }).check();
  await admin.getByLabel("Description").fill("A red umbrella");
  await admin.getByLabel("Bus line").fill("M41");
  await admin.reload();
  await presses(admin, "Create order");
  await reads(admin, "A red umbrella");
  await reads(admin, "M41");

  await admin.goto(`http://${ONE}/#/reports/orders`);
  await admin.getByTestId("order-figures").getByText("Type", { exact: true }).click();
  await admin.getByRole("row", { name: /^Lost property 1 / }).waitFor();
  const [saved] = await Promise.all([admin.waitForEvent("download"), admin.getByTestId("order-figures").getByRole("button", { name: "Export", exact: true }).click()]);
  expect(saved.suggestedFilename()).toBe("orders.xlsx");
  await admin.close();
});
