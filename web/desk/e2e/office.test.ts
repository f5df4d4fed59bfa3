// An administrator's day: flows, numbers and hours are edited, tried and saved. Callers of every node hear them at once.

import type { Browser, Locator, Page } from "@playwright/test";

import { Cluster } from "../../client/dist/test/cluster.js";
import { wav } from "../src/admin/wav";
import { opensAdmin, saves } from "./admin";
import { expect, LONG, test } from "./harness";
import { browser, Caller, cleanUp, serious, signsIn } from "./world";

const cluster = new Cluster(LONG ? 3 : 1);
const [ONE, TWO] = cluster.servers;

const CUSTOMER = 1_000;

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

/** As a colleague would. */
async function asksAsAdmin(page: Page, method: string, path: string, data?: object) {
  const { token } = await (await fetch(`http://${TWO}/api/v1/login`, { method: "POST", body: '{"user":"admin","password":"admin"}', headers: { "Content-Type": "application/json" } })).json();
  const answer = await page.request.fetch(`http://${TWO}/api/v1/configuration/${path}`, { method, data, headers: { Authorization: `Bearer ${token}` } });
  expect(answer.status()).toBe(200);
  return answer.json();
}

test("a flow is drawn, tried, saved and called", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1600, height: 1000 } }), ONE, "admin");
  await opensAdmin(page, "flow");
  await page.getByRole("textbox", { name: "New flow" }).fill("Mirror");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await page.getByText("Unsaved changes").waitFor();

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
  await step.getByRole("combobox", { name: "Destination" }).fill("External");
  await page.getByTitle("External number").click();
  await step.getByRole("textbox", { name: "External number" }).fill("echo");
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

  await saves(page);
  await opensAdmin(page, "number");
  await page.getByRole("link", { name: "Add number" }).click();
  await writes(page, "2000");
  await chooses(page, "Route to", "Mirror");
  await saves(page);

  const customer = new Caller("4713", "127.0.46.3", CUSTOMER);
  customer.calls("2000", TWO);
  await customer.hears(CUSTOMER);
  customer.end();

  await opensAdmin(page, "history");
  await page.getByRole("cell", { name: "Numbers: 2000" }).waitFor();

  // A colleague's change of another step is merged into the open draft.
  await opensAdmin(page, "flow/mirror?step=play");
  await prompt.fill("Mine.");
  const stored = await asksAsAdmin(page, "GET", "objects/flow/mirror");
  await asksAsAdmin(page, "PUT", "objects/flow/mirror", { value: { text: stored.value.text.replace('"echo"', '"1000"') } });
  await graph.getByText("1000").waitFor();
  await saves(page);
  const { steps } = (await asksAsAdmin(page, "GET", "objects/flow/mirror")).flow;
  expect([steps.play.prompts[0], steps.transfer.number]).toEqual(["Mine.", "1000"]);

  await page.locator("main .head").getByRole("button", { name: "Remove" }).click();
  await expect(page.getByRole("dialog")).toContainText(/Numbers › 2000.*still uses “Mirror”/);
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

  const sent = page.waitForRequest("**/configuration/changes");
  await saves(page);
  for (const line of [/announce = false/, /1"? = \["sales", "buy something"\]/, /confirm = \["1"\]/]) expect((await sent).postDataJSON().changes[0].value.text).toMatch(line);
  await page.context().close();
});

test("a database step is filled in and tried", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1600, height: 1000 } }), ONE, "admin");
  await opensAdmin(page, "flow");
  await page.getByRole("textbox", { name: "New flow" }).fill("Balance");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await page.getByText("Unsaved changes").waitFor();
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

test("an open form keeps the people that a program adds and removes meanwhile", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1440, height: 900 } }), ONE, "admin");
  const { token } = await (await page.request.post(`http://${TWO}/api/v1/login`, { data: { user: "admin", password: "admin" } })).json();
  const asks = async (method: string, id: string) =>
    (await fetch(`http://${TWO}/api/v1/configuration/people/${id}`, { method, headers: { Authorization: `Bearer ${token}` }, body: method === "PUT" ? "{}" : null })).status;
  await asks("PUT", "leaver");
  await opensAdmin(page, "agent");
  await page.getByRole("link", { name: "Add person", exact: true }).click();
  await writes(page, "Drafted");
  expect([await asks("PUT", "joiner"), await asks("DELETE", "leaver")]).toEqual([200, 200]);
  await saves(page);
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
  await page.getByRole("dialog").waitFor({ state: "detached" });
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

