// How long a newcomer waits from starting the demo on three nodes until the first customer rings.

import { expect, onTestFinished, test } from "vitest";

import { browser, cleanUp, demonstration, goesReady } from "../e2e/world";

test("the first customer rings within half a minute", async () => {
  const begun = Date.now();
  const [[demo, desk], chromium] = await Promise.all([demonstration("--cluster", "--at", "127.0.49.1"), browser(0)]);
  onTestFinished(async () => {
    await chromium.close();
    demo.kill("SIGINT");
    cleanUp();
  });
  const page = await chromium.newPage({ locale: "en-GB" });
  await page.goto(desk);
  await page.getByRole("button", { name: "Ana, an agent" }).click();
  await page.locator("[data-testid=phone][data-state=ready]").waitFor();
  await goesReady(page);
  await page.getByTestId("offer").waitFor();
  const seconds = (Date.now() - begun) / 1000;
  console.log(`from the start of the demo to the first ring: ${seconds.toFixed(1)} s`);
  expect(seconds).toBeLessThan(30);
});
