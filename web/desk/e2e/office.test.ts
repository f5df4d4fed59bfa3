// An administrator's day: a flow and a number for it, then a whole call centre set up by clicking what is on the
// screen. A moment later callers of every node hear it.

import type { Browser, Locator, Page } from "@playwright/test";

import { Cluster } from "../../client/dist/test/cluster.js";
import { wav } from "../src/admin/wav";
import { expect, LONG, test } from "./harness";
import { browser, Caller, cleanUp, serious, signsIn } from "./world";

const cluster = new Cluster(LONG ? 3 : 1);
const [ONE, TWO] = cluster.servers;

const CUSTOMER = 1_000;

/** More than that nobody should need who has read nothing. */
const CLICKS_MAX = 25;

let admins: Browser;

test.beforeAll(async () => {
  // Nothing listens at this address: the tests of the nodes have the real databases.
  await cluster.start(undefined, '\n[[database]]\nid = "crm"\naddress = "mysql://ivr@127.0.0.11:1/crm"\n');
  admins = await browser(600);
});
test.afterEach(() => Promise.all(admins.contexts().map((context) => context.close())));
test.afterAll(async () => {
  await admins?.close();
  cluster.end();
  cleanUp();
});

async function isChanged(page: Page, count: number): Promise<void> {
  await page.locator(`[data-testid=draft][data-changed="${count}"]`).waitFor();
}

/** Chooses in one of the lists that open. */
async function chooses(page: Page, list: string, choice: string, click = (at: Locator) => at.click()): Promise<void> {
  await click(page.getByRole("combobox", { name: list, exact: true }));
  await click(page.locator(".ant-select-dropdown:visible").getByTitle(choice, { exact: true }));
}

/** Writes where the page expects it. */
async function writes(page: Page, text: string): Promise<void> {
  await page.locator("main input:focus").waitFor();
  await page.keyboard.type(text);
}

test("a flow is drawn, tried, published and called", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1600, height: 1000 } }), ONE, "admin");
  await page.getByRole("link", { name: "Flows" }).click();
  await page.getByRole("textbox", { name: "New flow" }).fill("Mirror");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await isChanged(page, 1);

  // The first prompt of a new step is written at once, and is there when another step was looked at, and after a reload.
  const graph = page.getByTestId("graph");
  const step = page.getByTestId("step");
  const prompt = step.getByRole("textbox", { name: "Prompts 1", exact: true });
  await chooses(page, "Add step", "Play audio");
  // A step has no errors before anything is typed in it.
  await prompt.waitFor();
  await page.getByText("Fill in the new step to simulate a call.").waitFor();
  expect(await page.locator("main").getByRole("alert").allTextContents()).toEqual([]);
  await prompt.fill("You will hear yourself.");
  await graph.getByText("hello").click();
  await graph.getByText("You will hear yourself.").click();
  await expect(prompt).toHaveValue("You will hear yourself.");
  await prompt.fill("You will hear yourself now.");
  // A recording is brought to where it is heard, and is not replaced unasked.
  await step.getByRole("button", { name: "Add: Prompts" }).click();
  await chooses(page, "Prompts 2: type", "Play a recording");
  const brings = () => step.locator("input[type=file]").setInputFiles({ name: "Ding.wav", mimeType: "audio/wav", buffer: Buffer.from(wav(new Float32Array(800))) });
  await brings();
  await step.getByTitle("Ding.wav").waitFor();
  await brings();
  await page.getByText("A prompt named Ding.wav already exists. Replace it?").last().waitFor();
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.reload();
  await graph.getByText("You will hear yourself now.").click();

  // What comes next is led to by the step that is open.
  await chooses(page, "Add step", "Transfer");
  await step.getByRole("textbox", { name: "Number" }).fill("echo");
  await graph.getByText("hello").click();
  await chooses(page, "Next", "play");
  await page.getByText("Nothing leads to step end").first().waitFor();
  await graph.getByText("Hang up").click();
  await step.getByRole("button", { name: "Remove" }).click();
  // Undo brings back the step, then the old link, in the open form too. Redo repeats both.
  const [end, redo] = [graph.getByText("Hang up"), graph.getByRole("button", { name: "Redo" })];
  await end.waitFor({ state: "detached" });
  await graph.getByRole("button", { name: "Undo" }).click();
  await end.waitFor();
  await graph.getByText("hello").click();
  await step.getByTitle("play", { exact: true }).waitFor();
  await page.keyboard.press("Control+z");
  await step.getByTitle("end", { exact: true }).waitFor();
  await page.keyboard.press("Control+Shift+z");
  await step.getByTitle("play", { exact: true }).waitFor();
  await redo.click();
  await end.waitFor({ state: "detached" });
  await expect(redo).toBeDisabled();
  const trial = page.getByTestId("trial");
  await trial.getByRole("button", { name: "Continue" }).click();
  await trial.getByText("Transfer: echo").waitFor();
  expect(await serious(page)).toEqual([]);

  await page.getByRole("link", { name: "Configuration" }).click();
  await page.getByRole("link", { name: "Add number" }).click();
  await writes(page, "2000");
  await chooses(page, "Route to", "Mirror");
  // Whoever goes elsewhere without a word loses nothing.
  await page.getByRole("link", { name: "Queues" }).click();
  await isChanged(page, 2);

  await page.getByRole("button", { name: "Publish" }).click();
  await page.getByRole("textbox", { name: "Describe this change" }).fill("Callers try their line");
  await page.getByRole("dialog").getByText("+ number = \"2000\"").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Publish" }).click();
  await page.getByText(/Version \d+ is live/).waitFor();

  const customer = new Caller("4713", "127.0.46.3", CUSTOMER);
  customer.calls("2000", TWO);
  await customer.hears(CUSTOMER);
  customer.end();

  await page.getByRole("link", { name: "Version history" }).click();
  await page.getByRole("cell", { name: "Callers try their line" }).waitFor();
});

