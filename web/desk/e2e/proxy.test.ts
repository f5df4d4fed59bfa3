// Three nodes below a path, behind nginx with the manual's configuration. No request may leave that path.

import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";

import type { APIResponse, Browser, BrowserContext, Page } from "@playwright/test";
import type { Http } from "tandem-client";

import { Cluster, logOf, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, LONG, test } from "./harness";
import { MailServer } from "./mail/server";
import { type Provider, startProvider } from "./provider";
import { browser, Caller, cleanUp, goesReady, pageHears, takesHeadset } from "./world";

/** The address of this test's network namespace. Nodes do not trust it, but they trust nginx, which comes from loopback. */
const HOST = "192.0.2.1";
const BASE = `https://${HOST}/calls`;
const CRM = "http://127.0.0.1:8090";
const [ANA, CUSTOMER] = [600, 1_000];

const mail = new MailServer("127.0.0.34");
const CENTRE = `
group = [{ name = "staff", role = "agent" }]
[[queue]]
id = "web"
[[channel]]
id = "shop"
queue = "web"
chat = {}
[[channel]]
id = "help"
queue = "web"
form = { answers_by = "mail", help_page = true }
[[channel]]
id = "mail"
queue = "web"
${mail.channel()}
[[agent]]
id = "max"
email = "max@example.com"
[[web_origin]]
name = "CRM"
url = "${CRM}"
`;

/** The manual's server with one mistake each, on other ports. */
const MISTAKES = {
  noPrefix: [1443, /.*X-Forwarded-Prefix.*/, ""],
  prefixKept: [2443, "tandem$calls_uri", "tandem"],
  untrusted: [3443, "proxy_http_version", `proxy_bind ${HOST}; proxy_http_version`],
  noUpgrade: [4443, /.*header Upgrade.*/, ""],
  noScheme: [5443, /.*X-Forwarded-Proto.*/, ""],
  smallBodies: [6443, "65m", "1k"],
} as const;
const mistaken = (name: keyof typeof MISTAKES): string => `https://${HOST}:${MISTAKES[name][0]}/calls`;

const cluster = new Cluster();
const file = (name: string): string => join(cluster.folder, name);
const crm = createServer((_, response) => {
  const scripts = `<script src="${BASE}/embed.js"></script><script src="${BASE}/chat.js" data-channel="shop"></script>`;
  response.setHeader("Content-Type", "text/html").end(`<!doctype html><title>CRM</title><body>${scripts}`);
});
const strays: string[] = [];
let nginx: ChildProcess | undefined;
let provider: Provider;
let chromium: Browser;
let admin: Page;
let token = "";

