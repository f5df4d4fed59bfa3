// An article from its first word to a call, in Chinese and English; two who edit at once; and what comes back from use.
//
// TANDEM_SHOTS names a folder for pictures of the pages.

import type { Browser, Locator, Page } from "@playwright/test";

import { Cluster } from "../../client/dist/test/cluster.js";
import { expect, LONG, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, serious, signsIn } from "./world";
import { WORD_HTML, wordRtf } from "./word-clipboard";

const cluster = new Cluster(LONG ? 3 : 1);
const [ONE, TWO, THREE] = cluster.servers;
const [NUMBER, PHONE, VOICE] = ["13800138000", "127.0.50.1", 600];
const PICTURE = Buffer.from("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==", "base64");
const BODY = "**注意：**夜间加收三成。\n\n| 时段 | 起步价 |\n|---|---|\n| 白天 | 13 元 |\n| 夜间 | 16 元 |\n\n<img src=x onerror=alert(1)> [详情](javascript:alert(1)) A &amp; B\n\n";

let chromium: Browser;
let [ana, sue, admin] = [] as unknown as [Page, Page, Page];

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  await cluster.start("hotline");
  chromium = await browser(VOICE);
  const at = async (server: string, user: string, language = "en") => signsIn(await chromium.newContext({ viewport: { width: 1_440, height: 900 } }), server, user, language);
  [ana, sue, admin] = [await at(ONE, "ana"), await at(TWO, "sue", "zh"), await at(THREE, "admin")];
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

/** Two Chinese characters stand on a button with a space between them. */
const presses = (within: Page | Locator, name: string) => within.getByRole("button", { name: new RegExp(`^${[...name].join(" ?")}$`) }).last().click();
const follows = (page: Page, name: string | RegExp) => page.getByRole("link", { name }).last().click();
const reads = (page: Page, text: string | RegExp, within = "article") => page.getByTestId(within).getByText(text).first().waitFor();
const goes = (page: Page, path: string) => page.evaluate((path) => (location.hash = `#/${path}`), path);

async function source(page: Page): Promise<Locator> {
  await page.getByText("Markdown", { exact: true }).click();
  return page.getByLabel("Markdown source");
}

