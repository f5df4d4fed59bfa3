// Real people around the desk: a browser with a voice of its own, and a caller's softphone (baresip).

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

import type { AxeResults } from "axe-core";
import { type Browser, type BrowserContext, chromium, type Frame, type Page } from "playwright-core";

import { logOf, opened, until } from "../../client/dist/test/cluster.js";
import { losingAnswers } from "./lost-answers";
import { loadAxe } from "./pages/checks";

const folder = mkdtempSync(join(tmpdir(), "tandem-desk-"));

/** Three minutes of one tone, which is a voice that can be told from others. A string names a file with speech instead. */
function voice(hertz: number | string): string {
  if (typeof hertz === "string") return hertz;
  const file = join(folder, `${hertz}.wav`);
  const tone = ["synth", "1", "sine", String(hertz), "vol", "0.4", "repeat", "179"];
  execFileSync("sox", ["-r", "8000", "-n", "-c", "1", "-b", "16", file, ...tone]);
  return file;
}

/** Headless Chromium whose microphone plays this tone. CHROMIUM names another program. */
export async function browser(hertz: number | string, ...flags: string[]): Promise<Browser> {
  return chromium.launch({
    executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium-headless-shell",
    args: [
      "--use-fake-ui-for-media-stream", "--use-fake-device-for-media-stream",
      `--use-file-for-fake-audio-capture=${voice(hertz)}`, "--autoplay-policy=no-user-gesture-required",
      "--disable-background-networking", "--disable-component-update", "--disable-sync", ...flags,
    ],
  }).then(losingAnswers);
}

/** Somebody at a page of this node, logged in; their password is their name. */
export async function signsIn(context: BrowserContext, server: string, user: string, language = "en"): Promise<Page> {
  const page = await context.newPage();
  // A click on what has only begun to move may end beside it.
  await page.emulateMedia({ reducedMotion: "reduce" });
  page.on("pageerror", (error) => console.error(`${user}'s page:`, error));
  await page.addInitScript((language) => localStorage.setItem("tandem.language", language), language);
  await page.goto(`http://${server}/`);
  await page.locator("#user").fill(user);
  await page.locator("#password").fill(user);
  await page.locator("button[type=submit]").click();
  await page.getByTestId("connection").waitFor();
  return page;
}

/** Their phone is the page. */
export async function takesHeadset(page: Page): Promise<void> {
  await page.getByTestId("phone").click();
  await page.locator("[data-testid=phone][data-state=ready]").waitFor();
}

/** Sets their status to Ready. */
export async function goesReady(page: Page): Promise<void> {
  await page.getByTestId("state").click();
  await page.getByRole("menuitem", { name: /^(Ready|空闲)$/ }).click();
}

/** How loud this tone is in what the page plays, in decibels above what is beside it. */
async function above(page: Page | Frame, hertz: number): Promise<number> {
  return page.evaluate(async (hertz) => {
    const speaker = (window as unknown as { tandemSpeaker?: HTMLAudioElement }).tandemSpeaker;
    const stream = speaker?.srcObject as MediaStream | null;
    if (!stream) return -1;
    const context = new AudioContext();
    const analyser = context.createAnalyser();
    analyser.fftSize = 4096;
    analyser.smoothingTimeConstant = 0;
    context.createMediaStreamSource(stream).connect(analyser);
    await new Promise((then) => setTimeout(then, 250));
    const levels = new Float32Array(analyser.frequencyBinCount);
    analyser.getFloatFrequencyData(levels);
    const step = context.sampleRate / analyser.fftSize;
    const around = (at: number) => Math.max(...levels.slice(Math.round(at / step) - 2, Math.round(at / step) + 3));
    await context.close();
    return around(hertz) - Math.max(around(hertz * 0.8), around(hertz * 1.25), -90);
  }, hertz);
}

export async function pageHears(page: Page | Frame, hertz: number, does = true): Promise<void> {
  await until(`the page hears ${hertz} Hz: ${does}`, async () => (await above(page, hertz)) > 15 === does);
}