function startNginx(): ChildProcess {
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout privkey.pem -out fullchain.pem
    -subj /CN=proxy -addext subjectAltName=IP:${HOST} -addext basicConstraints=CA:FALSE`;
  execFileSync("openssl", words.split(/\s+/), { cwd: cluster.folder, stdio: "ignore" });
  const manual = readFileSync(join(import.meta.dirname, "../../../docs/operate/reverse-proxy.md"), "utf8");
  const documented = /```nginx\n(.*?)```/s
    .exec(manual)![1]!
    .replaceAll("/etc/nginx", cluster.folder)
    .replaceAll("10.0.0.", "127.0.0.");
  const server = documented.slice(documented.indexOf("server {"));
  const wrong = Object.values(MISTAKES).map(([port, from, to]) => server.replace("443", `${port}`).replace(from, to));
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  const atRoot = server.replace("443", "8443").replace("Prefix /calls", 'Prefix ""').replaceAll("/calls", "");
  const http = ["access_log off;", ...folders, documented, atRoot, ...wrong].join("\n");
  const main = "daemon off; master_process off; user root; pid nginx.pid; events {}";
  writeFileSync(file("nginx.conf"), `${main}\nhttp {\n${http}}`);
  const options = ["-e", "stderr", "-p", cluster.folder, "-c", "nginx.conf"];
  return spawn("nginx", options, { stdio: ["ignore", "ignore", logOf("nginx")] });
}

/** A browser profile whose requests and WebSockets are noted if they go anywhere else than they should. */
async function watched(): Promise<BrowserContext> {
  const context = await chromium.newContext({ reducedMotion: "reduce", ignoreHTTPSErrors: true });
  const note = (request: { url(): string }): void => {
    const url = request.url().replace(/^ws/, "http");
    const allowed = [BASE, CRM, provider.issuer].map((at) => `${at}/`).concat("blob:", "data:");
    if (url !== BASE && !allowed.some((start) => url.startsWith(start))) strays.push(url);
  };
  context.on("request", note).on("page", (page) => page.on("websocket", note));
  return context;
}

async function enters(page: Page, user: string): Promise<void> {
  await page.locator("#user").fill(user);
  await page.locator("#password").fill(user);
  await page.locator("button[type=submit]").click();
}

async function opens(url: string): Promise<Page> {
  const page = await (await watched()).newPage();
  await page.goto(url);
  return page;
}

function ask(path: string, data?: object): Promise<APIResponse> {
  const headers = { Authorization: `Bearer ${token}`, "X-Forwarded-For": "203.0.113.9", Forwarded: "host=a.example" };
  return admin.request.fetch(`${BASE}/api/v1/${path}`, { method: data ? "POST" : "GET", headers, data });
}

const shot = (page: Page, name: string): Promise<Buffer> =>
  page.screenshot({ path: join(process.env["TANDEM_TEST_LOGS"]!, `${name}.png`) });

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  crm.listen(8090, "127.0.0.1");
  nginx = startNginx();
  await mail.start();
  provider = await startProvider("127.0.0.1:9000", [BASE], { eva: { preferred_username: "eva", groups: ["staff"] } });
  [chromium] = await Promise.all([
    browser(ANA, "--ignore-certificate-errors"),
    cluster.start(undefined, provider.toml + CENTRE),
  ]);
});
test.afterEach(() => expect(strays.splice(0)).toEqual([]));
test.afterAll(async () => {
  await chromium?.close();
  nginx?.kill("SIGKILL");
  provider?.stop();
  crm.close();
  cluster.end();
  await mail.stop();
  cleanUp();
});

test("people sign in, and cookies, links and the audit log have the right addresses", async () => {
  admin = await opens(BASE);
  await enters(admin, "admin");
  await admin.getByTestId("connection").waitFor();
  await admin.goto(`${BASE}/#/admin`);
  await admin.reload();
  await expect(admin.locator("[data-check=https]")).toHaveAttribute("data-done", "true");
  expect(await admin.context().cookies()).toMatchObject([{ path: "/calls/api/v1/session", secure: true }]);

  ({ token } = await (await ask("login", { user: "admin", password: "admin" })).json());
  await ask("sign-in/accounts/max/link", {});
  expect((await mail.next("max@example.com")).raw).toContain(`${BASE}/#/set-password/`);
  const audited = async (): Promise<unknown> => {
    const { items }: Http.PageOfAuditEntry = await (await ask("audit-log")).json();
    return items.find(({ action }) => action === "create-password-link")?.address;
  };
  await expect.poll(audited).toBe(HOST);
  // A decoded slash would match no route.
  expect((await ask("jobs/24%2F7")).status()).toBe(400);
  expect((await admin.request.get(`${BASE}/metrics`)).status()).toBe(401);
});

test("at the root, the nodes' own addresses stay private too", async () => {
  const answer = await admin.request.get(`https://${HOST}:8443/`);
  expect(answer.headers()["content-security-policy"]).toContain("connect-src 'self';");
  expect(await answer.text()).toContain('src="/assets/');
});

