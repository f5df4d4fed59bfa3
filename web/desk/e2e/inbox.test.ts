// Visitors write, and people answer in the inbox of one real node; its administrator adds a channel.

import type { ChildProcess } from "node:child_process";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

import type { Browser, Locator, Page, Route } from "@playwright/test";
import type { Http } from "tandem-client";

import { until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, cleanUp, goesReady, serious, signsIn, singleNode } from "./world";

const [HOST, GATEWAY_PORT] = ["127.0.0.14", 8081];
const SERVER = `${HOST}:8080`;
const PICTURE = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
const person = (id: string, name: string, more: string) => `[[agent]]\nid = "${id}"\nname = "${name}"\npassword = "${id}"\n${more}\n`;
const CENTRE = `
[[number]]
number = "sales"
queue = "sales"
[[queue]]
id = "sales"
name = "Sales"
[[queue]]
id = "support"
name = "Support"
[[queue]]
id = "returns"
name = "Returns"
[[queue]]
id = "billing"
name = "Billing"
[[channel]]
id = "bills"
name = "Billing page"
queue = "billing"
[channel.chat]
[[channel]]
id = "help"
name = "Help page"
queue = "returns"
[channel.chat]
[[channel]]
id = "web"
name = "Web site"
queue = "sales"
[channel.chat]
[[channel]]
id = "sms"
name = "Texts"
queue = "sales"
signature = " Shop"
token = "0123456789abcdef"
[channel.sms]
url = "http://${HOST}:${GATEWAY_PORT}/send"
form = ["to={to}", "text={text}"]
[[order_type]]
id = "complaint"
name = "Complaint"
due = 5
[[template]]
id = "hello"
text = "Hello, this is {agent}. Is it about order {order}?"
${person("ana", "Ana", 'queues = ["sales"]')}${person("ben", "Ben", 'queues = ["sales"]')}
${person("cyd", "Cyd", 'queues = ["billing"]')}${person("sue", "Sue", 'role = "supervisor"')}${person("admin", "Admin", 'role = "administrator"')}`;

/** A gateway for SMS that refuses the first one. */
const texted: (string | null)[] = [];
const gateway = createServer(async (request, answer) => {
  texted.push(new URLSearchParams(await text(request)).get("text"));
  answer.writeHead(texted.length === 1 ? 400 : 200).end();
});
let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  gateway.listen(GATEWAY_PORT, HOST);
  node = await singleNode(SERVER, CENTRE);
  chromium = await browser(600);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  gateway.close();
  cleanUp();
});

function visitor(digits: string, channel = "web") {
  async function asks<T>(post?: Http.ChatPost): Promise<T> {
    const headers = { Authorization: `Visitor ${digits.padStart(32, digits.length > 1 ? "0" : digits)}`, "Content-Type": "application/json" };
    const answer = await fetch(`http://${SERVER}/api/v1/channels/${channel}/chat`, { headers, ...(post ? { method: "POST", body: JSON.stringify(post) } : {}) });
    expect(answer.status).toBe(200);
    return (await answer.json()) as T;
  }
  return {
    writes: async (text: string) => (await asks<Http.ConversationResult>({ id: crypto.randomUUID(), text })).number,
    asks,
    answers: async () => (await asks<Http.ChatView>()).messages.filter(({ by }) => by !== "customer").map(({ text }) => text),
  };
}

const at = async (user: string, language = "en") => signsIn(await chromium.newContext({ viewport: { width: 1440, height: 900 } }), SERVER, user, language);
test.afterEach(() => Promise.all(chromium.contexts().map((context) => context.close())));

const presses = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const reads = (page: Page, text: string) => page.getByRole("log").getByText(text).first().waitFor();
const box = (page: Page) => page.getByTestId("composer").locator("textarea:not([aria-hidden])");
const holds = (page: Page, text: string) => expect(box(page)).toHaveValue(text);

/** The text of an element, with single spaces. */
const textOf = async (locator: Locator) => (await locator.innerText()).replace(/\s+/g, " ").trim();
const shows = (locator: Locator, text: RegExp) => expect.poll(() => textOf(locator)).toMatch(text);

