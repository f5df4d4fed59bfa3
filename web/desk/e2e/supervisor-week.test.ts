// A supervisor's week: people are imported and planned, a rule finds a real call, a reviewer scores it, the agent appeals, and
// the appraisal and a mailed report show the result.

import type { ChildProcess } from "node:child_process";
import { join } from "node:path";

import type { Browser, Locator, Page } from "@playwright/test";

import { saves } from "./admin";
import { expect, test } from "./harness";
import { MailServer } from "./mail/server";
import { browser, Caller, cleanUp, goesReady, serious, signsIn, singleNode, takesHeadset } from "./world";

const HOST = "127.0.0.35";
const SERVER = `${HOST}:8080`;
const BOSS = "boss@example.com";
const mail = new MailServer(HOST);
const CENTRE = `
[[number]]
number = "1000"
queue = "support"
[[queue]]
id = "support"
name = "Support"
record = true
ring_seconds = 60
[[team]]
id = "day"
name = "Day team"
lead = "sue"
[[custom_role]]
id = "reviewer"
name = "Reviewer"
permissions = ["review-quality"]
[[agent]]
id = "ana"
name = "Ana"
password = "ana"
queues = ["support"]
team = "day"
[[agent]]
id = "sue"
name = "Sue"
role = "supervisor"
password = "sue"
[[agent]]
id = "admin"
role = "administrator"
password = "admin"
[[channel]]
id = "mail"
queue = "support"
${mail.channel()}
`;

let node: ChildProcess;
let chromium: Browser;
let ana: Page;
let sue: Page;
let quinn: Page;

async function desk(user: string): Promise<Page> {
  return signsIn(await chromium.newContext({ viewport: { width: 1440, height: 900 } }), SERVER, user);
}

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  await mail.start();
  node = await singleNode(SERVER, CENTRE);
  chromium = await browser(600);
  sue = await desk("sue");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  await mail.stop();
  cleanUp();
});

const press = (within: Page | Locator, name: string): Promise<void> =>
  within.getByRole("button", { name, exact: true }).last().click();
const open = (page: Page, path: string): Promise<unknown> => page.goto(`http://${SERVER}/#/${path}`);
const upload = (page: Page, text: string): Promise<void> =>
  page.locator("input[type=file]").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(text) });

async function choose(within: Page | Locator, label: string, option: string): Promise<void> {
  const field = within.getByLabel(label, { exact: true });
  await field.fill(option);
  await field.press("Enter");
  await field.blur();
}

async function looksWell(page: Page, name: string): Promise<void> {
  expect(await serious(page), name).toEqual([]);
  const screens = process.env["TANDEM_SCREENS"];
  if (screens) await page.screenshot({ path: join(screens, `${name}.png`), fullPage: true });
}

test("an administrator imports people, and a custom role sees only its pages", async () => {
  const admin = await desk("admin");
  await open(admin, "admin/agent");
  await upload(admin, "Login;Name;Password;Role;Team;Queues\nbo;Bo;bo;agent;Nowhere;Billing\n");
  await admin.getByText("Answer the questions below").waitFor();
  await expect(admin.getByRole("button", { name: /Import now/ })).toHaveCount(0);
  await choose(admin, "Queues: Billing", "Support");
  await admin.getByRole("button", { name: "Import now (1)" }).waitFor();
  await admin.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await upload(
    admin,
    "Login;Name;Password;Role;Team;Queues;Desk\nquinn;Quinn;quinn;Reviewer;;;4\nbo;Bo;bo;agent;Night team;Support;5\n",
  );
  await admin.getByText("are not imported: G (Desk)").waitFor();
  await admin.getByRole("button", { name: "Import now (2)" }).click();
  await admin.getByText("2 new people, 0 existing ones, 1 new teams").waitFor();
  // A reviewer sees everybody's work only by an explicit grant.
  await admin.getByRole("link", { name: "Quinn" }).click();
  await admin.locator("summary").filter({ hasText: "Supervision" }).click();
  await admin.getByRole("combobox", { name: "Scope" }).click();
  await admin.getByTitle("Everybody", { exact: true }).click();
  await saves(admin, /Quinn.*all queues/);
  await admin.context().close();

  quinn = await desk("quinn");
  const links = (): Promise<unknown> =>
    quinn.locator(".rail nav a").evaluateAll((all) => all.map((one) => one.getAttribute("href")?.slice(2)));
  await expect.poll(links).toEqual(["orders", "messages", "calls", "knowledge", "learning", "quality", "shifts"]);
});

