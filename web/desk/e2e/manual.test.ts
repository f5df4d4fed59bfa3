// The manual as a node serves it: Help in the desk, the search, and the other language.

import type { ChildProcess } from "node:child_process";

import type { Browser } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, signsIn, singleNode } from "./world";

const SERVER = "127.0.0.1:8080";
const MANUAL = `http://${SERVER}/manual`;
const CENTRE = '[[agent]]\nid = "admin"\nrole = "administrator"\npassword = "admin"\n';

let node: ChildProcess | undefined;
let chromium: Browser;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

test("Help opens the page's topic, and the search finds English and Chinese words", async () => {
  const context = await chromium.newContext();
  const desk = await signsIn(context, SERVER, "admin");
  await desk.goto(`http://${SERVER}/#/admin/backups`);
  const help = desk.getByRole("link", { name: "Help", exact: true });
  await expect(help).toHaveAttribute("href", `${MANUAL}/administer/backups.html`);

  const problems: string[] = [];
  context.on("request", (request) => request.url().startsWith(`http://${SERVER}/`) || problems.push(request.url()));
  context.on("console", (line) => line.page() !== desk && line.type() === "error" && problems.push(line.text()));
  context.on("weberror", (error) => problems.push(error.error().message));
  const [page] = await Promise.all([context.waitForEvent("page"), help.click()]);
  await expect(page.locator("h1")).toHaveText("Backups");
  await expect(desk).toHaveURL(/#\/admin\/backups$/);

  // The text shows before the script that searches has run.
  await page.waitForLoadState();
  await page.getByRole("searchbox", { name: "Search" }).fill("nginx");
  await expect(page.locator('.results a[href*="/operate/reverse-proxy.html"]').first()).toBeVisible();
  await page.getByRole("link", { name: "中文", exact: true }).click();
  await expect(page.locator("html[lang=zh-CN] h1")).toHaveText("备份");
  await page.waitForLoadState();
  await page.getByRole("searchbox", { name: "搜索" }).fill("紧急呼叫");
  await page.locator('.results a[href$="/emergency-calls.zh.html"]').click();
  await expect(page).toHaveURL(`${MANUAL}/administer/emergency-calls.zh.html`);
  expect(problems).toEqual([]);
});

test("anybody may read it, an untranslated page is English, and an unknown one is not found", async () => {
  const ask = async (path: string): Promise<string> => {
    const { status, url } = await fetch(MANUAL + path);
    return `${status} ${url.slice(MANUAL.length)}`;
  };
  expect(await ask("")).toBe("200 /");
  expect(await ask("/reference/sip.zh.html")).toBe("200 /reference/sip.html");
  for (const path of ["/nothing.html", "/nothing.zh.html", "/..%2Fpages%2Findex.html"])
    expect(await ask(path)).toBe(`404 ${path}`);
  const plain = await fetch(`${MANUAL}/`, { headers: { "Accept-Encoding": "identity" } });
  expect(plain.headers.get("Content-Encoding")).toBeNull();
  expect(plain.headers.get("Content-Security-Policy")).toContain("default-src 'none'; script-src 'self';");
  expect(await plain.text()).toContain("Tandem manual</h1>");
});
