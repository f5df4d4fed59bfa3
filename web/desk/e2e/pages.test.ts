// Every page and form, in English and Chinese, on a laptop and a phone: see pages/checks.ts for what is checked.
// With SCREENSHOTS=folder, a picture of each view is saved there.

import { readFileSync } from "node:fs";

import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

import { type Demo, READERS, startDemo } from "./pages/demo";
import { Reader, type View } from "./pages/reader";
import { FRAME_VIEWS, VIEWS } from "./pages/views";
import { browser, cleanUp } from "./world";

// The module itself cannot be imported without a browser.
const SOURCE = readFileSync(new URL("../src/frame/pages.ts", import.meta.url), "utf8");
const PAGES = [...SOURCE.matchAll(/\bpath: "([^"]+)"/g)].map(([, path]) => path!);

// The longest test takes under a minute on an idle machine, and several on a loaded one.
vi.setConfig({ testTimeout: 480_000, hookTimeout: 480_000 });

let demo: Demo;
let chromium: Browser;
let readers: Reader[];

beforeAll(async () => {
  [demo, chromium] = await Promise.all([startDemo(), browser(0)]);
  readers = await Promise.all([Reader.open(chromium, demo, "en"), Reader.open(chromium, demo, "zh")]);
  await inBothLanguages(async (reader) => {
    await reader.check("sign-in");
    await reader.signIn(READERS[reader.language]);
  });
});
afterAll(async () => {
  await chromium?.close();
  demo?.process.kill("SIGINT");
  cleanUp();
});

async function inBothLanguages(work: (reader: Reader) => Promise<void>): Promise<void> {
  await Promise.all(readers.map(work));
}

function expectNoFindings(): void {
  const findings = readers.flatMap((reader) => reader.takeFindings());
  expect(findings.length, `\n${findings.join("\n")}\n`).toBe(0);
}

async function tour(views: View[]): Promise<void> {
  await inBothLanguages(async (reader) => {
    for (const view of views) await reader.visit(view);
  });
  expectNoFindings();
}

test("the sign-in page", expectNoFindings);

test("the tour knows every page", async () => {
  expect(Object.keys(VIEWS).sort()).toEqual(PAGES.toSorted());
  const links = await readers[0]!.page
    .locator(".rail nav a")
    .evaluateAll((all) => all.map((one) => one.getAttribute("href")));
  expect(links.toSorted()).toEqual(
    PAGES.filter((path) => path !== "person")
      .map((path) => `#/${path}`)
      .sort(),
  );
});

test("the bar above every page, and the search", () => tour(FRAME_VIEWS));

test.each(PAGES)("page %s and its forms", (path) => tour([{ at: path }, ...(VIEWS[path] ?? [])]));
