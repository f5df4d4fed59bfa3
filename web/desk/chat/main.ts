// The web chat for any site, built into chat.js: reads the attributes of its script element, and gives the site
// `window.TandemChat`. docs/administer/chat.md says how it is used.
//
// Read in this order: `chat` (what is known), `outbox` (what is unsent), `nodes`, `kept`; then what is seen: `frame`,
// `panel`, `thread`, `attachment`, `composer`, `voice`, `parts`, `words`.

import { Frame } from "./frame";
import { element } from "./parts";
import { wordsOf } from "./words";

declare global {
  interface Window {
    TandemChat?: { open(): void; close(): void; user(signed?: string | null): void };
  }
}

function start(script: HTMLScriptElement): void {
  const { channel = "chat", language, colour, color, user, page, servers } = script.dataset;
  const isPage = page !== undefined;
  const html = document.documentElement;
  // A page that is only the chat has no language but the visitor's.
  const words = wordsOf(language || (!isPage && html.lang) || navigator.language);
  if (isPage) {
    html.lang = words.tag;
    const viewport = element("meta", { name: "viewport", content: "width=device-width, initial-scale=1" });
    if (!document.querySelector("meta[name=viewport]")) document.head.append(viewport);
  }
  const named = (servers?.match(/[^\s,]+/g) ?? []).map((at) => new URL(at.replace(/\/?$/, "/"), location.href).href);
  const frame = new Frame({
    channel, words, isPage,
    servers: named.length > 0 ? named : [new URL(".", script.src).href],
    learns: servers === undefined,
    colour: colour ?? color,
    user: user || undefined,
    nonce: script.nonce ?? "",
  });
  window.TandemChat = { open: () => frame.open(), close: () => frame.close(), user: (signed) => frame.signIn(signed || undefined) };
  dispatchEvent(new Event("tandem-chat-ready"));
}

const script = document.currentScript ?? document.querySelector("script[data-channel][src*='chat.js']");
// Once, also where a site runs its scripts again for each of its pages.
if (script instanceof HTMLScriptElement && !window.TandemChat?.open) {
  if (document.readyState !== "loading") start(script);
  else document.addEventListener("DOMContentLoaded", () => window.TandemChat?.open || start(script));
}
