// Markdown as elements. No HTML is ever made of it, no picture is fetched from elsewhere, and links lead to the web, mail or articles only.

import { Image } from "antd";
import { Lexer, type MarkedToken, type Token, type TokensList } from "marked";
import { createElement, Fragment, useEffect, useMemo, useState, type ReactNode } from "react";

/** The content of a file of the article, by its hash. */
export type Files = (hash: string) => Promise<Blob>;

export const IS_LINK = /^(https?:\/\/|mailto:|tel:|#\/)/i;
export const IS_BREAK = /^<br\s*\/?>$/i;
export const BOLD = /\*\*([^*\n]+)\*\*/;
export const OPTIONS = { gfm: true, breaks: true };

export const tokensOf = (text: string): TokensList => Lexer.lex(text, { ...OPTIONS });

/** The attachment that a picture's address names. */
export const hashOf = (src: string): string | undefined => /^file:([0-9a-f]{64})$/.exec(src)?.[1];

const decoder = document.createElement("textarea");

/** `&amp;` and its kind. Only the entity itself is given to the browser to read. */
export const decoded = (text: string) => text.replace(/&#?\w{1,31};/g, (entity) => ((decoder.innerHTML = entity), decoder.value));

function Picture({ hash, alt, files }: { hash: string; alt: string; files: Files }) {
  const [at, setAt] = useState<string>();
  useEffect(() => {
    const made = files(hash).then((file) => URL.createObjectURL(file), () => undefined);
    void made.then(setAt);
    return () => void made.then((at) => at && URL.revokeObjectURL(at));
  }, [hash]);
  return at ? <Image src={at} alt={alt} /> : <span className="soft">[{alt}]</span>;
}

/** Markdown does not close `**注意：**` before a letter, and Chinese has no space to put there. */
const bold = (text: string) => text.split(BOLD).map((part, place) => (place % 2 ? <strong key={place}>{part}</strong> : part));

function elements(tokens: Token[], files: Files): ReactNode {
  const within = (of: { tokens?: Token[] }) => elements(of.tokens ?? [], files);
  function element(token: MarkedToken): ReactNode {
    switch (token.type) {
      case "heading": return createElement(`h${Math.min(token.depth + 2, 6)}`, null, within(token));
      case "paragraph": return <p>{within(token)}</p>;
      case "strong": case "em": case "del": case "blockquote": return createElement(token.type, null, within(token));
      case "br": case "hr": return createElement(token.type);
      case "code": return <pre tabIndex={0}>{token.text}</pre>;
      case "codespan": return <code>{token.text}</code>;
      case "list": return createElement(token.ordered ? "ol" : "ul", token.ordered ? { start: token.start } : null, elements(token.items, files));
      case "list_item": return <li>{within(token)}</li>;
      case "checkbox": return token.checked ? "☑ " : "☐ ";
      case "link":
        if (!IS_LINK.test(token.href)) return within(token);
        return <a href={token.href} {...(token.href.startsWith("#") ? {} : { target: "_blank", rel: "noreferrer" })}>{within(token)}</a>;
      case "image": {
        const hash = hashOf(token.href);
        if (hash) return <Picture hash={hash} alt={token.text} files={files} />;
        return IS_LINK.test(token.href) ? <a href={token.href} target="_blank" rel="noreferrer">{token.text || token.href}</a> : token.text;
      }
      case "table": {
        const row = (cell: "th" | "td", cells: typeof token.header, key = 0) => (
          <tr key={key}>{cells.map((of, key) => createElement(cell, { key, style: { textAlign: of.align ?? undefined } }, within(of)))}</tr>
        );
        return <div className="wide" tabIndex={0}><table><thead>{row("th", token.header)}</thead><tbody>{token.rows.map((cells, key) => row("td", cells, key))}</tbody></table></div>;
      }
      case "text": return token.tokens ? within(token) : bold(decoded(token.text));
      case "html": return IS_BREAK.test(token.text) ? <br /> : token.text;
      case "escape": return token.text;
      case "space": case "def": return null;
    }
  }
  return tokens.map((token, key) => <Fragment key={key}>{element(token as MarkedToken)}</Fragment>);
}

export function Markdown({ text, files }: { text: string; files: Files }) {
  const shown = useMemo(() => {
    try {
      return elements(tokensOf(text), files);
    } catch {
      // Nested deeper than the stack is.
      return <pre>{text}</pre>;
    }
  }, [text]);
  return <div className="know-text">{shown}</div>;
}