async function asks(user: string, path: string, json: unknown, method = "POST"): Promise<unknown> {
  const post = async (path: string, json: unknown, method: string, token?: string) => {
    const headers = { "Content-Type": "application/json", ...(token ? { Authorization: `Bearer ${token}` } : {}) };
    const answer = await fetch(`http://${SERVER}/api/v1/${path}`, { method, headers, body: JSON.stringify(json) });
    if (!answer.ok) throw new Error(await answer.text());
    return answer.json();
  };
  return post(path, json, method, (await post("login", { user, password: user }, "POST")).token);
}

test("37 waiting chats show on the live floor and on the wall, and a failed source shows as a dash", async () => {
  const sue = await at("sue");
  const figure = (name: string) => sue.getByTestId(name);
  await sue.getByTestId("waiting").getByText("Nobody is waiting").waitFor();
  await shows(figure("levelToday"), /^– Service level today Calls – Chats –$/);

  const numbers: number[] = [];
  for (let place = 10; place < 47; place++) numbers.push(await visitor(String(place), "help").writes(`Return ${place}`));
  await asks("sue", "orders", { type: "complaint", text: "The parcel was wet" });
  await shows(figure("waitingNow"), /^37 Waiting Calls 0 Chats 37$/);
  await shows(figure("longest"), /^(\d:\d\d) Longest wait Calls – Chats \1$/);
  await shows(figure("open-orders"), /^1 Open orders$/);
  await shows(figure("overdue-orders"), /^0 Overdue orders$/);
  await shows(figure("alerts"), /Returns · Chats: 37 waiting and no agent is signed in/);
  await shows(figure("queues").locator("tbody tr").first(), /^Returns 0 37 \d:\d\d 0 \/ 0 (–|0 %) 0$/);
  await expect(figure("waiting").getByRole("listitem")).toHaveCount(37);
  await expect(figure("waiting").getByRole("link", { name: `Open: Visitor ${numbers[0]}`, exact: true })).toHaveAttribute("href", `#/inbox/${numbers[0]}`);
  expect(await serious(sue)).toEqual([]);

  await presses(sue, "0 Ready");
  await sue.getByRole("combobox", { name: "Queue", exact: true }).click();
  await sue.locator(".ant-select-dropdown:visible").getByTitle("Sales").click();
  await sue.reload();
  await shows(figure("waitingNow"), /^0 Waiting/);
  await sue.getByRole("button", { name: "0 Ready", pressed: true }).waitFor();
  await sue.goBack();
  await sue.getByRole("link", { name: "Wallboard" }).click();
  await shows(figure("queue-tile").first(), /^Returns 37 Chats 37 \d:\d\d · 0 ready$/);
  await shows(figure("waitingNow"), /^37 Waiting Calls 0 Chats 37$/);
  await shows(figure("alerts"), /Returns · Chats: 37 waiting/);

  await sue.route("**/api/v1/totals", (route) => route.abort());
  await sue.reload();
  await shows(figure("alerts"), /The figures are incomplete. Could not load waiting conversations and work orders/);
  await shows(figure("waitingNow"), /^– Waiting Calls 0 Chats –$/);
});

test("the floor has the chats' service level, and links to the conversations that an agent has", async () => {
  const [sue, cyd] = [await at("sue"), await at("cyd")];
  await cyd.locator("[data-testid=state][data-state=not-ready]").waitFor();
  await sue.goto(`http://${SERVER}/#/floor?queue=billing`);
  const [answered, open] = [await visitor("50", "bills").writes("Where is my invoice?"), await visitor("51", "bills").writes("I paid twice")];
  for (const number of [answered, open]) await asks("cyd", `conversations/${number}`, { verb: "take" });
  const seen = (await visitor("50", "bills").asks<Http.ChatView>()).messages.at(-1)!.number;
  await asks("cyd", `conversations/${answered}`, { verb: "say", text: "On its way", closes: true, seen });
  await shows(sue.getByTestId("levelToday"), /^100 % Service level today Calls – Chats 100 %$/);
  await sue.getByRole("button", { name: /^Supervise Cyd Not ready .*Chats 1$/ }).click();
  await sue.getByRole("link", { name: `Open conversation ${open}` }).click();
  await reads(sue, "I paid twice");

  // A supervisor may not delete it.
  await sue.getByTestId("conversation").getByRole("button", { name: "More", exact: true }).click();
  await sue.getByRole("menuitem", { name: "Snooze" }).waitFor();
  await expect(sue.getByRole("menuitem", { name: "Delete conversation" })).toHaveCount(0);
});

