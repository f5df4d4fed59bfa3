// The player streams a long recording, seeks in it, and goes on when its ticket has expired.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser } from "@playwright/test";
import type { Http } from "tandem-client";

import { expect, test } from "./harness";
import { type Archive, RECORDING, withLongRecording } from "./long-recording";
import { browser, cleanUp, signsIn } from "./world";

const SERVER = "127.0.71.1:8080";
const SECONDS = 20 * 60 + 2;

const folder = mkdtempSync(join(tmpdir(), "tandem-playback-"));
let archive: Archive;
let chromium: Browser;

test.beforeAll(async () => {
  [archive, chromium] = await Promise.all([withLongRecording(SERVER, folder, 20), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  archive?.node.kill("SIGKILL");
  cleanUp();
  rmSync(folder, { recursive: true, force: true });
});

test("a long recording plays from ranges, also after its ticket was refused, and is logged once", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  const audio = page.getByTestId("wave").locator("audio");
  const position = (): Promise<number> => audio.evaluate((player: HTMLAudioElement) => player.currentTime);
  const lengths: number[] = [];
  page.on("response", (answer) => {
    if (answer.status() === 206) lengths.push(Number(answer.headers()["content-length"]));
  });
  await page.goto(`http://${SERVER}/#/messages?recording=${RECORDING}`);
  await page.getByRole("button", { name: "Play recording" }).click();
  await expect.poll(position).toBeGreaterThan(0);
  expect(await audio.evaluate((player: HTMLAudioElement) => player.duration)).toBe(SECONDS);

  // The audio is refused until the page asks for another ticket.
  let isExpired = true;
  await page.route(/ticket=/, (route) => (isExpired ? route.fulfill({ status: 401 }) : route.fallback()));
  await page.route(/\/playback$/, (route) => {
    isExpired = false;
    return route.fallback();
  });
  await audio.evaluate((player: HTMLAudioElement) => {
    player.playbackRate = 1.5;
  });
  const waveform = page.getByTestId("wave").locator("svg");
  const width = (await waveform.boundingBox())?.width ?? 0;
  await waveform.click({ position: { x: 0.75 * width, y: 10 } });
  await expect.poll(() => isExpired).toBe(false);
  const playedFrom = (): Promise<number> =>
    audio.evaluate(({ played }: HTMLAudioElement) => (played.length > 0 ? played.start(played.length - 1) : 0));
  await expect.poll(async () => (await playedFrom()) / SECONDS).toBeCloseTo(0.75, 2);
  expect(await audio.evaluate((player: HTMLAudioElement) => [player.paused, player.playbackRate])).toEqual([
    false,
    1.5,
  ]);

  expect(Math.max(...lengths)).toBe(512 * 1_024);
  const { items } = await archive.ask<{ items: Http.AccessView[] }>(`access?recording=${RECORDING}`);
  expect(items.filter(({ detail }) => detail !== "transcript")).toMatchObject([{ action: "listen", detail: "player" }]);
});

test("a download is logged as one", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.goto(`http://${SERVER}/#/messages?recording=${RECORDING}`);
  await page.getByRole("button", { name: "Play recording" }).click();
  await expect(page.getByTestId("wave").locator("audio")).toHaveAttribute("controlslist", "nodownload");
  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download recording" }).click();
  expect((await saved).suggestedFilename()).toBe(`${RECORDING}.wav`);
  const { items } = await archive.ask<{ items: Http.AccessView[] }>(`access?recording=${RECORDING}`);
  expect(items.filter(({ action }) => action === "download")).toMatchObject([{ detail: "wav" }]);
});
