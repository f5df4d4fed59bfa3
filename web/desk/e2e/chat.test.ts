// The web chat on a site of another origin, with a strict policy and intrusive styles, against three real nodes.

import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";

import type { Browser, BrowserContextOptions, Page } from "@playwright/test";
import { Client, type Http } from "tandem-client";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { reachable } from "../chat/nodes";
import { pieces } from "../chat/parts";
import { expect, test } from "./harness";
import { browser, cleanUp, goesReady, pageHears, serious, signsIn } from "./world";

const [ONE, , THREE] = SERVERS as [string, string, string];
const SECRET = "what the site and the nodes share, and nobody else";
const CENTRE = `
[[number]]
number = "service"
queue = "service"

[[agent]]
id = "ana"
password = "ana"
queues = ["service"]

[[queue]]
id = "service"

[[agent]]
id = "sue"
name = "Sue"
password = "sue"
role = "supervisor"
queues = ["service"]

[[channel]]
id = "shop"
name = "Bicycle shop"
queue = "service"
secret = "${SECRET}"
[channel.chat]
greeting = "Hello! How can we help?"
call = "service"

[[channel]]
id = "hotline"
name = "12328 在线客服"
queue = "service"
flow = "menu"
[channel.chat]
`;
const FLOW = `
start = "pick_up"
steps.pick_up = { do = "answer", next = "menu" }
steps.menu = { do = "menu", prompts = ["请问需要什么帮助？", "1 人工服务", "2 结束"], choices = { 1 = "person", 2 = "end" }, on_failure = "end" }
steps.person = { do = "enqueue", queue = "service" }
steps.end = { do = "hang_up" }
`;

/** What docs/administer/chat.md says that a site has to allow, and no more. */
const POLICY = `default-src 'none'; style-src 'self'; require-trusted-types-for 'script'; script-src http://${ONE};
  connect-src ${SERVERS.map((at) => `http://${at} ws://${at}`).join(" ")}; img-src blob:; media-src blob:`.replace("\n", "");
const STYLES = `html { font-size: 10px } body { transform: scale(1); margin: 0; min-height: 100vh }
  * { font: italic 30px serif !important; color: #800 !important; letter-spacing: 3px !important }
  button, dialog, textarea, :not(:defined) { display: none !important }`;
const PHONE = { viewport: { width: 390, height: 760 }, isMobile: true, hasTouch: true };

/** Its query is the attributes of the script. */
const site = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url!, "http://site");
  if (pathname === "/site.css") return void response.setHeader("Content-Type", "text/css").end(STYLES);
  const data = [...searchParams].map(([name, value]) => `data-${name}="${value}"`).join(" ");
  response.setHeader("Content-Security-Policy", POLICY).setHeader("Content-Type", "text/html; charset=gbk");
  response.end(`<!doctype html><html lang="en"><title>Shop</title><link rel="stylesheet" href="/site.css">
    <meta name="viewport" content="width=device-width"><main><h1>Bicycles</h1><a href="#offers">Offers</a></main>
    <script src="http://${ONE}/chat.js" ${data} async></script>`);
});

const cluster = new Cluster();
const folder = mkdtempSync(join(tmpdir(), "tandem-chat-"));
/** Only who is signed in at a desk keeps a conversation. */
const desk = new Client({
  servers: [THREE], learns: false, user: "sue", password: "sue", signIn: true,
});
let chromium: Browser;
let token: string;
let faults: string[] = [];

test.beforeAll(async () => {
  mkdirSync(join(folder, "flows"));
  writeFileSync(join(folder, "flows/menu.toml"), FLOW);
  writeFileSync(join(folder, "centre.toml"), CENTRE);
  const solution = relative(fileURLToPath(new URL("../../../config/solutions", import.meta.url)), folder);
  await Promise.all([cluster.start(solution, "", "require_authentication = true"), once(site.listen(0, "127.0.0.1"), "listening")]);
  chromium = await browser(600);
  ({ token } = await api<{ token: string }>("login", { user: "sue", password: "sue" }));
  await new Promise((done) => (desk.listen(({ is }) => is === "connected" && done(is)), desk.start()));
});
test.afterEach(async () => {
  await Promise.all(chromium.contexts().map((context) => context.close()));
  const found = faults;
  faults = [];
  expect(found).toEqual([]);
});
test.afterAll(async () => {
  await chromium?.close();
  desk.stop();
  site.close();
  cluster.end();
  cleanUp();
  rmSync(folder, { recursive: true });
});

