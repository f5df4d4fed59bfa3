// Renders a page as GitHub does, with the same anchors, and turns links between files into links within the site.

import { existsSync } from "node:fs";
import { join, posix } from "node:path";

import Slugger from "github-slugger";
import MarkdownIt from "markdown-it";

import { addressOf, linkFrom, PAGES, ROOT } from "./pages.js";

/** @typedef {import("markdown-it").Token} Token */
/** @typedef {{ anchor: string, level: number, heading: string, text: string }} Section */

/** The pictures and schemas that pages link to. Only these are put on the site. @type {Set<string>} */
export const linkedFiles = new Set();

/** The sections of each rendered page, for its table of contents and the search. @type {Map<string, Section[]>} */
export const sections = new Map();

// The generated references have comments, and line breaks in tables.
export const markdown = new MarkdownIt({ html: true });

markdown.core.ruler.push("manual", ({ tokens, env }) => {
  const source = String(env["source"]);
  const slugger = new Slugger();
  /** @type {Section[]} */
  const found = [];
  tokens.forEach((token, at) => {
    const [before, section] = [tokens[at - 1], found.at(-1)];
    const text = textOf(token);
    if (before?.type === "heading_open") {
      const anchor = slugger.slug(text);
      before.attrSet("id", anchor);
      found.push({ anchor, level: Number(before.tag.slice(1)), heading: text, text: "" });
    } else if (section && text) section.text += `${text.replace(/\s+/g, " ")} `;
    if (token.children) rewriteLinks(token.children, source);
  });
  sections.set(source, found);
});

const CHINESE = /[\p{Script=Han}\u3000-\u303f\uff00-\uffef]/u;

/** A line break within Chinese text is no space. @param {Token[]} tokens @param {number} at */
function lineBreak(tokens, at) {
  const before = tokens.slice(0, at).findLast(({ content }) => content);
  const after = tokens.slice(at).find(({ content }) => content);
  return CHINESE.test(before?.content.at(-1) ?? "") && CHINESE.test(after?.content[0] ?? "") ? "" : " ";
}

markdown.renderer.rules["softbreak"] = lineBreak;
// What is wider than the screen scrolls by itself, and must be reachable with the keyboard.
markdown.renderer.rules["table_open"] = () => '<table tabindex="0">';
markdown.renderer.rules["fence"] = (/** @type {Token[]} */ tokens, /** @type {number} */ at) =>
  `<pre tabindex="0"><code>${markdown.utils.escapeHtml(tokens[at]?.content ?? "")}</code></pre>`;

/** @param {Token} token @returns {string} */
function textOf({ type, children, content }) {
  if (type.startsWith("html_")) return " ";
  const parts = children?.map((child, at) => (child.type === "softbreak" ? lineBreak(children, at) : textOf(child)));
  return parts?.join("") ?? content;
}

/** A link to something that the site does not have, such as source code, becomes plain text. @param {Token[]} tokens @param {string} source */
function rewriteLinks(tokens, source) {
  tokens.forEach((token, at) => {
    const attribute = token.type === "image" ? "src" : "href";
    const link = token.attrGet(attribute)?.toString();
    if (!link || /^(#|\w+:)/.test(link)) return;
    const [path = "", anchor] = link.split("#");
    const address = publish(posix.join(posix.dirname(source), decodeURI(path)));
    if (address) token.attrSet(attribute, linkFrom(source, address) + (anchor ? `#${anchor}` : ""));
    else if (token.type === "image") throw new Error(`${source} shows ${link}, which is not in docs/`);
    else
      for (const end of [token, tokens.slice(at).find(({ type }) => type === "link_close")]) if (end) end.hidden = true;
  });
}

/** The address of a link's target, if the site can have it. @param {string} target */
function publish(target) {
  if (PAGES.has(target)) return addressOf(target);
  // The node serves this one anyway, and it is large.
  if (target === "docs/openapi.json") return "../api/v1/openapi.json";
  if (!/^docs\/.*\.\w+$/.test(target) || !existsSync(join(ROOT, target))) return undefined;
  linkedFiles.add(target);
  return addressOf(target);
}