test("the embedded phone signs in through a provider", async () => {
  const page = await opens(CRM);
  const bar = page.frameLocator("#tandem-phone");
  const [popup] = await Promise.all([page.waitForEvent("popup"), bar.getByRole("button", { name: "Sign in" }).click()]);
  await provider.signsIn(popup, "eva");
  await bar.getByTestId("phone").click();
  await bar.locator("[data-testid=phone][data-state=ready]").waitFor();
  await page.waitForFunction("TandemPhone.state");
  await shot(page, "embedded");
  await page.close();
});

test("the API reference sends its requests below the path", async () => {
  const page = await opens(`${BASE}/api/docs`);
  await expect(page.locator(".servers select")).toHaveValue(BASE);
  await page.close();
});

test("Help opens the manual below the path, with its pictures and search", async () => {
  const help = admin.getByRole("link", { name: "Help", exact: true });
  expect(await help.getAttribute("href")).toContain(`${BASE}/manual/`);
  const page = await opens(`${BASE}/manual`);
  await page.getByRole("searchbox").fill("guide for agents");
  await page.locator(`.results a[href="${BASE}/manual/use/agent.html"]`).click();
  await page.waitForURL(`${BASE}/manual/use/agent.html`);
  await page
    .locator("article img")
    .first()
    .evaluate((image: HTMLImageElement) => image.decode());
  await page.close();
});

test("a customer uses the help page, and chats with a file", async () => {
  const page = await opens(`${BASE}/help/help`);
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("link", { name: "Contact us" }).first().click();
  await page.locator("[name=name]").fill("Zoe");
  await page.locator("[name=email]").fill("zoe@example.com");
  await page.locator("textarea").fill("Where is my parcel?");
  await page.locator("form button").click();
  await expect(page).toHaveURL(`${BASE}/help/help/sent?lang=en`);
  await shot(page, "help");

  await page.goto(`${BASE}/chat/shop`);
  // It is larger than nginx allows by default.
  const buffer = Buffer.alloc(2 << 20, "receipt ");
  await page.locator("input[type=file]").setInputFiles({ name: "receipt.txt", mimeType: "text/plain", buffer });
  await page.getByRole("textbox").fill("Here is my receipt");
  await page.getByRole("textbox").press("Enter");
  await admin.goto(`${BASE}/#/inbox/2`);
  await admin.getByText("Here is my receipt").last().waitFor();
  const [saved] = await Promise.all([
    admin.waitForEvent("download"),
    admin.getByRole("button", { name: /receipt\.txt/ }).click(),
  ]);
  expect(readFileSync(await saved.path()).equals(buffer)).toBe(true);
  await admin.getByTestId("composer").getByRole("textbox").fill("Thank you");
  await admin.getByTestId("composer").getByRole("button", { name: "Send", exact: true }).click();
  await page.getByText("Thank you").first().waitFor();
  await shot(admin, "inbox");
  await page.close();
});

test("the command line and the Rust client take a URL with a path", async () => {
  const run = (user: string, words: string[], input = ""): Promise<{ stdout: string }> => {
    const env = { ...process.env, SSL_CERT_FILE: file("fullchain.pem"), TANDEM_PASSWORD: user };
    const running = promisify(execFile)(process.env["TANDEM"]!, [...words, "--server", BASE, "--user", user], { env });
    running.child.stdin?.end(input);
    return running;
  };
  expect((await run("admin", ["ctl", "members"])).stdout).toContain("127.0.0.13");
  expect((await run("ben", ["agent", "--script"], "ready\nwait ready\n")).stdout).toContain("ready");
});

