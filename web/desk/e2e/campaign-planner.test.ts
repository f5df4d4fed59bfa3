// A supervisor goes from a spreadsheet with a bad row to a running campaign, and reads why it does not dial yet.

import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";

import type { Browser, Locator, Page } from "@playwright/test";

import type { Campaign } from "../src/campaigns/api";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.36.77:8080";

/** No agent signs in, so nothing is ever sent to the trunk. */
const CENTRE = `
[[queue]]
id = "sales"
name = "Sales"

[[agent]]
id = "sue"
name = "Sue"
password = "sue"
role = "supervisor"

[[trunk]]
name = "carrier"
address = "sip:127.0.36.77:5090"
shows = "+12025550100"
`;

const SPREADSHEET = `name,phone,Last order
Ann Lee,(212) 555-0123,Kettle
Bo Park,312 555 0188,Toaster
Cy Dunn,call me,Lamp
Di Fox,415 555 0102,Rug
`;

let node: ChildProcess;
let chromium: Browser;
let page: Page;

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  page = await signsIn(await chromium.newContext(), SERVER, "sue");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const button = (name: string | RegExp): Locator => page.getByRole("button", { name, exact: true });
const link = (name: string): Locator => page.getByRole("link", { name, exact: true });
const field = (label: string): Locator => page.getByLabel(label, { exact: true });
const tab = (name: string): Locator => page.getByRole("tab", { name, exact: true });
const says = (text: string | RegExp): Promise<void> => page.getByTestId("why").filter({ hasText: text }).waitFor();

async function uploads(name: string, text: string): Promise<void> {
  await page.locator("input[type=file]").setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(text) });
}

/** Sue's own request, as from another tab. */
async function ask(path: string, method = "GET", json?: object): Promise<Campaign> {
  const url = `http://${SERVER}/api/v1`;
  // Playwright would reuse an idle connection at the moment when the node closes it.
  const once = { Connection: "close" };
  const login = await page.request.post(`${url}/login`, { headers: once, data: { user: "sue", password: "sue" } });
  const headers = { ...once, Authorization: `Bearer ${(await login.json()).token}` };
  return (await page.request.fetch(`${url}/${path}`, { method, headers, data: json, failOnStatusCode: true })).json();
}

test("numbers are imported into the do-not-call list, added and looked up", async () => {
  await link("Campaigns").click();
  await tab("Do-not-call list").click();
  await uploads("dnc.txt", "+14155550102\n");
  await button("Import now (1)").click();
  await page.getByText("Numbers added: 1").waitFor();
  await field("Phone number").fill("+1 415 555 0103");
  await button("Look up").click();
  await page.getByText("Not on the do-not-call list").waitFor();
  await field("Source of the request").fill("letter");
  await button("Add to the list").click();
  await page.getByText(/^\+14155550103 · .* · Sue · letter/).waitFor();
});

test("a spreadsheet with a bad row becomes a running campaign", async () => {
  await tab("All campaigns").click();
  await link("Create the first campaign").click();
  await field("Rule set").click();
  await page.getByTitle(/^USA/).click();
  await page.getByText("Other states and their holidays are not covered.").waitFor();
  await button("Continue").click();
  await page.getByRole("alert").getByText("Campaign name is missing").waitFor();
  await field("Campaign name").fill("Spring offer");
  await button("Continue").click();

  await uploads("spring.csv", SPREADSHEET);
  await button("Load leads (2)").click();
  await page.getByText("Leads loaded: 2").waitFor();
  await expect(page.getByTestId("counts").getByRole("listitem")).toHaveText([
    /no valid number.*: 1/,
    /must not be called: 1/,
  ]);
  const [download] = await Promise.all([page.waitForEvent("download"), button("Download skipped rows").click()]);
  expect(readFileSync(await download.path(), "utf8")).toContain("Cy Dunn,call me,Lamp");

  await button("Approve and start").click();
  // Which of the two depends on the time of day in the USA.
  await says(/outside calling hours.*Waiting until|No agent of its queue is signed in/);
  await page.getByRole("status").getByText("Running").waitFor();
  await page.getByText("0 of 2 completed").waitFor();
});

