// A browser is enough: agents and supervisors work in the pages of three real nodes.

import type { Browser, Page, WebSocket } from "@playwright/test";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, serious, signsIn } from "./world";

const [ONE, TWO] = SERVERS as [string, string, string];

/** What microphones and callers play, hertz. */
const ANA = 600;
const CUSTOMER = 1_000;

const cluster = new Cluster();
let anas: Browser;

test.beforeAll(async () => {
  await cluster.start();
  anas = await browser(ANA);
});
test.afterAll(async () => {
  await anas?.close();
  cluster.end();
  cleanUp();
});

test("an agent takes a call, holds it, loses the node, and says what it came to", async () => {
  const customer = new Caller("4711", "127.0.46.1", CUSTOMER);
  const ana = await signsIn(await anas.newContext(), TWO, "ana");
  const sockets: WebSocket[] = [];
  ana.on("websocket", (socket) => sockets.push(socket));
  // Who has no phone gets that of the page with the first click.
  await goesReady(ana);
  await is(ana, "ready");
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();

  customer.calls("sales", ONE);
  await ana.getByTestId("offer").getByText("4711").waitFor();
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("call").waitFor();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);

  await ana.getByRole("button", { name: "Hold", exact: true }).click();
  await ana.getByRole("button", { name: "Resume" }).waitFor();
  await customer.hears(ANA, false);
  await ana.getByRole("button", { name: "Resume" }).click();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);

  // The node of the page dies: the page goes on at another one, and so does the audio.
  cluster.kill(TWO);
  const killed = Date.now();
  await until("the page has a phone elsewhere", () =>
    ana.evaluate((two) => !(window as unknown as { tandemSpeaker: HTMLElement }).tandemSpeaker.dataset["server"]!.endsWith(two), TWO),
  );
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
  console.log(`heard both ways ${Date.now() - killed} ms after the kill, half a second of listening included`);

  // What is typed during the call is there after it.
  await ana.getByLabel("Note").fill("Wants the blue one");
  await ana.getByRole("button", { name: "Hang up", exact: true }).click();
  await ana.getByTestId("wrap-up").waitFor();
  await expect(ana.getByLabel("Note")).toHaveValue("Wants the blue one");
  await ana.getByRole("radio", { name: "Sold" }).check();
  await ana.getByRole("button", { name: "Done", exact: true }).click();
  await is(ana, "ready");
  const first = ana.getByTestId("own-calls").getByRole("listitem").filter({ hasText: "Wants the blue one" });
  await first.getByText("Sold").waitFor();

  // The next call: a note without a result, and the wrap-up ends while it is being typed.
  customer.calls("sales", ONE);
  await ana.getByTestId("history").getByText("Wants the blue one").waitFor();
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("call").waitFor();
  customer.hangsUp();
  await is(ana, "wrap-up");
  await ana.getByLabel("Note").pressSequentially("Will call again ");
  await is(ana, "ready");
  await ana.getByLabel("Note").pressSequentially("on Friday");
  await ana.getByTestId("own-calls").getByText("Will call again on Friday").waitFor();
  const stored = () => ana.evaluate(() => localStorage.getItem("tandem.notes.ana"));
  await expect.poll(async () => Object.values(JSON.parse((await stored()) ?? "{}"))).toMatchObject([{ text: "Will call again on Friday" }]);
  await expect(ana.getByTestId("phone")).toHaveText("Headset connected");
  expect(await serious(ana)).toEqual([]);

  // She is removed during a call. Her desk closes at once, and her phone only when the caller has hung up.
  customer.calls("sales", ONE);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("call").waitFor();
  const login = { method: "POST", headers: { "Content-Type": "application/json" }, body: '{"user":"admin","password":"admin"}' };
  const { token } = (await (await fetch(`http://${ONE}/api/v1/login`, login)).json()) as { token: string };
  const removed = await fetch(`http://${ONE}/api/v1/configuration/people/ana`, { method: "DELETE", headers: { Authorization: `Bearer ${token}` } });
  expect(await removed.json()).toMatchObject({ changed: true });
  await ana.getByTestId("call").waitFor({ state: "detached" });
  const names = async () => (await fetch(`http://${ONE}/api/v1/names?ids=ana`, { headers: { Authorization: `Bearer ${token}` } })).json();
  await expect.poll(names, "old records still have her name").toMatchObject({ people: { ana: expect.stringMatching(/^Ana/) } });
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
  const phone = sockets.filter((socket) => socket.url().includes("/phone?") && !socket.isClosed());
  expect(phone).toHaveLength(1);
  const closed = phone[0]!.waitForEvent("close");
  customer.hangsUp();
  await closed;
  customer.end();
  await ana.close();
});

async function is(page: Page, state: string): Promise<void> {
  await page.locator(`[data-testid=state][data-state=${state}]`).waitFor();
}