test("the script is small, and gives its secret to no address that cannot be a node's", () => {
  expect(statSync(new URL("../dist/pages/chat.js.gz", import.meta.url)).size).toBeLessThan(30_000);
  const nodes = ["b.example.com:8443", "10.0.0.2:8080", "127.0.0.1:8080"];
  expect(reachable("https://a.example.com/", nodes)).toEqual(["https://b.example.com:8443/"]);
  expect(reachable("http://calls.example:8080/", nodes)).toEqual(["http://b.example.com:8443/", "http://10.0.0.2:8080/"]);
});

test("any text stays whole, and only web addresses become links", () => {
  const links = (text: string) => pieces(text).flatMap(({ href }) => href ?? []);
  expect(links("请看https://example.com/a_(b)。或www.example.com，谢谢")).toEqual(["https://example.com/a_(b)", "https://www.example.com"]);
  const bits = ["http://", "HTTPS://", "www.", "javascript:", "a", ".", "(", ")", "]", " ", "\n", "字", "😀", '"', "<"];
  let seed = 1;
  for (let round = 0; round < 2_000; round += 1) {
    const text = Array.from({ length: 12 }, () => bits[(seed = (seed * 48_271) % 2_147_483_647) % bits.length]).join("");
    expect(pieces(text).map(({ text }) => text).join("")).toBe(text);
    expect(links(text).filter((href) => !/^https?:\/\//i.test(href))).toEqual([]);
  }
});

test("a visitor and an agent write, type and read, and a reload loses nothing", async () => {
  const page = await visitor();
  const asked: string[] = [];
  page.on("request", (request) => asked.push(request.url()));
  await visits(page, { channel: "shop" });
  expect(await serious(page)).toEqual([]);
  expect(asked.filter((url) => url.includes("/api/"))).toEqual([]);
  expect(await page.evaluate(() => localStorage.length + sessionStorage.length)).toBe(0);

  await page.evaluate(() => addEventListener("keydown", ({ key }) => (document.title += key === "/" ? "!" : "")));
  await page.getByRole("button", { name: "Open the chat" }).press("Enter");
  await page.getByText("Hello! How can we help?").waitFor();
  await page.keyboard.type("<b>Bell</b> broken\n");
  expect(await page.title()).toBe("Shop");
  await row(page, "<b>Bell</b> broken").getByText("Sent").waitFor();
  await page.getByText("You are next in line.").waitFor();
  await expect(box(page)).toHaveCSS("letter-spacing", "normal");

  const number = await conversation("Bell");
  await act(number, { verb: "take" });
  await act(number, { verb: "read", seen: await seen(number) });
  await row(page, "Bell").getByText("Read").waitFor();
  await act(number, { verb: "type" });
  await page.getByText("Typing…").waitFor();
  await act(number, { verb: "whisper", text: "Not for the customer" });
  await says(number, "See (https://example.com/bells?size=2). Or javascript:alert(1)");
  await expect(row(page, "See").getByRole("link")).toHaveAttribute("href", "https://example.com/bells?size=2");
  await page.getByRole("log").getByText(/^Sue: See/).waitFor({ state: "attached" });
  await until("the answer is read", async () => (await detail(number)).messages.some(({ fate }) => fate === "read"));
  await box(page).pressSequentially("Half a th");
  await until("the visitor types", async () => "" in (await detail(number)).conversation.typing);

  await page.reload();
  await row(page, "See").waitFor();
  await expect(box(page)).toHaveValue("Half a th");
  expect(await page.getByText("Not for the customer").count()).toBe(0);
  expect(await serious(page)).toEqual([]);
  await shot(page, "desktop");

  await box(page).press("Escape");
  await says(number, "Are you there?");
  await page.getByRole("button", { name: "Open the chat, 1 unread message" }).and(page.locator(":focus")).waitFor();
  await shot(page, "closed");
  expect((await detail(number)).messages.at(-1)?.fate).not.toBe("read");
  await page.evaluate("TandemChat.open()");
  await until("that is read, too", async () => (await detail(number)).messages.at(-1)?.fate === "read");
});

test("pictures, files and voice notes go both ways, and what is refused holds up nothing", async () => {
  const page = await opens(await visitor(), { channel: "shop" });
  const picture = await page.screenshot();
  await page.locator("input[type=file]").setInputFiles([
    { name: "车铃.png", mimeType: "image/png", buffer: picture },
    { name: "empty.txt", mimeType: "text/plain", buffer: Buffer.alloc(0) },
  ]);
  await page.getByText("empty.txt is empty or cannot be read.").waitFor();
  await box(page).evaluate((box) => {
    const holding = (name: string, content: BlobPart) => {
      const data = new DataTransfer();
      data.items.add(new File([content], name));
      return data;
    };
    box.dispatchEvent(new ClipboardEvent("paste", { clipboardData: holding("pasted.txt", "pasted") }));
    for (const [name, content] of [["dropped.txt", "dropped"], ["film.mp4", new Uint8Array((25 << 20) + 1)]] as const) {
      box.dispatchEvent(new DragEvent("drop", { dataTransfer: holding(name, content), bubbles: true }));
    }
  });
  await page.getByText("film.mp4 is larger than 25 MB.").waitFor();
  await shot(page, "attached");
  await writes(page, "Pictures follow");
  await page.getByRole("button", { name: "Record a voice note" }).click();
  await page.getByText(/Recording 0:0[1-9]/).waitFor();
  await page.getByRole("button", { name: "Send" }).click();
  const number = await conversation("Pictures");
  await has(number, ["Pictures follow", "车铃.png", "pasted.txt", "dropped.txt", "voice-note.webm"]);
  const [file] = (await detail(number)).messages.flatMap(({ files }) => files);
  expect(await api(`conversations/${number}/files/${file!.hash}`)).toEqual(picture);

  const { hash } = await api<Http.StoredFile>("files", Buffer.from("a price list"));
  await act(number, { verb: "say", files: [{ name: "prices.txt", hash }], seen: await seen(number) });
  await page.reload();
  const [saved] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: /^prices/ }).click()]);
  expect([saved.suggestedFilename(), readFileSync(await saved.path(), "utf8")]).toEqual(["prices.txt", "a price list"]);
  await page.getByLabel("Voice note", { exact: true }).evaluate((audio: HTMLAudioElement) => audio.play());
  await row(page, "Pictures").scrollIntoViewIfNeeded();
  await until("the picture is shown", () => page.getByAltText("车铃.png").evaluate((img: HTMLImageElement) => img.naturalWidth > 0));

  // As a proxy with a lower limit would.
  await page.route("**/chat/files", (route) => route.fulfill({ status: 413, headers: { "Access-Control-Allow-Origin": "*" } }));
  await page.locator("input[type=file]").setInputFiles({ name: "long.pdf", mimeType: "application/pdf", buffer: Buffer.from("long") });
  await page.getByRole("button", { name: "Send" }).click();
  await row(page, "long.pdf").waitFor();
  await writes(page, "Behind it");
  await row(page, "long.pdf").getByText("Not sent. It is too large.").waitFor();
  await row(page, "Behind it").getByText("Sent").waitFor();
  expect(await serious(page)).toEqual([]);
  expect(await lowestContrast(page)).toBeGreaterThanOrEqual(4.5);
  await shot(page, "files");
  await page.unrouteAll();
  await page.reload();
  await page.getByRole("button", { name: "Try again" }).click();
  await until("the file has come", async () => (await written(number)).slice(-2).join() === "Behind it,long.pdf");
});

