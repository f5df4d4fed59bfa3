// What the article editor reads and writes looks the same in the reader.

import { getSchema, type JSONContent } from "@tiptap/core";
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test, vi } from "vitest";

import { Markdown } from "../src/knowledge/markdown";
import { extensions } from "../src/knowledge/rich-text/extensions";
import { fromMarkdown } from "../src/knowledge/rich-text/from-markdown";
import { markdownWriter } from "../src/knowledge/rich-text/to-markdown";

// The reader lets a text area decode character references.
vi.mock("antd", () => {
  const names: Record<string, string> = { "&amp;": "&", "&lt;": "<", "&copy;": "©" };
  const area = {
    innerHTML: "",
    get value(): string {
      const code = /^&#(\d+);$/.exec(this.innerHTML)?.[1];
      return code ? String.fromCodePoint(Number(code)) : (names[this.innerHTML] ?? this.innerHTML);
    },
  };
  vi.stubGlobal("document", { createElement: () => area });
  return { Image: "img" };
});

const files = (): Promise<Blob> => Promise.resolve(new Blob());
const schema = getSchema(extensions(files));

function shown(text: string): string {
  return renderToStaticMarkup(createElement(Markdown, { text, files }));
}

/** The document as the editor holds it. */
function opened(markdown: string): JSONContent {
  const document = schema.nodeFromJSON(fromMarkdown(markdown));
  document.check();
  return document.toJSON();
}

test.each([
  "# One\n\n## Two *and* `three`\n\n###### Six \\#",
  "**注意：**夜间加收三成。\n\n请**务必**出示",
  "<img src=x onerror=alert(1)> and <b>not bold</b> [详情](javascript:alert(1)) A &amp; B &copy; &amp;lt;",
  "First line\nsecond line<br><br>fourth",
  "| 时段 | Fare | Note |\n|:---|---:|:---:|\n| a \\| b | **13** | one<br>two |\n|  | `x\\|y` | [web](https://example.org) |",
  "7. seven\n8. eight\n   - inner\n     1. deep\n9. nine",
  "- [x] done\n- [ ] open",
  "- one\n\n  more of one\n\n- two\n\n  ```\n  code\n  ```",
  "> Quoted\n>\n> > deeper\n>\n> - listed",
  "````js\nconst a = `b`;\n```\n\n  <indented> &amp;\n````\n\n---\n\n    four spaces",
  "~~gone~~ **bold *both* bold** **`bold code`** [`linked code`](#/knowledge/3) `` a`b ``",
  "https://example.org/a_b_(c) <mailto:a@example.org> [call](tel:12345) [ref][1]\n\n[1]: https://example.org/ref",
  `![计价器 \\[1\\].png](file:${"ab".repeat(32)}) ![far](https://example.org/a.png)`,
  "\\# no heading\n1\\. no list\n\\- no item\n\\> no quote\n\\*stars\\* snake_case \\_under\\_ C:\\\\dir 2 * 3 \\[x\\](y)",
])("rewriting every block changes nothing for the reader: %j", (markdown) => {
  expect(shown(markdownWriter()(opened(markdown)))).toBe(shown(markdown));
  expect(shown(markdownWriter(markdown)(opened(markdown)))).toBe(shown(markdown));
});

test("blocks that were not edited keep their source", () => {
  const original = "Title\n=====\n\n* __one__\n* two\n\n|a|b|\n|-|-|\n|1|2|\n\nAt _night_, 3 more.";
  const edited = JSON.parse(JSON.stringify(opened(original)).replace("3 more", "2 more"));
  expect(markdownWriter(original)(edited)).toBe(original.replace("_night_, 3", "*night*, 2"));
});

test("emphasis survives between any two characters", () => {
  const texts = ["中", "：", "(b)", "*c_!"];
  const styles = [[], ["bold"], ["italic"], ["bold", "italic"], ["strike"], ["bold", "strike"], ["code"]];
  const runs = texts.flatMap((text) => styles.map((types) => ({ text, marks: types.map((type) => ({ type })) })));
  const changed: string[] = [];
  for (const [index, first] of runs.entries()) {
    for (const [place, second] of runs.entries()) {
      const third = runs[(index * 5 + place * 11) % runs.length]!;
      const content = [first, second, third].map((run) => ({ type: "text", ...run }));
      const typed = schema.nodeFromJSON({ type: "doc", content: [{ type: "paragraph", content }] });
      const markdown = markdownWriter()(typed.toJSON());
      if (!schema.nodeFromJSON(opened(markdown)).eq(typed)) changed.push(`${typed} as ${markdown}`);
    }
  }
  expect(changed.slice(0, 10)).toEqual([]);
});
