// An agent works in campaigns with the browser's phone. A softphone is the trunk and the customer behind it.

import type { ChildProcess } from "node:child_process";

import type { Browser, Locator, Page } from "@playwright/test";
import type { Http } from "tandem-client";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, serious, signsIn, singleNode, takesHeadset } from "./world";

const SERVER = "127.0.46.51:8080";
const TRUNK = "127.0.46.52";
const PHONE = "+493055510001";
const SECOND_PHONE = "+493055510002";
const CUSTOMER = "00000000000000a1";
const CUSTOMER_HERTZ = 440;
const CENTRE = `
[[queue]]
id = "sales"
[[agent]]
id = "ana"
name = "Ana"
password = "ana"
queues = ["sales"]
[[number]]
number = "4000"
queue = "sales"
[[agent]]
id = "ben"
password = "ben"
queues = ["sales"]
[[agent]]
id = "sue"
password = "sue"
role = "supervisor"
[[trunk]]
name = "carrier"
address = "sip:${TRUNK}:5060"
shows = "+493055500000"
`;

/** All campaigns here call the same number, at whatever time the test runs. */
const RULES = {
  hours: Object.fromEntries(["mon", "tue", "wed", "thu", "fri", "sat", "sun"].map((day) => [day, "00:00-24:00"])),
  gap_minutes: 0,
  attempts_per_day: 0,
};

let node: ChildProcess;
let chromium: Browser;
let customer: Caller;
let ana: Page;
let sue: Page;
const tokens = new Map<string, string>();
const started: number[] = [];

async function request<T>(user: string, method: string, path: string, body?: object | string): Promise<T> {
  const answer = await fetch(`http://${SERVER}/api/v1/${path}`, {
    method,
    headers: { Authorization: `Bearer ${tokens.get(user)}`, "Content-Type": "application/json" },
    body: typeof body === "object" ? JSON.stringify(body) : body,
  });
  const text = await answer.text();
  expect(answer.ok, text).toBe(true);
  return JSON.parse(text);
}

const LIST = `phone,name,Last order\n${PHONE},Lena <b>Voss</b>,Kettle\n`;

async function starts(settings: object, list: string = LIST): Promise<number> {
  const all = { queue: "sales", rules: RULES, retries: {}, wrap_up_seconds: 300, ...settings };
  const { number } = await request<Http.CampaignDetails>("sue", "POST", "campaigns", all);
  await request("sue", "POST", `campaigns/${number}/lists/import?name=First`, list);
  for (const state of ["approved", "running"]) await request("sue", "POST", `campaigns/${number}/state`, { state });
  started.push(number);
  return number;
}

async function lastSaved(): Promise<Http.CampaignWorkItem | undefined> {
  return (await request<Http.CampaignWork>("ana", "GET", "campaigns/work")).recent[0];
}

async function noCallIsLeft(): Promise<void> {
  await expect.poll(() => request("sue", "GET", "calls")).toMatchObject({ items: [] });
}

function lead(): Locator {
  return ana.getByTestId("lead");
}

function isIn(state: string): Promise<void> {
  return ana.locator(`[data-testid=state][data-state=${state}]`).waitFor();
}

async function customerAnswers(): Promise<void> {
  await customer.rings();
  customer.answers();
  await pageHears(ana, CUSTOMER_HERTZ);
}

