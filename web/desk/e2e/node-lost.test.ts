// The page's node dies or freezes while the call is on another: the buttons work, and the page opens parts and reloads.

import type { Browser, Page } from "@playwright/test";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn, takesHeadset } from "./world";

const [ONE, TWO] = SERVERS as [string, string];
const [AGENT, CUSTOMER] = [600, 1_000];

/** An offer outlasts every wait of a test, so only Decline passes it on. Only her phone knows of a call to `phone`. */
const CENTRE = `
[[queue]]
id = "patient"
ring_seconds = 300
[[number]]
number = "patient"
queue = "patient"
[[number]]
number = "eva"
agent = "eva"
[[number]]
number = "phone"
target = "sip:eva@tandem"
[[agent]]
id = "eva"
password = "eva"
queues = ["patient"]
[[agent]]
id = "max"
password = "max"
queues = ["patient"]
`;

const cluster = new Cluster();
let chromium: Browser;
let eva: Page;
let max: Page;

test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [chromium] = await Promise.all([browser(AGENT), cluster.start(undefined, CENTRE)]);
  eva = await signsIn(await chromium.newContext(), TWO, "eva");
  max = await signsIn(await chromium.newContext(), ONE, "max");
  await Promise.all([takesHeadset(eva), takesHeadset(max)]);
  await eva.waitForFunction(() => navigator.serviceWorker.controller !== null);
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const phoneIs = (page: Page, state: string) => page.locator(`[data-testid=phone][data-state=${state}]`).waitFor();

function phoneNode(page: Page): Promise<string | undefined> {
  return page.evaluate(() => (window as { tandemSpeaker?: HTMLElement }).tandemSpeaker?.dataset["server"]);
}

/** Starts her node anew, and reloads her page, which must prefer that node again. */
async function returnsHome(): Promise<void> {
  cluster.kill(TWO);
  await until("her node is down", async () => !(await isReady()));
  cluster.restart(TWO);
  await until("her node is back", isReady);
  await eva.reload();
  await expect.poll(() => phoneNode(eva)).toBe(`http://${TWO}`);
  await phoneIs(eva, "ready");
}

async function clickAtFrozenNode(name: string, ...pages: Page[]): Promise<void> {
  await Promise.all(pages.map((page) => button(page, name).waitFor()));
  cluster.kill(TWO, "SIGSTOP");
  // Without Playwright's checks, which on a busy machine take longer than the page needs to notice.
  await Promise.all(pages.map((page) => button(page, name).dispatchEvent("click")));
}

function isReady(): Promise<boolean> {
  return fetch(`http://${TWO}/readyz`).then(
    ({ ok }) => ok,
    () => false,
  );
}

test("after her node has died, Decline passes the call to the next agent", async () => {
  const customer = new Caller("4711", "127.0.46.1", CUSTOMER);
  await goesReady(eva);
  customer.calls("patient", ONE);
  await phoneIs(eva, "ringing");
  await goesReady(max);
  cluster.kill(TWO);
  await expect.poll(() => phoneNode(eva)).not.toBe(`http://${TWO}`);
  await phoneIs(eva, "ringing");

  await button(eva, "Decline").click();
  const declined = Date.now();
  await max.getByTestId("offer").getByText("4711").waitFor();
  console.log(`the next agent rings ${Date.now() - declined} ms after Decline`);
  await expect(eva.getByTestId("state")).toContainText(/declined/i);
  customer.hangsUp();
  await phoneIs(max, "ready");
});

test("with her node dead, she opens a new part and reloads, and nothing is stored", async () => {
  const loaded = eva.waitForResponse((response) => response.url().includes("/assets/") && response.ok());
  await eva.getByRole("link", { name: "Customers" }).click();
  await loaded;
  const search = eva.locator("main").getByRole("searchbox");
  await search.waitFor();

  const page = await eva.reload();
  expect(page?.headers()["content-security-policy"]).toContain("script-src 'self'");
  await search.waitFor();
  await phoneIs(eva, "ready");
  const stored = await eva.evaluate(async () => {
    const stores = await Promise.all((await caches.keys()).map((name) => caches.open(name)));
    const answers = (await Promise.all(stores.map((store) => store.matchAll()))).flat();
    const bodies = await Promise.all(answers.map((answer) => answer.text()));
    return { bodies, hasToken: JSON.stringify([sessionStorage, localStorage]).includes('token\\"') };
  });
  expect(stored).toEqual({ bodies: [""], hasToken: false });
});

test("Decline is not lost in a node that has just frozen", async () => {
  const customer = new Caller("4712", "127.0.46.2", CUSTOMER);
  await returnsHome();
  await max.getByTestId("state").click();
  await max.getByRole("menuitem", { name: "Break" }).click();
  await max.locator("[data-testid=state][data-state=not-ready]").waitFor();
  await goesReady(eva);
  customer.calls("patient", ONE);
  await phoneIs(eva, "ringing");
  await goesReady(max);
  await clickAtFrozenNode("Decline", eva);
  await max.getByTestId("offer").getByText("4712").waitFor();
  customer.hangsUp();
  await max.close();
});

test("nor is Hang up, and the page reloads while the node is frozen", async () => {
  const customer = new Caller("4715", "127.0.46.5", CUSTOMER);
  await returnsHome();
  customer.calls("phone", ONE);
  await button(eva, "Answer").click();
  await customer.hears(AGENT);
  await clickAtFrozenNode("Hang up", eva);
  await expect.poll(() => customer.hasEndedCall()).toBe(true);
  await phoneIs(eva, "ready");

  await eva.reload();
  await phoneIs(eva, "ready");
});

test("nor is Answer, whether the phone rings or the desk", async () => {
  const [evas, bens] = [new Caller("4713", "127.0.46.3", CUSTOMER), new Caller("4714", "127.0.46.4", CUSTOMER)];
  await returnsHome();
  const ben = await signsIn(await chromium.newContext(), TWO, "ben");
  await takesHeadset(ben);
  await goesReady(ben);
  evas.calls("eva", ONE);
  bens.calls("sales", ONE);
  await phoneIs(eva, "ringing");
  await clickAtFrozenNode("Answer", eva, ben);
  await Promise.all([pageHears(eva, CUSTOMER), evas.hears(AGENT), pageHears(ben, CUSTOMER), bens.hears(AGENT)]);
});
