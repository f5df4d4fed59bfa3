// A call rings in a browser while the node that has both the call and the page dies.

import type { Browser } from "@playwright/test";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn } from "./world";

const [ONE] = SERVERS as [string];

/** What the microphone and the caller play, in hertz. */
const EVA = 600;
const CUSTOMER = 1_000;

/** Its calls ring for longer than a takeover takes on a busy machine. */
const CENTRE = `
[[queue]]
id = "patient"
ring_seconds = 60
wrap_up_seconds = 10
record = true
waiting_flow = "hold_on"
[[number]]
number = "patient"
queue = "patient"
[[agent]]
id = "eva"
password = "eva"
queues = ["patient"]
answers_on = "phone"
`;

const cluster = new Cluster();
let chromium: Browser;

test.beforeAll(async () => {
  await cluster.start(undefined, CENTRE);
  chromium = await browser(EVA);
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

test("the agent can still answer, and the record shows the takeover and the hold", async () => {
  const customer = new Caller("4711", "127.0.46.1", CUSTOMER);
  const eva = await signsIn(await chromium.newContext(), ONE, "eva");
  await goesReady(eva);
  await eva.locator("[data-testid=phone][data-state=ready]").waitFor();
  customer.calls("patient", ONE);
  const answer = eva.getByRole("button", { name: /^Answer/ });
  await answer.waitFor();

  let rings = 0;
  eva.on("websocket", (socket) => {
    socket.on("framereceived", ({ payload }) => {
      if (socket.url().includes("/phone?") && String(payload).includes('"rings"')) rings += 1;
    });
  });
  cluster.kill(ONE);
  await until("her new phone rings", () => rings > 0);
  await answer.click();
  await Promise.all([pageHears(eva, CUSTOMER), customer.hears(EVA)]);
  expect(rings).toBe(1);

  await eva.getByRole("button", { name: "Hold", exact: true }).click();
  await customer.hears(EVA, false);
  await eva.getByRole("button", { name: "Resume" }).click();
  await eva.getByRole("button", { name: "Hang up", exact: true }).click();
  await eva.getByTestId("own-calls").locator("a[href^='#/calls/']").click();
  await eva.getByText("Moves to another server during this call: 1").waitFor();
  await eva.getByText(/\(0:\d\d on hold\)/).waitFor();
  customer.end();
});
