// A call rings in a browser while the node that has both the call and the page dies.

import type { Browser } from "@playwright/test";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn } from "./world";

const [ONE] = SERVERS as [string];

/** What the microphone and the caller play, in hertz. */
const ANA = 600;
const CUSTOMER = 1_000;

const cluster = new Cluster();
let chromium: Browser;

test.beforeAll(async () => {
  await cluster.start();
  chromium = await browser(ANA);
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

test("the agent can still answer, and the record shows the takeover and the hold", async () => {
  const customer = new Caller("4711", "127.0.46.1", CUSTOMER);
  const ana = await signsIn(await chromium.newContext(), ONE, "ana");
  await goesReady(ana);
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
  customer.calls("sales", ONE);
  const answer = ana.getByRole("button", { name: /^Answer/ });
  await answer.waitFor();

  let rings = 0;
  ana.on("websocket", (socket) => {
    socket.on("framereceived", ({ payload }) => {
      if (socket.url().includes("/phone?") && String(payload).includes('"rings"')) rings += 1;
    });
  });
  cluster.kill(ONE);
  await until("her new phone rings", () => rings > 0);
  await answer.click();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
  expect(rings).toBe(1);

  await ana.getByRole("button", { name: "Hold", exact: true }).click();
  await customer.hears(ANA, false);
  await ana.getByRole("button", { name: "Resume" }).click();
  await ana.getByRole("button", { name: "Hang up", exact: true }).click();
  await ana.getByTestId("own-calls").locator("a[href^='#/calls/']").click();
  await ana.getByText("Moves to another server during this call: 1").waitFor();
  await ana.getByText(/\(0:\d\d on hold\)/).waitFor();
  customer.end();
});
