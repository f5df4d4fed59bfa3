// What every view of the desk must pass: its layout, no raw or early errors, no exceptions, and axe.
//
//     const checks = new Checks(page);
//     …open a page or a form…
//     expect(await checks.all()).toEqual([]);

import axe from "axe-core";
import type { Locator, Page, Request } from "playwright-core";

import { type Finding, type Layout, SCRIPT, type Scope } from "./layout";

declare const window: Window & { layout: Layout; axe: typeof axe };

export interface Size {
  width: number;
  height: number;
}

export const LAPTOP: Size = { width: 1366, height: 768 };
export const PHONE: Size = { width: 390, height: 844 };

const LOADING = ".ant-spin-spinning, .ant-skeleton, .ant-btn-loading";

/** Later rows of a list repeat the first ones, and axe needs milliseconds for each element. */
const REPEATED = ":is(tbody > tr, ul > li, ol > li):nth-child(n + 7)";

function line({ kind, element, detail }: Finding): string {
  return `${kind}: ${element} ${detail}`;
}

/** Checks one page. It sees the requests and exceptions from its creation on. */
export class Checks {
  private readonly requests = new Set<Request>();
  private readonly exceptions: Finding[] = [];

  constructor(private readonly page: Page) {
    const note = (detail: string) => this.exceptions.push({ kind: "exception", element: "page", detail });
    page.on("pageerror", (error) => note(error.message));
    page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && note(message.text()));
    page.on("request", (request) => {
      if (request.isNavigationRequest() && request.frame() === page.mainFrame()) this.requests.clear();
      if (["fetch", "script", "stylesheet"].includes(request.resourceType())) this.requests.add(request);
    });
    page.on("requestfinished", (request) => this.requests.delete(request));
    page.on("requestfailed", (request) => this.requests.delete(request));
  }

  /** The layout at both sizes and axe at the present one, which the page keeps. */
  async all(scope: Scope = {}): Promise<string[]> {
    const before = this.page.viewportSize() ?? LAPTOP;
    const findings = await this.accessibility(scope);
    for (const size of [LAPTOP, PHONE]) {
      await this.page.setViewportSize(size);
      findings.push(...(await this.layout(scope)).map((finding) => `${size.width} px, ${finding}`));
    }
    await this.page.setViewportSize(before);
    return findings;
  }

  /** Everything but axe, at the present size. */
  async layout(scope: Scope = {}): Promise<string[]> {
    const found = await this.lasting(() => this.page.evaluate((scope) => window.layout.measure(scope), scope));
    return [...found, ...this.exceptions.splice(0).map(line)];
  }

  /** Serious and critical findings of axe. */
  async accessibility(scope: Scope = {}): Promise<string[]> {
    if (await this.page.evaluate(() => !window.axe)) await this.page.evaluate(`${axe.source};undefined`);
    return this.lasting(() => this.page.evaluate(runAxe, { scope, repeated: REPEATED }));
  }

  /** Why this button cannot be clicked without scrolling, at the top or the bottom of the page. */
  async reach(button: Locator): Promise<string[]> {
    await this.settled();
    return button.evaluate((button) => {
      const ends = [["bottom", document.documentElement.scrollHeight] as const, ["top", 0] as const];
      return ends.flatMap(([end, top]) => {
        scrollTo({ top, behavior: "instant" });
        const obstacle = window.layout.obstacle(button);
        return obstacle ? [`"${button.textContent}" ${obstacle} at the ${end} of the page`] : [];
      });
    });
  }

  /** Waits until the page has its answers and nothing loads or moves. */
  async settled(): Promise<void> {
    if (await this.page.evaluate(() => !window.layout)) await this.page.evaluate(SCRIPT);
    // An answer may lead to further requests, but a live page never stops asking.
    for (let round = 0; round < 5; round++) {
      await Promise.allSettled([...this.requests].map(async (request) => (await request.response())?.finished()));
      await this.page.waitForFunction((loading) => {
        return [...document.querySelectorAll(loading)].every((one) => !one.checkVisibility());
      }, LOADING);
      await this.page.evaluate(async () => {
        await new Promise((then) => requestAnimationFrame(() => requestAnimationFrame(then)));
        const moving = document.getAnimations().filter((one) => one.effect?.getComputedTiming().endTime !== Infinity);
        await Promise.allSettled(moving.map((one) => one.finished));
      });
      if (this.requests.size === 0) return;
    }
  }

  /** Live data may change in the middle of a measurement, so a kind of finding counts only if it is found again. */
  private async lasting(find: () => Promise<Finding[]>): Promise<string[]> {
    await this.settled();
    const first = new Set((await find()).map(({ kind }) => kind));
    if (first.size === 0) return [];
    await this.settled();
    return [...new Set((await find()).filter(({ kind }) => first.has(kind)).map(line))];
  }
}

/** Runs in the browser. */
async function runAxe({ scope, repeated }: { scope: Scope; repeated: string }): Promise<Finding[]> {
  const root = window.layout.rootOf(scope);
  const include = root === document.body ? document.documentElement : root;
  const exclude = [...root.querySelectorAll(repeated)].filter((row) => !row.closest("nav"));
  const { violations } = await window.axe.run(
    { include: [include], exclude },
    { resultTypes: ["violations"], iframes: false, preload: false, selectors: false },
  );
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) =>
      nodes.slice(0, 3).map((node) => ({
        kind: "axe" as const,
        element: node.html.slice(0, 160),
        detail: `${id}: ${[...node.any, ...node.all, ...node.none][0]?.message}`,
      })),
    );
}
