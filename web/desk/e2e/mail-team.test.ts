// A mail team's day against Dovecot: rules, copies, a forward, failed replies, a merge, and a visitor who leaves.

import type { ChildProcess } from "node:child_process";

import type { Browser, Locator, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { MailServer, type SentMail } from "./mail/server";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const HOST = "127.0.0.34";
const SERVER = `${HOST}:8080`;
const [NORA, TOM, MAKER] = ["nora@bakery.example", "tom@bakery.example", "service@maker.example"];
const mail = new MailServer(HOST);
const CENTRE = `
[[queue]]
id = "support"
[[queue]]
id = "billing"
[[agent]]
id = "ana"
name = "Ana"
password = "ana"
queues = ["support", "billing"]
[[agent]]
id = "bo"
name = "Bo"
password = "bo"
queues = ["support"]
[[agent]]
id = "sue"
role = "supervisor"
password = "sue"
[[channel]]
id = "chat"
queue = "support"
chat = {}
[[channel]]
id = "mail"
queue = "support"
signature = "{agent}, Example Lamps"
${mail.channel()}
aliases = ["billing@example.org"]
`;

let node: ChildProcess;
let chromium: Browser;
let ana: Page;
let sue: Page;

async function desk(user: string, language = "en"): Promise<Page> {
  return signsIn(await chromium.newContext({ viewport: { width: 1366, height: 768 } }), SERVER, user, language);
}

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  await mail.start();
  node = await singleNode(SERVER, CENTRE);
  chromium = await browser(600);
  [ana, sue] = [await desk("ana"), await desk("sue")];
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  await mail.stop();
  cleanUp();
});

const press = (within: Page | Locator, name: string): Promise<void> =>
  within.getByRole("button", { name, exact: true }).last().click();
const pick = (page: Page, name: string): Promise<void> => page.getByRole("menuitem", { name, exact: true }).click();
const box = (page: Page): Locator => page.getByTestId("composer").locator("textarea:not([aria-hidden])");
const row = (page: Page, text: string): Locator => page.getByTestId("conversations").getByRole("link", { name: text });
const log = (page: Page): Locator => page.getByRole("log");
const isIn = (page: Page, state: string): Promise<void> =>
  page.locator(`[data-testid=conversation][data-state=${state}]`).waitFor();

async function enter(field: Locator, ...values: string[]): Promise<void> {
  for (const value of values) {
    await field.fill(value);
    await field.press("Enter");
  }
  await field.blur();
}

/** Opens a conversation, once the supervisor's list has it. Returns its number. */
async function open(page: Page, subject: string): Promise<string> {
  await sue.goto(`http://${SERVER}/#/inbox`);
  const address = (await row(sue, subject).getAttribute("href"))!;
  await page.goto(`http://${SERVER}/${address}`);
  await page.getByTestId("conversation").getByRole("heading", { name: subject }).waitFor();
  return address.split("/").at(-1)!;
}

function replyTo(sent: SentMail, from: string, body: string): void {
  mail.deliver(
    { From: from, Subject: `Re: ${sent.header("Subject")}`, "In-Reply-To": sent.header("Message-ID") },
    body,
  );
}

test("a supervisor tries a rule on past mail, and sets a service level and results", async () => {
  mail.deliver({ From: "old@home.example", Subject: "Invoice 12" }, "Where is it?");
  await open(sue, "Invoice 12");
  await press(sue, "Inbox options");
  await pick(sue, "Inbox settings");
  await press(sue, "Add a rule");
  const rules = sue.getByTestId("rules");
  await rules.getByLabel("Name").fill("Invoices");
  await enter(rules.getByLabel("Any of these values"), "invoice");
  await enter(rules.getByLabel("Add a label"), "money");
  await enter(rules.getByLabel("Transfer to a queue"), "billing");
  await press(sue, "Try on past conversations");
  await rules.getByText("It applies to 1 of the last 1 conversations.").waitFor();
  await press(sue, "Add a service level");
  await sue.getByTestId("service-levels").getByLabel("Name").fill("Everything");
  await enter(sue.getByLabel("Results", { exact: true }), "Solved");
  expect(await serious(sue)).toEqual([]);
  await press(sue, "Save");
  await sue.getByText("The settings are saved").waitFor();
});