test("the inbox keeps its view in the address, links to the customer, and an administrator deletes a conversation", async () => {
  const page = await at("admin");
  const number = await visitor("e", "help").writes("Invoice 20261226-000815 is wrong");
  const id = "00000000000000a1";
  await asks("admin", `customers/${id}`, { name: "Noor", contacts: [{ channel: "phone", address: "+4930555012" }] }, "PUT");
  await asks("admin", `conversations/${number}`, { verb: "identify", who: { customer: id, name: "Noor" } });
  // The page asks only once, and the index follows the records.
  await expect.poll(() => asks("admin", "conversations?list=open&q=20261226-000815", undefined, "GET")).toMatchObject({ items: [{ number }] });
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`http://${SERVER}/#/inbox?channel=help`);
  const search = page.getByTestId("conversations").getByRole("searchbox");
  await search.fill("20261226-000815");
  const [request] = await Promise.all([page.waitForRequest(/conversations\?.*q=/), search.press("Enter")]);
  expect(Object.fromEntries(new URL(request.url()).searchParams)).toEqual({ list: "open", channel: "help", q: "20261226-000815" });
  await page.getByRole("link", { name: /Invoice 20261226/ }).click();
  await page.getByTestId("conversation").getByRole("link", { name: "Noor" }).click();
  await page.waitForURL(`**/#/customers/${id}`);
  await page.goBack();
  await page.reload();
  await presses(page, "Back to the list");
  await expect(search).toHaveValue("20261226-000815");
  await page.getByRole("link", { name: /Invoice 20261226/ }).click();

  await page.getByTestId("conversation").getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "Delete conversation" }).click();
  await page.getByRole("dialog", { name: `Delete conversation ${number} with Noor?` }).getByRole("button", { name: "Delete conversation" }).click();
  await page.waitForURL("**/#/inbox");
  await page.getByRole("link", { name: /Invoice 20261226/ }).waitFor({ state: "detached" });
  await page.goto(`http://${SERVER}/#/inbox/${number}`);
  await reads(page, "(deleted)");
  await page.getByRole("heading", { name: `Deleted conversation ${number}` }).waitFor();

  await page.goto(`http://${SERVER}/#/inbox/new?customer=${id}`);
  await page.getByRole("heading", { name: "New message: Noor" }).waitFor();
  await expect(page.getByLabel("To", { exact: true })).toHaveValue("+4930555012");
});