test("on a phone, in Chinese and in a pale colour, a flow asks with buttons", async () => {
  const page = await opens(await visitor(PHONE), { channel: "hotline", language: "zh", colour: "gold" });
  await box(page).tap();
  // Enter belongs to the input method while that composes.
  const keys = await page.context().newCDPSession(page);
  await keys.send("Input.imeSetComposition", { text: "nihao", selectionStart: 5, selectionEnd: 5 });
  await keys.send("Input.dispatchKeyEvent", { type: "rawKeyDown", key: "Enter", windowsVirtualKeyCode: 229 });
  await keys.send("Input.insertText", { text: "你好" });
  await expect(box(page)).toHaveValue("你好");
  await expect(page.getByRole("listitem")).toHaveCount(0);
  await page.keyboard.press("Enter");

  const choices = page.locator(".choices").getByRole("button");
  await choices.nth(1).waitFor();
  expect(await serious(page)).toEqual([]);
  await expect.poll(() => page.locator("dialog:modal").boundingBox()).toEqual({ x: 0, y: 0, ...PHONE.viewport });
  expect(await lowestContrast(page)).toBeGreaterThanOrEqual(4.5);
  await shot(page, "phone");
  // What a keyboard leaves of the screen.
  await page.setViewportSize({ width: 390, height: 300 });
  await until("the choices are above the text, and that is on the screen", async () => {
    const [choice, text] = [(await choices.last().boundingBox())!, (await box(page).boundingBox())!];
    return choice.y + choice.height <= text.y && text.y + text.height <= 300;
  });
  await choices.first().tap();
  await page.getByText(/您当前排在第 \d+ 位|下一位就是您/).waitFor();
  await expect(choices).toHaveCount(0);
});

