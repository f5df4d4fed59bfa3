// Checks that exempt.json, the list of files that are older than the linter, only shrinks.

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

/** The last commit without the linter. */
const COMMIT = "341896f";

/** What is built, installed or generated is never checked. */
const NOT_SOURCES = ["**", "!!**/dist", "!!**/node_modules", "!**/package-lock.json"];

const { includes } = JSON.parse(readFileSync("exempt.json", "utf8")).files;
const exempt = includes.filter((entry) => !NOT_SOURCES.includes(entry)).map((entry) => entry.slice(1));
const problems = exempt.filter((file) => !existsSync(file)).map((file) => `${file} is gone: remove it from the list`);

const old = spawnSync("git", ["ls-tree", "-r", "--name-only", COMMIT], { encoding: "utf8" });
if (old.status === 0) {
  const allowed = new Set(old.stdout.split("\n"));
  problems.push(...exempt.filter((file) => !allowed.has(file)).map((file) => `${file} is new: it cannot be exempt`));
} else {
  console.warn(`web/exempt.json: not checked for new files, because this copy lacks commit ${COMMIT}`);
}

for (const problem of problems) console.error(`web/exempt.json: ${problem}`);
process.exitCode = problems.length > 0 ? 1 : 0;
