// Browser tests mostly run on loopback, which counts as secure and so hides the use of these functions.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

const NEEDS_HTTPS = /\.randomUUID\b|crypto\.subtle|navigator\.(clipboard|serviceWorker|storage)|show\w+Picker/;

test("no page depends on a function that is missing over plain HTTP", () => {
  const files = ["src", "chat", "../client/src"]
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: "utf8" }).map((file) => join(folder, file)))
    .filter((file) => /\.tsx?$/.test(file));
  expect(files.filter((file) => NEEDS_HTTPS.test(readFileSync(file, "utf8")))).toEqual(["src/plain-http.ts"]);
});