test("a signed-in user finds their history on another device, page by page", async () => {
  const page = await opens(await visitor(), { channel: "shop", user: signed("li.wei@example.com") });
  await writes(page, "Signed in");
  const number = await conversation("Signed in");
  const last = await seen(number);
  await Promise.all(Array.from({ length: 101 }, (_, line) => act(number, { verb: "say", text: `Line ${line}.`, seen: last })));

  const other = await opens(await visitor(), { channel: "shop", user: signed("li.wei@example.com", -3_600), page: "" });
  await other.getByText("Your sign-in is no longer valid.").waitFor();
  await writes(other, "Written meanwhile");
  await other.evaluate(`TandemChat.user("${signed("li.wei@example.com")}")`);
  await has(number, ["Signed in", "Written meanwhile"]);
  await other.getByRole("button", { name: "Show earlier messages" }).click();
  await row(other, "Signed in").waitFor();
  await expect(other.getByRole("listitem")).toHaveCount(103);
  await other.evaluate("TandemChat.user(null)");
  await other.getByText("Hello! How can we help?").waitFor();
  await expect(other.getByRole("listitem")).toHaveCount(0);
});

test("the node's own page is the chat, also where the browser keeps nothing", async () => {
  const page = await visitor();
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("blocked", "SecurityError");
    };
    for (const name of ["localStorage", "sessionStorage", "indexedDB"]) Object.defineProperty(window, name, { get });
  });
  await page.goto(`http://${ONE}/chat/shop`);
  await page.getByText("Hello! How can we help?").waitFor();
  const longest = "字".repeat(20_000);
  await writes(page, `${longest}!`);
  await page.getByText("up to 20,000 characters").waitFor();
  await writes(page, longest);
  await page.context().setOffline(true);
  await writes(page, "Without storage");
  await page.getByText("Please keep this page open.").waitFor();
  await page.context().setOffline(false);
  await has(await conversation("Without storage"), [longest, "Without storage"]);
  await expect(page).toHaveTitle("Bicycle shop");
  expect(await serious(page)).toEqual([]);
  await shot(page, "page");
});