/** Waits until nothing moves or fades any more. A button is pale until its write is answered, which may be after the result shows. */
async function stands(page: Page): Promise<void> {
  await page.evaluate(async () => {
    const deadline = performance.now() + 15_000;
    const isBusy = () => [...document.querySelectorAll(".ant-btn-loading")].some((one) => one.checkVisibility());
    do {
      // What is new begins to move with the next frame.
      await new Promise((then) => requestAnimationFrame(() => requestAnimationFrame(then)));
    } while (isBusy() && performance.now() < deadline);
    const moving = document.getAnimations().filter((one) => one.effect?.getComputedTiming().endTime !== Infinity);
    await Promise.allSettled(moving.map((one) => one.finished));
  });
}

/** The builder reaches into frames, but it loads axe twice and opens another page for each check. */
async function analyze(page: Page): Promise<Pick<AxeResults, "violations">> {
  if (page.frames().length > 1) {
    const { AxeBuilder } = await import("@axe-core/playwright");
    return new AxeBuilder({ page }).options({ resultTypes: ["violations"] }).analyze();
  }
  await loadAxe(page);
  return page.evaluate(`axe.run({ resultTypes: ["violations"], selectors: false }).then(({ violations }) => ({ violations }))`);
}

/** What keeps people out who do not see or point as others do. */
export async function serious(page: Page): Promise<string[]> {
  await stands(page);
  const { violations } = await analyze(page);
  const heavy = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
  return heavy.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).slice(0, 3).join(" ")}`);
}

const demos: ChildProcess[] = [];

/** A demonstration, and the address of its desk. */
export async function demonstration(...words: string[]): Promise<[ChildProcess, string]> {
  const demo = spawn(process.env["TANDEM"] ?? "tandem", ["run", "--demo", ...words], { stdio: ["ignore", "pipe", logOf("demo", "inherit")] });
  demos.push(demo);
  for await (const line of createInterface({ input: demo.stdout! })) {
    const found = /open +(http:\S+)/.exec(line);
    if (found) return [demo, found[1]!];
  }
  throw new Error("the demonstration has not begun");
}

/** Ends a demonstration, and waits until its addresses and its share of the CPU are free. */
export async function stops(demo: ChildProcess | undefined): Promise<void> {
  if (demo?.kill("SIGINT")) await once(demo, "exit");
}

/** A node on its own with this call centre, ready at this HTTP address. */
export async function singleNode(server: string, centre: string, flows: Record<string, string> = {}): Promise<ChildProcess> {
  const home = mkdtempSync(join(folder, "node-"));
  const [config, log, sip] = [join(home, "node.toml"), join(process.env["TANDEM_TEST_LOGS"] ?? home, `${server.replace(":", "-")}.log`), server.replace(/\d+$/, "5060")];
  mkdirSync(join(home, "flows"));
  for (const [name, text] of Object.entries(flows)) writeFileSync(join(home, "flows", `${name}.toml`), text);
  // Most of these centres set no country, so every number with a plus would be closed.
  const abroad = centre.includes("[[trunk]]") && !centre.includes("[[call_limit]]") ? '\n[[call_limit]]\nper = "trunk"\ninternational = "allowed"\n' : "";
  writeFileSync(config, `[node]\nid = 1\ndata = "data"\n[flows]\ndirectory = "${home}/flows"\n[sip]\nudp = ["${sip}"]\ntcp = ["${sip}"]\n[http]\nlisten = "${server}"\n${centre}${abroad}`);
  const node = spawn(process.env["TANDEM"] ?? "tandem", ["run", "--config", config, "--data", join(home, "data")], { env: opened(config), stdio: ["ignore", "ignore", openSync(log, "a")] });
  await until("the node is ready", async () => {
    if (node.exitCode !== null) throw new Error(`the node has ended: ${readFileSync(log, "utf8")}`);
    return fetch(`http://${server}/readyz`).then(({ ok }) => ok, () => false);
  }).catch((error: unknown) => {
    node.kill("SIGKILL");
    throw error;
  });
  return node;
}

const callers: Caller[] = [];

/** A caller's phone. */
export class Caller {
  private readonly home: string;
  private readonly phone: ChildProcess;
  private rung = 0;

