// One customer from her first call to her erasure: the form, the timeline, the global search, a merge and a legal hold.

import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";

import type { Browser, Locator, Page } from "@playwright/test";
import type { CustomerView, Http } from "tandem-client";

import { until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, serious, signsIn, singleNode } from "./world";

const [SERVER, PHONE] = ["127.0.36.41:8080", "127.0.36.42"];
const [ZOE, DUPLICATE, NOAH] = ["00000000000000a1", "00000000000000a2", "00000000000000b1"];

const CENTRE = `
[numbering]
country_code = "49"
national_prefix = "0"
[[number]]
number = "4001"
flow = "voicemail"
[[queue]]
id = "sales"
name = "Sales"
[[channel]]
id = "sms"
name = "Texts"
queue = "sales"
token = "0123456789abcdef"
[channel.sms]
url = "http://127.0.36.41:8081/send"
form = ["to={to}", "text={text}"]
[[channel]]
id = "web"
queue = "sales"
[channel.chat]
[[order_type]]
id = "fault"
[[order_type.field]]
id = "plate"
holds = "plate"
[[agent]]
id = "ana"
password = "ana"
queues = ["sales"]
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
`;

const VOICEMAIL = `
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "message"
[steps.message]
do = "record"
queue = "sales"
seconds_max = 3
next = "end"
on_failure = "end"
[steps.end]
do = "hang_up"
`;

let node: ChildProcess;
let chromium: Browser;
let page: Page;
let token = "";

async function api<T>(path: string, body?: object | string, method = body ? "POST" : "GET"): Promise<T> {
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
  const sent = typeof body === "object" ? JSON.stringify(body) : (body ?? null);
  const answer = await fetch(`http://${SERVER}/api/v1/${path}`, { method, headers, body: sent });
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
  return (answer.status === 204 ? undefined : await answer.json()) as T;
}

const phone = (address: string): object => ({ channel: "phone", address });
const button = (name: string | RegExp): Locator => page.getByRole("button", { name, exact: true });
const link = (name: string | RegExp): Locator => page.getByRole("link", { name, exact: true });
const field = (name: string): Locator => page.getByRole("textbox", { name, exact: true });
const heading = (name: string): Promise<void> => page.getByRole("heading", { name, level: 1, exact: true }).waitFor();
const visit = (path: string): Promise<unknown> => page.goto(`http://${SERVER}/#/${path}`);
const hash = (): string => new URL(page.url()).hash;

async function action(name: string): Promise<void> {
  await button("More actions").click();
  await page.getByRole("menuitem", { name }).click();
}

/** The page gets no answer from a URL with this end until the returned function is called. */
async function holdAnswers(end: string): Promise<() => Promise<void>> {
  const hold = await page.evaluateHandle((end) => {
    const [send, hold] = [window.fetch, { release: (): void => undefined }];
    const released = new Promise<void>((release) => Object.assign(hold, { release }));
    window.fetch = async (url, init) => {
      const answer = await send(url, init);
      if (answer.url.endsWith(end)) await released;
      return answer;
    };
    return hold;
  }, end);
  return () => hold.evaluate(({ release }) => release());
}

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE, { voicemail: VOICEMAIL }), browser(600)]);
  new Caller("0305551601", PHONE, 1_000).calls("4001", SERVER);
  ({ token } = await api<{ token: string }>("login", { user: "admin", password: "admin" }));
  const contacts = [phone("030 5551601"), { channel: "email", address: "zoe@example.com" }];
  await api(`customers/${ZOE}`, { name: "Zoë Müller-Lüdenscheidt", account: "20261234", contacts }, "PUT");
  await api(`customers/${DUPLICATE}`, { name: "Z. Mueller", contacts: [phone("0171 2223344")] }, "PUT");
  await api(`customers/${NOAH}`, { name: "Noah Nophone" }, "PUT");
  const { hash: file } = await api<Http.StoredFile>("files", "a receipt");
  await api("orders", {
    type: "fault",
    text: "Charged twice for parcel 123456789012",
    fields: { plate: "京A12345" },
    files: [{ hash: file, name: "toll-receipt.txt" }],
    reporter: { phone: "+49305551601" },
  });
  await api("orders", { type: "fault", text: "The gate is stuck", reporter: { customer: NOAH } });
  for (let n = 0; n < 26; n++)
    await api("orders", { type: "fault", text: `Pothole ${n}`, reporter: { customer: DUPLICATE } });
  await fetch(`http://${SERVER}/api/v1/channels/web/chat`, {
    method: "POST",
    headers: { Authorization: `Visitor ${"1".repeat(32)}`, "Content-Type": "application/json" },
    body: JSON.stringify({ id: crypto.randomUUID(), text: "Where is my refund?" }),
  });
  page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await until("the call has ended", async () => (await api<Http.PageOfCdrView>("cdrs")).items.length === 1);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

