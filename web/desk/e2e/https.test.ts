// The desk of a single node: over HTTPS with the certificate that `tandem certificate` makes, without a microphone, and
// over a restart of its node in the middle of a call.

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser, Page } from "@playwright/test";

import { logOf, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears } from "./world";

const IP = "127.0.83.41";
const PHONE = "127.0.83.42";
const [ANA, CUSTOMER] = [600, 1_000] as const;

const CONFIG = `
[sip]
udp = ["${IP}:5060"]
tcp = []
[http]
listen = "${IP}:8443"
[https]
certificate = "https/certificate.pem"
key = "https/key.pem"
[[queue]]
id = "sales"
wrap_up_seconds = 120
[[number]]
number = "sales"
queue = "sales"
[[number]]
number = "5551601"
target = "sip:4712@${PHONE}"
[[number]]
number = "voicemail"
flow = "voicemail"
[flows]
directory = "flows"
[[agent]]
id = "ana"
password = "ana"
queues = ["sales"]
`;

const VOICEMAIL = `
title = "Voicemail"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "message"
[steps.message]
do = "record"
queue = "sales"
next = "end"
on_failure = "end"
[steps.end]
do = "hang_up"
`;

/** The length of the voicemail, from the answer. */
const SAYS_MS = 3_000;

const program = process.env["TANDEM"] ?? "tandem";
const folder = mkdtempSync(join(tmpdir(), "tandem-https-"));
let node: ChildProcess;
let chromium: Browser;

async function starts(): Promise<void> {
  node = spawn(program, ["run", "--config", join(folder, "node.toml"), "--data", join(folder, "data")], { stdio: ["ignore", "ignore", logOf("node")] });
  await until("the node is ready", () => fetch(`http://${IP}:8443/readyz`).then((answer) => answer.ok, () => false));
}

test.beforeAll(async () => {
  execFileSync(program, ["certificate", "--name", IP, "--folder", join(folder, "https")]);
  writeFileSync(join(folder, "node.toml"), CONFIG);
  mkdirSync(join(folder, "flows"));
  writeFileSync(join(folder, "flows/voicemail.toml"), VOICEMAIL);
  await starts();
  chromium = await browser(ANA);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
  cleanUp();
});

async function opens(prepare?: () => void): Promise<Page> {
  // People's machines trust the authority; this browser is told to let it pass.
  const page = await (await chromium.newContext({ ignoreHTTPSErrors: true, reducedMotion: "reduce" })).newPage();
  await page.addInitScript(() => localStorage.setItem("tandem.language", "en"));
  if (prepare) await page.addInitScript(prepare);
  await page.goto(`https://${IP}:8443/`);
  await logsIn(page, "ana");
  return page;
}

async function logsIn(page: Page, password: string): Promise<void> {
  await page.locator("#user").fill("ana");
  await page.locator("#password").fill(password);
  await page.locator("button[type=submit]").click();
}

const state = (page: Page, is: string) => page.locator(`[data-testid=state][data-state=${is}]`).waitFor();

test("an agent talks with a customer over a restart of the only node, hears a message, calls back, and changes the password", async () => {
  // As over plain HTTP from another machine: such a page has no microphone, and says who can do what about it.
  const without = await opens(() => Object.defineProperty(navigator, "mediaDevices", { value: undefined }));
  await goesReady(without);
  await without.getByTestId("no-phone").getByText("only on pages with HTTPS").waitFor();
  await state(without, "not-ready");
  await without.close();

  const page = await opens();
  expect(await page.evaluate(() => isSecureContext)).toBe(true);
  await goesReady(page);
  await state(page, "ready");
  const customer = new Caller("4712", PHONE, CUSTOMER);
  customer.calls("sales", `${IP}:8443`);
  await page.getByRole("button", { name: /^Answer/ }).click();
  await Promise.all([pageHears(page, CUSTOMER), customer.hears(ANA)]);

  // The node dies and is started again: nobody has to do anything.
  node.kill("SIGKILL");
  await page.getByRole("alert").waitFor();
  await starts();
  await page.getByRole("alert").waitFor({ state: "detached" });
  await Promise.all([pageHears(page, CUSTOMER), customer.hears(ANA)]);
  await page.getByRole("button", { name: "Hang up", exact: true }).click();
  await state(page, "wrap-up");
  // What is being typed outlives the page.
  await page.getByLabel("Note").fill("Will send the pap");
  await page.reload();
  await state(page, "wrap-up");
  await expect(page.getByLabel("Note")).toHaveValue("Will send the pap");
  // The key for ready ends the wrap-up, and sets no break.
  await page.keyboard.press("Alt+KeyR");
  await state(page, "ready");

  // The customer leaves a message, which is played and dealt with.
  await customer.callsFor("voicemail", `${IP}:8443`, SAYS_MS);
  customer.hangsUp();
  await page.goto(`https://${IP}:8443/#/messages`);
  const voicemail = page.getByTestId("voicemail");
  await voicemail.getByRole("button", { name: "Play 4712" }).click();
  await voicemail.getByTestId("wave").waitFor();
  await voicemail.getByRole("button", { name: "Mark as handled 4712" }).click();
  await voicemail.getByText("No new voicemail.").waitFor();

  await page.goto(`https://${IP}:8443/#/desk`);
  // Whom one calls is the customer.
  await page.getByRole("button", { name: "Dial" }).click();
  await page.getByLabel("Name or number").fill("5551601");
  await page.getByRole("button", { name: "Call", exact: true }).click();
  await page.getByTestId("call").getByText("5551601").first().waitFor();
  await page.getByTestId("customer").getByRole("button", { name: "Add" }).click();
  await until("the form has the customer's number", () =>
    page.getByRole("dialog").locator("input").evaluateAll((all) => all.some((one) => (one as HTMLInputElement).value === "5551601")));
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Hang up", exact: true }).click();

  await page.goto(`https://${IP}:8443/#/person`);
  await page.getByLabel("Current password").fill("ana");
  await page.getByLabel("New password", { exact: true }).fill("a longer one");
  await page.getByLabel("Confirm new password").fill("a longer one");
  await page.getByRole("button", { name: "Change password" }).click();
  await page.getByText("Your password was changed.").waitFor();
  await page.getByTestId("person").click();
  await page.getByRole("button", { name: "Sign out", exact: true }).click();
  await logsIn(page, "ana");
  await page.getByText("Wrong username or password").waitFor();
  await logsIn(page, "a longer one");
  await page.getByTestId("connection").waitFor();
});
