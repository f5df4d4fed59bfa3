// A trainer writes questions, an exam and a plan; an agent sits it through a reload, a lost connection and a lost
// node; the trainer marks the text, and the agent has the certificate until it is revoked.

import type { Browser, Page } from "@playwright/test";

import { Cluster, SERVERS } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn } from "./world";

const [ONE, TWO] = SERVERS as [string, string];
const TYPED = "题型,题目,A,B,C,答案,分值\n多选,哪些车辆免费通行？,救护车,出租车,消防车,A、C,2\n判断,可以借用他人的 ETC 卡。,,,,×,\n简答,如何安抚来电人？,,,,先倾听。,4\n";

const cluster = new Cluster();
let chromium: Browser;

test.beforeAll(async () => {
  await cluster.start("hotline");
  chromium = await browser(600);
});
test.afterEach(() => Promise.all(chromium.contexts().map((context) => context.close())));
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

const presses = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const reads = (page: Page, text: string | RegExp) => page.locator("main").getByText(text).first().waitFor();
const turnsTo = (page: Page, tab: string | RegExp) => page.getByRole("tablist", { name: "Learning" }).getByText(tab).click();

async function at(server: string, user: string, language: string): Promise<Page> {
  const page = await signsIn(await chromium.newContext(), server, user, language);
  await page.getByRole("navigation").getByRole("link", { name: /^(Learning|学习)$/ }).click();
  return page;
}

/** SCREENS names a folder for pictures. */
async function isFit(page: Page, name: string): Promise<void> {
  expect(await serious(page), name).toEqual([]);
  if (process.env["SCREENS"]) await page.screenshot({ path: `${process.env["SCREENS"]}/${name}.png`, fullPage: true });
}

/** The question has the keys. */
async function confirms(page: Page): Promise<void> {
  await page.locator("button:focus", { hasText: "Yes" }).waitFor();
  await page.keyboard.press("Enter");
}

async function saves(page: Page): Promise<void> {
  await page.keyboard.press("Control+Enter");
  await page.getByTestId("editor").waitFor({ state: "detached" });
}

test("an exam is written, sat through a reload and a lost node, and marked, and gives a certificate", async () => {
  test.setTimeout(300_000);
  const sue = await at(ONE, "sue", "en");
  await turnsTo(sue, "Question banks");
  await presses(sue, "New question bank");
  await sue.getByLabel("Title").fill("Tolls");
  await saves(sue);
  await presses(sue, "New question");
  await sue.getByRole("textbox", { name: "Question" }).fill("When is the toll <b>free</b>?");
  await sue.getByLabel("Option A").fill("On Sundays");
  await sue.getByLabel("Option C").fill("On National Day");
  await presses(sue, "Save");
  await reads(sue, "the right answer is missing");
  await sue.getByLabel("C is correct").check();
  await isFit(sue, "question");
  await saves(sue);
  await sue.locator("input[type=file]").setInputFiles({ name: "题库.csv", mimeType: "text/csv", buffer: Buffer.from(TYPED) });
  await sue.getByRole("button", { name: "Import now (3)" }).click();
  await reads(sue, "3 added, 0 updated");
  await reads(sue, "Questions: 4");
  await isFit(sue, "bank");

  await turnsTo(sue, "Exams");
  await presses(sue, "New exam");
  await sue.getByLabel("Title").waitFor();
  expect(await sue.getByTestId("editor").getByRole("alert").count()).toBe(0);
  await sue.getByLabel("Title").fill("Tolls for newcomers");
  await sue.getByLabel("Certificate").fill("tolls");
  await sue.getByLabel("Valid for").fill("365");
  await isFit(sue, "exam");
  await saves(sue);
  await turnsTo(sue, "Training plans");
  await presses(sue, "New plan");
  await sue.getByLabel("Title").fill("The first month");
  await sue.getByRole("combobox", { name: "Exams" }).fill("newcomers");
  await sue.keyboard.press("Enter");
  await sue.getByLabel("Due").fill("2099-01-31T18:00");
  await saves(sue);
  await reads(sue, "0 / 1");

  let ana = await at(TWO, "ana", "zh");
  await presses(ana, "开始考试");
  await presses(ana, "确定");
  const option = (name: RegExp) => ana.getByTestId("question").getByLabel(name);
  await option(/On Sundays/).check();
  await option(/On National Day/).check();
  await option(/救护车/).press("Space");
  await ana.getByRole("textbox").pressSequentially("先听完");
  await reads(ana, "答案均已保存");
  await ana.reload();
  await expect(option(/On National Day/)).toBeChecked();
  await expect(option(/救护车/)).toBeChecked();
  await expect(ana.getByRole("textbox")).toHaveValue("先听完");
  await reads(ana, "When is the toll <b>free</b>?");

  // What no node has taken is still there after a reload, and is sent then.
  await ana.route(/v1\/learning$/, (route) => route.abort());
  await option(/消防车/).check();
  await reads(ana, /连接中断，1 个答案/);
  await isFit(ana, "paper");
  await ana.reload();
  await reads(ana, /连接中断，1 个答案/);
  await ana.unrouteAll();
  await reads(ana, "答案均已保存");

  // Another browser goes on, and its node dies.
  ana = await at(TWO, "ana", "zh");
  await ana.getByRole("link", { name: "继续答题" }).click();
  await expect(option(/消防车/)).toBeChecked();
  cluster.kill(TWO);
  await option(/^错$/).check();
  await presses(ana, "交卷");
  await presses(ana, "确定");
  await reads(ana, "待阅卷");

  await turnsTo(sue, /^Grading \(1\)/);
  await sue.getByRole("link", { name: /Tolls for newcomers/ }).click();
  const text = sue.getByTestId("question").filter({ hasText: "先听完" });
  await text.getByLabel("Points").fill("3.5");
  await text.getByLabel("Comment").fill("And then say it back.");
  await sue.keyboard.press("Enter");
  await reads(sue, "7.5 / 8");
  await isFit(sue, "marking");
  await reads(ana, "And then say it back.");
  await ana.getByRole("link", { name: "我的学习" }).click();
  await ana.getByTestId("file").getByTestId("certificate").getByText("有效", { exact: true }).waitFor();
  await reads(ana, "已完成");
  await isFit(ana, "file");

  await turnsTo(sue, "Exams");
  await presses(sue, "Tolls for newcomers");
  await sue.getByTestId("by-question").getByText("87.5 %").waitFor();
  await isFit(sue, "results");
  await turnsTo(sue, "Trainees");
  await reads(sue, "The first month");
  await isFit(sue, "trainees");
  await sue.locator(".learning-search input").fill("ana");
  await sue.getByLabel("Overdue").check();
  await sue.reload();
  await expect(sue.locator(".learning-search input")).toHaveValue("ana");
  await expect(sue.getByLabel("Overdue")).toBeChecked();
  await sue.goBack();
  await sue.getByRole("link", { name: /^Ana/ }).click();
  await presses(sue, "Revoke");
  await sue.getByLabel("Reason").fill("The rules have changed");
  await sue.keyboard.press("Enter");
  await reads(ana, "已撤销");
  await ana.getByRole("button", { name: "开始考试" }).waitFor();
});

