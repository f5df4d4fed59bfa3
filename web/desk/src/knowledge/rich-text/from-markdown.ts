// Markdown as a document of the editor.
//
// This follows the reader (../markdown.tsx) token by token. Tiptap's own Markdown extension does not: it interprets
// HTML that the reader shows as text, and it does not know the reader's bold before a Chinese character.

import type { JSONContent } from "@tiptap/core";
import type { MarkedToken, Token, Tokens } from "marked";

import { BOLD, decoded, IS_BREAK, IS_LINK, tokensOf } from "../markdown";

export type Mark = NonNullable<JSONContent["marks"]>[number];

const MARKS = { strong: "bold", em: "italic", del: "strike" };

function text(value: string, marks: Mark[]): JSONContent[] {
  return value ? [{ type: "text", text: value.replaceAll("\n", " "), marks }] : [];
}

function withMark(marks: Mark[], mark: Mark): Mark[] {
  return [...marks.filter(({ type }) => type !== mark.type), mark];
}

export function inlineNodes(tokens: Token[] = [], marks: Mark[] = []): JSONContent[] {
  return (tokens as MarkedToken[]).flatMap((token): JSONContent[] => {
    switch (token.type) {
      case "strong":
      case "em":
      case "del":
        return inlineNodes(token.tokens, withMark(marks, { type: MARKS[token.type] }));
      case "link": {
        const link = { type: "link", attrs: { href: token.href } };
        return inlineNodes(token.tokens, IS_LINK.test(token.href) ? withMark(marks, link) : marks);
      }
      case "codespan":
        return text(token.text, withMark(marks, { type: "code" }));
      case "image":
        return [{ type: "picture", attrs: { src: token.href, alt: token.text }, marks }];
      case "br":
        return [{ type: "hardBreak", marks }];
      case "checkbox":
        return text(token.checked ? "☑ " : "☐ ", marks);
      case "html":
        return IS_BREAK.test(token.text) ? [{ type: "hardBreak", marks }] : text(token.text, marks);
      case "escape":
        return text(token.text, marks);
      case "text":
        if (token.tokens) return inlineNodes(token.tokens, marks);
        return decoded(token.text)
          .split(BOLD)
          .flatMap((part, index) => text(part, index % 2 ? withMark(marks, { type: "bold" }) : marks));
      default:
        return [];
    }
  });
}

function paragraph(tokens: Token[] = []): JSONContent {
  return { type: "paragraph", content: inlineNodes(tokens) };
}

function listItem({ tokens }: Tokens.ListItem): JSONContent {
  const checkbox = tokens.filter(({ type }) => type === "checkbox");
  const content = blockNodes(tokens);
  // The editor's list items begin with a paragraph.
  const first = content[0]?.type === "paragraph" ? content.shift()?.content : undefined;
  const opening = { type: "paragraph", content: [...inlineNodes(checkbox), ...(first ?? [])] };
  return { type: "listItem", content: [opening, ...content] };
}

function tableRow(type: string, cells: Tokens.TableCell[]): JSONContent {
  const content = cells.map(({ align, tokens }) => ({ type, attrs: { align }, content: [paragraph(tokens)] }));
  return { type: "tableRow", content };
}

export function blockNodes(tokens: Token[]): JSONContent[] {
  return (tokens as MarkedToken[]).flatMap((token): JSONContent | JSONContent[] => {
    switch (token.type) {
      case "heading":
        return { type: "heading", attrs: { level: token.depth }, content: inlineNodes(token.tokens) };
      case "paragraph":
        return paragraph(token.tokens);
      case "text":
      case "html":
        return paragraph([token]);
      case "blockquote":
        return { type: "blockquote", content: orEmpty(blockNodes(token.tokens)) };
      case "hr":
        return { type: "horizontalRule" };
      case "code": {
        const content = token.text ? [{ type: "text", text: token.text }] : [];
        return { type: "codeBlock", attrs: { language: token.lang ?? null }, content };
      }
      case "list": {
        const content = token.items.map(listItem);
        if (!token.ordered) return { type: "bulletList", content };
        return { type: "orderedList", attrs: { start: token.start }, content };
      }
      case "table": {
        const rows = token.rows.map((cells) => tableRow("tableCell", cells));
        return { type: "table", content: [tableRow("tableHeader", token.header), ...rows] };
      }
      default:
        return [];
    }
  });
}

function orEmpty(blocks: JSONContent[]): JSONContent[] {
  return blocks.length > 0 ? blocks : [paragraph()];
}

export function fromMarkdown(markdown: string): JSONContent {
  return { type: "doc", content: orEmpty(blockNodes(tokensOf(markdown))) };
}
