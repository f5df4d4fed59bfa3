// What every view of the desk must pass: its layout, its words, no raw or early errors, no exceptions, and axe.
//
//     const checks = new Checks(page);
//     …open a page or a form…
//     expect(await checks.all()).toEqual([]);

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

import type axe from "axe-core";
import type { Locator, Page, Request, Response } from "playwright-core";

import { type Finding, type Layout, type Scope, scriptFor, type Vocabulary } from "./layout";

declare const window: Window & { layout: Layout; axe: typeof axe; passed?: Set<string> };

export interface Size {
  width: number;
  height: number;
}

export const LAPTOP: Size = { width: 1366, height: 768 };
export const PHONE: Size = { width: 390, height: 844 };

const LOADING = ".ant-spin-spinning, .ant-skeleton, .ant-btn-loading";

const LOADING_TIMEOUT_MS = 60_000;

function line({ kind, element, detail }: Finding): string {
  return `${kind}: ${element} ${detail}`;
}

/** Importing axe would take each worker a second, and only the page needs it. */
const AXE_SOURCE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

export async function loadAxe(page: Page): Promise<void> {
  if (await page.evaluate(() => Boolean(window.axe))) return;
  await page.evaluate(`${AXE_SOURCE};undefined`);
  await page.evaluate(() => {
    // These rules are slow, and none of their findings is serious.
    const mild = window.axe.getRules().filter(({ ruleId }) => /^(region|landmark-|heading-order)/.test(ruleId));
    window.axe.configure({ rules: mild.map(({ ruleId }) => ({ id: ruleId, enabled: false })) });
  });
}

/** Checks one page. It sees the requests and exceptions from its creation on. */
export class Checks {
  /** The requests under way. `Response.finished` would wait for ever for one that fails after its headers. */
  private readonly requests = new Map<Request, { ended: Promise<void>; end: () => void }>();
  private readonly exceptions: Finding[] = [];
  /** The API's latest answer at each path. */
  private readonly answers = new Map<string, Response>();

  constructor(
    private readonly page: Page,
    private readonly vocabulary: Vocabulary = { ids: [], english: [], names: [] },
  ) {
    const note = (detail: string) => this.exceptions.push({ kind: "exception", element: "page", detail });
    page.on("pageerror", (error) => note(error.message));
    page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && note(message.text()));
    page.on("request", (request) => {
      if (request.isNavigationRequest() && request.frame() === page.mainFrame())
        for (const earlier of this.requests.keys()) this.end(earlier);
      if (["fetch", "script", "stylesheet"].includes(request.resourceType())) this.begin(request);
    });
    page.on("response", (response) => {
      const { pathname } = new URL(response.url());
      if (pathname.startsWith("/api/v1/")) this.answers.set(pathname, response);
    });
    page.on("requestfinished", (request) => this.end(request));
    page.on("requestfailed", (request) => this.end(request));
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
    const measure = () => this.page.evaluate((scope) => window.layout.measure(scope), scope);
    const found = await this.lasting(async () => this.withoutData(await measure()));
    return [...found, ...this.exceptions.splice(0).map(line)];
  }

  /** Serious and critical findings of axe, in whatever has not passed it yet. */
  async accessibility(scope: Scope = {}): Promise<string[]> {
    await loadAxe(this.page);
    return this.lasting(() => this.page.evaluate(runAxe, scope));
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
    if (await this.page.evaluate(() => !window.layout))
      await this.page.evaluate(`${scriptFor(this.vocabulary)};undefined`);
    // An answer may lead to further requests, but a live page never stops asking.
    for (let round = 0; round < 5; round++) {
      await Promise.all([...this.requests.values()].map(({ ended }) => ended));
      await this.page.evaluate(standStill, { loading: LOADING, timeoutMs: LOADING_TIMEOUT_MS });
      if (this.requests.size === 0) return;
    }
  }

  private begin(request: Request): void {
    let end = (): void => undefined;
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    this.requests.set(request, { ended, end });
  }

  private end(request: Request): void {
    this.requests.get(request)?.end();
    this.requests.delete(request);
  }

  /** What somebody has typed, such as a result called "Callback", may read like one of the desk's English labels. */
  private async withoutData(findings: Finding[]): Promise<Finding[]> {
    const labelOf = ({ kind, detail }: Finding) => (kind === "English label" ? detail.replace(/^shows /, "") : "");
    if (!findings.some(labelOf)) return findings;
    const bodies = await Promise.all([...this.answers.values()].map((answer) => answer.text().catch(() => "")));
    const data = bodies.join().replaceAll('\\"', '"');
    const isData = (label: string) => data.includes(`"${label}"`) && !this.vocabulary.translated?.includes(label);
    return findings.filter((finding) => !labelOf(finding) || !isData(labelOf(finding)));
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
async function standStill({ loading, timeoutMs }: { loading: string; timeoutMs: number }): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  do {
    if (performance.now() > deadline) throw new Error("the page keeps loading");
    await new Promise((then) => requestAnimationFrame(() => requestAnimationFrame(then)));
  } while ([...document.querySelectorAll(loading)].some((one) => one.checkVisibility()));
  const moving = document.getAnimations().filter((one) => one.effect?.getComputedTiming().endTime !== Infinity);
  await Promise.allSettled(moving.map((one) => one.finished));
}

/**
 * Runs in the browser. axe needs milliseconds for each element, so it skips those that are built like one that
 * has passed: the frame around the pages, and most rows of a table.
 */
async function runAxe(scope: Scope): Promise<Finding[]> {
  const seen = new Set(window.passed);
  /** The largest parts of the element that hold nothing new. */
  function knownParts(element: Element, parent: string): Element[] {
    const path = `${parent} ${element.localName}.${element.getAttribute("class")}`;
    const style = getComputedStyle(element);
    const shape = [
      path,
      [...element.attributes].map(
        ({ name, value }) => `${name}=${/^(role|type|tabindex)$/.test(name) ? value : !value}`,
      ),
      [style.color, style.backgroundColor, element.checkVisibility(), element.childElementCount === 0],
      [!element.textContent?.trim(), (element as HTMLInputElement).labels?.length],
      [element.scrollWidth > element.clientWidth, element.scrollHeight > element.clientHeight],
    ].join();
    const isKnown = seen.has(shape);
    seen.add(shape);
    const children = [...element.children];
    const parts = children.flatMap((child) => knownParts(child, path));
    return isKnown && children.every((child, index) => parts[index] === child) ? [element] : parts;
  }
  const root = window.layout.rootOf(scope);
  const exclude = knownParts(root, String(innerWidth));
  if (exclude[0] === root) return [];
  const { violations } = await window.axe.run(
    { include: [root === document.body ? document.documentElement : root], exclude },
    { resultTypes: ["violations"], iframes: false, preload: false, selectors: false },
  );
  const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
  if (serious.length === 0) window.passed = seen;
  return serious.flatMap(({ id, nodes }) =>
    nodes.slice(0, 3).map((node) => ({
      kind: "axe" as const,
      element: node.html.slice(0, 160),
      detail: `${id}: ${[...node.any, ...node.all, ...node.none][0]?.message}`,
    })),
  );
}