test("a solution's samples are a plan whose articles are read, and a trainer makes a course of one", async () => {
  const posts = async (path: string, json: unknown, token = "") => {
    const headers = { "Content-Type": "application/json", ...(token ? { Authorization: `Bearer ${token}` } : {}) };
    const answer = await fetch(`http://${ONE}/api/v1/${path}`, { method: "POST", headers, body: JSON.stringify(json) });
    expect(answer.status, await answer.clone().text()).toBe(200);
    return answer.json();
  };
  const { token } = await posts("login", { user: "admin", password: "admin" });
  const { numbers } = await posts("knowledge/samples", [{ key: "fares", en: { title: "Fares at night", body: "A fifth more." } }], token);
  const en = { text: "Night fares are higher.", options: [], explanation: "A fifth." };
  const samples = { title: "Hotline", certificate: "hotline", language: "en", articles: { fares: numbers.fares.en }, questions: [{ article: "fares", kind: "true-false", en, right: [0] }] };
  expect(await posts("learning/samples", samples, token)).toEqual(await posts("learning/samples", samples, token));

  // By keys alone.
  const ana = await at(ONE, "ana", "en");
  await ana.getByRole("button", { name: "Mark as read Fares at night" }).press("Enter");
  await reads(ana, "1 / 2");
  await isFit(ana, "plan");
  await ana.getByTestId("exam").filter({ hasText: "Hotline" }).getByRole("button", { name: "Start exam" }).press("Enter");
  await confirms(ana);
  await ana.getByRole("radio", { name: "True" }).press("ArrowDown");
  await ana.getByRole("button", { name: "Submit" }).press("Enter");
  await confirms(ana);
  await reads(ana, "Not passed");
  await expect(ana.getByTestId("sitting").getByRole("link", { name: "Fares at night" })).toHaveAttribute("href", `#/knowledge/${numbers.fares.en}`);

  const admin = await at(ONE, "admin", "en");
  await turnsTo(admin, "Courses");
  await presses(admin, "New course");
  await admin.getByLabel("Title").fill("Nights");
  await admin.getByRole("combobox", { name: "Add an article" }).fill("night");
  await admin.getByTitle("Fares at night").click();
  await saves(admin);
  await admin.getByRole("link", { name: "Fares at night" }).waitFor();

  // Once it is archived, trainers are warned, and no plan requires it.
  await ana.getByRole("link", { name: "My learning" }).click();
  await reads(ana, "1 / 2");
  const article = `articles/${numbers.fares.en}`;
  const detail = await fetch(`http://${ONE}/api/v1/${article}`, { headers: { Authorization: `Bearer ${token}` } }).then((answer) => answer.json());
  await posts(article, { verb: "archive", version: detail.article.version }, token);
  await admin.getByRole("button", { name: /^Nights\s*Has archived articles/ }).waitFor();
  await reads(admin, "Archived, not required");
  await expect(ana.getByTestId("file").locator(".sheet > header", { hasText: "Hotline" }).locator(".number")).toHaveText("0 / 1");
});