test("the lead plans her team, and sees who is late", async () => {
  const two = (number: number): string => String(number).padStart(2, "0");
  const time = (at: Date): string => `${two(at.getHours())}:${two(at.getMinutes())}`;
  const [from, to] = [new Date(Date.now() - 1_800_000), new Date(Date.now() + 7_200_000)];
  const day = `${from.getFullYear()}-${two(from.getMonth() + 1)}-${two(from.getDate())}`;
  await open(sue, `shifts?week=${day}`);
  await upload(sue, `Name,${day}\nBo,09:00-17:00\n`);
  await sue.getByText("line 2: Bo is nobody whom you supervise").waitFor();
  await sue.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await upload(sue, `Name,${day}\nAna,Middle\n`);
  await sue.getByLabel("Meaning, Middle").click();
  await sue.getByTitle("Shift", { exact: true }).click();
  await sue.getByLabel("Start, Middle").fill(time(from));
  await sue.getByLabel("End, Middle").fill(time(to));
  await looksWell(sue, "shift-words");
  await sue.getByRole("button", { name: "Save answers" }).click();
  await sue.getByRole("button", { name: "Import now (1)" }).click();
  await sue.getByRole("button", { name: `${time(from)}–${time(to)}, Ana` }).waitFor();
  await expect(sue.getByTestId("shift-plan").getByRole("rowheader")).toHaveText(["Ana", "Sue"]);
  await looksWell(sue, "shifts");

  ana = await desk("ana");
  await open(sue, `shifts/attendance?period=days&from=${day}&to=${day}&irregular=1`);
  await sue
    .getByTestId("attendance")
    .getByRole("row", { name: /Ana.*Late.*Just signed in.*3\d:\d\d/ })
    .waitFor();
  await looksWell(sue, "attendance");

  await sue.getByRole("button", { name: "Excuse" }).click();
  await sue.getByRole("dialog").getByRole("button", { name: "Save" }).click();
  await expect(sue.getByTestId("attendance")).toContainText("No shifts or sign-ins to show");
  await open(sue, `shifts?week=${day}`);
  const excused = sue.getByRole("button", { name: `Excused ${time(from)}` });
  await excused.click();
  await looksWell(sue, "absence");
  await sue.getByRole("button", { name: "Remove this absence" }).click();
  await expect(excused).toHaveCount(0);
  await sue.getByRole("button", { name: "Shift codes" }).click();
  await expect(sue.getByLabel("End, Middle")).toHaveValue(time(to));
  await sue.getByRole("button", { name: "Remove", exact: true }).click();
  await sue.getByRole("dialog").getByRole("button", { name: "Save" }).click();
  await expect(sue.getByRole("dialog")).toHaveCount(0);
});

test("the reviewer writes a score card, a rule and a sampling rule", async () => {
  await open(quinn, "quality/setup");
  const [cards, rules, samplings] = ["cards", "rules", "samplings"].map((id) => quinn.getByTestId(id)) as [
    Locator,
    Locator,
    Locator,
  ];
  await press(cards, "Add a score card");
  await cards.getByLabel("Name", { exact: true }).fill("Care");
  await cards.getByLabel("Section 1", { exact: true }).fill("Manner");
  await cards.getByLabel("Question 1.1", { exact: true }).fill("Greeted the customer");
  await cards.getByLabel("Weight: Question 1.1").fill("3");
  await press(cards, "Add a question");
  await cards.getByLabel("Question 1.2", { exact: true }).fill("Let the customer end the call");
  await press(rules, "Add a rule");
  await rules.getByLabel("Name", { exact: true }).fill("Hung up");
  await rules.getByLabel("Phrases", { exact: true }).fill("calm down,不归我管，");
  for (const phrase of ["calm down", "不归我管"]) await rules.getByTitle(phrase, { exact: true }).waitFor();
  await rules.getByLabel("Phrases", { exact: true }).blur();
  await choose(rules, "Finding when", "The agent hangs up");
  await rules.getByLabel("Within seconds of talk").fill("300");
  await rules.getByLabel("Alert supervisors at once").check();
  await press(samplings, "Add a sampling rule");
  await samplings.getByLabel("Name", { exact: true }).fill("Findings");
  await samplings.getByLabel("Share (%)").fill("100");
  await choose(samplings, "Reviewers", "Quinn");
  await samplings.getByLabel("Only contacts with a finding").check();
  await press(quinn, "Save");
  await cards.getByText("Version 1").waitFor();
  await looksWell(quinn, "setup");
});

