// Reads a text file in the browser. `File.text()` would silently replace whatever is not UTF-8.

import { pageLanguage } from "../errors";
import { say } from "../text";

const LINE_FEED = 10;

/** The text of a UTF-8 file. Any other is refused with its first wrong line, as `tandem check` does. */
export async function readUtf8(file: Blob): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const lines: string[] = [];
  try {
    for (let start = 0; start < bytes.length;) {
      const end = bytes.indexOf(LINE_FEED, start) + 1 || bytes.length;
      lines.push(decoder.decode(bytes.subarray(start, end)));
      start = end;
    }
  } catch {
    throw new Error(say(pageLanguage(), "fileNotUtf8", { line: lines.length + 1 }));
  }
  return lines.join("");
}