test("a chat is given, answered, whispered in, handed over and closed, and the second who answers is stopped", async () => {
  const [ana, ben, sue] = [await at("ana"), await at("ben", "zh"), await at("sue")];
  const lin = visitor("a");

  // Without a phone, and told on whatever page.
  await ana.getByRole("link", { name: "Inbox" }).click();
  await goesReady(ana);
  await ana.locator("[data-testid=state][data-state=ready]").waitFor();
  await ana.getByRole("link", { name: "Customers" }).click();
  const number = await lin.writes("My <b>parcel</b> is late");
  await ana.getByText("New conversation assigned to you").waitFor();
  await until("the title counts it", async () => (await ana.title()).startsWith("(1) "));
  await ana.getByRole("link", { name: "Show" }).click();
  await reads(ana, "My <b>parcel</b> is late");
  await until("it is read", async () => (await lin.asks<Http.ChatView>()).read > 0);

  // By keys alone. What the canned answer does not know is selected, and has to be filled in.
  await ana.keyboard.type("/hel");
  await ana.getByRole("option", { name: /this is Ana/ }).waitFor();
  expect(await serious(ana)).toEqual([]);
  await ana.keyboard.press("Enter");
  await ana.keyboard.press("Enter");
  await ana.getByText("Fill in {order} first.").waitFor();
  await ana.keyboard.type("4711");
  await ana.reload();
  await holds(ana, "Hello, this is Ana. Is it about order 4711?");
  await ana.keyboard.press("Enter");
  await holds(ana, "");
  await reads(ana, "order 4711");
  await lin.asks({ read: (await lin.asks<Http.ChatView>()).messages.at(-1)!.number, typing: true });
  await ana.getByText(`Visitor ${number} is typing`).waitFor();
  await ana.locator("[data-fate=read]").waitFor();

  // No answer to a reply comes back. The box still finds out that it was delivered, and the next reply is a new one.
  const replies = `**/conversations/${number}`;
  await ana.route(replies, async (route) => (route.request().postData()?.includes('"say"') ? (await route.fetch(), route.abort()) : route.fallback()));
  await ana.keyboard.type("I will check\n");
  await expect(box(ana)).toHaveValue("", { timeout: 30_000 });
  await expect(ana.getByTestId("composer").getByRole("alert")).toHaveCount(0);
  await ana.unrouteAll({ behavior: "wait" });
  await ana.keyboard.type("One moment\n");
  await reads(ana, "One moment");
  await holds(ana, "");
  await ana.keyboard.press("Alt+W");
  await ana.keyboard.type("Second time this week\n");
  await reads(ana, "Second time this week");

  await ana.getByTestId("conversation").getByRole("button", { name: "Transfer", exact: true }).click();
  await ana.keyboard.type("Ben");
  await ana.locator(".ant-select-dropdown:visible").getByText(/^Ben/).click();
  await ana.getByLabel("Transfer note").fill("Yours, please");
  await ana.keyboard.press("Enter");
  await ben.getByRole("link", { name: "查看" }).click();
  await reads(ben, "Yours, please");

  // Both write at once: each sees the other, and the second keeps the words.
  await sue.goto(`http://${SERVER}/#/inbox/${number}`);
  await presses(sue, "Join");
  await box(sue).fill("It comes tomorrow");
  await ben.getByText("Sue 正在输入").waitFor();
  await box(ben).fill("明天送到");
  await ben.keyboard.press("Enter");
  await reads(sue, "明天送到");
  await box(sue).press("Enter");
  await sue.getByText("Not sent: a colleague has replied").waitFor();
  await holds(sue, "It comes tomorrow");
  expect(await lin.answers()).toEqual(["Hello, this is Ana. Is it about order 4711?", "I will check", "One moment", "明天送到"]);
  expect(await serious(sue)).toEqual([]);
  await box(sue).press("Enter");
  await reads(ben, "It comes tomorrow");
  await ben.keyboard.press("Alt+C");
  await ben.locator("[data-testid=conversation][data-state=closed]").waitFor();

  // With nobody ready the next one waits on the floor, and is moved from there.
  await ana.keyboard.press("Alt+R");
  await ana.locator("[data-testid=state][data-state=not-ready]").waitFor();
  await sue.getByRole("link", { name: "Live floor" }).click();
  const second = await visitor("b").writes("It does not start");
  await presses(sue, `Move to: Visitor ${second}`);
  await sue.getByRole("menuitem", { name: "Support" }).click();
  await sue.getByTestId("waiting").getByText(/Support.*It does not start/).waitFor();
  await sue.goto(`http://${SERVER}/#/reports/channels`);
  await sue.getByRole("row", { name: /^Web site 2 0 1 1 / }).waitFor();
});

