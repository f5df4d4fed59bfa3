// What a browser loads before anybody can log in: as it was built last.

import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";

import { expect, test } from "vitest";

const PAGES = join(import.meta.dirname, "../dist/pages");

test("the first page stays below 350 kB, compressed", () => {
  const index = gunzipSync(readFileSync(join(PAGES, "index.html.gz"))).toString();
  const files = [...index.matchAll(/assets\/[^"]+/g)].map(([file]) => statSync(join(PAGES, `${file}.gz`)).size);
  expect(files.length).toBeGreaterThan(1);
  expect(files.reduce((sum, size) => sum + size, 0)).toBeLessThan(350_000);
});