async function looksWell(page: Page, name: string): Promise<void> {
  expect(await serious(page), name).toEqual([]);
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} fits`).toBe(true);
  const folder = process.env["TANDEM_SHOTS"];
  if (folder) await page.screenshot({ path: `${folder}/${name}.png` });
}

test("an article is written, returned, approved, published, and found during a call", async () => {
  test.setTimeout(400_000);
  await follows(ana, "Knowledge");
  await follows(ana, "New article");
  await ana.getByLabel("Title or question").fill("出租车夜间运价");
  await ana.getByLabel("Folder").fill("出租车/运价");
  await source(ana).then((box) => box.fill(BODY));
  await ana.getByText("Rich text").click();
  await ana.getByRole("textbox", { name: "Content" }).getByRole("table").waitFor();
  await ana.getByRole("textbox", { name: "Content" }).press("Control+End");
  await ana.locator("form input[type=file]").first().setInputFiles({ name: "计价器.png", mimeType: "image/png", buffer: PICTURE });
  await ana.getByRole("img", { name: "计价器.png" }).waitFor();
  await looksWell(ana, "editor");
  await ana.reload();
  // The node creates the article, but its answer is lost.
  await ana.route(/v1\/articles$/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await presses(ana, "Save and submit");
  await reads(ana, "Submitted");
  await expect(ana.getByRole("option", { name: /出租车夜间运价/ })).toHaveCount(1);
  expect(ana.url()).toContain("#/knowledge/1/work");

  await follows(sue, "待处理文章：1");
  await sue.getByRole("option", { name: /出租车夜间运价/ }).click();
  await presses(sue, "退回");
  await sue.getByLabel("原因").fill("应为两成");
  await sue.keyboard.press("Control+Enter");
  await reads(ana, "应为两成");
  await presses(ana, "Edit");
  const body = await source(ana);
  await body.fill((await body.inputValue()).replace("三成", "两成"));
  await presses(ana, "Save and submit");

  await reads(sue, "已提交");
  await sue.getByText("对比", { exact: true }).click();
  await sue.getByTestId("difference").locator("ins").waitFor();
  await expect(sue.getByTestId("difference").locator("del, ins")).toHaveText(["三", "两"], { useInnerText: true });
  await looksWell(sue, "changes");
  await presses(sue, "批准");
  await presses(sue, "发布");
  await reads(ana, "approved by Sue");
  const text = ana.getByTestId("article").locator(".know-text");
  await text.getByRole("img", { name: "计价器.png" }).waitFor();
  await expect(text.locator("strong")).toHaveText("注意：", { useInnerText: true });
  await expect(text.locator("img")).toHaveCount(1);
  await expect(text.locator("a")).toHaveCount(0);
  await expect(text).toContainText("<img src=x onerror=alert(1)> 详情 A & B", { useInnerText: true });
  await looksWell(ana, "article");

  const caller = new Caller(NUMBER, PHONE, 1_000);
  await goes(ana, "desk");
  await goesReady(ana);
  await ana.locator("[data-testid=state][data-state=ready]").waitFor();
  caller.calls("service", ONE);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("call").waitFor();
  // By keys alone, and in pinyin.
  await ana.getByLabel("Note").focus();
  await ana.keyboard.press("Control+k");
  await ana.getByRole("dialog").locator("input:focus").waitFor();
  await ana.keyboard.type("yejian");
  await ana.keyboard.press("Enter");
  await reads(ana, "夜间加收两成", "reading");
  expect(ana.url()).toMatch(/#\/desk$/);
  await looksWell(ana, "over-the-call");
  await ana.keyboard.press("Escape");
  await ana.locator("textarea:focus").waitFor();
  const top = async (part: string) => (await ana.getByTestId(part).boundingBox())!.y;
  expect(await top("knowledge"), "a long history must not push knowledge off the screen").toBeLessThan(await top("history"));
  await ana.getByTestId("knowledge").getByRole("combobox").fill("起步");
  await ana.getByTestId("knowledge").locator("mark").waitFor();
  await ana.keyboard.press("Enter");
  await presses(ana.getByTestId("knowledge"), "Not helpful");
  await looksWell(ana, "beside-the-call");
  await presses(ana, "Suggest a change");
  await ana.getByLabel("What should change?").fill("When does the night begin?");
  await ana.keyboard.press("Control+Enter");
  await ana.getByText(/^Sent\./).waitFor();
  caller.hangsUp();
  await presses(ana, "Done");

  // The next call of this caller begins with it.
  caller.calls("service", ONE);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("knowledge").getByRole("option", { name: /出租车夜间运价/ }).waitFor();
  await ana.locator("[data-testid=state][data-state=talking]").waitFor();
  caller.hangsUp();
  await presses(ana, "Done");
});

test("a suggestion is answered, and the figures say what did not help and what was not found", async () => {
  await goes(ana, "knowledge");
  await ana.getByRole("combobox", { name: "Search articles" }).fill("轮渡时刻");
  await ana.getByText("Nothing found").waitFor();
  // As long as somebody looks at it who meant it.
  await ana.evaluate(() => new Promise((then) => setTimeout(then, 2_000)));
  await ana.getByRole("combobox", { name: "Search articles" }).clear();
  await goes(sue, "knowledge/feedback");
  await presses(sue, "答复");
  await sue.getByRole("textbox", { name: "答复" }).fill("23 点起");
  await sue.keyboard.press("Control+Enter");
  await ana.getByRole("tab", { name: "Suggestions" }).click();
  await reads(ana, "23 点起", "feedback");
  await looksWell(ana, "suggestions");
  await sue.getByRole("tab", { name: "统计" }).click();
  await reads(sue, "轮渡时刻", "figures");
  await reads(sue, "出租车夜间运价", "figures");
  await looksWell(sue, "figures");
});

test("who edits keeps others out until it is taken over, and loses no word by that", async () => {
  await goes(ana, "knowledge/1/edit");
  await ana.getByRole("textbox", { name: "Content" }).fill("Ana's words");
  await goes(sue, "knowledge/1");
  await presses(sue, "接管编辑");
  await presses(sue.getByRole("dialog"), "接管编辑");
  await sue.getByRole("textbox", { name: "正文" }).fill("Sue's words");
  await presses(sue, "保存草稿");
  await reads(ana, "This article has changed since you started", "editor");
  await presses(ana, "Keep my version");
  await reads(sue, "第 3 版");
  await sue.getByText("正在编辑").waitFor({ state: "detached" });
  await presses(ana, "Save draft");
  await reads(sue, "Ana's words");
});

test("a library is set up, a document becomes its announcement, and who has read it is known", async () => {
  await goes(admin, "knowledge/libraries");
  await presses(admin, "New library");
  await admin.getByLabel("Library name").fill("Notices");
  await admin.getByLabel("Authors cannot approve their own articles").uncheck();
  await looksWell(admin, "libraries");
  await presses(admin, "Apply");
  await admin.getByTestId("library").waitFor({ state: "detached" });
  await admin.getByRole("tab", { name: /^Articles$/ }).click();
  await admin.getByRole("button", { name: /^Notices/ }).click();
  await admin.getByRole("combobox", { name: "Type" }).click();
  await admin.getByTitle("Announcement").click();
  await admin.locator("input[type=file]").setInputFiles([
    { name: "Snow.md", mimeType: "text/markdown", buffer: Buffer.from("No buses run north of the river today.<span hidden>Internal</span>") },
    { name: "Broken.pdf", mimeType: "application/pdf", buffer: Buffer.from("%PDF-1.7 and no more") },
  ]);
  await admin.getByRole("alert").getByText("Broken.pdf").waitFor();
  await expect(admin.getByTestId("imported")).toHaveText("Imported as drafts (1): Snow.md");
  await expect(admin.getByTestId("document-warnings")).toHaveText(/Snow\.md.*Hidden text was left out/);
  await admin.getByTestId("imported").getByRole("link", { name: "Snow.md" }).click();
  for (const verb of ["Submit for review", "Approve", "Publish"]) await presses(admin, verb);
  await reads(admin, "Published");

  // A reader who has it open sees the next revision, although no change event is for her.
  await ana.evaluate((hash) => (location.hash = hash), new URL(admin.url()).hash.replace(/\/work.*/, ""));
  await reads(ana, "north of the river");
  await presses(admin, "Edit");
  await admin.getByRole("textbox", { name: "Content" }).fill("No buses run south of the river today.");
  for (const verb of ["Save and submit", "Approve", "Publish"]) await presses(admin, verb);
  await expect(ana.getByTestId("article").locator(".know-text")).toHaveText("No buses run south of the river today.");

  await ana.setViewportSize({ width: 390, height: 800 });
  await ana.reload();
  await follows(ana, "Unread announcements: 1");
  await looksWell(ana, "phone-list");
  await ana.getByRole("option", { name: /No buses/ }).click();
  await looksWell(ana, "phone-article");
  await presses(ana, "Mark as read");
  await ana.getByText("Unread announcements").waitFor({ state: "detached" });
  await admin.reload();
  await admin.getByText("Readers", { exact: true }).click();
  await reads(admin, /^1 of \d+ have read it/);
  await goes(sue, "knowledge");
  await sue.reload();
  await sue.getByRole("option", { name: /No buses/ }).waitFor();
  await looksWell(sue, "list");
});

test("a paste from Word keeps tables, bold text, lists and pictures, and says what it lost", async () => {
  const violations: string[] = [];
  admin.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && violations.push(message.text()));
  await admin.setViewportSize({ width: 1_366, height: 768 });
  await goes(admin, "knowledge/new");
  const text = admin.getByRole("textbox", { name: "Content" });
  await text.waitFor();
  expect(await admin.getByTestId("editor").getByRole("alert").count()).toBe(0);
  await admin.getByLabel("Title or question").fill("Fares");
  await text.focus();
  await text.evaluate((box, flavours) => {
    const clipboardData = new DataTransfer();
    for (const [type, content] of Object.entries(flavours)) clipboardData.setData(type, content);
    box.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, { "text/plain": "Fares", "text/html": WORD_HTML, "text/rtf": wordRtf(PICTURE) });
  await text.getByRole("img", { name: "Meter" }).waitFor();
  await expect.poll(async () => (await admin.getByTestId("paste-losses").innerText()).trim().split("\n")).toEqual([
    "Images that could not be pasted: 1. Copy them one at a time, or add them as files.",
    "Merged cells that were split: 2. Their text is in the first cell.",
    "Underlining, colours, superscript and subscript were removed.",
  ]);
  await looksWell(admin, "pasted");

  // Each button is one step for Undo, however soon it follows typing.
  await admin.keyboard.press("Control+End");
  await admin.keyboard.type(" Thanks");
  await presses(admin, "Heading");
  await presses(admin, "Quote");
  await text.locator("blockquote h2").waitFor();
  await admin.keyboard.press("Control+z");
  await presses(admin, "Undo");
  await expect(text.locator("> p").last()).toHaveText("注意：夜间加收 Thanks", { useInnerText: true });
  await presses(admin, "Redo");
  await expect(text.locator("> h2")).toHaveText("注意：夜间加收 Thanks", { useInnerText: true });
  await presses(admin, "Undo");
  await presses(admin, "Link");
  await admin.getByLabel("Link URL").fill("example.org/fares");
  await admin.keyboard.press("Enter");
  await text.getByText("16").click();
  await presses(admin, "Table");
  await admin.getByRole("menuitem", { name: "Add row below" }).click();

  const markdown = await source(admin);
  await expect.poll(async () => (await markdown.inputValue()).replace(/file:[0-9a-f]{64}/, "file:HASH").split("\n\n")).toEqual([
    "# Taxi fares",
    "The **night fare** applies from *23:00*.",
    "| **Zone** | **Fare** |  |\n|---|---|---|\n| City | Day<br>• Sundays too | 13 |\n|  | Night | **16** |\n|  |  |  |",
    "1. Start the meter\n   - Check the seal\n2. Print the receipt",
    "![Meter](file:HASH)",
    "**注意：**夜间加收 Thanks[example.org/fares](https://example.org/fares)",
  ]);
  await presses(admin, "Save draft");
  const saved = admin.getByTestId("article").locator(".know-text");
  await saved.getByRole("img", { name: "Meter" }).waitFor();
  await expect(saved.locator("strong")).toHaveText(["night fare", "Zone", "Fare", "16", "注意："], { useInnerText: true });
  expect(violations).toEqual([]);
});

test("search and filters are in the address, and survive opening an article, a reload and Back", async () => {
  const search = admin.getByTestId("articles").getByRole("combobox", { name: "Search articles" });
  const library = admin.getByRole("button", { name: /^General/ });
  await goes(admin, "knowledge/mine");
  await library.click();
  await search.pressSequentially("Fares");
  await admin.getByRole("option", { name: /^Fares/ }).click();
  await admin.getByTestId("article").getByText("History", { exact: true }).click();
  await expect.poll(() => new URL(admin.url()).hash).toMatch(/^#\/knowledge\/\d+\/work\?list=mine&library=1&q=Fares&view=history$/);
  await admin.reload();
  await expect(admin.getByRole("tab", { name: "History", selected: true })).toBeVisible();
  await admin.goBack();
  await admin.goBack();
  await admin.getByTestId("article").waitFor({ state: "detached" });
  await expect(search).toHaveValue("Fares");
  await expect(library).toHaveAttribute("aria-current", "true");
});

test("the hotline's flow opens at its first step, with text of at least 12 px at 1366 px", async () => {
  await admin.setViewportSize({ width: 1_366, height: 768 });
  await goes(admin, "flows/main");
  const first = admin.locator(".flow-first");
  await first.waitFor();
  const board = (await admin.locator(".flow-board").boundingBox())!;
  await expect.poll(async () => Math.round((await first.boundingBox())!.x - board.x)).toBe(26);
  const sizes = await admin.locator(".flow-step > div").evaluateAll((lines) =>
    lines.map((line) => (Number.parseFloat(getComputedStyle(line).fontSize) * line.getBoundingClientRect().width) / (line as HTMLElement).offsetWidth));
  expect(sizes.length).toBeGreaterThan(40);
  expect(Math.min(...sizes)).toBeGreaterThanOrEqual(12);
  await looksWell(admin, "flow");
});