test("a voicemail and a call lead to their customer in one click, and the timeline leads back", async () => {
  await visit("messages?tab=all");
  await page.getByTestId("voicemail").getByRole("link").click();
  await heading("Zoë Müller-Lüdenscheidt");
  await expect.poll(hash).toBe(`#/customers/${ZOE}`);
  await link("Work order 1001").waitFor();
  await button("Play recording").click();
  await page.locator("audio[aria-label=Recording]").waitFor();
  await expect(button("Call")).toBeEnabled();
  await expect(link("New work order")).toHaveAttribute("href", `#/orders/new?customer=${ZOE}`);
  await expect(link("Send message")).toHaveAttribute("href", `#/inbox/new?customer=${ZOE}`);
  expect(await serious(page)).toEqual([]);

  await link("Inbound call").click();
  await page.reload();
  await page
    .getByRole("dialog")
    .getByRole("link", { name: /^Zoë Müller/ })
    .click();
  await heading("Zoë Müller-Lüdenscheidt");

  await visit(`customers/${NOAH}`);
  await page.getByTestId("history").getByText("The gate is stuck").waitFor();
});

test("a call is moved to another customer and back", async () => {
  for (const [from, name] of [
    [ZOE, "Noah Nophone"],
    [NOAH, "Zoë Müller-Lüdenscheidt"],
  ] as const) {
    await visit(`customers/${from}`);
    await link("Inbound call").click();
    await button("Wrong customer?").click();
    await page.getByRole("searchbox", { name: "Find the customer" }).fill(name);
    await page.keyboard.press("Enter");
    await button(`Choose ${name}`).click();
    await expect(link(`${name} (0305551601)`)).toBeVisible();
    await expect(page.getByTestId("call-link")).toContainText("Linked by admin");
    const { items } = await api<{ items: Http.TimelineItem[] }>(`customers/${from}/timeline`);
    expect(items.map(({ kind }) => kind)).toEqual(["order"]);
  }
});

test("the filters of calls and the search for customers survive a reload and Back", async () => {
  await visit("calls?outcome=busy&period=thisYear");
  await link("Clear filters").click();
  await field("Number").fill("+49 30 555 1601");
  await page.waitForURL(/number=/);
  await page.reload();
  await page
    .getByTestId("calls")
    .getByRole("row", { name: /5551601/ })
    .getByRole("link", { name: "Zoë Müller-Lüdenscheidt" })
    .click();
  await heading("Zoë Müller-Lüdenscheidt");
  await page.goBack();
  await expect(field("Number")).toHaveValue("+49 30 555 1601");

  await visit("customers");
  await page.getByRole("searchbox").fill("noph");
  await page.keyboard.press("Enter");
  await link("Z. Mueller").waitFor({ state: "detached" });
  await link("Noah Nophone").click();
  await heading("Noah Nophone");
  await page.goBack();
  await link("Noah Nophone").waitFor();
  await expect.poll(hash).toBe("#/customers?q=noph");
  await expect(page.getByRole("searchbox")).toHaveValue("noph");
});