test("a menu is given phrases, and is tried by typing and with the microphone", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1600, height: 1400 } }), ONE, "admin");
  await page.goto(`http://${ONE}/#/flows/demo?step=main_menu`);
  const [step, trial] = [page.getByTestId("step"), page.getByTestId("trial")];
  await step.getByText("Speech input").click();
  await step.getByRole("button", { name: "Add: Phrases" }).click();
  await step.getByRole("textbox", { name: "Phrases 1", exact: true }).fill("1");
  await step.getByRole("textbox", { name: "Phrases 1", exact: true }).last().fill("sales, buy something,");
  await step.getByRole("combobox", { name: "Ask to confirm" }).fill("1,");
  await page.getByTestId("graph").getByText("“sales” · 1").waitFor();
  await page.getByRole("switch", { name: "Say that a machine is speaking" }).click();

  await trial.getByRole("button", { name: "Continue" }).click();
  const says = trial.getByRole("searchbox", { name: "What the caller says" });
  await says.fill("I want to buy something");
  await says.press("Enter");
  await trial.getByText("Is that right?").waitFor();
  // The recording reaches the node, which has no speech process.
  await trial.getByRole("button", { name: "Use microphone" }).click();
  await trial.getByRole("button", { name: "Stop and send" }).click({ delay: 500 });
  await trial.getByText("recognition is not running").waitFor();
  expect(await serious(page)).toEqual([]);
  await says.fill("yes");
  await says.press("Enter");
  await trial.getByText("Send to queue: sales").waitFor();

  await page.getByRole("button", { name: "Publish" }).click();
  for (const line of [/\+ announce = false/, /\+ .*1"? = \["sales", "buy something"\]/, /\+ confirm = \["1"\]/]) await page.getByRole("dialog").getByText(line).waitFor();
  await page.context().close();
});