async function customerHangsUp(): Promise<void> {
  customer.hangsUp();
  await isIn("wrap-up");
}

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  customer = new Caller(PHONE, TRUNK, CUSTOMER_HERTZ, [SECOND_PHONE]);
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  for (const user of ["ana", "sue"])
    tokens.set(user, (await request<{ token: string }>(user, "POST", "login", { user, password: user })).token);
  await request("sue", "PUT", `customers/${CUSTOMER}`, {
    name: "Lena Voss",
    contacts: [{ channel: "phone", address: PHONE }],
  });
  ana = await signsIn(await chromium.newContext({ viewport: { width: 1366, height: 768 } }), SERVER, "ana");
  sue = await signsIn(await chromium.newContext(), SERVER, "sue");
  await takesHeadset(ana);
  await goesReady(ana);
  await isIn("ready");
});
test.afterEach(async () => {
  for (const number of started.splice(0))
    await request("sue", "POST", `campaigns/${number}/state`, { state: "finished" });
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

test("an abnormal follow-up call goes to an idle agent, who dials it and saves a result", async () => {
  await expect(ana.locator("main h2").getByText("Campaigns", { exact: true })).toHaveCount(0);
  await ana.getByRole("link", { name: "Customers" }).click();
  const campaign = await starts({
    name: "Repair survey",
    mode: "agentless",
    message: "This is Acme, about your repair.",
    script: "Does the {last_order} work again?",
    handover: { outcomes: ["busy"] },
  });
  await customer.rings();
  customer.hangsUp();

  const reminder = ana.getByRole("status").filter({ hasText: "Follow-up call: Lena <b>Voss</b>" });
  await reminder.getByText("The automatic call ended with: Busy").waitFor();
  await reminder.getByRole("link").click();
  await lead().getByText("Does the Kettle work again?").waitFor();
  await lead().getByRole("listitem").getByText("Busy").waitFor();
  await lead().getByRole("button", { name: "Call", exact: true }).click();
  await customerAnswers();

  // A result that is saved during the call leaves nothing to wrap up.
  await lead().getByLabel("Not interested").check();
  await ana.getByRole("link", { name: "Customers" }).click();
  await lead().waitFor({ state: "hidden" });
  await ana.keyboard.press("Alt+J");
  await expect(lead().getByLabel("Note", { exact: true })).toBeFocused();
  await ana.keyboard.type("It works");
  await lead().getByRole("button", { name: "Save result" }).click();
  await lead().getByText("The result is saved.").waitFor();
  customer.hangsUp();
  await isIn("ready");
  await ana.getByText("No active call").waitFor();
  const { lists } = await request<Http.CampaignDetails>("sue", "GET", `campaigns/${campaign}`);
  expect(lists[0]?.leads).toMatchObject({ done: 1 });

  await sue.goto(`http://${SERVER}/#/customers/${CUSTOMER}`);
  const attempts = sue.locator("[data-kind=campaign-attempt] .timeline-title > span");
  await expect(attempts).toHaveText(["Not interested", "Busy"]);
});

test("a progressive call brings its script and form, and its sale shows in the results", async () => {
  await request("sue", "PUT", "sales/products/toaster", { name: "Toaster", price: 1_990 });
  const campaign = await starts(
    {
      name: "Winter offer",
      script: "Hello {name}, how is your {last_order}?",
      form: [{ name: "colour", label: "Colour", choices: ["Red", "Blue"], required: true }],
      costs: { per_attempt: 0.25 },
    },
    `phone,name,Last order,Street,City\n${PHONE},Lena <b>Voss</b>,Kettle,9 Oak Rd,Reno\n`,
  );
  await lead().getByText("Hello Lena <b>Voss</b>, how is your Kettle?").waitFor();
  await ana.getByRole("button", { name: "Answer" }).click();
  await customerAnswers();
  await expect(ana.getByLabel("Call result")).toHaveCount(0);

  await sue.goto(`http://${SERVER}/#/floor`);
  const running = sue.getByTestId("running-campaigns").getByRole("row").filter({ hasText: "Winter offer" });
  await running.getByText("No lead is left to dial.").waitFor();
  await expect.poll(async () => (await running.getByRole("cell").allTextContents()).slice(0, 2)).toEqual(["0", "1"]);

  await lead().getByLabel("Sale", { exact: true }).check();
  await lead().getByLabel("Add a product").click();
  await ana.getByTitle("Toaster").click();
  await lead().getByRole("button", { name: "Save result" }).click();
  await lead().getByText("Place the order first").waitFor();
  await lead().getByRole("radio", { name: "Lena Voss" }).check();
  await expect(lead().getByLabel("Delivery address")).toHaveValue("9 Oak Rd, Reno");
  await lead().getByRole("button", { name: "Place order" }).click();
  await expect(lead().getByLabel("Amount")).toHaveValue("19.90");
  // A second order comes by API, and gets the lead's address too.
  const [first] = (await request<Http.PageOfSalesOrder>("ana", "GET", "sales/orders")).items;
  const more = { phone: PHONE, call: first?.call, lines: [{ product: "toaster", quantity: 2 }] };
  const second = await request<Http.SalesOrder>("ana", "POST", "sales/orders", more);
  expect(JSON.stringify(await request("sue", "GET", `orders/${second.number}`))).toContain(
    '"address":"9 Oak Rd, Reno"',
  );
  await expect(lead().getByLabel("Amount")).toHaveValue("59.70");
  // The page is closed while the call ends.
  await ana.goto(`http://${SERVER}/metrics`);
  customer.hangsUp();
  await noCallIsLeft();
  await ana.goBack();
  await expect(lead().getByLabel("Amount")).toHaveValue("59.70");
  await ana.getByTestId("after-call").getByRole("link", { name: "Enter result" }).waitFor();
  await expect(ana.getByRole("button", { name: "Done" })).toHaveCount(0);
  await lead().getByRole("button", { name: "Save result" }).click();
  await lead().getByText("A sale needs: Colour").waitFor();
  expect(await serious(ana)).toEqual([]);
  await lead().getByLabel("Colour").click();
  await ana.getByTitle("Blue").click();
  await lead().getByRole("button", { name: "Save result" }).click();
  await isIn("ready");

  await sue.keyboard.press("Control+k");
  await sue.getByRole("combobox", { name: "Search everything" }).fill("winter");
  await sue.getByRole("option", { name: "Winter offer" }).click();
  await sue.waitForURL(`**/#/campaigns/${campaign}`);
  await sue.goto(`http://${SERVER}/#/campaigns/${campaign}/results?by=agent`);
  const total = (name: string): Promise<string | null> =>
    sue.locator(".totals button").filter({ hasText: name }).locator("b").textContent();
  await expect.poll(() => Promise.all(["Sales", "Revenue", "Cost"].map(total))).toEqual(["1", "59.70", "0.25"]);
  await request("sue", "POST", `sales/orders/${second.number}`, { action: "cancel", reason: "One is enough" });
  await expect.poll(() => total("Revenue")).toBe("19.90");
  await sue.getByRole("rowheader", { name: "Ana" }).waitFor();
  await sue.getByTestId("campaign-answers").getByRole("row", { name: "Blue 1 100 %" }).waitFor();
  const [file] = await Promise.all([
    sue.waitForEvent("download"),
    sue.getByRole("button", { name: "Export", exact: true }).click(),
  ]);
  expect(file.suggestedFilename()).toBe("Results.xlsx");
  await sue.goto(`http://${SERVER}/#/campaigns/${campaign}/compliance`);
  await sue.getByText("Every day is within its limit.").waitFor();
});

for (const { keys, ...settings } of [
  { mode: "manual", auto_answer: undefined, keys: ["2", "Enter"] },
  { mode: "preview", auto_answer: undefined, keys: ["2", "Enter"] },
  { mode: "progressive", auto_answer: false, keys: ["2", "Enter"] },
  { mode: "power", auto_answer: true, keys: ["2"] },
  { mode: "predictive", auto_answer: true, keys: ["2"] },
]) {
  test(`in ${settings.mode} mode, pressing ${keys.join(" and ")} after a call starts the next`, async () => {
    test.skip(!process.env["TANDEM_LONG"] && ["manual", "power"].includes(settings.mode), "like the next mode");
    const campaign = await starts({ name: settings.mode, ...settings });
    const isDialled = settings.auto_answer === undefined;
    const button = ana.getByRole("button", { name: isDialled ? "Call" : "Answer", exact: true, disabled: false });
    async function connects(name: string): Promise<void> {
      if (settings.auto_answer) return;
      await Promise.all([lead().getByText(name).waitFor(), button.waitFor()]);
      await ana.keyboard.press("Enter");
    }
    if (isDialled) {
      await ana.reload();
      await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
      await ana.getByRole("button", { name: "Next lead" }).waitFor();
      await ana.keyboard.press("Enter");
    }
    await connects("Lena");
    await customerAnswers();
    await request(
      "sue",
      "POST",
      `campaigns/${campaign}/lists/import?name=Second`,
      `phone,name\n${SECOND_PHONE},Omar\n`,
    );
    await customerHangsUp();
    await lead().getByRole("button", { name: "Save result", disabled: false }).waitFor();

    const inputs = await ana.evaluateHandle(() => {
      const seen: string[] = [];
      window.addEventListener("keydown", ({ key }) => seen.push(key), true);
      window.addEventListener("pointerdown", () => seen.push("click"), true);
      return seen;
    });
    await ana.keyboard.press("2");
    await connects("Omar");
    await customer.rings();
    expect(await inputs.jsonValue()).toEqual(keys);
    expect(await lastSaved()).toMatchObject({ lead: { campaign }, saved: { result: "not-interested" } });
    customer.hangsUp();
    await noCallIsLeft();
    if (isDialled) await ana.getByText("No active call").waitFor();
    await isIn("ready");
  });
}

test("the digits after a sale's key are its amount, and Enter saves it", async () => {
  await starts({ name: "By keyboard", auto_answer: true });
  await customerAnswers();
  await customerHangsUp();
  await lead().getByRole("button", { name: "Save result", disabled: false }).waitFor();
  await ana.keyboard.type("1");
  await ana.keyboard.type("25.50\n");
  await isIn("ready");
  expect((await lastSaved())?.saved).toMatchObject({ result: "sale", amount: 2_550 });
});

test("script and results fit the screen with 24 columns, and a lead who got a message is known on calling back", async () => {
  const columns = Array.from({ length: 21 }, (_, index) => `Detail ${index + 1}`).join();
  const script = `Hello {name}. See https://crm.example/find?q={site}, not {site}\n${"We have an offer.\n".repeat(30)}`;
  await starts(
    {
      name: "Wide list",
      auto_answer: true,
      script,
      mailbox_text: "Please call Acme.",
      form: [
        { name: "colour", label: "Colour" },
        { name: "size", label: "Size" },
      ],
    },
    `phone,name,site,${columns}\n${PHONE},Lena Voss,https://lena.example/?a&b,${columns}\n`,
  );
  // The desk reads its work while the customer's phone still rings, and must read it again after the answer.
  await isIn("talking");
  await lead().getByText("Hello Lena Voss.").waitFor();
  await customerAnswers();
  await lead().getByRole("button", { name: "Leave message" }).waitFor({ timeout: 15_000 });
  await expect(lead().getByRole("link")).toHaveAttribute(
    "href",
    "https://crm.example/find?q=https%3A%2F%2Flena.example%2F%3Fa%26b",
  );
  for (const part of [lead(), ana.getByTestId("lead-facts")]) await expect(part).toBeInViewport({ ratio: 1 });

  // Keys choose nothing in a field or at the keypad, and save nothing during the call.
  await ana.keyboard.press("3");
  await lead().getByLabel("Size").press("1");
  await ana.getByRole("button", { name: "Keypad" }).click();
  await ana.getByRole("dialog", { name: "Keypad" }).press("2");
  await ana.keyboard.press("Escape");
  await expect(lead().getByLabel("Try again")).toBeChecked();
  await ana.keyboard.press("Alt+V");
  await ana.getByText("No active call").waitFor();
  customer.hangsUp();
  await noCallIsLeft();

  customer.calls("4000", SERVER);
  await ana.getByRole("button", { name: "Answer" }).click();
  await lead().getByText("Returned call").waitFor();
  await lead().getByText("Hello Lena Voss.").waitFor();
  await isIn("talking");
  await expect(ana.getByLabel("Call result")).toHaveCount(0);
  await lead().getByRole("button", { name: "Other matter" }).click();
  await ana.getByLabel("Call result").waitFor();
  await expect(lead().getByRole("radio")).toHaveCount(0);
  await lead().getByRole("button", { name: "Script and result" }).click();
  await lead().getByLabel("Callback", { exact: true }).check();
  await lead().getByRole("button", { name: "In 5 minutes" }).click();
  await lead().getByText("For the customer:").waitFor();
  await lead().getByLabel("Number to call").fill("12");
  await lead().getByRole("alert").getByText(/\w/).waitFor();
  await lead().getByLabel("Number to call").fill(SECOND_PHONE);
  await ana.keyboard.press("Control+Enter");
  await lead().getByText("The result is saved.").waitFor();
  const booked = (await lastSaved())?.saved;
  expect(booked?.callback_phone).toBe(SECOND_PHONE);
  expect(Math.abs((booked?.callback_ms ?? 0) - Date.now() - 300_000)).toBeLessThan(60_000);
  await expect(lead().getByTestId("promised")).toHaveText(/Callback booked.*\d:\d\d/);
  await ana.getByRole("button", { name: "Opt out" }).waitFor();
  customer.hangsUp();
  await ana.getByText("No active call").waitFor();
  await isIn("ready");

  await ana.getByTestId("recent-results").getByRole("button").first().click();
  await expect(lead().getByLabel("Number to call")).toHaveValue(SECOND_PHONE);
  await ana.keyboard.press("2");
  await ana.keyboard.press("Enter");
  await lead().waitFor({ state: "hidden" });
  expect((await lastSaved())?.saved?.result).toBe("not-interested");
});

test("a returned call stays in front of a reserved lead, and its order saves the sale", async () => {
  await starts({ name: "Reserved", mode: "preview" }, `phone,name\n${SECOND_PHONE},Omar\n`);
  await ana.reload();
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
  await ana.getByRole("button", { name: "Next lead" }).click();
  await lead().getByText("Omar").waitFor();
  customer.calls("4000", SERVER);
  await ana.getByRole("button", { name: "Answer" }).click();
  await isIn("talking");
  await lead().getByLabel("Sale", { exact: true }).check();
  customer.hangsUp();
  await noCallIsLeft();
  await lead().getByLabel("Add a product").click();
  await ana.getByTitle("Toaster").click();
  await lead().getByRole("button", { name: "Place order" }).click();
  await ana.getByRole("button", { name: "Place without an address" }).click();
  await expect.poll(lastSaved).toMatchObject({ is_returned: true, saved: { result: "sale", amount: 1_990 } });
  await lead().getByText("Omar").waitFor();
  await isIn("ready");
});

test("an opener and a closer each save a result, and the closer reads the opener's note", async () => {
  const ben = await signsIn(await chromium.newContext({ timezoneId: "Europe/Berlin" }), SERVER, "ben", "zh");
  await takesHeadset(ben);
  const results = [
    { code: "passed", label: "Passed on", kind: "passed-on", key: "p" },
    { code: "sale", label: "Sale", kind: "sale" },
    { code: "later", label: "Callback", kind: "callback" },
  ];
  const later = new Date(Date.now() + 2 * 86_400_000);
  const closed = later.toLocaleString("en", { weekday: "short", timeZone: "Europe/Berlin" }).toLowerCase();
  const hours = { ...RULES.hours, [closed]: "00:00-00:01" };
  await starts({ name: "Two steps", auto_answer: true, results, rules: { ...RULES, hours } });
  await customerAnswers();
  await goesReady(ben);
  await lead().getByLabel("Note", { exact: true }).fill("Wants two");
  await ana.keyboard.press("Alt+T");
  await ana.getByLabel("Name or number").fill("ben");
  await ana.getByRole("dialog").getByRole("button", { name: "Transfer", exact: true }).click();
  await ben.getByRole("button", { name: /接\s?听/ }).click();
  await ben.locator("[data-testid=state][data-state=talking]").waitFor();
  await isIn("wrap-up");
  await ana.keyboard.press("p");
  await isIn("ready");
  // Sooner than the desk's ordinary refresh.
  await ben.getByTestId("lead").getByText("Wants two").waitFor({ timeout: 15_000 });

  await ben.getByLabel("Callback", { exact: true }).check();
  await ben.getByLabel("回呼时间").fill(`${later.toLocaleDateString("sv", { timeZone: "Europe/Berlin" })}T13:00`);
  await ben.getByRole("alert").getByRole("button", { name: "改到" }).waitFor();
  await ben.getByRole("alert").getByRole("button", { name: "改到" }).click();
  await ben.keyboard.press("2");
  await ben.keyboard.press("Enter");
  await ben.getByText("已保存：Sale").waitFor();
  customer.hangsUp();
  await ben.locator("[data-testid=state][data-state=ready]").waitFor();
  await ben.keyboard.press("Alt+R");
  await ben.locator("[data-testid=state][data-state=not-ready]").waitFor();
  await ben.close();
});

test("a chosen lead keeps its input during another call, and its callback brings a reminder and a result from the manager", async () => {
  await starts({ name: "Renewals", mode: "manual", wrap_up_seconds: 0 });
  await ana.reload();
  await ana.locator("[data-testid=phone][data-state=ready]").waitFor();
  await ana.getByRole("button", { name: "Choose a lead: Renewals" }).click();
  await ana.getByRole("button", { name: "Open: Lena" }).click();
  await lead().getByRole("button", { name: "Call", exact: true }).click();
  await customerAnswers();
  await lead().getByLabel("Note", { exact: true }).fill("After lunch");
  customer.hangsUp();
  await isIn("ready");

  await starts({ name: "Spring offer" });
  await lead().getByText("Spring offer").waitFor();
  await ana.getByTestId("unfinished").getByText("Renewals").waitFor();
  await ana.getByRole("button", { name: "Answer" }).click();
  await customerAnswers();
  await expect(lead().getByLabel("Note", { exact: true })).toHaveValue("");
  await customerHangsUp();
  // A ready agent's callback would be dialled without a reminder.
  await ana.getByTestId("state").click();
  await ana.getByRole("menuitem", { name: "Break" }).click();
  // The form books whole minutes, which a test cannot wait for.
  const { current } = await request<Http.CampaignWork>("ana", "GET", "campaigns/work");
  // On a slow machine, the time can pass before the result is saved.
  await expect(async () => {
    const soon = { result: "callback", callback_ms: Date.now() + 2_000, personal: true };
    await request("ana", "POST", `campaigns/calls/${current?.call}/result`, soon);
  }).toPass();

  await lead().getByText("Renewals").waitFor();
  await expect(lead().getByLabel("Note", { exact: true })).toHaveValue("After lunch");
  await lead().getByLabel("Callback", { exact: true }).check();
  const day = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
  await lead().getByLabel("Call back at").fill(`${day}T13:00`);
  await lead().getByLabel("For me").check();
  await lead().getByRole("button", { name: "Save result" }).click();
  await ana.getByTestId("callbacks").getByRole("listitem").filter({ hasText: "Renewals" }).getByText("13:00").waitFor();

  const later = ana.getByTestId("callbacks").getByRole("listitem").filter({ hasText: "Renewals" });
  await later.getByRole("button").click();
  await lead().getByText("After lunch").waitFor();
  await lead().getByRole("button", { name: "Later" }).click();

  await ana.getByText("Callback due: Lena").waitFor();
  const due = ana.getByTestId("callbacks").getByRole("listitem").filter({ hasText: "Spring offer" });
  await due.getByRole("button").click();
  await lead().getByRole("button", { name: "Call", exact: true }).waitFor();
  await lead().getByRole("listitem").getByText("Callback").waitFor();

  await lead().getByRole("button", { name: "Call", exact: true }).click();
  await customerAnswers();
  await customerHangsUp();
  await sue.goto(`http://${SERVER}/#/campaigns/${current?.lead.campaign}/leads/${current?.lead.number}`);
  await sue.getByRole("button", { name: "Add result" }).click();
  await sue.getByRole("dialog").getByLabel("Result", { exact: true }).click();
  await sue.getByTitle("Sale", { exact: true }).click();
  await sue.getByRole("dialog").getByLabel("Amount").fill("12.50");
  await sue.getByRole("button", { name: "Save result" }).click();
  await expect(sue.getByTestId("lead-calls")).toContainText(/Sale.*12\.50.*Ana · added by sue/s);
  await expect(sue.getByRole("button", { name: "Add result" })).toHaveCount(0);
  await ana.getByText("No active call").waitFor();
});

test("a lead is found by its number, and an agent cannot dial it once it is on the do-not-call list", async () => {
  await ana.getByTestId("recent-results").getByRole("button").first().click();
  await lead().getByRole("button", { name: "Opt out" }).click();
  await ana.getByRole("dialog").getByRole("button", { name: "Opt out" }).click();
  await lead().getByText("Opt-out recorded").waitFor();
  await ana.keyboard.press("Alt+P");
  await ana.getByLabel("Name or number").fill(PHONE);
  await ana.locator(".desk-option").first().waitFor();
  await ana.keyboard.press("Enter");
  const refusal = ana.getByText("is on the do-not-call list for all calls").last();
  await refusal.waitFor();
  await refusal.waitFor({ state: "hidden" });
  await ana
    .getByRole("button", { name: /^Call / })
    .filter({ hasText: PHONE })
    .first()
    .click();
  await refusal.waitFor();
  expect((await request<{ items: unknown[] }>("sue", "GET", "calls")).items).toEqual([]);

  await sue.keyboard.press("Control+k");
  await sue.getByRole("combobox", { name: "Search everything" }).fill("030 55510001");
  await sue.getByRole("option").filter({ hasText: "Renewals" }).click();
  await sue.getByTestId("leads").getByRole("rowheader", { name: "Lena" }).waitFor();
});