test("a visitor calls from the page, both hear each other, and the conversation comes along", async () => {
  const [page, anas] = [await opens(await visitor(), { channel: "shop" }), await browser(900)];
  await writes(page, "Better to talk");
  const number = await conversation("Better");
  await page.getByRole("button", { name: "Call us" }).click();
  await page.getByText("In a call").waitFor();
  // What other tests have left waiting came earlier, and would be hers first.
  for (const other of (await api<{ items: Http.Conversation[] }>("conversations?list=waiting")).items) await act(other.number, { verb: "close" });
  try {
    const ana = await signsIn(await anas.newContext(), THREE, "ana");
    await goesReady(ana);
    await ana.getByRole("button", { name: /^Answer/ }).click();
    await page.locator("audio[data-server]").evaluate((speaker) => void Object.assign(window, { tandemSpeaker: speaker }));
    await Promise.all([pageHears(ana, 600), pageHears(page, 900)]);
    await until("she has the conversation", async () => (await detail(number)).conversation.agent === "ana");
    await ana.getByTestId("customer").getByRole("link", { name: `Conversation ${number}` }).waitFor();
    expect(await serious(page)).toEqual([]);
    await shot(page, "call");
    await page.getByRole("button", { name: "Hang up" }).click();
    await until("the call is in the history", async () => (await api<Http.CustomerHistory>(`history?conversation=${number}`)).contacts[0]?.kind === "call");
    await api("commands", { id: "home", command: { do: "sign-out", agent: "ana" } });
  } finally {
    await anas.close();
  }
});

test("no word is lost or doubled: not by a closed tab, a lost answer, a silent node or a dead one", async () => {
  const first = await opens(await visitor(), { channel: "shop" });
  const context = first.context();
  const words = ["Word 0."];
  const next = (page: Page) => writes(page, words[words.push(`Word ${words.length}.`) - 1]!);
  await writes(first, words[0]!);
  const number = await conversation("Word 0");
  const second = await opens(await context.newPage(), { channel: "shop" });
  await row(second, "Word 0.").waitFor();

  // Both tabs write while there is no network, and one is gone before it is back.
  await context.setOffline(true);
  for (const page of [first, second, first]) await next(page);
  await row(second, "Word 3.").getByText("Sending…").waitFor();
  await second.getByText("No connection.").waitFor();
  await first.close();
  await context.setOffline(false);
  await has(number, words);

  // The node takes a message, and its answer is lost. No news tell the page of it, so it is sent again.
  let posts = 0;
  await second.route(/\/chat(\?|$)/, async (route) => {
    if (route.request().method() === "GET") return route.abort();
    if (!route.request().postDataJSON().id || (posts += 1) > 1) return route.continue();
    await route.fetch();
    return route.abort();
  });
  await second.reload();
  await next(second);
  await row(second, "Word 4.").getByText("Sent").waitFor();
  expect(posts).toBe(2);
  await second.unrouteAll();

  // The node falls silent, and closes nothing.
  let silent: string | undefined;
  await second.route(/\/chat$/, (route) => {
    const { host } = new URL(route.request().url());
    if (route.request().postDataJSON()?.id) silent ??= host;
    return host === silent ? undefined : route.continue();
  });
  await next(second);
  await has(number, words);
  await second.unrouteAll({ behavior: "ignoreErrors" });
  await second.reload();
  await row(second, "Word 5.").waitFor();

  let killed = 0;
  for (let round = 0; round < 8; round += 1) {
    await next(second);
    if (round !== 3) continue;
    cluster.kill(ONE);
    killed = Date.now();
  }
  await has(number, words);
  console.log(`all words were at another node ${Date.now() - killed} ms after the kill`);
  await says(number, "All there.");
  await row(second, "All there.").waitFor();
  await expect(second.locator(".text")).toHaveText([...words, "All there."]);
  expect(await written(number)).toEqual(words);
});

async function visitor(options: BrowserContextOptions = {}): Promise<Page> {
  const context = await chromium.newContext({ locale: "en", ...options });
  context.on("weberror", (error) => faults.push(String(error.error())));
  context.on("console", (line) => /Content Security Policy|Trusted/.test(line.text()) && faults.push(line.text()));
  return context.newPage();
}

