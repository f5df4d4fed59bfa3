// A supervisor filters, edits, resets, exports, moves and removes leads.

import type { ChildProcess } from "node:child_process";

import type { APIResponse, Browser, Locator, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const SERVER = "127.0.36.178:8080";

/** The campaigns stay drafts, so nothing is sent to the trunk. */
const CENTRE = `
[[queue]]
id = "sales"

[[queue]]
id = "debts"

[[agent]]
id = "sue"
name = "Sue"
password = "sue"
role = "supervisor"
supervises = ["sales"]

[[agent]]
id = "ada"
name = "Ada"
password = "ada"
role = "administrator"

[[trunk]]
name = "carrier"
address = "sip:127.0.36.178:5090"
shows = "+12025550100"
`;

const LEADS = `name,phone,mobile,amount
Ann Lee,+12125550123,+12125550124,120
Bo Park,+13125550188,,=1+1
Di Fox,+14155550102,,120
`;

let node: ChildProcess;
let chromium: Browser;
let page: Page;
const tokens: Record<string, string> = {};

test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  page = await signsIn(await chromium.newContext(), SERVER, "sue");
  for (const user of ["sue", "ada"]) tokens[user] = (await (await ask("login", { user, password: user })).json()).token;
  for (const [name, queue] of [
    ["Spring", "sales"],
    ["Summer", "sales"],
    ["Arrears", "debts"],
  ])
    await ask("campaigns", { name, queue }, "ada");
  await ask("campaigns/1/lists/import?name=March", LEADS);
  await ask("customers/import", "name,phone\nAnn Lee-Smith,+12125550123\n");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

function ask(path: string, data?: object | string, user = "sue"): Promise<APIResponse> {
  const headers = { Connection: "close", Authorization: `Bearer ${tokens[user]}` };
  return page.request.fetch(`http://${SERVER}/api/v1/${path}`, { method: data ? "POST" : "GET", headers, data });
}

const button = (name: string): Locator => page.getByRole("button", { name, exact: true }).last();
const link = (name: string): Locator => page.getByRole("link", { name, exact: true });
const field = (label: string): Locator => page.getByLabel(label, { exact: true }).last();
const shows = (text: string): Promise<void> => page.getByText(text, { exact: true }).waitFor();

async function confirms(action: string, count: number): Promise<void> {
  await shows(`Leads to change: ${count}`);
  await button(action).click();
  await shows(`Leads changed: ${count}`);
  await button("Done").click();
}

test("an export is loaded again as a corrected file, and other teams' campaigns are closed", async () => {
  const reload = async (file: object | string): Promise<unknown> =>
    (await ask("campaigns/1/lists/import?name=Again&existing=update", file)).json();
  expect(await reload(await (await ask("campaigns/1/lead-export?format=xlsx")).body())).toMatchObject({
    counts: { rows: 3, unchanged: 3 },
  });
  const corrected = (await (await ask("campaigns/1/lead-export")).text()).replace("5550188", "5550189");
  expect(await reload(corrected)).toMatchObject({ counts: { updated: 1, unchanged: 2 } });
  expect(await (await ask("campaigns/1/lead-export")).text()).toBe(corrected);
  const readable = await (await ask("campaigns/1/lead-export?language=zh")).text();
  expect(readable).toContain(",March,待拨打,0,,,,活动当前未在呼叫,");
  expect(await reload(readable)).toMatchObject({ counts: { rows: 3, unchanged: 3 } });
  const refused = await Promise.all([
    ask("campaigns/1/lead-changes", { action: "move", filter: {}, to: { campaign: 3, name: "Mine" } }),
    ask("campaigns/3/lead-export"),
    ask("campaigns/2/leads/1"),
    ask("campaigns/1/lead-changes", { action: "remove", filter: { state: "done" } }),
  ]);
  expect(refused.map((answer) => answer.status())).toEqual([422, 422, 404, 400]);
  for (const answer of refused.slice(0, 2)) expect(await answer.text()).toContain("campaign-not-yours");
});

test("filtered leads are reset, one is edited and moved, and the list is removed", async () => {
  await page.goto(`http://${SERVER}/#/campaigns/1/leads?column=amount`);
  await field("Has the value").fill("120");
  await shows("Matching leads: 2");
  expect(await serious(page)).toEqual([]);
  await button("Withdraw consent Di Fox").click();
  await button("Withdraw consent").click();
  await shows("Blocked");
  await shows("Opted out or withdrew consent");
  await button("Reset").click();
  await shows("Opted out, or no consent: 1");
  await confirms("Reset", 1);

  await link("Ann Lee").click();
  await button("Edit").click();
  await field("amount").fill("210");
  await button("Save").click();
  await shows("210");
  await button("Move").click();
  await field("Campaign").fill("Summer");
  await page.locator(".ant-select-dropdown").getByTitle("Summer", { exact: true }).click();
  await field("List name").fill("From spring");
  await confirms("Move", 1);
  await shows("From spring");
  await link("Ann Lee-Smith").click();
  await page.getByTestId("customer-leads").getByRole("link", { name: "Summer" }).waitFor();

  await page.goto(`http://${SERVER}/#/campaigns/1/lists`);
  await button("More for March").click();
  await page.getByRole("menuitem", { name: "Rename" }).click();
  await field("List name").fill("Old");
  await button("Save").click();
  await button("More for Old").click();
  await page.getByRole("menuitem", { name: "Remove" }).click();
  await shows("Leads to change: 2");
  await button("Remove").click();
  await page.getByTestId("lists").waitFor({ state: "detached" });
});

test("erasure finds a moved lead and a removed one", async () => {
  await ask("customers/import", "name,phone\nDi Fox,+14155550102\n");
  for (const number of ["12125550123", "14155550102"]) {
    const { items } = await (await ask(`customers?number=%2B${number}`)).json();
    const report = await ask(`customers/${items[0].id}/erase`, { version: items[0].version }, "ada");
    expect(await report.json()).toMatchObject({ erased: { "campaign-leads": 1 } });
  }
});