test("a database step is filled in and tried", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1600, height: 1000 } }), ONE, "admin");
  await page.getByRole("link", { name: "Flows" }).click();
  await page.getByRole("textbox", { name: "New flow" }).fill("Balance");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await isChanged(page, 1);
  // It is the last kind, which the list draws only when it is scrolled there.
  await page.getByRole("combobox", { name: "Add step" }).click();
  await page.getByTitle("Play audio").waitFor();
  await page.keyboard.press("ArrowUp");
  await page.getByTitle("Database query").click();
  await chooses(page, "Database", "crm");
  const query = page.getByRole("textbox", { name: "SQL query" });
  await query.fill("SELECT name FROM accounts WHERE phone = '{caller_number}'");
  await page.getByText("is in the text of the query").first().waitFor();
  await query.fill("SELECT name FROM accounts WHERE phone = ?");
  await page.getByRole("textbox", { name: "Parameters" }).fill("{caller_number}");
  for (const way of ["Next", "If there is no row"]) {
    await page.locator(".ant-select-dropdown:visible").waitFor({ state: "detached" });
    await chooses(page, way, "end");
  }
  await page.getByTestId("graph").getByText("hello", { exact: true }).click();
  await query.waitFor({ state: "detached" });
  await chooses(page, "Next", "database");
  const trial = page.getByTestId("trial");
  await trial.getByText("4711").waitFor();
  await trial.getByRole("button", { name: "Run the query" }).click();
  await trial.getByText("Connection refused").waitFor();
  expect(await serious(page)).toEqual([]);
  await trial.getByRole("button", { name: "Simulate no row" }).click();
  await trial.getByText("Hang up").waitFor();
  await page.context().close();
});

test("an open draft keeps the people that a program adds and removes meanwhile", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1440, height: 900 } }), ONE, "admin");
  const { token } = await (await page.request.post(`http://${TWO}/api/v1/login`, { data: { user: "admin", password: "admin" } })).json();
  const asks = async (method: string, id: string) =>
    (await fetch(`http://${TWO}/api/v1/configuration/people/${id}`, { method, headers: { Authorization: `Bearer ${token}` }, body: method === "PUT" ? "{}" : null })).status;
  await asks("PUT", "leaver");
  await page.getByRole("link", { name: "Configuration", exact: true }).click();
  await page.getByRole("link", { name: "Add person", exact: true }).click();
  await writes(page, "Drafted");
  await page.getByRole("button", { name: "Done", exact: true }).click();
  await isChanged(page, 1);
  expect([await asks("PUT", "joiner"), await asks("DELETE", "leaver")]).toEqual([200, 200]);
  await page.getByRole("button", { name: "Publish" }).click();
  const publish = page.getByRole("dialog").getByRole("button", { name: "Publish" });
  await publish.click();
  await isChanged(page, 0);
  expect(await Promise.all(["drafted", "joiner", "leaver"].map((id) => asks("GET", id)))).toEqual([200, 200, 404]);
  await page.context().close();
});

test("customers come from a list that somebody typed, and are found", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1440, height: 900 } }), ONE, "admin");
  await page.goto(`http://${ONE}/#/customers`);
  await page.getByRole("button", { name: "Import" }).first().click();
  const list = "Customers 2026,,\nCustomer name,Mobile,Town\nWanda Wolf,+49 (0)30 5551601,Bonn\nBen Bad,no idea,\n";
  await page.locator("input[type=file]").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(list) });
  await page.getByText("line 4, column 2").waitFor();
  expect(await serious(page)).toEqual([]);
  await page.getByRole("button", { name: "Import now (1)" }).click();
  await page.getByRole("link", { name: "Wanda Wolf" }).waitFor();
  const search = page.getByRole("searchbox", { name: "Search" });
  await search.fill("wolfgang");
  await search.press("Enter");
  await page.getByText("No customer found").waitFor();
  await search.fill("1601");
  await search.press("Enter");
  await page.getByRole("link", { name: "Wanda Wolf" }).waitFor();
  expect(await serious(page)).toEqual([]);
  await page.getByRole("button", { name: /^Call .*5551601$/ }).waitFor();
  // The history names its customer, also one who is not in the list.
  const history = await page.getByRole("link", { name: "Wanda Wolf" }).getAttribute("href");
  await search.fill("wolfgang");
  await search.press("Enter");
  await page.getByText("No customer found").waitFor();
  await page.goto(`http://${ONE}/${history}`);
  await page.getByRole("heading", { name: "Wanda Wolf" }).waitFor();
});

