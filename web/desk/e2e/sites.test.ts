// A desk, its phone and its call lose their node together, and no address moves, as when a site is lost.

import type { Browser } from "@playwright/test";

import { Cluster, SERVERS } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn } from "./world";

const [LOST] = SERVERS as [string];

/** What the microphone and the caller play, in hertz. */
const [ANA, CUSTOMER] = [600, 1_000] as const;

const cluster = new Cluster();
let chromium: Browser;

test.beforeAll(async () => {
  chromium = await browser(ANA);
  await cluster.start(undefined, '\n[takeover]\nmode = "reinvite"\n');
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

test("a call in the browser goes on when its node falls silent", async () => {
  const customer = new Caller("4711", "127.0.46.1", CUSTOMER);
  const ana = await signsIn(await chromium.newContext(), LOST, "ana");
  await goesReady(ana);
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
  customer.calls("sales", LOST);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await pageHears(ana, CUSTOMER);

  const moved = ana.waitForEvent("websocket", (socket) => socket.url().includes("/phone?"));
  cluster.kill(LOST, "SIGSTOP");
  expect((await moved).url()).not.toContain(LOST);
  await pageHears(ana, CUSTOMER);
  await ana.getByRole("button", { name: "Hold", exact: true }).click();
  await customer.hears(ANA, false);
  await ana.getByRole("button", { name: "Resume" }).click();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
});
