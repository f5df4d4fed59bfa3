// A configuration in another encoding is refused, and never stored with replacement characters.

import { readFileSync } from "node:fs";

import { expect, test } from "vitest";

import { readUtf8 } from "../src/imports/utf8";

test("a GBK file is refused with its line, and is read once it is saved as UTF-8", async () => {
  const gbk = new Uint8Array(readFileSync(new URL("samples/configuration-gbk.toml", import.meta.url)));
  await expect(readUtf8(new Blob([gbk]))).rejects.toThrow("Line 3 is not UTF-8");
  const text = new TextDecoder("gbk").decode(gbk);
  expect(await readUtf8(new Blob(["\ufeff", text]))).toBe(text);
});
