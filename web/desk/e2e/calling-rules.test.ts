// A manager resolves a withheld caller's opt-out, keeps the do-not-call list, and adds a holiday and a regional rule.

import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";

import type { Browser, Locator, Page } from "@playwright/test";
import type { Http } from "tandem-client";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.60.71:8080";

const CENTRE = `
[[number]]
number = "4000"
flow = "stop"

[[queue]]
id = "sales"
name = "Sales"

[[agent]]
id = "ada"
name = "Ada"
password = "ada"
role = "administrator"

[[agent]]
id = "ana"
name = "Ana"
password = "ana"

[[trunk]]
name = "carrier"
address = "sip:127.0.60.72:5060"
shows = "+12025550100"
`;

const STOP = `start = "answer"
steps.answer = { do = "answer", next = "set" }
steps.set = { do = "set", variables = { do_not_call = "marketing" }, next = "end" }
steps.end = { do = "hang_up" }
`;

let node: ChildProcess;
let chromium: Browser;
let page: Page;
const tokens: Record<string, string> = {};

test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE, { stop: STOP }), browser(600)]);
  page = await signsIn(await chromium.newContext(), SERVER, "ada");
  for (const user of ["ada", "ana"])
    tokens[user] = (await ask<{ token: string }>("login", { user, password: user })).token;
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

const button = (name: string): Locator => page.getByRole("button", { name, exact: true });
const field = (label: string): Locator => page.getByLabel(label, { exact: true });

async function ask<T>(path: string, json?: object, user = "ada"): Promise<T> {
  const headers = { "Content-Type": "application/json", Authorization: `Bearer ${tokens[user]}` };
  const sent = json && { method: "POST", body: JSON.stringify(json) };
  return (await fetch(`http://${SERVER}/api/v1/${path}`, { headers, ...sent })).json() as T;
}

test("a withheld caller's opt-out gets its number, and the list is browsed and exported", async () => {
  new Caller("anonymous", "127.0.60.72", 400).calls("4000", SERVER);
  const open = async (): Promise<Http.UnmatchedOptOut[]> =>
    (await ask<Http.UnmatchedOptOuts>("campaigns/opt-outs")).items;
  await expect.poll(open).toHaveLength(1);
  const inCall = `campaigns/calls/${(await open())[0]?.call}/opt-out`;
  const phone = "+14155550103";
  expect(JSON.stringify(await ask(inCall, { phone }, "ana"))).toContain("not-found");
  expect(JSON.stringify(await ask(inCall, {}))).toContain("opt-out-needs-number");
  expect(await ask(inCall, { phone })).toEqual({ phones: [phone] });
  for (let last = 10; last < 59; last += 1)
    await ask("campaigns/do-not-call", { phone: `+121255501${last}`, purpose: "survey" });

  await page.goto(`http://${SERVER}/#/campaigns/do-not-call`);
  await field("The caller's number").fill("+1 415 555 0103");
  await button("Record opt-out").click();
  await page.getByText("Opt-outs without a number").waitFor({ state: "hidden" });
  const rows = page.getByTestId("do-not-call-entries").locator("tbody tr");
  await button("Next page").click();
  await expect(rows).toHaveText([/0103All calls.*Ada/, /0103Marketing.*In a call/]);
  expect(await serious(page)).toEqual([]);
  await button(`Remove ${phone} All calls`).click();
  await button("Remove").click();
  await page.getByLabel("Begins with").fill("1 415");
  await expect(rows).toHaveText([/0103Marketing/]);
  const [download] = await Promise.all([page.waitForEvent("download"), button("Export").click()]);
  const buffer = readFileSync(await download.path());
  expect(buffer.toString()).toMatch(
    /phone,purpose,added,added_by,source\r\n'\+14155550103,marketing,20.*Z,Ada,call \w+\r\n$/,
  );
  const headers = { "Content-Type": "text/csv", Authorization: `Bearer ${tokens["ada"]}` };
  const again = await fetch(`http://${SERVER}/api/v1/campaigns/do-not-call/import?dry_run=true`, {
    method: "POST",
    headers,
    body: buffer.toString(),
  });
  expect(await again.json()).toMatchObject({ counts: { added: 0, already_listed: 1 } });
});

test("a holiday and a regional rule are added to a rule set", async () => {
  const rules = (await ask<Http.CallingRuleSets>("campaigns/rule-sets")).items["usa"];
  await ask("campaigns", { name: "Spring", queue: "sales", rules });
  await page.goto(`http://${SERVER}/#/campaigns/1/settings?part=rules`);
  await button("Add holiday").first().click();
  await field("Date").fill("Thanksgiving");
  await button("Add regional rule").click();
  await field("Regions").last().fill("US-WA,");
  await field("Consent is required").last().check();
  await button("Save").click();
  await page.getByRole("group", { name: "Holidays" }).getByText("A holiday needs a date").waitFor();
  await field("Date").fill("11-thu-4");
  await page.getByRole("button", { name: /Save$/ }).click();
  await expect
    .poll(async () => (await ask<Http.CampaignDetails>("campaigns/1")).settings.rules)
    .toMatchObject({
      holidays: [{ date: "11-thu-4" }],
      regions: [{}, {}, { regions: ["US-WA"], needs_consent: true }],
    });
});