  constructor(number: string, address: string, hertz: number | string, otherNumbers: string[] = []) {
    this.home = join(folder, number);
    mkdirSync(this.home);
    const config = [
      "module_path /usr/lib/baresip/modules", `sip_listen ${address}:5060`, `net_interface ${address}`,
      `audio_source aufile,${voice(hertz)}`, "audio_alert aufile,/dev/null", `snd_path ${this.home}`,
      ...["stdio", "g711", "aufile", "sndfile", "account", "menu"].map((name) => `module ${name}.so`),
    ];
    writeFileSync(join(this.home, "config"), config.join("\n") + "\n");
    writeFileSync(join(this.home, "accounts"), [number, ...otherNumbers].map((own) => `<sip:${own}@${address}>;regint=0;audio_codecs=pcma,pcmu\n`).join(""));
    writeFileSync(join(this.home, "contacts"), "");
    const log = openSync(join(this.home, "log"), "w");
    this.phone = spawn("baresip", ["-f", this.home], { stdio: ["pipe", log, log] });
    callers.push(this);
  }

  calls(number: string, server: string): void {
    this.phone.stdin!.write(`/dial sip:${number}@${server.replace(/:\d+$/, "")}\n`);
  }

  /** Calls, and waits until the call has carried so much audio. */
  async callsFor(number: string, server: string, ms: number): Promise<void> {
    const before = this.recording("enc");
    this.calls(number, server);
    await until(`the call has lasted ${ms} ms`, () => {
      const now = this.recording("enc");
      return now !== undefined && now !== before && statSync(now).size >= ms * 16;
    });
  }

  /** Waits for a call that no earlier use of this has waited for. */
  async rings(): Promise<void> {
    await until("the caller's phone rings", () => readFileSync(join(this.home, "log"), "utf8").split("Incoming call").length > this.rung + 1);
    this.rung += 1;
  }

  answers(): void {
    this.phone.stdin!.write("/accept\n");
  }

  presses(key: string): void {
    this.phone.stdin!.write(`/sndcode ${key}\n`);
  }

  hangsUp(): void {
    this.phone.stdin!.write("/hangup\n");
  }

  /** Whether any call of this phone has ended. */
  hasEndedCall(): boolean {
    return /terminated|session closed/.test(readFileSync(join(this.home, "log"), "utf8"));
  }

  /** This tone is, or is not, in what comes from now on. */
  async hears(hertz: number, does = true): Promise<void> {
    let from: number | undefined;
    await until(`the caller hears ${hertz} Hz: ${does}`, () => {
      const heard = this.heard();
      if (!heard) return false;
      from = Math.min(from ?? heard.length, heard.length);
      if (heard.length < from + 8_000) return false;
      return share(heard.subarray(heard.length - 8_000), hertz) > 0.15 === does;
    }).catch((error: unknown) => {
      const [logs, recording] = [process.env["TANDEM_TEST_LOGS"], this.recording("dec")];
      if (logs) copyFileSync(join(this.home, "log"), join(logs, "caller.log"));
      if (logs && recording) copyFileSync(recording, join(logs, "caller-heard.wav"));
      throw error;
    });
  }

  end(): void {
    this.phone.kill("SIGKILL");
  }

  /** The file with what the latest call has sent or received. */
  private recording(way: "enc" | "dec"): string | undefined {
    const files = readdirSync(this.home).filter((file) => file.endsWith(`-${way}.wav`)).map((file) => join(this.home, file));
    return files.sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)[0];
  }

  private heard(): Buffer | undefined {
    const latest = this.recording("dec");
    return latest ? readFileSync(latest) : undefined;
  }
}

/** How much of the power of 8 kHz samples is at this frequency (Goertzel 1958). */
function share(bytes: Buffer, hertz: number): number {
  const step = 2 * Math.cos((2 * Math.PI * hertz) / 8_000);
  let [atTone, all] = [0, 1];
  for (let window = 0; window + 320 <= bytes.length; window += 320) {
    let [last, before] = [0, 0];
    for (let at = window; at < window + 320; at += 2) {
      const sample = bytes.readInt16LE(at);
      [last, before] = [sample + step * last - before, last];
      all += sample * sample;
    }
    atTone += (last * last + before * before - step * last * before) / 80;
  }
  return atTone / all;
}

/** Ends what a test that failed has left. */
export function cleanUp(): void {
  callers.forEach((caller) => caller.end());
  demos.filter(({ killed }) => !killed).forEach((demo) => demo.kill("SIGINT"));
  rmSync(folder, { recursive: true, force: true });
}