test("a mail to an alias is routed by the rule, and answered to all from that alias, by keyboard alone", async () => {
  const body = "See below.\n\nOn Monday, Tom wrote:\n> The amount is wrong.";
  mail.deliver({ From: `Nora <${NORA}>`, To: "billing@example.org", Cc: TOM, Subject: "Invoice 88" }, body);
  await ana.goto(`http://${SERVER}/#/inbox?list=waiting&label=money`);
  await expect(row(ana, "Invoice 88")).toHaveText(/billing.*Reply by.*money/s, { useInnerText: true });

  await ana.keyboard.press("Alt+ArrowDown");
  await log(ana).getByText("The amount is wrong.").waitFor();
  await expect(log(ana).getByTestId("envelope")).toHaveText(`To: billing@example.org · Cc: ${TOM}`, {
    useInnerText: true,
  });
  expect((await log(ana).boundingBox())?.height, "the height for reading, at 1366 × 768").toBeGreaterThanOrEqual(450);
  await ana.keyboard.type("It is corrected.");
  expect(await serious(ana)).toEqual([]);
  await ana.keyboard.press("Control+Shift+Enter");
  await isIn(ana, "closed");

  const sent = await mail.next(NORA);
  expect([sent.recipients, sent.header("From")]).toEqual([[NORA, TOM], expect.stringContaining("billing@example.org")]);
  expect(sent.raw).toMatch(/It is corrected.*Ana, Example Lamps.*> See below\./s);
  replyTo(
    sent,
    TOM,
    "Thank you from me, too.\n\nFrom: Billing\nSent: Monday\nSubject: Invoice 88\n\nIt is corrected.\nNot the tax.",
  );
  await log(ana).getByText("Thank you from me, too. > It is corrected. Not the tax.").waitFor();
  await log(ana).getByText("Not the customer", { exact: true }).waitFor();
});

test("a supplier answers a forward in the conversation, and the customer gets none of it", async () => {
  mail.deliver({ From: NORA, Subject: "Oven" }, "It trips the fuse.");
  await open(ana, "Oven");
  await press(ana, "Actions for this e-mail");
  await pick(ana, "Forward");
  await ana.getByRole("dialog").getByLabel("To", { exact: true }).fill(`The maker <${MAKER}>`);
  await ana.getByRole("dialog").getByLabel("Message").fill("Is this known?");
  await press(ana.getByRole("dialog"), "Send");
  await ana.getByRole("dialog").waitFor({ state: "detached" });
  const forward = await mail.next(MAKER);
  expect([forward.recipients, forward.header("Subject")]).toEqual([[MAKER], "Fwd: Oven"]);
  expect(forward.raw).toContain("> It trips the fuse.");

  replyTo(forward, MAKER, "Our cost is 5.");
  await log(ana).getByText("Our cost is 5.").waitFor();
  await box(ana).fill("We **replace** it.");
  await ana.getByLabel("Formatting").check();
  await press(ana, "Cc and Bcc");
  await ana.getByLabel("Bcc", { exact: true }).fill("archive@example.org");
  await press(ana, "Send");
  const answer = await mail.next(NORA);
  expect(answer.recipients).toEqual([NORA, "archive@example.org"]);
  expect(answer.raw).toContain("<strong>replace</strong>");
  expect(answer.raw).not.toMatch(/cost|maker|archive/);
});

test("a refusal and a bounce bring a closed conversation back", async () => {
  for (const from of ["nobody@home.example", "full@home.example"]) {
    mail.deliver({ From: from, Subject: `Lamp of ${from}` }, "It flickers.");
    await open(ana, `Lamp of ${from}`);
    await box(ana).fill("Try another bulb.");
    await press(ana, "Send and close");
    if (from.startsWith("full")) {
      const id = (await mail.next(from)).header("Message-ID");
      await isIn(ana, "closed");
      const type = "multipart/report; report-type=delivery-status; boundary=b";
      const status = `Final-Recipient: rfc822; ${from}\nAction: failed\nStatus: 5.2.2\nDiagnostic-Code: smtp; 552 Mailbox full`;
      mail.deliver(
        { From: "MAILER-DAEMON@example.org", Subject: "Undelivered Mail", "Content-Type": type },
        `--b\n\nSorry.\n--b\nContent-Type: message/delivery-status\n\nReporting-MTA: dns; mx\n\n${status}\n\n` +
          `--b\nContent-Type: text/rfc822-headers\n\nMessage-ID: ${id}\n\n--b--`,
      );
    }
    await log(ana)
      .locator("[data-fate=failed]")
      .getByText(/No such user|Mailbox full/)
      .waitFor();
    await row(sue, `Lamp of ${from}`).getByText("Reply not delivered").waitFor();
  }
});