test("a refused value and a colleague's change lose no input, and the campaign starts again", async () => {
  await tab("Settings").click();
  await field("Ring time (seconds)").fill("3");
  await tab("Calling rules").click();
  for (const day of ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"])
    await field(day).fill("00:00-24:00");
  await button("Add holiday").first().click();
  await field("Date").and(page.locator('[value=""]')).fill("2031-03-04");
  const bar = page.getByTestId("save-bar");
  await bar.getByText("Saving stops this campaign").waitFor();
  await button("Save and start again").click();
  await bar.getByText("Ring time (seconds) must be from 15 to 120").waitFor();
  await field("Ring time (seconds)").and(page.locator("[aria-invalid=true]:focus")).waitFor();
  await field("Ring time (seconds)").fill("40");

  const { revision, settings } = await ask("campaigns/1");
  const rules = { ...settings.rules, holidays: [...(settings.rules.holidays ?? []), { date: "2031-05-06" }] };
  await ask("campaigns/1", "PUT", { revision, settings: { ...settings, rules, script: "Good morning" } });
  for (const state of ["approved", "running"]) await ask("campaigns/1/state", "POST", { state });
  await page.reload();
  await button("Save and start again").click();
  await page.getByText("Saved and started again").waitFor();
  expect(await ask("campaigns/1")).toMatchObject({
    state: "running",
    settings: { ring_seconds: 40, script: "Good morning", rules: { name: "USA", hours: { sun: "00:00-24:00" } } },
  });
  const dates = (await ask("campaigns/1")).settings.rules.holidays.map(({ date }) => date);
  expect(dates.slice(-2)).toEqual(["2031-05-06", "2031-03-04"]);
  await says("No agent of its queue is signed in");
});

test("consent is withdrawn, and a paused list is named as the reason", async () => {
  await tab("Lists").click();
  await link("spring").click();
  await button("Withdraw consent Bo Park").click();
  await button("Withdraw consent").click();
  await page.getByRole("row", { name: /Bo Park.*Blocked/ }).waitFor();
  await tab("Lists").click();
  await button("Pause spring").click();
  await link("All campaigns").click();
  await says("lists that are paused");
  await page.locator('.rail a[href="#/floor"]').click();
  await page.locator(".floor").getByRole("link", { name: "See the lists" }).waitFor();
  expect(await serious(page)).toEqual([]);
  await link("See the lists").click();
  await button("Resume spring").waitFor();
});

test("a copy becomes a survey that hands one answer to agents", async () => {
  await link("Copy").click();
  await page.getByRole("radio", { name: /^Agentless/ }).check();
  await field("Opening message").fill("We have two questions.");
  await field("Organisation").fill("Acme");
  await button("Continue").click();
  await link("Continue later").click();
  await tab("Questionnaire").click();
  await button("Add a question").click();
  await field("Spoken question").fill("Is it fixed? Press 1 for yes, 2 for no.");
  await button("Add a branch").click();
  await button("Add a question").click();
  await field("Spoken question").last().fill("From 0 to 10?");
  await page.getByRole("radio", { name: "A number in a range" }).last().check();
  await button("Add a branch").last().click();
  await field("If the number is from").fill("11");
  await button("Save").click();
  await field("Question 2").getByText("fits no answer").waitFor();
  await field("If the number is from").fill("9");
  await tab("Settings").click();
  await field("Automatic answer").click();
  await page.getByTitle("Rings first").click();
  await button("Add a regional number").click();
  await field("Caller ID").last().click();
  await page.getByTitle("+12025550100").click();
  await field("Regions, one a line").fill("US-CA\n+1212");
  await tab("Abnormal calls").click();
  await field("Is it fixed? Press 1 for yes, 2 for no.").click();
  await page.getByTitle("no", { exact: true }).click();
  await tab("Costs").click();
  await field("For each minute").fill("0.08");
  await button("Save").click();
  await page.getByTestId("save-bar").waitFor({ state: "hidden" });
  expect(await ask("campaigns/2")).toMatchObject({
    state: "draft",
    lists: [],
    settings: {
      name: "Copy of Spring offer",
      ring_seconds: 40,
      handover: { answers: { q1: ["no"] } },
      costs: { per_minute: 0.08 },
      organisation: "Acme",
      auto_answer: false,
      caller_ids: [{ caller_id: "+12025550100", regions: ["US-CA", "+1212"] }],
      questions: [
        { name: "q1", choices: { 1: "yes", 2: "no" }, branches: [{ answer: "yes", to: "#end" }] },
        { name: "q2", range: { min: 0, max: 10 }, branches: [{ range: { min: 9, max: 10 }, to: "#end" }] },
      ],
    },
  });
});

test("a survey is not approved without its unsaved question, wherever the button is", async () => {
  await tab("Questionnaire").click();
  await button("Add a question").click();
  await field("Spoken question").last().fill("Shall we call again?");
  await link("All campaigns").click();
  await button("Approve Copy of Spring offer").click();
  await button("Review changes").click();
  await page.getByTestId("save-bar").waitFor();
  expect(await ask("campaigns/2")).toMatchObject({ state: "draft" });
  await button("Approve and start Copy of Spring offer").click();
  await button("Save and continue").click();
  await page.getByRole("status").getByText("Running").waitFor();
  expect((await ask("campaigns/2")).settings.questions[2]).toMatchObject({ name: "q3", text: "Shall we call again?" });
});

test("the preview asks what a consent value means, and the loaded list keeps the answer", async () => {
  await ask("campaigns", "POST", { name: "Fair", queue: "sales", rules: { needs_consent: true } });
  await page.goto(`${page.url().split("#")[0]}#/campaigns/3/lists?dialog=upload`);
  await uploads("fair.csv", "phone,consent\n+12125550141,trade fair\n+12125550142,maybe\n+12125550143,Unsubscribed\n");
  await page.getByText("under this campaign's rules: 2").waitFor();
  const row = page.getByTestId("consent-values").getByRole("row", { name: /trade fair/ });
  await row.getByRole("radio", { name: "Consent" }).click();
  await page.getByText("under this campaign's rules: 1").waitFor();
  await button("Load leads (2)").click();
  await page.getByText("Leads loaded: 2").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await row.getByRole("radio", { name: "Consent", checked: true }).waitFor();
  expect(await serious(page)).toEqual([]);
});

test("the overview says that leads are on hold, and links to the questions", async () => {
  await page.goto(`${page.url().split("#")[0]}#/campaigns/3`);
  await page.getByText("Open questions: 1").waitFor();
  await page.getByRole("link", { name: "Answer the questions" }).click();
  await page.getByTestId("consent-values").getByRole("row", { name: /maybe/ }).waitFor();
});
