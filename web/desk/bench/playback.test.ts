// How soon an hour's recording in two encrypted parts is heard, and what it costs the tab: before and after its compression.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";

import type { Browser, Page } from "playwright-core";
import type { Http } from "tandem-client";
import { afterAll, beforeAll, expect, test } from "vitest";

import { type Archive, RECORDING, withLongRecording } from "../e2e/long-recording";
import { browser, cleanUp, signsIn } from "../e2e/world";

const SERVER = "127.0.46.30:8080";
const SEEKS_SECONDS = [3_500, 900, 2_700, 1_790];
const TICK_MS = 10;

const folder = mkdtempSync(join(tmpdir(), "tandem-bench-"));
let archive: Archive;
let screen: Browser;

beforeAll(async () => {
  [archive, screen] = await Promise.all([withLongRecording(SERVER, folder, 60), browser(600)]);
});
afterAll(async () => {
  await screen?.close();
  archive?.node.kill("SIGKILL");
  cleanUp();
  rmSync(folder, { recursive: true, force: true });
});

/** Clicks Play, then seeks. All times are in milliseconds. */
async function listen(page: Page): Promise<{ sound: number; waveform: number; seeks: number[] }> {
  return page.getByRole("button", { name: "Play recording" }).evaluate(async (button: HTMLElement, targets) => {
    const audio = (): HTMLAudioElement | null => document.querySelector("[data-testid=wave] audio");
    async function timeUntil(holds: () => unknown): Promise<number> {
      const begun = performance.now();
      while (!holds()) await new Promise((then) => setTimeout(then, 5));
      return Math.round(performance.now() - begun);
    }
    button.click();
    const [sound, waveform] = await Promise.all([
      timeUntil(() => audio()?.currentTime),
      timeUntil(() => document.querySelector("[data-testid=wave] svg")),
    ]);
    const [player, seeks] = [audio() as HTMLAudioElement, [] as number[]];
    for (const target of targets) {
      player.currentTime = target;
      seeks.push(await timeUntil(() => !player.seeking && player.currentTime > target));
    }
    return { sound, waveform, seeks };
  }, SEEKS_SECONDS);
}

/** The most megabytes that the largest page's process has had in memory, with its share of the browser's code (proc(5), VmHWM). */
async function peakMemory(): Promise<number> {
  const { processInfo } = await (await screen.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
  const peak = (id: number): number => Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${id}/status`, "utf8"))?.[1]);
  return Math.round(
    Math.max(...processInfo.filter(({ type }) => type === "renderer").map(({ id }) => peak(id))) / 1_024,
  );
}

function nodeCpuMs(): number {
  const fields = readFileSync(`/proc/${archive.node.pid}/stat`, "utf8").split(" ");
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS;
}

async function measure(stored: string): Promise<void> {
  const page = await signsIn(await screen.newContext(), SERVER, "admin");
  await page.goto(`http://${SERVER}/#/messages?recording=${RECORDING}`);
  await page.getByRole("button", { name: "Play recording" }).waitFor();
  const [memoryBefore, cpuBefore] = [await peakMemory(), nodeCpuMs()];
  const { sound, waveform, seeks } = await listen(page);
  console.log(
    `an hour in two parts, ${stored}: first sound ${sound} ms, waveform ${waveform} ms, slowest seek ${Math.max(...seeks)} ms; ` +
      `tab at most ${await peakMemory()} MB (${memoryBefore} MB before playing); node's CPU ${nodeCpuMs() - cpuBefore} ms`,
  );
  await page.context().close();
}

async function expectParts(suffix: string): Promise<void> {
  const suffixes = async (): Promise<unknown[]> => {
    const { parts } = await archive.ask<Http.RecordingView>(`recordings/${RECORDING}/parts`);
    return parts.map(({ file }) => file.split(".").at(-1));
  };
  await expect.poll(suffixes, { timeout: 150_000, interval: 500 }).toEqual([suffix, suffix]);
}

test("an hour that is not compressed", async () => {
  await expectParts("wav");
  await measure("WAV");
});

test("an hour that is compressed, and has no peaks yet", async () => {
  // The job would compress only the recordings of calls.
  const data = archive.node.spawnargs.at(-1) ?? "";
  const index = new DatabaseSync(join(data, "recordings.sqlite"), { timeout: 5_000 });
  index.prepare("INSERT INTO backlog VALUES (?, 0, 0)").run(RECORDING);
  index.close();
  await expectParts("opus");
  rmSync(join(data, "converted"), { recursive: true, force: true });
  await measure("Opus");
});