test("unsaved work outlives its tab, a setting is found and undone, and a removal names who waits", async () => {
  const context = await admins.newContext({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  const closed = await signsIn(context, ONE, "admin");
  await opensAdmin(closed, "queue/new");
  await writes(closed, "Returns");
  await closed.close();
  const page = await context.newPage();
  const button = (name: string) => page.getByRole("button", { name, exact: true }).last();
  await page.goto(`http://${ONE}/#/admin`);
  await page.getByRole("alert").getByRole("link", { name: "Queues" }).click();
  await saves(page);

  await page.keyboard.press("Control+k");
  await page.getByRole("dialog").getByRole("combobox").fill("ACW");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Returns" }).click();
  await writes(page, "45");
  await saves(page);
  await expect(page.getByTestId("history")).toContainText("Wrap-up time: — → 45");
  await button("Undo").click();
  await expect(page.getByRole("spinbutton", { name: "Wrap-up time" })).toHaveValue("");

  // A queue's agents are a part of its history, of Undo, and of its return from the archive.
  await opensAdmin(page, "queue/new");
  await writes(page, "售后");
  const agents = page.getByRole("group", { name: "Agents", exact: true }).getByRole("button");
  await agents.first().click();
  await saves(page);
  await page.getByRole("link", { name: "售后" }).click();
  await agents.nth(1).click();
  await saves(page);
  await expect(page.getByTestId("history")).toContainText(`Agents: added ${await agents.nth(1).textContent()}`);
  await button("Undo").click();
  await expect(agents.nth(1)).toHaveAttribute("aria-pressed", "false");
  await button("Remove").click();
  await page.getByRole("dialog").getByRole("button", { name: "Remove" }).click();
  await page.getByRole("link", { name: "Add queue" }).waitFor();
  await opensAdmin(page, "archive");
  await page.getByRole("row", { name: "售后" }).getByRole("button", { name: "Restore" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Restore" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await opensAdmin(page, "queue");
  await page.getByRole("link", { name: "售后" }).click();
  await expect(agents.first()).toHaveAttribute("aria-pressed", "true");

  // Keeping recordings for ever has to be chosen.
  await opensAdmin(page, "retention/new");
  await button("Save").click();
  await page.getByText("This field is required.").waitFor();
  await page.getByRole("checkbox", { name: "Keep for ever" }).check();
  await saves(page);
  await page.getByRole("cell", { name: "Keep for ever" }).waitFor();

  // An empty field is no error until Save.
  await opensAdmin(page, "number/new");
  await writes(page, "3000");
  await expect(page.locator("main").getByRole("alert")).toHaveCount(0);
  await button("Save").click();
  await page.getByText("This field is required.").waitFor();
  await chooses(page, "Route to", "Returns");
  await saves(page);
  await new Caller("4714", "127.0.46.4", CUSTOMER).callsFor("3000", TWO, 200);

  await opensAdmin(page, "queue/returns");
  await button("Remove").click();
  await expect(page.getByRole("dialog")).toContainText(/3000.*still uses “Returns”/);
  await button("OK").click();
  await page.getByTestId("uses").getByRole("link", { name: "3000" }).click();
  await chooses(page, "Route to", "New announcement…");
  await page.getByRole("textbox", { name: "Message" }).fill("We have moved.");
  await page.getByRole("dialog").getByRole("button", { name: "Save" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await saves(page);
  await opensAdmin(page, "queue/returns");
  await page.getByText("Nothing uses it.").waitFor();
  await button("Remove").click();
  await expect(page.getByRole("dialog")).toContainText(/waiting/);
});

test("hours are drawn, and holidays come from a calendar file", async () => {
  const page = await signsIn(await admins.newContext({ viewport: { width: 1440, height: 900 } }), ONE, "admin");
  // The state to which the end of this test returns.
  await opensAdmin(page, "team/new");
  await writes(page, "Night shift");
  await saves(page);
  await opensAdmin(page, "calendar/new");
  const friday = (await page.locator("[data-day='4']").boundingBox())!;
  const at = (hour: number) => [friday.x + (friday.width * (hour + 0.1)) / 24, friday.y + friday.height / 2] as const;
  await page.mouse.move(...at(12));
  await page.mouse.down();
  await page.mouse.move(...at(16.5), { steps: 4 });
  await page.mouse.up();
  const lines = ["BEGIN:VCALENDAR", "BEGIN:VEVENT", "UID:1", "DTSTART;VALUE=DATE:20201225", "RRULE:FREQ=YEARLY", "SUMMARY:Christmas", "END:VEVENT", "END:VCALENDAR"];
  await page.locator("input[type=file]").setInputFiles({ name: "holidays.ics", mimeType: "text/calendar", buffer: Buffer.from(lines.join("\r\n")) });
  await page.getByText("Days off: 1.").waitFor();
  await saves(page);
  await page.getByRole("link", { name: "Office hours" }).click();
  await expect(page.getByRole("combobox", { name: "Fri to" })).toHaveValue("720");
  await expect(page.getByRole("button", { name: /^25 December/ })).toHaveAttribute("aria-pressed", "true");

  // A colleague adds another holiday meanwhile.
  await page.getByRole("button", { name: /^1 May/ }).click();
  await asksAsAdmin(page, "PUT", "objects/calendar/office", { value: { closed: ["10-03", "12-25"] } });
  await expect(page.getByRole("button", { name: /^3 October/ })).toHaveAttribute("aria-pressed", "true");
  await saves(page);
  expect((await asksAsAdmin(page, "GET", "objects/calendar/office")).value.closed).toEqual(["10-03", "12-25", `${new Date().getFullYear()}-05-01`]);

  await opensAdmin(page, "history");
  await page.getByRole("button", { name: "Compare" }).nth(3).click();
  await page.getByText("Business hours: Office hours will be removed").waitFor();
  await page.getByRole("button", { name: "Restore" }).click();
  await page.locator(".ant-modal").getByRole("button", { name: "Restore" }).click();
  await page.locator(".ant-drawer-open").waitFor({ state: "detached" });
  await opensAdmin(page, "archive");
  await page.getByRole("row", { name: "Office hours" }).waitFor();
});
