// How soon a call that rings is on the screen, and what the floor costs a supervisor's browser:
// `make bench` prints both.

import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, beforeAll, expect, test } from "vitest";
import type { Browser, Page } from "playwright-core";

import { until } from "../../client/dist/test/cluster.js";
import { browser, Caller, cleanUp, goesReady, signsIn } from "../e2e/world";

const SERVER = "127.0.46.20:8080";
const AGENTS = 1_000;

/** One agent of a thousand changes every 20 s: 50 changes a second. */
const CHANGE_EVERY_MS = 20;

const OFFERS = 60;
const WATCHED_MS = 10_000;

const folder = mkdtempSync(join(tmpdir(), "tandem-bench-"));
let node: ChildProcess;
let screen: Browser;

beforeAll(async () => {
  const config = `
[node]
id = 1
data = "${folder}/data"
[sip]
udp = ["127.0.46.20:5060"]
tcp = []
[http]
listen = "${SERVER}"
[[queue]]
id = "sales"
[[queue]]
id = "busy"
[[number]]
number = "sales"
queue = "sales"
[[agent]]
id = "ben"
password = "ben"
answers_on = "desk"
queues = ["sales"]
[[agent]]
id = "sue"
password = "sue"
role = "supervisor"
[[agent_range]]
prefix = "agent"
count = ${AGENTS}
digits = 4
queues = ["busy"]
device = "sip:{id}@127.0.46.20:5080"
always_ready = true
`;
  writeFileSync(join(folder, "node.toml"), config);
  node = spawn(process.env["TANDEM"]!, ["run", "--config", join(folder, "node.toml")], { stdio: "ignore" });
  await until("the node is ready", () => fetch(`http://${SERVER}/readyz`).then((answer) => answer.ok, () => false));
  screen = await browser(600);
});
afterAll(async () => {
  await screen?.close();
  node?.kill("SIGKILL");
  cleanUp();
  rmSync(folder, { recursive: true, force: true });
});

const at = (sorted: number[], share: number) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))]!;

test("a call that rings is on the screen", async () => {
  const ben = await signsIn(await screen.newContext(), SERVER, "ben");
  await goesReady(ben);
  await ben.locator("[data-testid=state][data-state=ready]").waitFor();
  // The moment in which the browser has drawn it.
  await ben.evaluate(() => {
    const seen: Record<string, number> = {};
    Object.assign(window, { seen });
    new MutationObserver(() => {
      const since = document.querySelector("[data-testid=offer]")?.getAttribute("data-since");
      if (!since || seen[since]) return;
      seen[since] = 1;
      requestAnimationFrame(() => setTimeout(() => (seen[since] = Date.now())));
    }).observe(document.body, { childList: true, subtree: true, attributes: true });
  });
  const customer = new Caller("4711", "127.0.46.21", 1_000);
  for (let offer = 0; offer < OFFERS; offer++) {
    customer.calls("sales", SERVER);
    await ben.getByTestId("offer").waitFor();
    customer.hangsUp();
    await ben.getByTestId("offer").waitFor({ state: "detached" });
  }
  customer.end();
  const seen = await ben.evaluate(() => (window as unknown as { seen: Record<string, number> }).seen);
  const ages = Object.entries(seen).map(([since, shown]) => shown - Number(since)).sort((a, b) => a - b);
  console.log(`offer on the screen, ms after it was decided: p50 ${at(ages, 0.5)}, p99 ${at(ages, 0.99)}, max ${ages.at(-1)}, of ${ages.length}`);
  expect(ages.length).toBeGreaterThan(OFFERS / 2);
  await ben.close();
});

/** Supervisors' commands, so that a thousand agents need no desks. */
async function changes(token: string, isOver: () => boolean): Promise<number> {
  let count = 0;
  while (!isOver()) {
    const agent = `agent${String(Math.floor(Math.random() * AGENTS)).padStart(4, "0")}`;
    const command = count % 2 ? { do: "ready", agent } : { do: "not-ready", reason: "break", agent };
    const init = { method: "POST", headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json" }, body: JSON.stringify({ id: `c${count}`, command }) };
    const answer = await fetch(`http://${SERVER}/api/v1/commands`, init);
    if (!answer.ok) throw new Error(await answer.text());
    count += 1;
    await new Promise((then) => setTimeout(then, CHANGE_EVERY_MS));
  }
  return count;
}

/** Megabytes that only the page's own process has (proc(5), smaps_rollup), without what it has thrown away. */
async function memory(page: Page): Promise<number> {
  await (await page.context().newCDPSession(page)).send("HeapProfiler.collectGarbage");
  const session = await screen.newBrowserCDPSession();
  const { processInfo } = (await session.send("SystemInfo.getProcessInfo")) as { processInfo: { type: string; id: number }[] };
  const own = processInfo.filter(({ type }) => type === "renderer").map(({ id }) => {
    const rollup = readFileSync(`/proc/${id}/smaps_rollup`, "utf8");
    return Number(rollup.match(/Private_Dirty:\s+(\d+)/)![1]) / 1024;
  });
  return Math.max(...own);
}

test("a thousand agents on the floor", async () => {
  const page = await signsIn(await screen.newContext({ viewport: { width: 1920, height: 1080 } }), SERVER, "sue");
  await page.getByTestId("agents").getByText("agent0000").waitFor();
  const login = await fetch(`http://${SERVER}/api/v1/login`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ user: "sue", password: "sue" }) });
  const { token } = (await login.json()) as { token: string };
  let isOver = false;
  const changed = changes(token, () => isOver);
  const frames = await page.evaluate(
    (ms) =>
      new Promise<number[]>((then) => {
        const times: number[] = [];
        const begun = performance.now();
        const frame = (now: number) => {
          times.push(now);
          if (now - begun < ms) requestAnimationFrame(frame);
          else then(times);
        };
        requestAnimationFrame(frame);
      }),
    WATCHED_MS,
  );
  isOver = true;
  const gaps = frames.slice(1).map((time, place) => time - frames[place]!).sort((a, b) => a - b);
  const heap = await page.evaluate(() => (performance as unknown as { memory: { usedJSHeapSize: number } }).memory.usedJSHeapSize / 2 ** 20);
  console.log(
    `floor with ${AGENTS} agents, ${await changed} changes in ${WATCHED_MS / 1000} s: ${((frames.length * 1000) / WATCHED_MS).toFixed(1)} frames/s, ` +
      `longest frame ${gaps.at(-1)!.toFixed(0)} ms, p99 ${at(gaps, 0.99).toFixed(0)} ms; heap ${heap.toFixed(0)} MB, process ${(await memory(page)).toFixed(0)} MB`,
  );
  await page.close();
});