test("a reply to a merged conversation reaches the one that goes on, and can be split off", async () => {
  mail.deliver({ From: "lea@home.example", Subject: "Delivery" }, "When does it come?");
  mail.deliver({ From: "lea@home.example", Subject: "Still waiting" }, "Any news?");
  const kept = await open(ana, "Delivery");
  await open(ana, "Still waiting");
  await box(ana).fill("On Friday.");
  await press(ana, "Send");
  const sent = await mail.next("lea@home.example");
  await press(ana.getByTestId("conversation").locator("header"), "More");
  await pick(ana, "Merge");
  await ana.getByLabel("Merge into conversation number").fill(kept);
  await ana.keyboard.press("Enter");
  await ana.waitForURL(`**/inbox/${kept}`);

  replyTo(sent, "lea@home.example", "And I need a new cable.");
  await log(ana).getByText("And I need a new cable.").waitFor();
  await expect(row(sue, "Still waiting")).toHaveCount(0);
  await press(ana, "Actions for this e-mail");
  await pick(ana, "Split into a new conversation");
  await ana.getByRole("dialog").getByLabel("Subject").fill("Cable");
  await ana.keyboard.press("Enter");
  await log(ana).getByText(`Split from conversation ${kept}`).waitFor();
});

test("several mails go to a colleague who is signed out, who answers with a canned response of his own", async () => {
  await sue.goto(`http://${SERVER}/#/inbox?list=open&queue=billing`);
  await press(sue, "Views ▾");
  await pick(sue, "Save this view");
  await sue.getByRole("dialog").getByLabel("Name").fill("Billing");
  await sue.keyboard.press("Enter");
  await sue.getByTestId("views").getByText("Billing").waitFor();
  await press(sue, "Select several");
  await sue.getByLabel("All on this page").check();
  await sue.getByTestId("bulk").getByLabel("Action").click();
  await sue.getByTitle("Transfer", { exact: true }).click();
  await sue.getByTestId("bulk").getByLabel("Colleague").fill("Bo");
  await sue.locator(".ant-select-dropdown:visible").getByTitle("Bo", { exact: true }).click();
  await press(sue, "Apply to 1");
  await sue.getByText("Done: 1").waitFor();

  const bo = await desk("bo", "zh");
  await bo.goto(`http://${SERVER}/#/inbox`);
  await press(bo, "会话选项");
  await pick(bo, "我的快捷回复");
  await bo.getByLabel("快捷词").fill("thanks");
  await bo.getByRole("dialog").getByLabel("消息内容").fill("You are welcome, {name}.");
  await bo.keyboard.press("Control+Enter");
  await bo.getByRole("dialog").getByText("/thanks").waitFor();
  await bo.keyboard.press("Escape");
  await row(bo, "Invoice 88").click();
  await box(bo).pressSequentially("/tha");
  await bo.keyboard.press("Enter");
  await expect(box(bo)).toHaveValue("You are welcome, Nora.");
  expect(await serious(bo)).toEqual([]);
  await bo.close();
});

test("a visitor leaves an address and the page, and gets the answer by mail", async () => {
  const visitor = await chromium.newPage();
  await visitor.goto(`http://${SERVER}/readyz`);
  await visitor.setContent(`<script src="/chat.js" data-channel="chat" data-page data-language="en"></script>`);
  await visitor.getByLabel("Your message").fill("Do you ship to Oslo?");
  await visitor.keyboard.press("Enter");
  await visitor.getByLabel("Your e-mail address").fill("ida@home.example");
  await visitor.keyboard.press("Enter");
  await visitor.getByText("If you leave, we will reply by e-mail.").waitFor();

  await sue.goto(`http://${SERVER}/#/inbox?list=open`);
  await row(sue, "Do you ship to Oslo?").click();
  await sue.getByText("Visitor is on the page").waitFor();
  await visitor.goto("about:blank");
  // A page that cannot say that it closes is missed after 100 s.
  await sue.getByTestId("left").getByText("ida@home.example").waitFor({ timeout: 120_000 });
  await box(sue).fill("Yes, within a week.");
  await sue.keyboard.press("Enter");
  const sent = await mail.next("ida@home.example");
  expect(sent.raw).toMatch(/Yes, within a week.*> Do you ship to Oslo/s);
  replyTo(sent, "ida@home.example", "Then I take two.");
  await log(sue).getByText("Then I take two.").waitFor();
});