test("the rule finds a call, which is scored, appealed and decided", async () => {
  await takesHeadset(ana);
  await goesReady(ana);
  const caller = new Caller("4711", "127.0.59.1", 1_000);
  caller.calls("1000", SERVER);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await caller.hears(600);
  await ana.getByRole("button", { name: /^Hang up/ }).click();
  await sue.getByText("Hung up: Ana").waitFor();

  await press(quinn, "Try on past contacts");
  await quinn.getByText("Found in 1 of 1. Could not be checked: 0.").waitFor();
  await open(quinn, "quality?state=waiting");
  await quinn.getByRole("link", { name: "Review 1" }).click();
  await quinn
    .getByTestId("findings")
    .getByRole("button", { name: /^Go to/ })
    .click();
  await quinn.waitForFunction(
    () => (document.querySelector<HTMLAudioElement>("[data-testid=wave] audio")?.currentTime ?? 0) > 0,
  );
  await press(quinn, "Confirm");
  await quinn.getByText("decided by Quinn").waitFor();
  const answer = (page: Page, question: string, name: string): Promise<void> =>
    page.getByRole("radiogroup", { name: question }).getByRole("radio", { name, exact: true }).check();
  await answer(quinn, "Greeted the customer", "Yes");
  await press(quinn, "Submit score");
  await quinn.getByText("answer every question").waitFor();
  await answer(quinn, "Let the customer end the call", "No");
  await quinn.getByLabel("Comment", { exact: true }).fill("The customer was still talking.");
  await press(quinn, "Submit score");
  await ana.getByText("Your work was reviewed").waitFor();
  await quinn.getByTestId("score").getByText("75 · Not passed").waitFor();
  await looksWell(quinn, "review");
  // A custom role has no live floor, and still sees names.
  await open(quinn, "calls");
  await quinn
    .getByRole("row")
    .filter({ hasText: /Ana/ })
    .filter({ hasText: /Support/ })
    .waitFor();

  await open(ana, "quality/review/1");
  await ana
    .getByTestId("comments")
    .getByRole("button", { name: /^Go to/ })
    .waitFor();
  await ana.getByLabel("Comment", { exact: true }).fill("I only heard a tone.");
  await press(ana, "Appeal");
  await ana.getByTestId("review").getByText("Appealed").waitFor();

  await open(sue, "quality/review/1");
  await sue.getByText("I only heard a tone.").waitFor();
  await answer(sue, "Let the customer end the call", "Partly");
  await sue.getByLabel("Comment", { exact: true }).fill("True, but say goodbye.");
  await press(sue, "Decide the appeal");
  await ana.getByTestId("score").getByText("87.5 · Passed").waitFor();
  await ana.getByText("before the appeal: 75").waitFor();
});

test("the forecast shows each day of the week beside what came", async () => {
  await open(sue, "reports/staffing");
  await expect(sue.getByTestId("forecast").getByRole("rowheader")).toHaveCount(7);
  await looksWell(sue, "forecast");
});

