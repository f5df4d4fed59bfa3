// An agent and a web visitor who may only use a relay talk through coturn, over TLS on port 443, also after a failover.

import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { Browser, BrowserContext, Page } from "@playwright/test";

import { Cluster, logOf, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, cleanUp, goesReady, pageHears, signsIn, takesHeadset } from "./world";

const [ONE, TWO, THREE] = SERVERS as [string, string, string];
const [ANA, VISITOR] = [600, 1_000];

/** The address of this test's network namespace. */
const RELAY = "192.0.2.1";
const SECRET = "what-the-nodes-and-the-relay-share";
const CREDENTIAL_SECONDS = 8;

const cluster = new Cluster();
const file = (name: string) => join(cluster.folder, name);
const CENTRE = `
[turn]
urls = ["turns:${RELAY}:443?transport=tcp"]
secret_file = "${file("turn.secret")}"
credential_seconds = ${CREDENTIAL_SECONDS}
[[channel]]
id = "shop"
queue = "support"
chat = { call = "sales" }
`;

type Watched = Window & { connection?: RTCPeerConnection };

let coturn: ChildProcess | undefined;
let browsers: Browser[] = [];

test.afterAll(async () => {
  await Promise.all(browsers.map((chromium) => chromium.close()));
  coturn?.kill("SIGKILL");
  cluster.end();
  cleanUp();
});

/** With the guide's file. */
function startCoturn(): ChildProcess {
  const certificate = ["-keyout", file("privkey.pem"), "-out", file("fullchain.pem"), "-subj", `/CN=${RELAY}`];
  execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", ...certificate], { stdio: "ignore" });
  const guide = readFileSync(join(import.meta.dirname, "../../../docs/operate/networks.md"), "utf8");
  const documented = /```ini\n(realm=.*?)```/s
    .exec(guide)![1]!
    .replaceAll("/etc/coturn", cluster.folder)
    .replaceAll("198.51.100.", "127.0.0.")
    .replace("THE-SECRET", SECRET);
  const here = [`listening-ip=${RELAY}`, `relay-ip=${RELAY}`, "allow-loopback-peers", "relay-threads=1"];
  const files = [`pidfile=${file("turn.pid")}`, `userdb=${file("turn.db")}`, "log-file=stdout", "verbose"];
  writeFileSync(file("turnserver.conf"), documented + [...here, ...files].join("\n"));
  return spawn("turnserver", ["-c", file("turnserver.conf")], { stdio: ["ignore", logOf("coturn"), logOf("coturn")] });
}

async function relayOnly(chromium: Browser): Promise<BrowserContext> {
  const context = await chromium.newContext();
  await context.addInitScript(() => {
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super({ ...configuration, iceTransportPolicy: "relay" });
        (window as Watched).connection = this;
      }
    };
  });
  return context;
}

/** How the page's audio travels, and with which TURN user name. */
function audioPath(page: Page): Promise<{ path: string; username: string }> {
  return page.evaluate(async () => {
    const connection = (window as Watched).connection!;
    // A connection that is being replaced has no statistics.
    const stats = await connection.getStats().catch(() => new Map());
    const transport = [...stats.values()].find(({ type }) => type === "transport");
    const pair = stats.get(transport?.selectedCandidatePairId);
    const [local, remote] = [stats.get(pair?.localCandidateId), stats.get(pair?.remoteCandidateId)];
    const path = `${local?.candidateType} ${local?.relayProtocol} ${remote?.address}:${remote?.port}`;
    return { path, username: connection.getConfiguration().iceServers?.[0]?.username ?? "" };
  });
}

test("audio goes through the relay, outlasts its credentials, and gets new ones at the next node", async ({ logs }) => {
  writeFileSync(file("turn.secret"), `${SECRET}\n`);
  coturn = startCoturn();
  await cluster.start(undefined, CENTRE);
  browsers = await Promise.all([ANA, VISITOR].map((hertz) => browser(hertz, "--ignore-certificate-errors")));
  const ana = await signsIn(await relayOnly(browsers[0]!), TWO, "ana");
  await takesHeadset(ana);
  await goesReady(ana);
  await expect.poll(async () => (await audioPath(ana)).path).toBe(`relay tls ${TWO}`);
  const { username } = await audioPath(ana);
  expect(username).toMatch(/^\d+:ana$/);
  const expires = Number.parseInt(username, 10) * 1_000;
  expect(expires).toBeLessThanOrEqual(Date.now() + CREDENTIAL_SECONDS * 1_000);

  const visitor = await (await relayOnly(browsers[1]!)).newPage();
  await visitor.goto(`http://${ONE}/chat/shop`);
  await visitor.getByRole("textbox").fill("Better to talk");
  await visitor.getByRole("textbox").press("Enter");
  await visitor.getByRole("button", { name: "Call us" }).click();
  await ana.getByTestId("offer").getByRole("button", { name: "Answer" }).click();
  await visitor
    .locator("audio[data-server]")
    .evaluate((tandemSpeaker) => void Object.assign(window, { tandemSpeaker }));
  const hearEachOther = () => Promise.all([pageHears(ana, VISITOR), pageHears(visitor, ANA)]);
  await hearEachOther();
  expect((await audioPath(visitor)).path).toMatch(/^relay tls /);

  await until("her credentials have expired", () => Date.now() > expires + 2_000);
  await hearEachOther();
  expect(await audioPath(ana)).toEqual({ path: `relay tls ${TWO}`, username });

  cluster.kill(TWO);
  await expect.poll(async () => (await audioPath(ana)).path).toMatch(new RegExp(`^relay tls (${ONE}|${THREE})$`));
  await hearEachOther();
  // Browsers release a relay with the request that renews it every ten minutes. coturn took the expired credentials for it.
  const log = () => readFileSync(join(logs, "coturn.log"), "utf8");
  await expect.poll(log).toContain(`user <${username}>: incoming packet REFRESH processed, success`);

  // The relay refuses this namespace's own address, which is no node's.
  const words = ["-W", SECRET, "-u", "ana", "-e", RELAY, "-n", "1", "-c", RELAY];
  expect(spawnSync("turnutils_uclient", words, { encoding: "utf8", timeout: 10_000 }).stdout).toContain("403");
});