test("Ctrl+K finds what people type", async () => {
  await page.keyboard.press("Control+k");
  const dialog = page.getByRole("dialog");
  const box = dialog.getByRole("combobox");
  async function finds(text: string): Promise<string[]> {
    const asked = page.waitForResponse((response) => new URL(response.url()).searchParams.get("q") === text);
    await box.fill(text);
    await asked;
    await dialog.getByText("Searching…").waitFor({ state: "detached" });
    const links = await dialog.getByRole("option").evaluateAll((all) => all.map((hit) => hit.getAttribute("href")));
    return links.map((href) => href!.replace(/^#\/calls\/.*/, "a call"));
  }
  const [zoe, order] = [`#/customers/${ZOE}`, "#/orders/1001"];
  const cases: Record<string, string[]> = {
    "20261234": [zoe],
    "123456789012": [order],
    A123: [order],
    "+49 (0)30 555-1601": [zoe, order, "a call"],
    "030/5551601": [zoe, order, "a call"],
    "ZOE@example.com": [zoe],
    Lüdens: [zoe],
    "zoe muller ludenscheidt": [zoe],
    "toll-receipt.txt": [order],
    refu: ["#/inbox/1"],
    zebra: [],
  };
  for (const [text, links] of Object.entries(cases)) expect.soft(await finds(text), text).toEqual(links);
  await dialog.getByText("No results for “zebra”.").waitFor();

  await finds("nophone");
  const noah = await api<CustomerView>(`customers/${NOAH}`);
  await api(`customers/${NOAH}`, { version: noah.version, name: "Noel Nophone" }, "PUT");
  await dialog.getByRole("option", { name: /^Noel Nophone/ }).waitFor();

  expect(await finds("pothole")).toHaveLength(5);
  await dialog.getByText("First 5 shown").waitFor();
  expect(await serious(page)).toEqual([]);
  await button("Work orders 5+").click();
  await dialog.getByRole("option").nth(25).waitFor();

  /** The search is repeated after anybody's write, so this answer lasts until the next click. */
  async function answerUntilClick(answer: { status?: number; json: object }): Promise<void> {
    const state = await page.evaluateHandle(() => {
      const state = { isClicked: false };
      addEventListener("click", () => Object.assign(state, { isClicked: true }), { capture: true, once: true });
      return state;
    });
    await page.route("**/api/v1/search?*", async (route) =>
      (await state.evaluate(({ isClicked }) => isClicked)) ? route.continue() : route.fulfill(answer),
    );
  }
  await answerUntilClick({ status: 403, json: { code: "forbidden", message: "no" } });
  await box.fill("030 5551601");
  await dialog.getByText(/^The search failed/).waitFor();
  await button("Try again").click();
  await dialog.getByRole("option").nth(2).waitFor();

  const error = { code: "unavailable", message: "", reason: { code: "search-index-building", params: {} } };
  const json = [
    { feature: "customers", has_more: false, hits: [{ kind: "customer", id: ZOE, title: "Zoe", detail: "" }] },
    ...["work-orders", "conversations"].map((feature) => ({ feature, has_more: false, hits: [], error })),
  ];
  await answerUntilClick({ json });
  expect(await finds("0305551601")).toEqual([zoe]);
  await expect(dialog.getByRole("alert")).toContainText(
    "Results are missing from Work orders, Conversations: the search index is being built",
  );
  await button("Try again").click();
  await dialog.getByRole("option").nth(2).waitFor();
  await expect(dialog.getByRole("alert")).toHaveCount(0);

  // The keys that choose a candidate of an input method neither move nor open anything.
  for (const key of ["ArrowDown", "Enter"]) await box.dispatchEvent("keydown", { key, isComposing: true });
  await box.press("ArrowDown");
  await box.press("Enter");
  await page.waitForURL(/#\/orders\/1001$/);
  await box.waitFor({ state: "detached" });
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("the form shows each problem beside its field, in Chinese too, and an agent opts a customer out", async () => {
  const ana = await signsIn(await chromium.newContext({ viewport: { width: 390, height: 844 } }), SERVER, "ana", "zh");
  const input = (name: string): Locator => ana.getByRole("textbox", { name, exact: true });
  const problems = ana.getByRole("dialog").getByRole("alert");
  const save = ana.getByRole("button", { name: /^保 ?存$/ });
  await ana.goto(`http://${SERVER}/#/customers?dialog=new`);
  await input("电话 1").fill("不知道");
  expect(await problems.count()).toBe(0);
  await expect.poll(async () => (await input("电话 1").boundingBox())?.width).toBeGreaterThan(180);
  await save.click();
  await expect(problems).toHaveText(["请输入姓名。", "请输入一个电话号码（2 至 15 位数字）。"], { useInnerText: true });
  await input("姓名").fill("王小明");
  await input("电话 1").fill("030 1234567 030 7654321");
  await save.click();
  await expect(problems).toHaveText(["请输入一个电话号码（2 至 15 位数字）。"], { useInnerText: true });
  await input("电话 1").fill("030 1234567");
  await input("客户编号").fill("20261234");
  await save.click();
  await problems.getByText("此客户编号已属于其他客户").getByRole("link", { name: /^Zoë/ }).waitFor();
  await input("客户编号").fill("77");
  await ana.getByRole("button", { name: "添加邮箱" }).click();
  await input("电子邮箱 2").fill("wang@example.cn");
  await ana.getByRole("button", { name: "添加字段" }).click();
  await input("字段名 1").fill("车牌");
  await input("内容 1").fill("沪B88888");
  await ana.reload();
  await save.click();
  await ana.getByRole("heading", { name: "王小明" }).waitFor();
  const details = ana.getByTestId("details").locator("dd");
  await expect(details).toHaveText(["+49301234567", "wang@example.cn", "77", "沪B88888"], { useInnerText: true });
  await expect(ana.getByRole("button", { name: "更多操作" })).toHaveCount(0);

  await ana.getByRole("button", { name: "退订 Texts +49301234567" }).click();
  await ana.getByText("已退订").waitFor();
  const optOuts = `customers/${ana.url().split("/").at(-1)}/opt-outs`;
  expect(await api(optOuts)).toEqual([{ channel: "sms", address: "+49301234567", opted_out: true }]);
  await ana.getByRole("button", { name: /^恢复订阅/ }).click();
  await ana.getByText("已订阅").waitFor();
  await ana.context().close();
});

test("an edit keeps a colleague's edit, and another customer's number offers a merge", async () => {
  await visit(`customers/${DUPLICATE}?dialog=edit`);
  await field("Postal address").fill("6 Oak Lane");
  await visit(`customers/${ZOE}`);
  await button("Edit").click();
  await field("Note").fill("Prefers mornings");
  const { version, name, account, contacts } = await api<CustomerView>(`customers/${ZOE}`);
  await api(`customers/${ZOE}`, { version, name, account, contacts, class: "gold" }, "PUT");
  await expect(field("Category")).toHaveValue("gold");
  await expect(field("Note")).toHaveValue("Prefers mornings");

  await button("Add phone").click();
  await field("Phone 3").fill("0171-2223344");
  await page.keyboard.press("Enter");
  await button("Save and merge…").click();
  await page.getByRole("row", { name: /^Name Zoë.*Z\. Mueller Added to the note$/ }).waitFor();
  await button("Choose another duplicate").click();
  await page.getByRole("searchbox").fill("3344");
  await page.keyboard.press("Enter");
  await button("Compare Z. Mueller").click();
  await page.getByText("Customer to keep").waitFor();
  const answerMerge = await holdAnswers("/merge");
  await button("Merge").click();
  await expect.poll(async () => (await api<CustomerView>(`customers/${ZOE}`)).note).toMatch(/name: Z\. Mueller/);

  // The duplicate's draft follows it, and the merge's late answer leaves that form open.
  await visit(`customers/${DUPLICATE}`);
  await page.waitForURL(new RegExp(`${ZOE}\\?dialog=edit$`));
  await Promise.all([page.getByText("Z. Mueller was merged into this customer.").waitFor(), answerMerge()]);
  await expect(field("Postal address")).toHaveValue("6 Oak Lane");
  await field("Postal address").press("Escape");
  await button("Discard changes").click();
  await page.waitForURL(new RegExp(`${ZOE}$`));
  await page.getByTestId("details").getByText("name: Z. Mueller").waitFor();
  const entries = page.getByTestId("history").getByRole("listitem");
  await expect(entries).toHaveCount(25);
  await button("Show more").click();
  await expect(entries).toHaveCount(28);
});

test("a customer is exported and erased, except for a recording on legal hold", async () => {
  const downloaded = page.waitForEvent("download");
  await action("Export personal data");
  const { sections } = JSON.parse(readFileSync(await (await downloaded).path(), "utf8"));
  expect([sections.calls.length, sections.orders.length]).toEqual([1, 27]);
  await button("Done").click();

  await action("Legal hold");
  await page.getByLabel(/^Reason/).fill("Case 17");
  await button("Place on hold").click();
  await expect(page.getByRole("listitem").getByText("Case 17")).toHaveCount(2);
  const { version } = await api<CustomerView>(`customers/${ZOE}`);
  expect(await api(`customers/${ZOE}/erase`, { version }).catch(String)).toContain("customer-on-hold");
  await button("Release hold").click();
  await expect(page.getByRole("listitem").getByText("No hold")).toHaveCount(2);
  await button("Done").click();
  // A hold on one recording does not stop the erasure.
  const { items } = await api<{ items: Http.TimelineItem[] }>(`customers/${ZOE}/timeline`);
  await api(`recordings/${items.flatMap((item) => item.recordings)[0]}/hold`, { reason: "Case 18" });

  await action("Erase personal data");
  await expect(button("Erase")).toBeDisabled();
  await page.getByRole("checkbox").check();
  await button("Erase").click();
  await heading("Erased customer");
  const report = page.getByTestId("erasure");
  await expect(report).toHaveText(/Erased: calls 1 · recordings 0 · .* work orders 27/, { useInnerText: true });
  await expect(report).toContainText("Recordings on legal hold were kept: Recording 1", { useInnerText: true });
  await link("Recording 1").click();
  await page.getByRole("dialog").getByText("Erased customer").waitFor();

  await visit(`customers/${ZOE}`);
  await page.getByText("The customer was erased or deleted").waitFor();
  await visit("jobs");
  await page.getByRole("row", { name: /Customer erasure.*Done.*work orders 27/ }).waitFor();
  await link("Erasure report").click();
  await heading("Erased customer");
});

test("typed fields have their controls, and keep old values and those of a renamed field", async () => {
  const path = "customers/00000000000000c1";
  await api(path, { name: "Ida Field", fields: { Plan: "Legacy" } }, "PUT");
  async function choose(name: string, option: string): Promise<void> {
    await page.getByRole("combobox", { name, exact: true }).click();
    await page.locator(".ant-select-dropdown").last().getByTitle(option, { exact: true }).click();
  }
  async function saveFields(): Promise<void> {
    await button("Save").click();
    await expect(button("Discard changes")).toBeHidden();
  }
  await visit("admin/customer-fields");
  const types = Object.entries({ Born: "Date", Credit: "Number", Member: "Yes or no", Plan: "Choice" });
  for (const [place, [name, type]] of types.entries()) {
    await button("Add field").click();
    await field(`Field name ${place + 1}`).fill(name);
    await choose(`Type ${place + 1}`, type);
  }
  await field("Options, one per line 4").fill("Basic\nPlus\n");
  await saveFields();

  await visit(`${path}?dialog=edit`);
  await page.getByText("It is kept until you change it").waitFor();
  await field("Born").pressSequentially("05");
  await field("Credit").fill("plenty");
  await choose("Member", "Yes");
  await button("Save").click();
  await page.getByText("Enter a complete date").waitFor();
  await field("Born").fill("1965-05-17");
  await button("Save").click();
  await page.getByText("Enter a number, such as").waitFor();
  await field("Credit").fill("1,234.50");
  await button("Save").click();
  await expect(page.getByTestId("details")).toContainText("1234.5");

  await visit("admin/customer-fields");
  await field("Field name 1").fill("Birthday");
  await saveFields();
  await visit(path);
  await expect(page.getByTestId("details")).toContainText("Birthday1965-05-17Credit1234.5MemberYesPlanLegacy");
});