test("an administrator closes a month and reopens it, and a lead can do neither", async () => {
  const admin = await desk("admin");
  async function confirms(page: Page, step: string): Promise<void> {
    await open(page, "reports/appraisal?period=lastMonth");
    await page.getByRole("button", { name: step }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Save" }).click();
  }
  await open(sue, "reports/appraisal?period=lastMonth");
  await expect(sue.getByRole("button", { name: /Weights|Close month/ })).toHaveText(["Weights"]);
  await confirms(admin, "Close month");
  await expect(sue.getByTestId("appraisal").getByRole("alert")).toContainText("admin closed this month");
  await expect(sue.getByRole("button", { name: /Weights|Close month|Reopen month/ })).toHaveCount(0);
  await confirms(admin, "Reopen month");
  await expect(sue.getByRole("button", { name: "Weights" })).toBeVisible();
  await admin.context().close();
});

test("the appraisal, the overview and a mailed report show the score", async () => {
  // Yesterday is included, in case midnight has passed.
  const days = [-1, 1].map((days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10));
  const period = `period=days&from=${days[0]}&to=${days[1]}`;
  await open(sue, `reports/appraisal?${period}`);
  for (const name of [/^Ana/, /^Day team/]) {
    const row = sue.getByTestId("appraisal").getByRole("row", { name });
    await expect(row.locator("[data-part=quality]")).toHaveText("87.587.5 ÷ 1");
    await expect(row.locator("[data-part=attendance]")).toHaveText("0.00 ÷ 1");
    await expect(row).toContainText("under 4 h worked");
  }
  await looksWell(sue, "appraisal");

  await open(sue, `reports?${period}`);
  await press(
    sue
      .getByTestId("report")
      .first()
      .getByRole("row", { name: /^Total/ }),
    "87.5",
  );
  await sue
    .getByTestId("report-contacts")
    .getByRole("row", { name: /Inbound calls Support Ana Answered 87.5/ })
    .waitFor();
  await sue.keyboard.press("Escape");

  await open(sue, "reports/builder?period=thisYear");
  await choose(sue, "Measures", "Quality score");
  await choose(sue, "Group by", "Team");
  await sue
    .getByTestId("report")
    .getByRole("row", { name: /Inbound calls Day team 1 1 87.5/ })
    .waitFor();
  await press(sue, "Save report");
  const dialog = sue.getByRole("dialog");
  await dialog.getByLabel("Name", { exact: true }).fill("Team quality");
  await dialog.getByLabel("Mail it on a schedule").check();
  await choose(dialog, "Recipients", BOSS);
  await press(dialog, "Save");
  await sue.getByRole("heading", { name: "Team quality" }).waitFor();
  await looksWell(sue, "builder");

  await open(sue, "reports/dashboard");
  await sue.getByRole("heading", { name: "Team quality · This year" }).waitFor();
  await press(sue, "Mail now");
  const sent = await mail.next(BOSS);
  expect(sent.raw).toContain("Inbound calls / Day team  Contacts: 1  Handled: 1  Quality score: 87.5");
  expect(sent.raw).toMatch(/filename="?report-\d{4}-01-01\.xlsx/);
  await looksWell(sue, "dashboard");
});

test("a mistaken review is corrected and withdrawn, which the agent and the reports see", async () => {
  const [from, to] = [-1, 1].map((days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10));
  await Promise.all([sue, ana].map((page) => open(page, "quality/review/1")));
  await press(sue, "Correct or withdraw");
  await sue.getByRole("radiogroup", { name: "Let the customer end the call" }).getByText("Yes").click();
  await sue.getByLabel("Comment", { exact: true }).fill("The line dropped.");
  await press(sue, "Save correction");
  await expect(ana.getByTestId("comments")).toContainText(/Correction.*score before: 87.5.*The line dropped/);
  await looksWell(ana, "corrected-review");
  // Until then the correction is still a draft, which would survive the reload.
  await sue.getByRole("button", { name: "Correct or withdraw" }).waitFor();
  await open(sue, `reports?period=days&from=${from}&to=${to}`);
  await sue.reload();
  await expect(
    sue
      .getByTestId("report")
      .first()
      .getByRole("row", { name: /^Total/ })
      .getByRole("button", { name: "100.0", exact: true }),
  ).toBeVisible();

  await open(sue, "quality/review/1");
  await press(sue, "Correct or withdraw");
  await sue.getByLabel("Comment", { exact: true }).fill("It was a test call.");
  await press(sue, "Withdraw review");
  await expect(ana.getByTestId("comments")).toContainText(/Withdrawn.*score before: 100/);
  await expect(ana.getByTestId("score")).toHaveCount(0);
});
