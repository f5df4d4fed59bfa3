// Somebody who opens views in one language, checks each, and collects what is wrong.

import { join } from "node:path";

import type { Browser, Locator, Page } from "playwright-core";

import "../../src/admin/texts";
import "../../src/campaigns/texts";
import "../../src/learning/text";
import "../../src/sales/text";
import { type Key, type Language, texts } from "../../src/text";
import { LONG } from "../harness";
import { Checks, LAPTOP, PHONE, type Size } from "./checks";
import type { Demo } from "./demo";
import type { Scope } from "./layout";
import { vocabularyOf } from "./vocabulary";

/** A text's key, or its English and Chinese words. */
export type Label = Key | readonly [string, string];

/** What to click, or something else to do. */
export type Step = Label | ((reader: Reader) => Promise<unknown>);

export interface View extends Scope {
  /** The address after `#/`, in which `:customer` and the like stand for the demo's ids. */
  at: string;
  /** Tells views at one address apart. The default is made of the steps' labels. */
  name?: string;
  steps?: Step[];
}

/** The union of all texts' literal types is too large for the compiler. */
const TEXTS: Record<Key, readonly [string, string]> = texts;

const CLICKABLE = "button, a, summary, label, [role=menuitem], [role=tab], [role=option]";
const POPUPS = "[role=dialog], .ant-popover, .ant-dropdown, .ant-select-dropdown";

/** A view that does not open is one finding, and the tour goes on. */
const STEP_TIMEOUT_MS = 30_000;

export class Reader {
  private readonly findings: string[] = [];
  readonly checks: Checks;
  /** English is read on the laptop and Chinese on the phone. */
  private readonly ownSize: Size;
  /** The long run and the screenshots have both sizes in both languages. */
  readonly sizes: Size[];

  private constructor(
    readonly page: Page,
    readonly language: Language,
    private readonly demo: Demo,
  ) {
    this.checks = new Checks(page, vocabularyOf(demo.configuration, language));
    this.ownSize = language === "en" ? LAPTOP : PHONE;
    this.sizes = LONG || process.env["SCREENSHOTS"] ? [LAPTOP, PHONE] : [this.ownSize];
  }

  /** Opens the sign-in page. The English reader has the light theme and the Chinese one the dark. */
  static async open(browser: Browser, demo: Demo, language: Language): Promise<Reader> {
    const page = await (await browser.newContext({ viewport: LAPTOP, reducedMotion: "reduce" })).newPage();
    page.setDefaultTimeout(STEP_TIMEOUT_MS);
    const reader = new Reader(page, language, demo);
    await page.addInitScript((language) => {
      if (window !== top) return;
      // On a loaded machine the desk would give up on slow answers, and show an error that is no fault of the page.
      const timeout = AbortSignal.timeout.bind(AbortSignal);
      AbortSignal.timeout = (ms) => timeout(ms * 10);
      localStorage.setItem("tandem.language", language);
      localStorage.setItem("tandem.dark", String(language === "zh"));
    }, language);
    await page.goto(`http://${demo.server}/`);
    await page.locator("#user").waitFor();
    return reader;
  }

  async signIn(user: string, password: string): Promise<void> {
    await this.page.locator("#user").fill(user);
    await this.page.locator("#password").fill(password);
    await this.page.locator("button[type=submit]").click();
    await this.page.getByTestId("connection").waitFor();
  }

  /** The last visible control with this label, which is the one in a popup if one is open. */
  control(label: Label): Locator {
    const text = (typeof label === "string" ? TEXTS[label] : label)[this.language === "en" ? 0 : 1];
    const words = text.replace(/[.*+?^$()|[\]\\]/g, "\\$&").replace(/\{\w+\}/g, ".*");
    // A count, an ellipsis or the name of what it concerns may follow.
    const name = new RegExp(`^\\s*${words}($|[^\\p{L} ]| [^a-z])`, "u");
    const controls = this.page.locator(CLICKABLE).filter({ hasText: name }).or(this.page.getByLabel(name));
    return controls.filter({ visible: true }).last();
  }

  async goTo(at: string): Promise<void> {
    const { ids } = this.demo;
    const path = at.replace(/:(\w+)/g, (_, name: string) => String(ids[`${name}.${this.language}`] ?? ids[name]));
    await this.page.evaluate((path) => location.assign(`#/${path}`), path);
    await this.checks.settled();
  }

  async visit(view: View): Promise<void> {
    const { at, steps = [] } = view;
    const labels = steps.flatMap((step) =>
      typeof step === "function" ? [] : typeof step === "string" ? step : step[0],
    );
    const name = [at, ...(view.name ? [view.name] : labels)].join(" > ");
    try {
      // Steps need the laptop's controls.
      await this.page.setViewportSize(steps.length > 0 ? LAPTOP : this.sizes[0]!);
      await this.goTo(at);
      for (const step of steps) await (typeof step === "function" ? step(this) : this.control(step).click());
      await this.check(name, view);
      if (steps.length > 0) await this.closePopups();
    } catch (error) {
      this.note(name, LAPTOP, [`does not open: ${String(error).split("\n").slice(0, 3).join(" ")}`]);
      await this.photograph(name, LAPTOP);
      await this.page.setViewportSize(LAPTOP);
      await this.page.reload();
    }
  }

  /** Checks what is on the screen. axe, the slow part, runs only at the reader's own size. */
  async check(name: string, { within, allowed }: Scope = {}): Promise<void> {
    for (const size of this.sizes) {
      await this.page.setViewportSize(size);
      this.note(name, size, await this.checks.layout({ within, allowed }));
      if (size === this.ownSize) {
        this.note(name, size, await this.checks.accessibility({ within }));
      }
      await this.photograph(name, size);
    }
  }

  note(name: string, size: Size, findings: string[]): void {
    this.findings.push(...findings.map((finding) => `${name} (${this.language}, ${size.width} px): ${finding}`));
  }

  /** What was found since the last call. */
  takeFindings(): string[] {
    return this.findings.splice(0);
  }

  private async closePopups(): Promise<void> {
    await this.page.setViewportSize(LAPTOP);
    const popups = this.page.locator(POPUPS).filter({ visible: true });
    for (let presses = 0; presses < 2 && (await popups.count()) > 0; presses++) {
      await this.page.keyboard.press("Escape");
      await this.checks.settled();
    }
    if ((await popups.count()) > 0) throw new Error("Escape does not close it");
  }

  private async photograph(name: string, { width }: Size): Promise<void> {
    const folder = process.env["SCREENSHOTS"];
    if (!folder) return;
    const file = `${name.replace(/[^\p{L}\d]+/gu, "-")}.${this.language}.${width}.png`;
    await this.page.screenshot({ path: join(folder, file) });
  }
}