test("queue, agent, number, hours and trunk are set up by clicking what is on the screen", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1440, height: 900 } }), ONE, "admin");
  let clicks = 0;
  const click = async (at: Locator) => {
    clicks += 1;
    await at.click();
  };
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  const link = (name: string) => page.getByRole("link", { name, exact: true });
  await click(link("Configuration"));

  await click(link("Add queue"));
  await writes(page, "Returns");
  await click(button("Done"));

  await click(link("Add person"));
  await writes(page, "Zoë Müller");
  await click(button("Returns"));
  await page.keyboard.press("Tab");
  await expect(button("Returns")).toHaveAttribute("aria-pressed", "true");
  const password = await page.getByRole("textbox", { name: "Initial password" }).inputValue();
  await click(button("Done"));

  await click(link("Add number"));
  await writes(page, "3000");
  await chooses(page, "Route to", "Returns", click);
  await click(button("Done"));

  // Nine to five is there already; Friday ends at noon, Christmas is free.
  await click(link("Add business hours"));
  const friday = (await page.locator("[data-day='4']").boundingBox())!;
  const at = (hour: number) => [friday.x + (friday.width * (hour + 0.1)) / 24, friday.y + friday.height / 2] as const;
  clicks += 1;
  await page.mouse.move(...at(12));
  await page.mouse.down();
  await page.mouse.move(...at(16.5), { steps: 4 });
  await page.mouse.up();
  await expect(page.getByRole("combobox", { name: "Fri to" })).toHaveValue("720");
  await click(page.getByRole("button", { name: /^25 December/ }));
  await click(button("Returns"));
  await click(button("Done"));

  await click(link("Add trunk"));
  await page.getByTitle("Other provider (username and password)").waitFor();
  await expect(page.getByRole("spinbutton", { name: "Registration interval" })).toHaveValue("600");
  for (const [field, text] of [["Domain or address", "127.0.46.9"], ["Username", "4930123456"], ["Password", "their secret"]] as const) {
    await click(page.getByRole("textbox", { name: field, exact: true }));
    await writes(page, text);
  }
  await click(button("Done"));

  await click(button("Publish"));
  await click(page.getByRole("dialog").getByRole("button", { name: "Publish" }));
  await page.getByText(/Version \d+ is live/).waitFor();
  console.log(`set up with ${clicks} clicks`);
  expect(clicks).toBeLessThanOrEqual(CLICKS_MAX);

  // What is wrong is said in the language of the page.
  await page.getByTestId("person").click();
  await page.getByText("中文", { exact: true }).click();
  await page.keyboard.press("Escape");
  await page.getByRole("link", { name: "添加号码" }).click();
  await writes(page, "3001");
  // An empty field is no error until Done. The form has the entry's address by now, so a reload keeps it.
  await page.getByText("填写完整后即可发布").waitFor();
  expect(await page.locator("main").getByRole("alert").allTextContents()).toEqual([]);
  await expect(page).toHaveURL(/#\/configuration\/number\/\d+$/);
  await page.getByRole("button", { name: /^完 ?成$/ }).click();
  await page.getByRole("alert").getByText("请选择由谁接听").first().waitFor();

  // Who was added signs in at another node with the password that was handed over.
  const zoe = await (await admins.newContext()).newPage();
  await zoe.goto(`http://${TWO}/`);
  await zoe.locator("#user").fill("zoe-muller");
  await zoe.locator("#password").fill(password);
  await zoe.locator("button[type=submit]").click();
  await zoe.getByTestId("connection").waitFor();
});
