// A desk in a large centre fetches no list of people or queues, and still shows, names and finds them.

import type { ChildProcess } from "node:child_process";

import type { Browser } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, signsIn, singleNode, takesHeadset } from "./world";

const SERVER = "127.0.46.191:8080";

const person = (at: number): string => `[[agent]]\nid = "p${at}"\nname = "Person ${at}"\nalways_ready = true`;
const OTHERS = Array.from({ length: 1_000 }, (_, at) => person(at));
const CENTRE = `
[[queue]]
id = "sales"
name = "Sales"
[[number]]
number = "sales"
queue = "sales"
[[agent]]
id = "ana"
password = "ana"
queues = ["sales"]
[[agent]]
id = "wei"
name = "张伟"
password = "wei"
[[agent]]
id = "ada"
password = "ada"
role = "administrator"
${OTHERS.join("\n")}`;

let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

test("an idle desk is told of colleagues and callers, and polls for neither", async () => {
  const context = await chromium.newContext();
  await context.clock.install();
  const asked: string[] = [];
  context.on("request", (request) => asked.push(new URL(request.url()).pathname));
  const ana = await signsIn(context, SERVER, "ana");
  await expect(ana.getByRole("listitem").filter({ hasText: /Person \d/ })).toHaveCount(8);
  new Caller("4711", "127.0.46.1", 1_000).calls("sales", SERVER);
  await ana.getByText("1 waiting").waitFor();

  // The slowest timer of the page has run once this request is made.
  const last = ana.waitForRequest("**/api/v1/branding");
  await context.clock.fastForward("05:01");
  await last;
  expect(asked.filter((path) => /^\/api\/v1\/(team|numbers|queues|agents|names)/.test(path))).toEqual([]);
  await context.close();
});

test("a colleague beyond the first page is found by a part of a Chinese name, and called by the whole", async () => {
  const wei = await signsIn(await chromium.newContext(), SERVER, "wei");
  const ana = await signsIn(await chromium.newContext(), SERVER, "ana");
  await Promise.all([takesHeadset(wei), takesHeadset(ana)]);
  await ana.getByRole("button", { name: "Dial" }).click();
  const box = ana.getByLabel("Name or number");
  await box.fill("伟");
  await ana.locator(".desk-option").getByText("张伟").waitFor();
  await box.fill("张伟");
  await ana.getByRole("button", { name: "Call", exact: true }).press("Enter");
  await wei.getByRole("button", { name: /^Answer/ }).click();
  await ana.getByTestId("call").getByText("张伟").first().waitFor();
});

test("shifts and attendance draw only the rows near the screen, and reach the others", async () => {
  const context = await chromium.newContext({ viewport: { width: 1_366, height: 768 } });
  const api = `http://${SERVER}/api/v1`;
  const login = await context.request.post(`${api}/login`, { data: { user: "ada", password: "ada" } });
  const headers = { Authorization: `Bearer ${(await login.json()).token}` };
  const from = new Date().setHours(9, 0, 0, 0);
  const add = OTHERS.map((_, at) => ({ person: `p${at}`, from, to: from + 3_600_000 }));
  await expect(await context.request.post(`${api}/shifts`, { headers, data: { add } })).toBeOK();
  await context.clearCookies();
  const ada = await signsIn(context, SERVER, "ada");
  for (const [path, table] of Object.entries({ shifts: "shift-plan", "shifts/attendance": "attendance" })) {
    const people = ada.getByTestId(table).getByRole("rowheader");
    await ada.evaluate((path) => location.assign(`#/${path}`), path);
    await people.getByText("Person 0").first().waitFor();
    expect(await people.count()).toBeLessThan(100);
    await expect(async () => {
      await ada.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
      await expect(people.getByText("Person 999").last()).toBeInViewport({ timeout: 500 });
    }).toPass();
    expect(await people.count()).toBeLessThan(100);
    await ada.getByLabel("Find a person").fill("son 512");
    await expect(people.first()).toHaveText("Person 512");
  }
});
