// The browser tests: `npm run e2e`, or `npm run e2e -- --project tabs` for one file. TANDEM names the program.
//
//     TANDEM_LONG=1   adds repetition: the page tour's other widths, more demos, and three nodes where one is enough
//     TANDEM_TRACE=1  adds pages and requests to the trace of a failure, which has only actions and console output

import { readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";

import { defineConfig } from "@playwright/test";

const ROOT = join(import.meta.dirname, "../..");
const FULL_TRACE = process.env["TANDEM_TRACE"] === "1";

/** These start first, so that no core is idle at the end. */
const LONGEST = [
  "pages",
  "solutions",
  "demo",
  "orders",
  "office",
  "inbox",
  "knowledge",
  "transcripts",
  "fax",
  "learning",
  "embed",
  "chat",
];

const files = readdirSync(join(import.meta.dirname, "e2e")).flatMap((file) => /^(.*)\.test\.ts$/.exec(file)?.[1] ?? []);

// Playwright forks its workers with `process.execPath`. This gives each its own network namespace.
if (process.env["TEST_WORKER_INDEX"] === undefined) {
  process.env["TANDEM_RUNNER_NETWORK"] = readlinkSync("/proc/self/ns/net");
  process.execArgv = ["--route", process.execPath, ...process.execArgv];
  process.execPath = join(ROOT, "tests/isolate");
}

export default defineConfig({
  testDir: "e2e",
  outputDir: join(ROOT, "target/e2e"),
  reporter: "list",
  forbidOnly: true,
  retries: 0,
  // A browser and its nodes keep a core busy.
  workers: "100%",
  timeout: 300_000,
  globalTimeout: 3_600_000,
  reportSlowTests: null,
  // After one slow answer, the desk waits up to 30 s before it reads again: see src/freshness.ts.
  expect: { timeout: 60_000 },
  use: {
    actionTimeout: 60_000,
    navigationTimeout: 60_000,
    trace: { mode: "retain-on-failure", screenshots: FULL_TRACE, snapshots: FULL_TRACE, sources: FULL_TRACE },
  },
  // Projects run in their order and never share a worker, so no file meets the addresses or firewall rules of another.
  projects: [...new Set([...LONGEST, ...files])].map((name) => ({ name, testMatch: `e2e/${name}.test.ts` })),
});