test("each mistake in the proxy's configuration is explained", async () => {
  const page = await (await chromium.newContext({ reducedMotion: "reduce" })).newPage();
  for (const [name, text] of [
    ["noPrefix", "it must send that path in the header X-Forwarded-Prefix"],
    ["prefixKept", "the proxy must remove /calls from the path"],
    ["untrusted", `the proxy at ${HOST} sends X-Forwarded-Prefix, but is not trusted`],
  ] as const) {
    await page.goto(`${mistaken(name)}/`);
    await expect(page.getByText(text)).toBeVisible();
    await shot(page, name);
  }
  // Programs need no prefix, so they go on working.
  expect((await admin.request.get(`${mistaken("untrusted")}/healthz`)).status()).toBe(200);

  await page.goto(`${mistaken("noUpgrade")}/`);
  await enters(page, "admin");
  await page.getByText("No live connection").waitFor();
  await shot(page, "noUpgrade");
  // The desk tries the other nodes.
  await expect.poll(() => page.evaluate("document.cookie")).toMatch(/^tandem_route=/);

  await page.goto(`${mistaken("noScheme")}/#/admin`);
  await page.getByText(`the proxy tells the node ${mistaken("noScheme").replace("https", "http")}`).waitFor();
  await page.locator("[data-check=https]").scrollIntoViewIfNeeded();
  await shot(page, "noScheme");

  await page.goto(`${mistaken("smallBodies")}/#/inbox/2`);
  const large = { name: "large.txt", mimeType: "text/plain", buffer: Buffer.alloc(2_000, "a") };
  await page.getByTestId("composer").locator("input[type=file]").setInputFiles(large);
  await page.getByText("larger than the proxy allows").waitFor();
  await page.close();
});

test("a call goes on when its agent's node is lost, and its recording is played", async () => {
  const ana = await (await watched()).newPage();
  let node = 0;
  ana.on("websocket", (socket) =>
    socket.on("framereceived", ({ payload }) => {
      const frame = JSON.parse(String(payload));
      if (frame.type !== "welcome") return;
      node = frame.node;
      strays.push(...frame.servers);
    }),
  );
  await ana.goto(`${BASE}/`);
  await enters(ana, "ana");
  await takesHeadset(ana);
  await goesReady(ana);
  const [lost, other] = [node, SERVERS[node % 3]!];
  const customer = new Caller("4712", "127.0.46.2", CUSTOMER);
  customer.calls("support", other);
  await ana.getByTestId("offer").getByRole("button", { name: "Answer" }).click();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
  await shot(ana, "call");

  cluster.kill(SERVERS[lost - 1]!);
  await until("her desk is at another node", () => node !== lost);
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
  customer.hangsUp();

  const ended = async (): Promise<string | undefined> => (await (await ask("cdrs")).json()).items?.[0]?.call;
  await expect.poll(ended).toBeDefined();
  await admin.goto(`${BASE}/#/calls`);
  await admin.reload();
  const [saved] = await Promise.all([
    admin.waitForEvent("download"),
    admin.getByRole("button", { name: "Export", exact: true }).click(),
  ]);
  expect(readFileSync(await saved.path(), "latin1")).toMatch(/^PK/);
  await admin.goto(`${BASE}/#/calls/${await ended()}`);
  await admin.getByRole("button", { name: /^Play/ }).first().click();
  await admin.getByTestId("wave").waitFor();
  await shot(admin, "recording");

  if (!LONG) return;
  cluster.restart(SERVERS[lost - 1]!);
  const isReady = (): Promise<boolean> => fetch(`http://${SERVERS[lost - 1]}/readyz`).then(({ ok }) => ok);
  await until("the node is back", () => isReady().catch(() => false));
  const drained = node;
  await until("her node drains", async () => (await ask(`nodes/${drained}/drain`, {})).ok());
  await until("her desk has left the drained node", () => node !== drained);
  await expect(ana.getByTestId("phone")).toHaveAttribute("data-state", "ready");
  expect((await ask(`nodes/${drained}/resume`, {})).ok()).toBe(true);

  const frozen = node;
  cluster.kill(SERVERS[frozen - 1]!, "SIGSTOP");
  await until("her desk has left the frozen node", () => node !== frozen);
  await expect(ana.getByTestId("phone")).toHaveAttribute("data-state", "ready");
});
