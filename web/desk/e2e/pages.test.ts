// Every page and form, in English and Chinese, on a laptop and a phone: see pages/checks.ts for what is checked.
// With SCREENSHOTS=folder, a picture of each view is saved there. TANDEM_PAGES=inbox,orders visits only these pages.

import { readFileSync } from "node:fs";

import type { Browser, Locator } from "@playwright/test";

import { type Language, say } from "../src/text";
import { expect, test } from "./harness";
import { CHANGEABLES } from "./pages/changes";
import { type Demo, PASSWORD, READERS, startDemo } from "./pages/demo";
import { Reader, type View } from "./pages/reader";
import { CALL_VIEWS, FRAME_VIEWS, VIEWS } from "./pages/views";
import { browser, Caller, cleanUp, goesReady, stops, takesHeadset } from "./world";

// The module itself cannot be imported without a browser.
const SOURCE = readFileSync(new URL("../src/frame/pages.ts", import.meta.url), "utf8");
const PAGES = [...SOURCE.matchAll(/\bpath: "([^"]+)"/g)].map(([, path]) => path!);

let demo: Demo;
let chromium: Browser;
let readers: Reader[];
let callers: Record<Language, Caller>;

test.describe.configure({ timeout: 480_000 });

test.beforeAll(async () => {
  test.setTimeout(480_000);
  [demo, chromium] = await Promise.all([startDemo(), browser(0)]);
  // A customer calls one reader, and a stranger the other.
  callers = {
    en: new Caller("+442079460102", "127.0.49.11", 700),
    zh: new Caller("+8613800138000", "127.0.49.12", 700),
  };
  readers = await Promise.all([Reader.open(chromium, demo, "en"), Reader.open(chromium, demo, "zh")]);
  await inBothLanguages(async (reader) => {
    await reader.check("sign-in");
    await reader.signIn(READERS[reader.language], PASSWORD);
  });
});
test.afterAll(async () => {
  await chromium?.close();
  await stops(demo?.process);
  cleanUp();
});

async function inBothLanguages(work: (reader: Reader) => Promise<void>): Promise<void> {
  await Promise.all(readers.map(work));
}

function expectNoFindings(): void {
  const findings = readers.flatMap((reader) => reader.takeFindings());
  expect.soft(findings.length, `\n${findings.join("\n")}\n`).toBe(0);
}

async function tour(views: View[]): Promise<void> {
  await inBothLanguages(async (reader) => {
    for (const view of views) await reader.visit(view);
  });
  expectNoFindings();
}

/** Calls the reader, who must be ready. */
async function rings({ page, language }: Reader): Promise<Locator> {
  callers[language].calls(READERS[language], demo.server);
  const answer = page.getByTestId("offer").getByRole("button", { name: say(language, "answer"), exact: true });
  await answer.waitFor();
  return answer;
}

test("the sign-in page", () => expectNoFindings());

test("the tour knows every page", async () => {
  expect(Object.keys(VIEWS).sort()).toEqual(PAGES.toSorted());
  const links = readers[0]!.page.locator('.rail a:not([href*="/manual/"])');
  await expect
    .poll(() => links.evaluateAll((all) => all.map((one) => one.getAttribute("href")).sort()))
    .toEqual(
      PAGES.filter((path) => path !== "person")
        .map((path) => `#/${path}`)
        .sort(),
    );
});

test("the bar above every page, and the search", () => tour(FRAME_VIEWS));

// One test with soft assertions reports every page. Separate tests would start a new demo after each failure.
test("every page and its forms", async () => {
  test.setTimeout(1_800_000);
  for (const path of process.env["TANDEM_PAGES"]?.split(",") ?? PAGES)
    await test.step(path, () => tour([{ at: path }, ...(VIEWS[path] ?? [])]));
});

test("a ringing call can be answered on every page without scrolling", async () => {
  await inBothLanguages(async (reader) => {
    const { page, language, checks } = reader;
    await takesHeadset(page);
    await goesReady(page);
    const answer = await rings(reader);
    for (const at of [...PAGES, "floor/wall"]) {
      await reader.goTo(at);
      for (const size of reader.sizes) {
        await page.setViewportSize(size);
        reader.note(`${at} > ringing`, size, await checks.reach(answer));
      }
    }
    await reader.visit({ at: "floor", name: "ringing" });
    callers[language].hangsUp();
    await answer.waitFor({ state: "hidden" });
  });
  expectNoFindings();
});

test("the forms of a call, from ringing to wrap-up", async () => {
  await inBothLanguages(async (reader) => {
    const { page, language } = reader;
    const answer = await rings(reader);
    await reader.visit({ at: "desk", name: "ringing" });
    await answer.click();
    await page.getByTestId("call").waitFor();
    for (const view of CALL_VIEWS) await reader.visit(view);
    callers[language].hangsUp();
    await page.getByTestId("after-call").waitFor();
    await reader.visit({ at: "desk", name: "wrap-up" });
  });
  expectNoFindings();
});

test("an open page follows what a colleague changes", async () => {
  const [reader] = readers;
  let count = 0;
  for (const [what, { shownAt, change }] of Object.entries(CHANGEABLES))
    for (const at of shownAt) {
      const text = `Changed elsewhere ${++count}.`;
      await reader!.goTo(at);
      await change(demo, text);
      await expect.soft(reader!.page.locator("main"), `${what} at ${at}`).toContainText(text);
    }
});