test("an agent takes a chat, sends a picture, names the customer, opens an order, writes by SMS, merges and snoozes", async () => {
  const page = await at("ben");
  const number = await visitor("d").writes("The lid is broken");
  const more = async (verb: string) => (await presses(page, "More"), page.getByRole("menuitem", { name: verb }).click());
  await page.getByRole("link", { name: "Inbox" }).click();
  await page.getByTestId("conversations").getByRole("tab", { name: "Waiting" }).click();
  await page.getByRole("link", { name: /The lid is broken/ }).waitFor();
  await page.keyboard.press("Alt+ArrowDown");
  await presses(page, "Assign to me");
  await page.getByTestId("composer").locator("input[type=file]").setInputFiles({ name: "盖子.png", mimeType: "image/png", buffer: Buffer.from(PICTURE, "base64") });
  await page.getByRole("button", { name: "Remove 盖子.png" }).waitFor();
  await presses(page, "Send");
  await page.getByRole("log").locator("img[alt='盖子.png']").waitFor();

  await presses(page, "Link customer");
  await page.getByTestId("identify").getByLabel("Name").fill("Mei");
  await page.getByTestId("identify").getByLabel("Number").fill("+8613800138000");
  await presses(page, "Add as a customer");
  await presses(page, "Save");
  await page.getByTestId("conversation").getByRole("heading", { name: "Mei" }).waitFor();
  await page.keyboard.press("Alt+O");
  await page.getByLabel("Description").press("Control+Enter");
  await page.getByTestId("history").getByRole("link", { name: /^Work order/ }).click();
  await page.getByTestId("order").locator("img[alt='盖子.png']").waitFor();
  await expect(page.getByTestId("order").getByRole("link", { name: "Mei" })).toHaveAttribute("href", /^#\/customers\/\w+/);
  await page.getByTestId("order").getByRole("link", { name: /^Conversation \d+$/ }).click();
  await page.getByTestId("conversation").getByRole("heading", { name: "Mei" }).waitFor();

  await page.getByRole("link", { name: "New message" }).click();
  await page.getByLabel("To", { exact: true }).fill("+8613800138000");
  await page.getByLabel("Message", { exact: true }).fill("好".repeat(66));
  await page.getByText("2 SMS, 63 characters left").waitFor();
  await page.keyboard.press("Control+Enter");
  await presses(page, "Resend");
  await page.locator("[data-fate=accepted]").waitFor();
  expect(texted).toEqual(Array(2).fill(`${"好".repeat(66)} Shop`));
  await expect(page.getByRole("button", { name: "Resend" })).toHaveCount(0);

  await more("Merge");
  await page.getByTestId("verb").getByRole("button", { name: `Web chat ${number}` }).click();
  await page.getByTestId("verb").getByRole("button", { name: "Merge" }).click();
  await Promise.all([reads(page, "The lid is broken"), reads(page, "好好好")]);
  await more("Snooze");
  await presses(page, "Tomorrow at 9:00");
  await page.keyboard.press("Control+Enter");
  await page.locator("[data-testid=conversation][data-state=snoozed]").waitFor();

  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("searchbox").fill("Mei");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Mei", exact: true }).click();
  await page.getByTestId("history").getByRole("link", { name: /^Work order/ }).waitFor();
  await page.getByTestId("history").getByRole("link", { name: `Web chat ${number}` }).waitFor();
});

test("an administrator adds a chat, and is given the line for the site", async () => {
  const page = await at("admin");
  await page.getByRole("link", { name: "Inbox" }).click();
  await Promise.all([page.getByTestId("conversations").waitFor(), page.locator(".notice").waitFor()]);
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollHeight - innerHeight), "under a notice too, the inbox fits").toBe(0);
  await page.goto(`http://${SERVER}/#/admin/channel/new`);
  await page.getByRole("textbox", { name: "Name", exact: true }).fill("Shop");
  for (const [list, choice] of [["Type", "Web chat"], ["Queue", "Support"]] as const) {
    await page.getByRole("combobox", { name: list, exact: true }).click();
    await page.locator(".ant-select-dropdown:visible").getByTitle(choice, { exact: true }).click();
  }
  await page.getByText(`<script src="http://${SERVER}/chat.js" data-channel="shop" async></script>`).waitFor();
  await expect(page.getByLabel("IMAP server")).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Save" })).toBeEnabled();
  expect(await serious(page)).toEqual([]);

  // The node is slow to check it, and Save is pressed twice meanwhile.
  const held: Route[] = [];
  await page.route("**/configuration/preview", (route) => void held.push(route));
  await page.getByLabel("Greeting").fill("Welcome to the shop");
  await page.getByRole("button", { name: "Save" }).dblclick();
  await until("it is being checked", () => held.length > 0);
  await held[0]!.continue();
  await page.getByRole("link", { name: "Shop" }).waitFor();
  expect(held).toHaveLength(1);
  await until("the chat greets", async () => {
    const answer = await fetch(`http://${SERVER}/api/v1/channels/shop/chat`, { headers: { Authorization: `Visitor ${"c".repeat(32)}` } });
    return ((await answer.json()) as Http.ChatView).greeting === "Welcome to the shop";
  });
});
