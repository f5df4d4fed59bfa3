// The inside of the open chat: its title, thread, status line and composer, and what screen readers are told.
//
// Belongs to one `Chat`, and goes with it when another user signs in.

import { Call } from "./call";
import type { Chat } from "./chat";
import { Composer } from "./composer";
import { EmailForm } from "./email-form";
import { button, element, write } from "./parts";
import { Thread } from "./thread";
import type { Words } from "./words";

export class Panel {
  readonly element: HTMLElement;
  readonly composer: Composer;
  readonly call: Call;
  private readonly thread: Thread;
  private readonly email: EmailForm;
  private readonly title: HTMLElement;
  private readonly status = element("p", { class: "status", role: "status" });
  private readonly complaint = element("p", { class: "complaint", role: "alert" });
  /** The thread is no live region, or a page of history would be read aloud. */
  private readonly news = element("div", { class: "unseen", role: "log", "aria-live": "polite" });
  private readonly below: HTMLButtonElement;
  /** The last message that was there, once any were loaded. */
  private announced: number | undefined;

  /** Without `close`, the panel is the whole page. */
  constructor(private readonly chat: Chat, private readonly words: Words, close?: () => void) {
    const complain = (text: string) => write(this.complaint, text);
    const toEnd = () => (this.thread.toEnd(), chat.changed());
    this.thread = new Thread(chat, words, { complain, refocus: () => this.focus() });
    this.composer = new Composer(chat, words, complain, toEnd);
    this.call = new Call(chat, words, complain);
    this.email = new EmailForm(chat, words, complain, () => this.focus());
    this.title = element(close ? "h2" : "h1", { id: "title" }, words.chat);
    this.below = button("choice below", "", () => (toEnd(), this.focus()));
    const head = element("div", { class: "head" }, this.title, this.call.start, this.call.end, this.call.speaker, ...(close ? [button("icon", words.close, close, "close")] : []));
    const parts = [head, this.thread.element, this.below, this.status, this.email.element, this.complaint, this.composer.element, this.news];
    this.element = element("div", { class: "inside" }, ...parts);
    this.element.ondragover = (event) => {
      if (event.dataTransfer?.types.includes("Files")) event.preventDefault();
    };
    this.element.ondrop = (event) => {
      if (!event.dataTransfer?.files.length) return;
      event.preventDefault();
      this.composer.attach([...event.dataTransfer.files]);
      this.focus();
    };
  }

  /** On a touch screen not the text: its keyboard would cover what there is to read. */
  focus(): void {
    const isTouch = matchMedia("(pointer: coarse)").matches;
    (isTouch || this.composer.box.hidden ? this.thread.element : this.composer.box).focus({ preventScroll: true });
  }

  opened(): void {
    this.thread.toEnd();
  }

  draw(): void {
    const { chat, words, thread } = this;
    write(this.title, chat.view?.title || words.chat);
    write(this.status, this.state());
    this.email.draw();
    thread.draw();
    this.composer.draw();
    this.call.draw();
    if (thread.isAtEnd && !document.hidden) chat.reads();
    const { length } = chat.unread;
    this.below.hidden = length === 0 || thread.isAtEnd;
    write(this.below, words.unread(length));
    this.announce();
  }

  private state(): string {
    const { words, chat } = this;
    const { view, outbox } = chat;
    const trouble = chat.trouble ?? outbox.trouble;
    if (this.call.state) return this.call.state;
    if (trouble?.status === 401) return words.expired;
    if (trouble && !trouble.passes) return words.unavailable;
    if (trouble) return `${trouble.status === 429 ? words.busy : words.offline} ${outbox.isAtRisk ? words.keepOpen : ""}`;
    if (!view) return words.connecting;
    if (chat.typingUntil > Date.now()) return words.typing;
    const byMail = view.answers_by_mail ? ` ${words.byMail}` : "";
    if (view.is_unstaffed) return words.unstaffed + byMail;
    if (view.position) return words.place(view.position) + byMail;
    return view.conversation > 0 && view.state === "closed" ? words.closed : "";
  }

  private announce(): void {
    const { chat, announced } = this;
    if (!chat.view) return;
    this.announced = Math.max(announced ?? 0, chat.last());
    for (const said of chat.messages) {
      if (announced === undefined || said.number <= announced || said.by === "customer") continue;
      const all = [said.text, ...said.files.map(({ name }) => name), ...said.choices.map(({ key, label }) => label || key)];
      const line = element("p", {}, `${this.thread.name(said)}: ${all.filter(Boolean).join(", ")}`);
      this.news.append(line);
      // Said once, it would only stand there a second time.
      setTimeout(() => line.remove(), 10_000);
    }
  }
}
