// The phone bar with real audio: several tabs share one phone, and drafts stay with their caller.

import type { ChildProcess } from "node:child_process";

import type { Browser, BrowserContext, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn, singleNode } from "./world";

const SERVER = "127.0.46.41:8080";
const [ANA, CUSTOMER] = [600, 1_000];

/** Each test has its own agent and queue, so that one failure does not cause the next. */
const DESKS = Object.entries({ ana: "sales", ben: "billing", eva: "support" }).map(
  ([agent, queue]) => `
[[queue]]
id = "${queue}"
name = "Team ${queue}"
wrap_up_seconds = 120
[[number]]
number = "${queue}"
queue = "${queue}"
[[agent]]
id = "${agent}"
password = "${agent}"
queues = ["${queue}"]`,
);

const CENTRE = `${DESKS.join("")}
[[number]]
number = "echo"
echo = true
[[order_type]]
id = "complaint"
name = "Complaint"
due = 5
`;

let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(ANA)]);
});
test.afterEach(async () => {
  await Promise.all(chromium.contexts().map((context) => context.close()));
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const press = (page: Page, name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
const state = (page: Page, is: string): Promise<void> =>
  page.locator(`[data-testid=state][data-state=${is}]`).waitFor();
const phone = (page: Page, is: string): Promise<void> =>
  page.locator(`[data-testid=phone][data-state=${is}]`).waitFor();
const hasRung = (page: Page): Promise<boolean> => page.evaluate(() => "hasRung" in window);

async function openTab(context: BrowserContext, path: string): Promise<Page> {
  const page = await context.newPage();
  await page.goto(`http://${SERVER}/#/${path}`);
  await page.getByTestId("state").waitFor();
  return page;
}

async function signOut(page: Page): Promise<void> {
  await page.getByTestId("person").click();
  await press(page, "Sign out");
  await page.locator("#user").waitFor();
}

/** Runs in the browser. Without locks, a new tab gives the holder 300 ms to answer, which a busy machine may miss. */
function waitForHolder(): void {
  if (location.hash !== "#/person") return;
  const { postMessage } = BroadcastChannel.prototype;
  const { setTimeout } = window;
  function timeElection(then: () => void): unknown {
    Object.assign(window, { setTimeout });
    return window.setTimeout(then, 20_000);
  }
  BroadcastChannel.prototype.postMessage = function (message) {
    postMessage.call(this, message);
    if (message?.type !== "candidate") return;
    BroadcastChannel.prototype.postMessage = postMessage;
    Object.assign(window, { setTimeout: timeElection });
  };
}

test("every tab controls the call, one rings, and another continues the call when that one closes", async () => {
  const context = await chromium.newContext({ reducedMotion: "reduce" });
  await context.addInitScript(() => {
    const { start } = OscillatorNode.prototype;
    OscillatorNode.prototype.start = function (when) {
      Object.assign(window, { hasRung: true });
      start.call(this, when);
    };
  });
  const first = await signsIn(context, SERVER, "ana");
  await goesReady(first);
  const second = await openTab(context, "person");
  await Promise.all([state(second, "ready"), phone(second, "ready")]);

  // An open dialog does not cover the offer.
  await second.keyboard.press("Alt+Slash");
  await second.getByRole("row", { name: "Alt+A Answer" }).waitFor();
  const customer = new Caller("4731", "127.0.46.42", CUSTOMER);
  customer.calls("sales", SERVER);
  await second.getByTestId("offer").getByText("Team sales").waitFor();
  await press(second, "Answer");
  await Promise.all([pageHears(first, CUSTOMER), customer.hears(ANA)]);
  expect([await hasRung(first), await hasRung(second)]).toEqual([true, false]);

  await press(second, "Mute");
  // Each tab learns of it over its own connection, and the shortcut toggles what its tab shows.
  for (const tab of [first, second]) await tab.getByRole("button", { name: "Unmute" }).waitFor();
  await second.keyboard.press("Alt+M");
  await second.keyboard.press("Alt+H");
  await Promise.all([state(first, "held"), customer.hears(ANA, false)]);
  await press(second, "Resume");

  // Other tabs come and go, and the first keeps the very same audio stream.
  const stream = () => first.evaluate("tandemSpeaker.srcObject.id");
  const before = await stream();
  await second.reload();
  await (await openTab(context, "orders")).close({ runBeforeUnload: true });
  await press(second, "Call notes");
  await second.getByRole("textbox", { name: "Note", exact: true }).fill("Typed in the second tab");
  await expect(first.getByLabel("Note")).toHaveValue("Typed in the second tab");
  await second.keyboard.press("Escape");
  await customer.hears(ANA);
  expect(await stream()).toBe(before);

  const warning = first.waitForEvent("dialog");
  await first.close({ runBeforeUnload: true });
  expect((await warning).type()).toBe("beforeunload");
  await (await warning).accept();
  await pageHears(second, CUSTOMER);
  await customer.hears(ANA);

  await second.keyboard.press("Alt+E");
  await state(second, "wrap-up");
  const third = await openTab(context, "desk");
  await expect(third.getByLabel("Note")).toHaveValue("Typed in the second tab");
  await press(third, "Done");
  await state(second, "ready");
  await second.getByTestId("after-call").waitFor({ state: "detached" });

  // The headset moves on request, and dialling from the other tab picks it up.
  await third.getByTestId("phone").click();
  await press(third, "Use this tab");
  await third.getByRole("combobox", { name: "Microphone" }).waitFor();
  await phone(second, "ready");
  await second.getByTestId("phone").click();
  await press(second, "Test audio");
  await phone(third, "talking");
  await press(second, "Hang up");
  await Promise.all([phone(third, "ready"), phone(second, "ready")]);

  // It does so too when the ring is quicker than the message between the tabs.
  await second.evaluate(() => {
    const { postMessage } = BroadcastChannel.prototype;
    BroadcastChannel.prototype.postMessage = function (message) {
      BroadcastChannel.prototype.postMessage = postMessage;
      Object.assign(window, { deliver: () => postMessage.call(this, message) });
    };
  });
  await second.getByRole("button", { name: "Test audio" }).waitFor({ state: "hidden" });
  await second.getByTestId("phone").click();
  await press(second, "Test audio");
  await phone(third, "ringing");
  await second.evaluate("deliver()");
  await phone(third, "talking");
  await press(second, "Hang up");
  await phone(third, "ready");

  await signOut(second);
  await third.getByText("You are signed out.").waitFor();
});

test("without Web Locks a tab takes over too, and a sign-in in another browser ends all tabs", async () => {
  const context = await chromium.newContext({ reducedMotion: "reduce" });
  await context.addInitScript(() => Object.defineProperty(navigator, "locks", { value: undefined }));
  await context.addInitScript(waitForHolder);
  const first = await signsIn(context, SERVER, "ben");
  await goesReady(first);
  const second = await openTab(context, "person");
  await phone(second, "ready");
  const session = await first.evaluate(() => sessionStorage.getItem("tandem.session"));
  await first.close();
  await expect.poll(() => second.evaluate("!!window.tandemSpeaker?.srcObject")).toBe(true);
  await second.getByRole("status", { name: "Connected" }).waitFor();
  await state(second, "ready");
  expect(await second.evaluate(() => sessionStorage.getItem("tandem.session"))).toBe(session);

  const third = await openTab(context, "person");
  const elsewhere = await signsIn(await chromium.newContext(), SERVER, "ben");
  for (const tab of [second, third]) await tab.getByText("You signed in from another browser or device.").waitFor();
  await state(elsewhere, "ready");
});

test("an order and a customer form stay with their caller when the next call is answered", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "eva");
  await goesReady(page);
  await state(page, "ready");
  const [first, second] = [new Caller("4732", "127.0.46.43", CUSTOMER), new Caller("4733", "127.0.46.44", CUSTOMER)];
  first.calls("support", SERVER);
  await press(page, "Answer");
  await page.getByLabel("Note").fill("The meter is broken");
  // The shortcut works from another page too.
  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("heading", { name: "Customers" }).waitFor();
  await page.keyboard.press("Alt+O");
  await page.getByTestId("customer").getByRole("button", { name: "Add" }).click();
  const name = page.getByRole("dialog").getByRole("textbox", { name: "Name", exact: true });
  await name.fill("Maria Lopez");
  first.hangsUp();
  await press(page, "Done");

  // The bar is above the open form.
  second.calls("support", SERVER);
  await press(page, "Answer");
  await page.getByTestId("notes").getByText("4733").waitFor();
  await name.waitFor({ state: "hidden" });
  const order = page.getByTestId("orders").locator("textarea").first();
  await expect(page.getByLabel("Note")).toHaveValue("");
  await expect(order).toHaveCount(0);

  await press(page, "Open draft: New order for 4732");
  await expect(order).toHaveValue("The meter is broken");
  await press(page, "Open draft: Customer details of 4732");
  await expect(name).toHaveValue("Maria Lopez");
  await press(page, "Save");
  await name.waitFor({ state: "detached" });
  await expect(page.getByTestId("call").getByRole("link")).toHaveText("4733");
  second.hangsUp();
  await press(page, "Done");

  // When she calls again, her draft is open, and her name leads to her page.
  first.calls("support", SERVER);
  const link = page.getByTestId("offer").getByRole("link", { name: "Maria Lopez" });
  await expect(link).toHaveAttribute("href", /^#\/customers\/\w+$/);
  await expect(order).toHaveValue("The meter is broken");
  await page.getByTestId("offer").getByRole("button", { name: "Decline" }).waitFor();
  await page.keyboard.press("Alt+X");
  await state(page, "not-ready");
});
