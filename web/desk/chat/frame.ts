// The chat's place on a site: a button and a dialog in a shadow root, or the whole page.
//
// Keeps the site's styles and keys out and its own in. Changes nothing of the site but one element that it adds.

import { account, Chat, type Place } from "./chat";
import { isComposing } from "./composer";
import { Kept } from "./kept";
import { Panel } from "./panel";
import { button, colours, element, write } from "./parts";
import style from "./style.css?inline";
import type { Words } from "./words";

/** Where the dialog takes the whole screen. The same stands in style.css. */
const SMALL = "(max-width: 520px), (max-height: 480px)";

/** A site that listens for these would take typing for its shortcuts, and a file for its own upload. */
const OWN_EVENTS = ["keydown", "keyup", "keypress", "input", "paste", "dragenter", "dragover", "dragleave", "drop"];

export interface Options extends Place {
  words: Words;
  colour: string | undefined;
  user: string | undefined;
  isPage: boolean;
  /** The script's, for browsers that need a style element. */
  nonce: string;
}

export class Frame {
  private readonly host = document.createElement("tandem-chat");
  private readonly dialog = element("dialog", { class: "panel", "aria-labelledby": "title" });
  private readonly holder: HTMLElement;
  private readonly launcher: HTMLButtonElement;
  private readonly count = element("span", { class: "count", "aria-hidden": "true", hidden: "" });
  private readonly told = element("span", { class: "unseen", role: "status" });
  private readonly small = matchMedia(SMALL);
  private readonly tab: Kept;
  private chat: Chat;
  private panel: Panel | undefined;
  /** What had the focus before the chat took it. */
  private opener: Element | null = null;
  private unread = 0;
  private isOpen = false;
  private isStale = false;

  constructor(private readonly options: Options) {
    const { words, isPage } = options;
    this.tab = new Kept(`tandem.chat ${options.channel} `, "sessionStorage");
    this.holder = isPage ? element("main", { class: "panel page" }) : this.dialog;
    this.launcher = button("launcher", words.open, () => this.open(), "chat");
    this.launcher.setAttribute("aria-haspopup", "dialog");
    this.launcher.append(this.count);
    this.mount(isPage ? [this.holder] : [this.launcher, this.told, this.dialog]);
    this.chat = this.chatOf(options.user);
    this.watch();
    // It stays open from page to page, unless it would cover the page; and leaves the focus to the site then.
    if (isPage || (this.tab.get("open") && !this.small.matches)) this.show();
    this.chat.start();
  }

  open(): void {
    if (!this.isOpen) {
      this.opener = document.activeElement;
      this.show();
    }
    this.panel?.focus();
  }

  close(): void {
    if (!this.isOpen || this.options.isPage) return;
    const hadFocus = this.dialog.matches(":focus-within") || this.small.matches;
    this.isOpen = false;
    this.tab.remove("open");
    this.panel?.composer.stopRecording(true);
    this.panel?.call.hangUp();
    this.dialog.close();
    this.launcher.hidden = false;
    this.chat.shows(false);
    const { opener } = this;
    const isOfSite = opener instanceof HTMLElement && opener.isConnected && opener !== this.host && opener !== document.body;
    if (hadFocus) (isOfSite ? opener : this.launcher).focus();
    this.changed();
  }

  /** The site's user has signed in or out, or has a new signature. */
  signIn(user: string | undefined): void {
    if (account(user) === account(this.chat.user)) {
      this.chat.user = user;
      return this.chat.wake();
    }
    this.chat.end();
    this.panel?.composer.stopRecording(false);
    this.panel?.call.hangUp();
    this.panel = undefined;
    this.holder.replaceChildren();
    this.chat = this.chatOf(user);
    if (this.isOpen) this.show();
    this.chat.start();
  }

  private chatOf(user: string | undefined): Chat {
    return new Chat(this.options, user, () => this.changed());
  }

