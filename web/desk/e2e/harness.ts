// Playwright's `test` and `expect` for the browser tests. Each file has a worker and a network namespace of its own.

import { mkdirSync, readlinkSync } from "node:fs";
import { join, relative } from "node:path";

import { test as base, expect } from "@playwright/test";

import { takeDifferentAnswers } from "./lost-answers";

export { expect };

/** Whether this is the long run, which repeats checks in more ways. */
export const LONG = process.env["TANDEM_LONG"] === "1";

export const test = base.extend<{ namesLogs: undefined; actsOnce: undefined }, { logs: string }>({
  logs: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
    async ({}, use, { project }) => {
      // The tests use fixed ports, and change addresses and the firewall.
      if (readlinkSync("/proc/self/ns/net") === process.env["TANDEM_RUNNER_NETWORK"])
        throw new Error("the worker has no network namespace of its own");
      const logs = join(project.outputDir, "logs", project.name);
      mkdirSync(logs, { recursive: true });
      process.env["TANDEM_TEST_LOGS"] = logs;
      await use(logs);
    },
    { scope: "worker", auto: true },
  ],
  namesLogs: [
    async ({ logs }, use, info) => {
      await use(undefined);
      if (info.status !== info.expectedStatus) await info.attach("node logs", { body: relative("../..", logs) });
    },
    { auto: true },
  ],
  actsOnce: [
    // biome-ignore lint/correctness/noEmptyPattern: as above.
    async ({}, use) => {
      await use(undefined);
      expect(takeDifferentAnswers(), "a repeated write gets its first answer: see lost-answers.ts").toEqual([]);
    },
    { auto: true },
  ],
});
