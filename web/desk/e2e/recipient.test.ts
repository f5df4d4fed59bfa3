// An office writes for two customers. The agent sees who gets each answer, and changes that.

import type { ChildProcess } from "node:child_process";
import { createServer, type Server } from "node:net";
import { createInterface } from "node:readline";

import type { Browser, Page } from "@playwright/test";

import { until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, cleanUp, goesReady, serious, signsIn, singleNode } from "./world";

const HOST = "127.0.0.17";
const SERVER = `${HOST}:8080`;
const IMAP_PORT = 8143;
const SMTP_PORT = 8025;
const OFFICE = "office@example.com";
const CENTRE = `
[[queue]]
id = "support"
[[agent]]
id = "ana"
password = "ana"
queues = ["support"]
[[channel]]
id = "form"
queue = "support"
form = { answers_by = "mail" }
[[channel]]
id = "mail"
queue = "support"
secret = "password"
[channel.mail]
address = "help@example.org"
imap_host = "${HOST}"
imap_port = ${IMAP_PORT}
imap_security = "plain"
smtp_host = "${HOST}"
smtp_port = ${SMTP_PORT}
smtp_security = "plain"
smtp_login = false
`;

/** A server that greets, and then answers line by line. */
function lineServer(greeting: string, answerer: () => (line: string) => string | undefined): Server {
  return createServer((socket) => {
    const answer = answerer();
    socket.write(`${greeting}\r\n`);
    const lines = createInterface({ input: socket }).on("error", () => socket.destroy());
    lines.on("line", (line) => {
      const reply = answer(line);
      if (reply) socket.write(`${reply}\r\n`);
    });
  });
}

const recipients: string[] = [];
const emptyMailbox = lineServer("* OK", () => (line) => `${line.split(" ")[0]} OK`);
const smtp = lineServer("220 ready", () => {
  let isInMail = false;
  return (line) => {
    if (isInMail && line !== ".") return undefined;
    if (line.startsWith("RCPT TO:<")) recipients.push(line.slice("RCPT TO:<".length, -1));
    isInMail = line === "DATA";
    return isInMail ? "354 go on" : "250 ok";
  };
});
let node: ChildProcess;
let chromium: Browser;

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  emptyMailbox.listen(IMAP_PORT, HOST);
  smtp.listen(SMTP_PORT, HOST);
  node = await singleNode(SERVER, CENTRE);
  chromium = await browser(600);
});
test.afterEach(() => Promise.all(chromium.contexts().map((context) => context.close())));
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  emptyMailbox.close();
  smtp.close();
  cleanUp();
});

/** The office writes, and Ana opens the conversation of this number. */
async function opens(number: number, language: string): Promise<Page> {
  await until("the form is taken", async () => {
    const body = new URLSearchParams({ email: OFFICE, text: `Matter ${number}` });
    return (await fetch(`http://${SERVER}/api/v1/channels/form/form`, { method: "POST", body })).ok;
  });
  const context = await chromium.newContext({ viewport: { width: 1440, height: 900 } });
  const page = await signsIn(context, SERVER, "ana", language);
  await page.goto(`http://${SERVER}/#/inbox/${number}`);
  return page;
}

const presses = (page: Page, name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
const shows = (page: Page, text: string): Promise<void> =>
  page.getByTestId("recipient").getByText(text, { exact: true }).waitFor();

/** Sends an answer, and gives the address that the mail server was told. */
async function answers(page: Page): Promise<string | undefined> {
  const before = recipients.length;
  const box = page.getByTestId("composer").locator("textarea:not([aria-hidden])");
  await box.fill("Here it is");
  await box.press("Control+Enter");
  await until("the mail is sent", () => recipients.length > before);
  return recipients.at(-1);
}

test("the answer follows the identified customer, and the next one goes where the agent says", async () => {
  const english = await opens(1, "en");
  await shows(english, `To: ${OFFICE}`);
  await presses(english, "Link customer");
  await english.getByTestId("identify").getByLabel("Name").fill("Mei");
  await english.getByTestId("identify").locator("input[type=email]").fill("mei@example.com");
  await presses(english, "Apply");
  await shows(english, "To: mei@example.com");
  await english.getByRole("log").locator("[data-by=customer]").getByText(`${OFFICE} ·`).waitFor();
  expect(await answers(english)).toBe("mei@example.com");
  await english.getByRole("log").getByText("Replies now go to mei@example.com").waitFor();
  await presses(english, `Reply to the sender: ${OFFICE}`);
  await shows(english, "Not the customer's address");
  expect(await serious(english)).toEqual([]);

  const chinese = await opens(2, "zh");
  await shows(chinese, `收件人：${OFFICE}`);
  await chinese.getByTestId("history").getByText("没有历史通话、会话或工单。").waitFor();
  expect(await chinese.getByRole("complementary").innerText()).not.toMatch(/mei/i);
  await presses(chinese, "更改收件人");
  await chinese.getByLabel("收件地址").fill("wu@example.com");
  expect(await serious(chinese)).toEqual([]);
  await chinese.keyboard.press("Enter");
  await shows(chinese, "收件人：wu@example.com");
  expect(await answers(chinese)).toBe("wu@example.com");
  await chinese.getByRole("log").getByText("ana · 发往 wu@example.com ·").waitFor();
});

test("a ready agent is told that an open conversation keeps calls away", async () => {
  const page = await opens(3, "en");
  await goesReady(page);
  await page.getByRole("link", { name: "Agent desk" }).click();
  await page.getByText("Open conversations: 1. Calls may not ring until you have answered them.").waitFor();
});
