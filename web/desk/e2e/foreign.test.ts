// A web client of another maker calls by way of Kamailio, with the configuration that is shipped.

import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import type { Page } from "@playwright/test";
import { build } from "vite";

import { logOf, until } from "../../client/dist/test/cluster.js";
import { test } from "./harness";
import type { Foreign } from "./foreign";
import { browser, Caller, cleanUp, pageHears } from "./world";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const [NODE, PAGE] = ["127.0.0.1", "127.0.0.63"];
const [VOICE, CUSTOMER] = [700, 1_100];

const folder = mkdtempSync(join(tmpdir(), "tandem-foreign-"));
const programs: ChildProcess[] = [];
let site: Server;

function runs(name: string, words: string[]): void {
  const log = logOf(name.split("/").pop()!);
  programs.push(spawn(name, words, { stdio: ["ignore", log, log] }));
}

async function script(): Promise<string> {
  const entry = fileURLToPath(new URL("foreign.ts", import.meta.url));
  const made = await build({
    configFile: false, logLevel: "error", define: { "process.env.NODE_ENV": '"production"' },
    build: { write: false, lib: { entry, formats: ["iife"], name: "unused" } },
  });
  const first = (Array.isArray(made) ? made[0] : made) as { output: { code: string }[] };
  return first.output[0]!.code;
}

test.beforeAll(async () => {
  const config = join(folder, "node.toml");
  writeFileSync(config, `${readFileSync(join(ROOT, "config/node.toml"), "utf8").replace("[sip]\n", "[sip]\nrequire_authentication = false\n")}
[[number]]
number = "shop"
target = "sip:ana@tandem"
[flows]
directory = "${ROOT}config/flows"
[prompts]
directory = "${ROOT}config/prompts"
`);
  runs(process.env["TANDEM"]!, ["run", "--config", config, "--data", join(folder, "node")]);
  runs("rtpengine", [
    "--foreground", "--log-stderr", "--table=-1", "--interface=127.0.0.62", "--listen-ng=127.0.0.62:2223",
    "--port-min=30000", "--port-max=30999", `--pidfile=${join(folder, "rtpengine.pid")}`,
  ]);
  runs("kamailio", ["-DD", "-E", "-m", "64", "-M", "16", "-Y", folder, "-f", join(ROOT, "config/kamailio/kamailio.cfg")]);
  const code = await script();
  site = createServer((request, response) => {
    const isScript = request.url === "/foreign.js";
    response.setHeader("Content-Type", isScript ? "text/javascript" : "text/html");
    response.end(isScript ? code : '<!doctype html><title>Shop</title><script src="/foreign.js"></script>');
  }).listen(8063, PAGE);
  await until("the node is ready", async () => (await fetch(`http://${NODE}:8080/readyz`).catch(() => undefined))?.ok ?? false);
});

test.afterAll(() => {
  site?.close();
  programs.forEach((program) => program.kill("SIGTERM"));
  cleanUp();
  rmSync(folder, { recursive: true, force: true });
});

/** Does something with the phone in the page. */
function asks<T>(page: Page, what: (phone: Foreign) => T): Promise<T> {
  return page.evaluate(`(${what})(window.foreign)`) as Promise<T>;
}

test("a page with another maker's phone hears itself", async () => {
  const people = await browser(VOICE);
  const page = await people.newPage();
  await page.goto(`http://${PAGE}:8063/`);
  const has = async (state: string) => (await asks(page, (phone) => phone.states)).includes(state);
  await asks(page, (phone) => phone.start("127.0.0.61", "shop"));
  await until("it is connected", () => has("connected"));
  await asks(page, (phone) => phone.dial("echo"));
  await until("it is answered", () => has("accepted"));
  await pageHears(page, VOICE);
  await asks(page, (phone) => phone.hangUp());
  await people.close();
});

test("a page with another maker's phone registers by way of the proxy, and is called", async () => {
  const people = await browser(VOICE);
  const page = await people.newPage();
  await page.goto(`http://${PAGE}:8063/`);
  const has = async (state: string) => (await asks(page, (phone) => phone.states)).includes(state);
  await asks(page, (phone) => phone.start("127.0.0.61", "ana", "ana"));
  await until("it is registered", () => has("registered"));
  const customer = new Caller("4711", "127.0.0.64", CUSTOMER);
  customer.calls("shop", NODE);
  await until("it is answered", () => has("accepted"));
  await Promise.all([pageHears(page, CUSTOMER), customer.hears(VOICE)]);
  customer.hangsUp();
  await until("the page hears that it is over", async () => (await asks(page, (phone) => phone.states)).some((state) => state.startsWith("ended")));
  customer.end();
  await people.close();
});