async function visits(page: Page, data: Record<string, string>): Promise<void> {
  await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/?${new URLSearchParams(data)}`);
  await page.locator("tandem-chat").waitFor({ state: "attached" });
}

async function opens(page: Page, data: Record<string, string>): Promise<Page> {
  await visits(page, data);
  await page.evaluate("TandemChat.open()");
  return page;
}

const box = (page: Page) => page.getByRole("textbox");
const row = (page: Page, text: string) => page.getByRole("listitem").filter({ hasText: text });

async function writes(page: Page, text: string): Promise<void> {
  await box(page).fill(text);
  await box(page).press("Enter");
}

/** Of all text in the panel. axe leaves that undecided where the panel lies over a site. */
function lowestContrast(page: Page): Promise<number> {
  return page.locator(".inside *").evaluateAll((all) => {
    const light = (colour: string) => {
      const [r, g, b] = colour.match(/\d+/g)!.map((part) => (+part <= 10 ? +part / 3294.6 : ((+part / 255 + 0.055) / 1.055) ** 2.4));
      return 0.2126 * r! + 0.7152 * g! + 0.0722 * b! + 0.05;
    };
    const ground = (of: Element): string => {
      const { backgroundColor } = getComputedStyle(of);
      return backgroundColor.startsWith("rgba") ? ground(of.parentElement!) : backgroundColor;
    };
    const texts = all.filter((one) => [...one.childNodes].some((node) => node instanceof Text));
    const ratios = texts.map((one) => light(getComputedStyle(one).color) / light(ground(one)));
    return ratios.map((ratio) => Math.max(ratio, 1 / ratio)).reduce((a, b) => Math.min(a, b));
  });
}

/** CHAT_SCREENS names a folder for pictures to look at. */
async function shot(page: Page, name: string): Promise<void> {
  const screens = process.env["CHAT_SCREENS"];
  if (screens) await page.screenshot({ path: `${screens}/${name}.png` });
}

/** As docs/administer/chat.md has it. */
function signed(account: string, seconds = 3_600): string {
  const claim = `${encodeURIComponent(account)}.${Math.floor(Date.now() / 1000) + seconds}`;
  return `${claim}.${createHmac("sha256", SECRET).update(claim).digest("hex")}`;
}

/** The supervisor asks the node that stays; again while the cluster has no leader. */
async function api<T>(path: string, body?: object): Promise<T> {
  let answer!: Response;
  const isFile = body instanceof Buffer;
  const headers = { "Content-Type": isFile ? "application/octet-stream" : "application/json", ...(token ? { Authorization: `Bearer ${token}` } : {}) };
  const post = body && { method: "POST", body: isFile ? new Uint8Array(body) : JSON.stringify(body) };
  await until(path, async () => (answer = await fetch(`http://${THREE}/api/v1/${path}`, { headers, ...post })).status !== 503);
  if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
  return answer.headers.get("Content-Type")?.includes("json") ? answer.json() : (Buffer.from(await answer.arrayBuffer()) as T);
}

const detail = (number: number) => api<Http.ConversationDetail>(`conversations/${number}`);
const seen = async (number: number) => (await detail(number)).messages.at(-1)!.number;
const act = (number: number, what: Http.ConversationAct) => api(`conversations/${number}?command=${crypto.randomUUID()}`, what);
const says = async (number: number, text: string) => act(number, { verb: "say", text, seen: await seen(number) });

/** The texts and the names of the files that the visitor has sent. */
async function written(number: number): Promise<string[]> {
  const own = (await detail(number)).messages.filter(({ by }) => by === "customer");
  return own.map(({ text, files }) => text || files[0]!.name);
}

async function has(number: number, all: string[]): Promise<void> {
  await until(`${all.length} messages`, async () => (await written(number)).length >= all.length);
  expect(await written(number)).toEqual(all);
}

/** The number of the conversation in which the visitor wrote this. */
async function conversation(words: string): Promise<number> {
  let found: number | undefined;
  await until(words, async () => {
    for (const { number } of (await api<{ items: Http.Conversation[] }>("conversations?list=open")).items) {
      if ((await written(number)).some((text) => text.includes(words))) found = number;
    }
    return found !== undefined;
  });
  return found!;
}
