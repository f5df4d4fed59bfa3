// A document of the editor as Markdown that the reader shows in the same way.

import type { JSONContent } from "@tiptap/core";
import { Lexer } from "marked";

import { OPTIONS, tokensOf } from "../markdown";
import { blockNodes, inlineNodes, type Mark } from "./from-markdown";

/** Unicode noncharacters, which mark the outer ends of emphasis until its neighbours are known. */
const OPENS = "\uFDD0";
const CLOSES = "\uFDD1";

/** From the outermost to the innermost, where they cover the same text. */
const NESTING = ["link", "strike", "bold", "italic"];

function escaped(text: string, isStrict: boolean): string {
  const special = isStrict ? /[!-/:-@[-`{-~]/g : /[\\`*[\]~<]|&(?=#?\w+;)|(?<![a-z\d])_|_(?![a-z\d])|!$/gi;
  return text.replace(special, "\\$&");
}

function destination(url: unknown): string {
  const text = String(url).replace(/[\\<>()]/g, "\\$&");
  return /\s/.test(text) ? `<${text}>` : text;
}

/** More backticks than the code has in a row. */
function fence(code: string, lengthMin: number): string {
  return "`".repeat((code.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length + 1), lengthMin));
}

function leaf({ type, text = "", attrs, marks = [] }: JSONContent, isStrict: boolean): string {
  if (type === "hardBreak") return "\n";
  if (type === "picture") {
    const alt = String(attrs?.["alt"] ?? "").replace(/[\\`\n]/g, " ");
    return `![${alt.replace(/[[\]]/g, "\\$&")}](${destination(attrs?.["src"])})`;
  }
  if (!marks.some((mark) => mark.type === "code")) return escaped(text, isStrict);
  const padding = /^`|`$|^ .*\S.* $/.test(text) ? " " : "";
  return fence(text, 1) + padding + text + padding + fence(text, 1);
}

function wrapped(mark: Mark, inner: string, isStrict: boolean): string {
  if (mark.type === "link") return `[${inner}](${destination(mark.attrs?.["href"])})`;
  const delimiter = { bold: "**", strike: "~~" }[mark.type] ?? (isStrict ? "_" : "*");
  // Emphasis cannot begin or end with white space.
  return inner.replace(/\S(.*\S)?/s, (text) => OPENS + delimiter + text + delimiter + CLOSES);
}

/** Wraps the mark that reaches furthest first, so that delimiters nest. */
function spans(nodes: JSONContent[], types: string[], isStrict: boolean): string {
  let markdown = "";
  for (let start = 0; start < nodes.length;) {
    let outer: Mark | undefined;
    let end = start;
    for (const type of types) {
      const markAt = (index: number): Mark | undefined => nodes[index]?.marks?.find((mark) => mark.type === type);
      const mark = markAt(start);
      let reach = start;
      while (mark && markAt(reach) && markAt(reach)?.attrs?.["href"] === mark.attrs?.["href"]) reach += 1;
      if (reach > end) [outer, end] = [mark, reach];
    }
    const others = types.filter((type) => type !== outer?.type);
    markdown += outer
      ? wrapped(outer, spans(nodes.slice(start, end), others, isStrict), isStrict)
      : leaf(nodes[start] ?? {}, isStrict);
    start = Math.max(end, start + 1);
  }
  return markdown;
}

/** Each visible character with its emphasis. Links do not count, because the reader links addresses by itself. */
function appearance(nodes: JSONContent[]): string {
  const characters = nodes.flatMap(({ type, text, marks = [] }) => {
    const styles = marks.flatMap((mark) => (mark.type === "link" ? [] : mark.type)).sort();
    const visible = type === "picture" ? "▣" : (text ?? "").replace(/\s/g, "");
    return [...visible].map((character) => character + styles.join());
  });
  return characters.join();
}

function inline(nodes: JSONContent[] = []): string {
  const plain = spans(nodes, NESTING, false).replace(/[\uFDD0\uFDD1]/g, "");
  if (!/[*~\\]/.test(plain) || appearance(inlineNodes(Lexer.lexInline(plain, { ...OPTIONS }))) === appearance(nodes)) {
    return plain;
  }
  // Between punctuation and a letter, a delimiter has no effect (CommonMark §6.2). A character reference in place of
  // the letter counts as punctuation, and so does an empty link between two delimiters.
  return spans(nodes, NESTING, true)
    .replaceAll(CLOSES + OPENS, "[]()")
    .replace(/[^\s!-/:-@[-`{-~\uFDD0\uFDD1](?=\uFDD0)|(?<=\uFDD1)[^\s!-/:-@[-`{-~\uFDD0\uFDD1]/gu, (letter) => {
      return `&#${letter.codePointAt(0)};`;
    })
    .replace(/[\uFDD0\uFDD1]/g, "");
}

function lines(node: JSONContent): string[] {
  const text = inline(node.content).replace(/^[ \t\n]+|[ \t\n]+$/g, "");
  return text.split("\n").map((line) => line.replace(/^[ \t]+|[ \t]+$/g, ""));
}

function paragraph(node: JSONContent): string {
  // What would begin a heading, a list, a quote or a table is escaped.
  const safe = lines(node).map((line) => line.replace(/^[#>+=|:-]/, "\\$&").replace(/^(\d+)([.)](\s|$))/, "$1\\$2"));
  const text = safe.join("\n").replace(/\n(?=\n)/g, "<br>");
  return text.trim() ? text : "";
}

function list({ type, attrs, content = [] }: JSONContent): string {
  const items = content.map((item, index) => {
    const marker = type === "orderedList" ? `${Number(attrs?.["start"] ?? 1) + index}. ` : "- ";
    const parts = (item.content ?? []).map(block).filter(Boolean);
    // Only these two kinds of list can follow a paragraph without an empty line.
    const text = parts.map((part, place) => (place === 0 ? "" : /^(-|1\.) \S/.test(part) ? "\n" : "\n\n") + part);
    return marker + text.join("").replace(/\n(?=.)/g, `\n${" ".repeat(marker.length)}`);
  });
  return items.join("\n");
}

function table({ content = [] }: JSONContent): string {
  const cell = (node: JSONContent): string => (node.content ?? []).flatMap(lines).join("<br>").replaceAll("|", "\\|");
  const [header, ...rows] = content.map((row) => `| ${(row.content ?? []).map(cell).join(" | ")} |`);
  const rules: Record<string, string> = { left: ":---", center: ":---:", right: "---:" };
  const rule = (content[0]?.content ?? []).map(({ attrs }) => rules[attrs?.["align"]] ?? "---");
  return [header, `|${rule.join("|")}|`, ...rows].join("\n");
}

function block(node: JSONContent): string {
  switch (node.type) {
    case "heading": {
      const text = lines(node).join("<br>");
      return text && `${"#".repeat(node.attrs?.["level"])} ${text.replace(/(?<!\\)#$/, "\\#")}`;
    }
    case "blockquote":
      return (node.content ?? []).map(block).filter(Boolean).join("\n\n").replace(/^/gm, "> ");
    case "horizontalRule":
      return "***";
    case "codeBlock": {
      const code = (node.content ?? []).map(({ text }) => text).join("");
      return `${fence(code, 3)}${node.attrs?.["language"] ?? ""}\n${code}\n${fence(code, 3)}`;
    }
    case "bulletList":
    case "orderedList":
      return list(node);
    case "table":
      return table(node);
    default:
      return paragraph(node);
  }
}

/**
 * A function that writes documents which began as `original`. Blocks that were not edited keep their source, so that
 * a comparison of two versions shows only the author's changes.
 */
export function markdownWriter(original = ""): (document: JSONContent) => string {
  const tokens = tokensOf(original);
  const sources = new Map<string, string>();
  for (const token of tokens) {
    // Code and HTML may lack their end and swallow the next block. An indented block may join a list before it.
    if (["code", "html"].includes(token.type) || token.raw.startsWith(" ")) continue;
    for (const node of blockNodes([token])) sources.set(block(node), token.raw.trimEnd());
  }
  sources.delete("");
  const definitions = Object.entries(tokens.links).map(([label, { href }]) => `[${label}]: ${destination(href)}`);
  return ({ content = [] }) => {
    const blocks = content.map(block).map((markdown) => sources.get(markdown) ?? markdown);
    return [...blocks, ...definitions].filter(Boolean).join("\n\n");
  };
}
