// The first minute of a newcomer: one click to be Ana, one to be ready, a customer with a voice, and a node that
// dies while they talk.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { until } from "../../client/dist/test/cluster.js";
import { expect, LONG, test } from "./harness";
import { browser, cleanUp, demonstration, goesReady, serious, stops } from "./world";

// Writing weeks of history takes long. The page tour starts the demo with all of it.
if (!LONG) process.env["TANDEM_DEMO_DAYS"] = "4";

let demo: ChildProcess;
let desk: string;
let silent: Browser;

test.beforeAll(async () => {
  [demo, desk] = await demonstration("--cluster", "--at", "127.0.49.1");
  // Customers speak when nobody else does.
  silent = await browser(0);
});
test.afterAll(async () => {
  await silent?.close();
  await stops(demo);
  cleanUp();
});

/** How loud the page is, as the mean of squares. */
function loudness(page: Page): Promise<number> {
  return page.evaluate(async () => {
    const speaker = (window as unknown as { tandemSpeaker?: HTMLAudioElement }).tandemSpeaker;
    const stream = speaker?.srcObject as MediaStream | null;
    if (!stream) return 0;
    const context = new AudioContext();
    const analyser = context.createAnalyser();
    analyser.fftSize = 8192;
    context.createMediaStreamSource(stream).connect(analyser);
    await new Promise((then) => setTimeout(then, 200));
    const samples = new Float32Array(analyser.fftSize);
    analyser.getFloatTimeDomainData(samples);
    await context.close();
    return samples.reduce((sum, sample) => sum + sample * sample, 0) / samples.length;
  });
}

test("a newcomer hears a customer, and goes on talking when a node dies", async () => {
  const page = await (await silent.newContext()).newPage();
  await page.addInitScript(() => localStorage.setItem("tandem.language", "en"));
  await page.goto(desk);
  await page.getByRole("button", { name: "Ana, an agent" }).click();
  await page.getByText("Demonstration: all callers are simulated").waitFor();
  await page.locator("[data-testid=phone][data-state=ready]").waitFor();
  await goesReady(page);
  const offer = page.getByTestId("offer");
  await offer.getByText("(simulated)").waitFor();
  await offer.getByRole("button", { name: /^Answer/ }).click();
  await until("the customer speaks", async () => (await loudness(page)) > 1e-4);

  await page.getByRole("button", { name: "Stop the node that carries my call" }).click();
  await page.getByText(/Node \d was stopped/).waitFor();
  await until("the customer speaks on", async () => (await loudness(page)) > 1e-4);
  expect(await page.locator("[data-testid=state]").getAttribute("data-state")).toBe("talking");
  expect(await serious(page)).toEqual([]);
});