  private mount(parts: HTMLElement[]): void {
    const { words, colour, nonce } = this.options;
    const shadow = this.host.attachShadow({ mode: "open" });
    const root = element("div", { class: "root", lang: words.tag }, ...parts);
    for (const [name, value] of Object.entries(colours(colour))) root.style.setProperty(name, value);
    try {
      // No Content-Security-Policy has to allow a sheet that is made so.
      const sheet = new CSSStyleSheet();
      sheet.replaceSync(style);
      shadow.adoptedStyleSheets = [sheet];
    } catch {
      shadow.append(element("style", { nonce }, style));
    }
    shadow.append(root);
    for (const name of OWN_EVENTS) shadow.addEventListener(name, (event) => event.stopPropagation());
    // Beside the body: sites replace that when they navigate, and a transform on it would move what is fixed.
    document.documentElement.append(this.host);
  }

  private watch(): void {
    this.dialog.onkeydown = (event) => {
      if (event.key !== "Escape" || isComposing(event)) return;
      event.preventDefault();
      this.close();
    };
    // The browser closes it for a phone's Back.
    this.dialog.onclose = () => this.dialog.open || this.close();
    this.small.addEventListener("change", () => {
      if (!this.dialog.open) return;
      const hadFocus = this.dialog.matches(":focus-within");
      this.dialog.close();
      this.show();
      if (hadFocus) this.panel?.focus();
    });
    for (const name of ["resize", "scroll"]) window.visualViewport?.addEventListener(name, () => this.fit());
    addEventListener("online", () => this.chat.wake());
    addEventListener("pagehide", () => this.chat.leaves());
    addEventListener("storage", ({ key }) => this.chat.stored(key));
    document.addEventListener("visibilitychange", () => this.chat.wake());
  }

  private show(): void {
    const { words, isPage } = this.options;
    this.isOpen = true;
    if (!this.panel) {
      this.panel = new Panel(this.chat, words, isPage ? undefined : () => this.close());
      this.holder.append(this.panel.element);
    }
    if (!isPage && !this.dialog.open) {
      this.tab.set("open", true);
      // Where it covers the site, the keyboard and screen readers stay in it, too.
      if (this.small.matches) this.dialog.showModal();
      else this.dialog.open = true;
      this.launcher.hidden = true;
    }
    this.fit();
    this.panel.opened();
    this.chat.shows(true);
    this.changed();
  }

  /** An on-screen keyboard covers the page without making it smaller. Zooming is left alone. */
  private fit(): void {
    const seen = window.visualViewport;
    if (!seen || !this.isOpen) return;
    const isZoomed = seen.scale > 1.01;
    this.holder.style.setProperty("--top", isZoomed ? "" : `${seen.offsetTop}px`);
    this.holder.style.setProperty("--height", isZoomed ? "" : `${seen.height}px`);
  }

  /** Draws once for all that changes in one go. */
  private changed(): void {
    if (this.isStale) return;
    this.isStale = true;
    queueMicrotask(() => {
      this.isStale = false;
      this.draw();
    });
  }

  private draw(): void {
    const { words, isPage } = this.options;
    if (this.isOpen) this.panel?.draw();
    // Only while it is needed: some browsers keep no page for Back that has such a listener.
    if (this.chat.outbox.isAtRisk) addEventListener("beforeunload", warn);
    else removeEventListener("beforeunload", warn);
    const unread = this.chat.unread.length;
    if (isPage) document.title = (unread ? `(${unread}) ` : "") + (this.chat.view?.title || words.chat);
    if (unread === this.unread) return;
    this.unread = unread;
    this.count.hidden = unread === 0;
    write(this.count, unread > 99 ? "99+" : String(unread));
    write(this.told, unread && !this.isOpen ? `${words.chat}: ${words.unread(unread)}` : "");
    this.launcher.setAttribute("aria-label", unread ? `${words.open}, ${words.unread(unread)}` : words.open);
    dispatchEvent(new CustomEvent("tandem-chat-unread", { detail: unread }));
  }
}

function warn(event: Event): void {
  event.preventDefault();
}
