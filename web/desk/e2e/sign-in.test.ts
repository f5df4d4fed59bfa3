// Single sign-on through an independent provider with a private CA, and the second factor, on three nodes.

import { execFileSync, spawnSync } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { type APIRequestContext, type Browser, type Page, request } from "@playwright/test";
import type { ErrorBody, Http } from "tandem-client";

import { Cluster, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { type Accounts, type Provider, startProvider } from "./provider";
import { browser, cleanUp, serious } from "./world";

const [ONE, TWO, THREE] = SERVERS as [string, string, string];
const HOST = "127.0.0.14";
const RULES = `
link_domains = ["example.com"]
group = [{ name = "qa", custom_role = "qa" }, { name = "staff", role = "agent", team = "day", queues = ["support"] }]
[[team]]
id = "day"
[[custom_role]]
id = "qa"
permissions = ["review-quality"]
[[second_factor]]
role = "supervisor"
`;
const accounts = {
  eva: { preferred_username: "eva@example.com", groups: ["staff"] },
  wei: { preferred_username: "张伟", name: "张伟", groups: ["staff"] },
  namesake: { preferred_username: "admin", groups: ["staff"] },
  guest: { preferred_username: "guest", groups: ["canteen"] },
  max: { preferred_username: "m", email: "max@example.com", email_verified: false, address: "odd", groups: ["staff"] },
  lea: { preferred_username: "l", email: "lea@example.com", email_verified: true, groups: ["staff"] },
} satisfies Accounts;

const cluster = new Cluster();
let provider: Provider;
let chromium: Browser;
let admin: string;

function certificate(): { key: string; cert: string } {
  const cwd = mkdtempSync(join(tmpdir(), "tandem-provider-"));
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=id
    -addext subjectAltName=IP:${HOST} -addext basicConstraints=CA:FALSE`;
  execFileSync("openssl", words.split(/\s+/), { cwd, stdio: "ignore" });
  const tls = { key: readFileSync(join(cwd, "key"), "utf8"), cert: readFileSync(join(cwd, "cert"), "utf8") };
  rmSync(cwd, { recursive: true });
  return tls;
}

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  const tls = certificate();
  provider = await startProvider(`${HOST}:9000`, SERVERS, accounts, tls);
  const untrusted = provider.toml.replace("example", "other").replace("Example ID", "Without CA");
  const more = `${untrusted}group = [{ name = "staff", role = "agent" }]${provider.toml}ca_pem = """${tls.cert}"""${RULES}`;
  [chromium] = await Promise.all([browser(600), cluster.start(undefined, more)]);
  await until("the administrator is known", async () => outcome(await logIn("admin")) === "admin");
  admin = (await logIn("admin")).token;
});
test.afterAll(async () => {
  await chromium?.close();
  provider?.stop();
  cluster.end();
  cleanUp();
});

type Answer = Http.LoginAnswer & Partial<ErrorBody>;

async function ask<T = Answer>(route: string, token = "", json?: unknown, server = ONE): Promise<T> {
  const [method = "", path] = route.split(" ");
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json", Connection: "close" };
  const answer = await fetch(`http://${server}/api/v1/${path}`, { method, headers, body: JSON.stringify(json) });
  return JSON.parse((await answer.text()) || "{}");
}

/** The login, or why there is none. */
const outcome = (answer: Answer): string => answer.reason?.code ?? answer.code ?? answer.agent;
const renews = async (token: string): Promise<string> => outcome(await ask("GET session", token));
const logIn = (user: string, code?: string, server = ONE): Promise<Answer> =>
  ask("POST login", "", { user, password: user, code }, server);

async function isAudited(query: string, expected: string[]): Promise<void> {
  const found = async (): Promise<string[]> => {
    const { items } = await ask<{ items: Http.AuditEntry[] }>(`GET audit-log?${query}`, admin);
    return items.map(({ action, error }) => error?.reason?.code ?? action);
  };
  await expect.poll(found).toEqual(expect.arrayContaining(expected));
}

/** A sign-in that has started at the first node. */
interface Started {
  authorize: string;
  cookie: string;
}

const cookiesOf = ({ headers }: Response): string =>
  headers
    .getSetCookie()
    .map((line) => line.split(";")[0])
    .join("; ");

async function start(): Promise<Started> {
  const answer = await fetch(`http://${ONE}/sso/example`, { redirect: "manual" });
  return { authorize: answer.headers.get("location") ?? "", cookie: cookiesOf(answer) };
}

/** Signs in at the provider. Returns the address of the callback. */
async function authorized(subject: string, authorize: string): Promise<string> {
  const visitor: APIRequestContext = await request.newContext({ ignoreHTTPSErrors: true, maxRedirects: 0 });
  const next = async (url: string): Promise<string> =>
    new URL((await visitor.get(url)).headers()["location"] ?? "", url).href;
  return next(await next(`${await next(authorize)}?login=${subject}`));
}

/** Brings the callback to another node than the start, as a load balancer may. */
async function finish(callback: string, cookie: string): Promise<Answer> {
  const headers = {
    cookie: cookiesOf(await fetch(callback.replace(ONE, TWO), { headers: { cookie }, redirect: "manual" })),
  };
  const { refusal } = await (await fetch(`http://${TWO}/api/v1/sign-in/options`, { headers })).json();
  return refusal ?? (await fetch(`http://${TWO}/api/v1/session`, { headers })).json();
}

async function signOn(subject: string, change = (started: Started): Started => started): Promise<Answer> {
  const { authorize, cookie } = change(await start());
  return finish(await authorized(subject, authorize), cookie);
}

const decoded = (part = ""): Record<string, number> => JSON.parse(Buffer.from(part, "base64url").toString());

/** Moves a time in a token or cookie back, and signs it with this test cluster's secret. That spares the wait. */
function backdated(prefix: string, part: string | undefined, field: string, by: number): string {
  const value = decoded(part);
  const text = Buffer.from(JSON.stringify({ ...value, [field]: Number(value[field]) - by })).toString("base64url");
  const key = createHmac("sha256", "loopback only, replace me").update("tandem api token 1").digest();
  return `${text}.${createHmac("sha256", key)
    .update(prefix + text)
    .digest("base64url")}`;
}

/** What an authenticator app shows, so many steps from now. */
function totp(secret: string, ahead = 0): string {
  const bits = [...secret.replace(/\s/g, "")].reduce(
    (all, letter) => all * 32n + BigInt("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(letter)),
    0n,
  );
  const bytes = (value: bigint | number, length: number): Buffer =>
    Buffer.from(value.toString(16).padStart(2 * length, "0"), "hex");
  const mac = createHmac("sha1", bytes(bits, 20))
    .update(bytes(Math.floor(Date.now() / 30_000) + ahead, 8))
    .digest();
  return String((mac.readUInt32BE(mac.readUInt8(19) % 16) % 2 ** 31) % 1e6).padStart(6, "0");
}

const KEY = "GEZDGNBVGY3TQOJQ".repeat(2);
const enrol = (user: string): Promise<Http.SecondFactorChanged & Answer> =>
  ask("PUT second-factor", "", { user, password: user, new: { secret: KEY, code: totp(KEY) } });

async function opens(at: string): Promise<Page> {
  const context = await chromium.newContext({ ignoreHTTPSErrors: true, reducedMotion: "reduce" });
  const page = await context.newPage();
  await page.goto(`http://${ONE}/#/${at}`);
  return page;
}

async function types(page: Page, user: string): Promise<void> {
  await page.locator("#user").fill(user);
  await page.locator("#password").fill(user);
  await page.keyboard.press("Enter");
}

test("groups decide at every sign-in, and a name takes over nobody's account", async () => {
  const [eva, namesake] = await Promise.all([signOn("eva"), signOn("namesake")]);
  expect(namesake).toMatchObject({ agent: provider.loginOf("namesake"), role: "agent" });
  const settings = (): Promise<unknown> => ask(`GET configuration/people/${eva.agent}`, admin);
  await expect.poll(settings).toMatchObject({ name: "eva@example.com", team: "day", queues: ["support"] });
  expect(outcome(await ask("POST login", "", { user: eva.agent, password: "" }))).toBe("login-wrong");

  // With a new signing key, and the groups in the ID token.
  provider.restart({ conformIdTokenClaims: false });
  accounts.eva = { preferred_username: "eva.married@example.com", groups: ["qa"] };
  expect(await signOn("eva")).toMatchObject({ agent: eva.agent, areas: { quality: "supervisor" } });
  await expect.poll(async () => JSON.stringify(await settings())).not.toMatch(/"day"|"support"/);
  expect(await renews(eva.token)).toBe(eva.agent);
  accounts.eva.groups = ["alumni"];
  expect(outcome(await signOn("eva"))).toBe("sso-no-group");
  await expect.poll(() => renews(eva.token)).toBe("not-logged-in");
  await isAudited(`person=${eva.agent}`, ["single-sign-on", "apply-groups", "sso-no-group"]);
});

test("API keys end with their owner's group, and need a recent sign-in", async () => {
  const key = async (owner: string): Promise<string> => {
    const wanted = { name: owner, owner, scopes: ["take-calls"], acts_for: ["*"] };
    return (await ask<Http.CreatedApiKey>("POST api-keys", admin, wanted)).secret;
  };
  const uses = async (secret: string, person: string): Promise<string> => {
    const headers = { Authorization: `Bearer ${secret}`, "Tandem-Act-As": person };
    const answer = await fetch(`http://${THREE}/api/v1/queues`, { headers });
    return answer.ok ? "works" : outcome(await answer.json());
  };
  const { agent } = await signOn("namesake");
  const keys = [await key(agent), await key("admin")];
  const both = (): Promise<string[]> => Promise.all(keys.map((secret) => uses(secret, agent)));
  await expect.poll(both).toEqual(["works", "works"]);
  accounts.namesake.groups = [];
  expect(outcome(await signOn("namesake"))).toBe("sso-groups-missing");
  await expect.poll(both).toEqual(["api-key-owner-removed", "sso-key-person-refused"]);
  accounts.namesake.groups = ["staff"];
  await signOn("namesake");
  await expect.poll(both).toEqual(["api-key-owner-removed", "works"]);

  await ask("PUT configuration/people/absent", admin, { identity: `https://${HOST}:9000#absent` });
  const unused = await key("absent");
  await expect.poll(() => uses(unused, "absent")).toBe("sso-key-owner-absent");
});

test("a verified address links an existing person and ends their password, also without userinfo", async () => {
  await ask("PUT configuration/people/max", admin, { email: "max@example.com", name: "Max", password: "max" });
  const before = await logIn("max");
  provider.refusesUserinfo();
  expect(outcome(await signOn("max"))).toBe("sso-address-unverified");
  expect(await renews(before.token)).toBe("max");
  accounts.max.email_verified = true;
  expect(outcome(await signOn("max"))).toBe("max");
  await expect.poll(() => ask("GET configuration/people/max", admin)).toMatchObject({ name: "Max", team: "day" });
  await expect.poll(() => renews(before.token)).toBe("not-logged-in");
  await expect.poll(async () => outcome(await logIn("max"))).toBe("login-wrong");
  await isAudited("person=max", ["link-identity"]);

  // A password from an invitation is not in the configuration.
  await ask("PUT configuration/people/lea", admin, { email: "lea@example.com" });
  const { url } = await ask<Http.PasswordLink>("POST sign-in/accounts/lea/link", admin, {});
  const password = "a long and unusual phrase";
  await ask("POST sign-in/link", "", { token: url.split("/").pop(), password });
  const byPassword = async (): Promise<string> => outcome(await ask("POST login", "", { user: "lea", password }));
  expect(await byPassword()).toBe("lea");
  provider.restart();
  provider.refusesUserinfo();
  expect(outcome(await signOn("lea"))).toBe("sso-provider-failed");
  provider.restart();
  expect(outcome(await signOn("lea"))).toBe("lea");
  await expect.poll(byPassword).toBe("login-wrong");
  provider.restart({ conformIdTokenClaims: false });
});

test("somebody who was refused can use another account", async () => {
  const page = await opens("person");
  await provider.signsIn(page, "guest");
  await page.getByText("canteen").waitFor();
  await page.getByRole("link", { name: "Use another account" }).last().click();
  await page.waitForURL(({ port, pathname }) => port === "9000" && pathname.startsWith("/interaction"));
  await page.close();
  await ask("PUT configuration/people/robot", admin, {});
  const all = await ask<Http.SignInAccount[]>("GET sign-in/accounts", admin);
  expect(["admin", "robot"].map((login) => all.find(({ id }) => id === login)?.has_password)).toEqual([true, false]);
});

test("replayed, expired and mismatched sign-ins are refused and audited", async () => {
  const { authorize, cookie } = await start();
  const callback = await authorized("wei", authorize);
  expect(outcome(await finish(callback, (await start()).cookie))).toBe("sso-state-unknown");
  expect(outcome(await finish(callback.replace("/example/", "/other/"), cookie))).toBe("sso-state-unknown");
  const [name, part] = cookie.split(/[=.]/);
  const old = `${name}=${backdated("seal tandem-sso ", part, "at_ms", 601_000)}`;
  expect(outcome(await finish(callback, old))).toBe("sso-state-expired");
  expect(outcome(await finish(callback, old.replace(/\..*/, ".AAAA")))).toBe("sso-state-unknown");
  expect(outcome(await finish(callback, cookie))).toMatch(/^zhangwei-/);
  expect(outcome(await finish(callback, cookie))).toBe("sso-replayed");
  expect(outcome(await finish(await authorized("wei", authorize), cookie))).toBe("sso-replayed");

  const otherNonce = (of: Started): Started => ({ ...of, authorize: of.authorize.replace("nonce=", "nonce=x") });
  expect((await signOn("wei", otherNonce)).message).toContain("nonce mismatch");
  // The provider runs in this process.
  const { now } = Date;
  Date.now = () => now() - 2 * 3_600_000;
  expect((await signOn("wei").finally(() => Object.assign(Date, { now }))).message).toContain("ID token expired");
  await isAudited("action=single-sign-on", [
    "sso-state-unknown",
    "sso-state-expired",
    "sso-replayed",
    "sso-token-invalid",
  ]);
});

test("renewing does not move the end of a session, which also closes its WebSocket", async () => {
  const { token } = await signOn("wei");
  const [header, part] = token.split(".");
  const nearEnd = `${header}.${backdated(`${header}.`, part, "end", 11 * 3_600)}`;
  const renewed = await ask("GET session", nearEnd);
  expect(decoded(renewed.token.split(".")[1])["end"]).toBe(Number(decoded(part)["end"]) - 11 * 3_600);
  expect(await renews(`${header}.${backdated(`${header}.`, part, "end", 12 * 3_600 + 1)}`)).toBe("session-has-ended");

  const page = await opens("");
  const end = Number(decoded(part)["end"]);
  const endsSoon = `${header}.${backdated(`${header}.`, part, "end", end - Math.ceil(Date.now() / 1000) - 3)}`;
  const frames = await page.evaluate((token) => {
    const [socket, all] = [new WebSocket(`ws://${location.host}/cti`), [] as string[]];
    socket.onopen = () => socket.send(JSON.stringify({ type: "hello", version: 1, token }));
    socket.onmessage = ({ data }) => all.push(data);
    return new Promise((resolve) => socket.addEventListener("close", () => resolve(all.join())));
  }, endsSoon);
  expect(frames).toContain("session-has-ended");
  await page.close();
});

test("the sign-in page says why somebody is refused, and leads the others to the page that they opened", async () => {
  const page = await opens("person");
  await provider.signsIn(page, "guest");
  await page.getByText("None of your groups (canteen) gives access").waitFor();
  await page.context().clearCookies();
  await provider.signsIn(page, "wei");
  await page.getByText("identity provider manages your password").waitFor();
  await page.getByText("张伟 (zhangwei-").waitFor();
  await page.close();
});

test("a code works once in the cluster, guesses add up, and a new person inherits nothing", async () => {
  const create = (password: string): Promise<Answer> => ask("PUT configuration/people/kim", admin, { password });
  await create("kim");
  const before = await logIn("kim");
  const [recovery, forCtl, forAgent] = (await enrol("kim")).recovery_codes;
  expect(await renews(before.token)).toBe("not-logged-in");
  expect(outcome(await enrol("kim"))).toBe("second-factor-needed");
  for (const at of SERVERS)
    await expect.poll(async () => outcome(await logIn("kim", undefined, at))).toBe("second-factor-needed");
  const everywhere = async (code?: string): Promise<string[]> =>
    (await Promise.all(SERVERS.map((at) => logIn("kim", code, at)))).map(outcome).sort();
  expect(await everywhere(totp(KEY, 1))).toEqual(["kim", "second-factor-replayed", "second-factor-replayed"]);
  await everywhere("12345");
  expect(await everywhere("12345")).toEqual(["second-factor-locked", "second-factor-wrong", "second-factor-wrong"]);
  expect(await everywhere(recovery)).toEqual(["kim", "second-factor-wrong", "second-factor-wrong"]);

  for (const [words, code] of [
    [["ctl", "queues"], forCtl],
    [["agent", "--script"], forAgent],
  ] as const) {
    const runs = (TANDEM_CODE?: string): number | null => {
      const env = { ...process.env, TANDEM_PASSWORD: "kim", TANDEM_CODE };
      return spawnSync(process.env["TANDEM"] ?? "tandem", [...words, "--server", `http://${ONE}`, "--user", "kim"], {
        env,
        input: "ready\n",
        timeout: 30_000,
      }).status;
    };
    expect([runs(), runs(code)], words[0]).toEqual([1, 0]);
  }
  await isAudited("person=kim", ["sign-in", "set-second-factor", "second-factor-replayed", "use-recovery-code"]);

  await ask("POST sign-in/accounts/kim/end-sessions", admin);
  await isAudited("q=kim", ["end-sessions", "enter-password"]);
  await create("another password");
  await create("kim");
  expect(outcome(await logIn("kim"))).toBe("second-factor-needed");
  await ask("DELETE configuration/people/kim", admin);
  await create("kim");
  const { token } = await logIn("kim");
  expect(outcome(await ask("POST sign-in/accounts/admin/reset", token))).toBe("role-too-low");
  await ask("PUT configuration/people/kim", admin, { role: "supervisor" });
  expect(await renews(token)).toBe("second-factor-not-set-up");
});

test("a supervisor must set up a second factor, signs in with it, and moves it to a new phone", async () => {
  const page = await opens("person");
  const scans = async (): Promise<[string, string]> => {
    const key = await page.getByTestId("factor-key").innerText();
    await page.getByLabel("Six-digit code").fill(totp(key));
    await page.getByRole("button", { name: "Turn on" }).click();
    const [recovery = ""] = (await page.getByTestId("recovery-codes").innerText()).split("\n");
    await page.getByRole("button", { name: "I have saved them" }).click();
    await page.getByText("Recovery codes left: 10").waitFor();
    return [key, recovery];
  };
  await types(page, "sue");
  await page.getByTestId("factor-key").waitFor();
  expect(await serious(page)).toEqual([]);
  const [key, recovery] = await scans();
  await page.context().clearCookies();
  await page.reload();
  await types(page, "sue");
  await page.locator("#code").fill(recovery);
  await page.keyboard.press("Enter");
  await page.getByText("Recovery codes left: 9").waitFor();
  await page.getByRole("button", { name: "Replace second factor" }).click();
  await page.getByTestId("second-factor").getByLabel("Password").fill("sue");
  await page.getByLabel("Current code").fill(totp(key, 1));
  const [, code] = await scans();
  expect(outcome(await ask("PUT second-factor", "", { user: "sue", password: "sue", code }))).toBe(
    "second-factor-required",
  );
  await page.close();
});

test("an administrator gets in while the provider is down, sees why, and resets a second factor", async () => {
  const problems = async (): Promise<unknown> =>
    (await ask<Http.ProviderStatus[]>("GET sign-in/providers", admin)).map(({ problem }) => problem?.message);
  expect(await problems()).toEqual([expect.stringContaining("certificate"), undefined]);
  provider.stop();
  const page = await opens("accounts");
  await page.getByRole("link", { name: "Example ID" }).click();
  await page.getByText("The identity provider cannot be used").waitFor();
  await types(page, "admin");
  await page.getByText("Redirect URI").first().waitFor();
  await page.getByText("Connection refused").first().waitFor();

  const silent = createServer((socket) => socket.resume()).listen(9000, HOST);
  await once(silent, "listening");
  const timedOut = problems();
  await page.getByRole("button", { name: "Reset second factor" }).click();
  await page.getByRole("button", { name: "OK" }).click();
  await page.getByText("was signed out").waitFor();
  expect(outcome(await logIn("sue"))).toBe("second-factor-not-set-up");
  expect(await timedOut).toContainEqual(expect.stringContaining("no answer within 5s"));
  silent.close();
  await page.close();
});

test("an operator's reset keeps the second factor, unless it is to be removed", async () => {
  await enrol("ben");
  const password = "a long one";
  const afterReset = async (...flags: string[]): Promise<string> => {
    const words = ["reset-password", "ben", "--data", join(cluster.folder, "node1"), ...flags];
    execFileSync(process.env["TANDEM"] ?? "tandem", words, { input: password });
    return outcome(await ask("POST login", "", { user: "ben", password }));
  };
  expect(await afterReset()).toBe("second-factor-needed");
  expect(await afterReset("--remove-second-factor")).toBe("ben");
});

test("signing out at the desk ends copies of its cookie and their tokens", async () => {
  const page = await opens("person");
  await types(page, "ana");
  await page.getByTestId("person").click();
  const cookie = (await page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join("; ");
  const byCookie = async (): Promise<Answer> =>
    (await fetch(`http://${ONE}/api/v1/session`, { headers: { cookie } })).json();
  const { token } = await byCookie();
  expect(await renews(token)).toBe("ana");
  // The embedded phone has no cookie either.
  await page.context().clearCookies();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.locator("#user").waitFor();
  expect([await renews(token), outcome(await byCookie())]).toEqual(["session-has-ended", "not-logged-in"]);
  await page.close();
});

test("without a majority no code is accepted, and a file lets the administrator in once", async () => {
  const [code] = (await enrol("admin")).recovery_codes;
  cluster.kill(TWO);
  cluster.kill(THREE);
  expect((await logIn("admin", code)).code).toBe("unavailable");
  expect(outcome(await logIn("ana"))).toBe("ana");
  writeFileSync(join(cluster.folder, "node1", "skip-second-factor-admin"), "");
  expect(await renews((await logIn("admin")).token)).toBe("admin");
  expect(outcome(await logIn("admin"))).toBe("second-factor-needed");
});
