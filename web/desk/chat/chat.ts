// One visitor's chat as the nodes tell it: its messages, who types, what is read. Draws nothing.
//
// Decides when a node is asked: never before the chat was opened, and while it is closed only as long as an answer
// may come.

import type { Http } from "tandem-client";

import { drawn, Kept } from "./kept";
import { Failure, Nodes, Pause } from "./nodes";
import { Outbox, type Sender } from "./outbox";

/** A node holds a question for news for 20 s. */
const NEWS_SILENCE_MS = 28_000;

/** Hidden tabs ask so often and hold no connection: a browser has six to a host, for all tabs. */
const HIDDEN_MS = 20_000;

/** Between two answers without news, and after a refusal. */
const NO_NEWS_MS = 1_000;
const REFUSED_MS = 60_000;

const TYPING_MS = 5_000;

/** For so long after the last message, each page asks once whether there is another. */
const REMEMBERED_MS = 7 * 86_400_000;

export interface Place {
  channel: string;
  /** Addresses that end with a slash. */
  servers: string[];
  /** Whether the cluster's other nodes are used, too. */
  learns: boolean;
}

export class Chat implements Sender {
  readonly channel: string;
  readonly path: string;
  readonly kept: Kept;
  readonly nodes: Nodes;
  readonly outbox = new Outbox(this);
  view: Http.ChatView | undefined;
  /** The oldest first. */
  messages: Http.Said[] = [];
  hasEarlier = false;
  /** Until when an agent types. */
  typingUntil = 0;
  /** Why there is no news. */
  trouble: Failure | undefined;
  private readonly pause = new Pause();
  private readonly files = new Map<string, Promise<Blob>>();
  private secret: string | undefined;
  private failures = 0;
  private typedAt = 0;
  private readTold = 0;
  private isOpen = false;
  /** A node is to be asked at once, and not to wait. */
  private isDue: boolean;
  private isOver = false;
  private hasLeft = false;

  /** `user` is the site's signature of who is signed in there; a later one for the same account may replace it. */
  constructor(place: Place, public user: string | undefined, readonly changed: () => void) {
    this.channel = place.channel;
    this.path = `api/v1/channels/${encodeURIComponent(place.channel)}/chat`;
    this.kept = new Kept(`tandem.chat ${place.servers[0]} ${place.channel} ${account(user)} `);
    this.nodes = new Nodes(place.servers, place.learns, this.kept, () => this.authorization());
    this.isDue = Date.now() - (this.kept.get<number>("last") ?? 0) < REMEMBERED_MS;
  }

  start(): void {
    void this.listen();
    this.outbox.send();
  }

  end(): void {
    this.isOver = true;
    this.outbox.end();
    this.askNow();
  }

  shows(isOpen: boolean): void {
    this.isOpen = isOpen;
    if (isOpen) this.wake();
  }

  /** Something has changed that no pause should outlast: the network is back, the tab is seen again. */
  wake(): void {
    // A page that is being closed is hidden, too. Its question would say that the visitor is back.
    if ((this.hasLeft &&= document.hidden)) return;
    if (this.isDue || this.isWanted()) this.askNow();
    this.outbox.send();
  }

  /** Another tab has written to the storage. */
  stored(key: string | null): void {
    if (key === `${this.kept.prefix}last` && !this.isLive()) this.askNow();
    if (key?.startsWith(this.kept.prefix)) this.changed();
  }

  get unread(): Http.Said[] {
    const seen = this.kept.get<number>("seen") ?? 0;
    return this.messages.filter((said) => said.by !== "customer" && said.number > seen && said.fate !== "read");
  }

  /** The visitor has the last message before their eyes. */
  reads(): void {
    const last = this.messages.filter((said) => said.by !== "customer").pop();
    if (!last) return;
    if (this.unread.length > 0) this.kept.set("seen", last.number);
    if (last.fate === "read" || last.number <= this.readTold) return;
    this.readTold = last.number;
    this.tell({ read: last.number }).catch(() => setTimeout(() => (this.readTold = 0), TYPING_MS));
  }

  types(): void {
    if (!this.isLive() || this.trouble || Date.now() - this.typedAt < TYPING_MS) return;
    this.typedAt = Date.now();
    this.tell({ typing: true }).catch(() => undefined); // It is stale before it could be repeated.
  }

  async leaveEmail(email: string): Promise<void> {
    await this.tell({ email });
    this.askNow();
  }

  /** The page is being closed. If this is lost, the node notices later that nobody asks any more. */
  leaves(): void {
    this.hasLeft = true;
    if (this.isLive() || this.outbox.taken.size > 0) this.nodes.tellLast(this.path, { leaves: true });
  }

  async loadEarlier(): Promise<void> {
    const before = this.messages[0]?.number;
    const { messages, has_more } = await this.nodes.ask<Http.ChatView>(`${this.path}?before=${before}`);
    if (before !== this.messages[0]?.number) return;
    this.messages = [...messages, ...this.messages];
    this.hasEarlier = has_more;
    this.changed();
  }

  file(hash: string): Promise<Blob> {
    const file = this.files.get(hash) ?? this.nodes.ask<Blob>(`${this.path}/files/${hash}`, { isFile: true });
    this.files.set(hash, file);
    file.catch(() => this.files.delete(hash));
    return file;
  }

  isReached(): boolean {
    return this.failures === 0;
  }

  last(): number {
    return this.messages[this.messages.length - 1]?.number ?? 0;
  }

  uploaded(hash: string, file: Blob): void {
    this.files.set(hash, Promise.resolve(file));
  }

  taken(conversation: number): void {
    this.typedAt = 0;
    this.kept.set("last", Date.now());
    // A question for news waits for one conversation, and a first one has none before it that would be told.
    if (conversation === this.view?.conversation) this.pause.end();
    else this.askNow();
  }

  private askNow(): void {
    this.isDue = true;
    this.nodes.stopWaiting();
    this.pause.end();
  }

  private async listen(): Promise<void> {
    while (!this.isOver) {
      if (!this.isDue && !this.isWanted()) {
        await this.pause.lasts();
        continue;
      }
      const [{ view }, began] = [this, Date.now()];
      const waits = !!view && !this.isDue && this.failures === 0 && !document.hidden;
      this.isDue = false;
      const query = waits ? `?conversation=${view.conversation}&version=${view.version}` : "";
      const news = await this.nodes
        .ask<Http.ChatView>(this.path + query, waits ? { waits, silenceMs: NEWS_SILENCE_MS } : {})
        .catch((error: unknown) => (error instanceof Failure ? error : new Failure(400, String(error))));
      if (!(news instanceof Failure)) {
        const isNew = this.take(news);
        // A conversation gets its place a moment after it begins to wait, and no node tells of that.
        const lacksPlace = isNew && news.state === "waiting" && !news.position;
        this.isDue ||= lacksPlace;
        if (document.hidden) await this.pause.lasts(HIDDEN_MS);
        else if (lacksPlace || (waits && !isNew && Date.now() - began < NO_NEWS_MS)) await this.pause.lasts(NO_NEWS_MS);
      } else if (!this.isDue) {
        this.failures += 1;
        // The loss of one node is over before anybody could read about it.
        if (this.failures > 2 || !news.passes) this.trouble = news;
        this.isDue = news.passes;
        this.changed();
        await (news.passes ? this.pause.after(this.failures) : this.pause.lasts(REFUSED_MS));
      }
    }
  }

  /** Answers whether it is news. */
  private take(view: Http.ChatView): boolean {
    const ahead = this.view ? view.conversation - this.view.conversation || view.version - this.view.version : 1;
    this.outbox.send(this.failures > 0); // Also what a tab has left that is closed now.
    this.failures = 0;
    this.trouble = undefined;
    // Another node may be a moment behind the last one.
    if (ahead >= 0) {
      const first = view.messages[0]?.number ?? 0;
      const earlier = view.has_more && first <= this.last() ? this.messages.filter((said) => said.number < first) : [];
      if (earlier.length === 0) this.hasEarlier = view.has_more;
      this.messages = [...earlier, ...view.messages];
      this.view = view;
      this.typingUntil = Date.now() + view.typing_ms;
      if (view.typing_ms > 0) setTimeout(this.changed, view.typing_ms + 50);
      this.nodes.learn(view.servers);
      const at = view.messages[view.messages.length - 1]?.at ?? 0;
      if (at > (this.kept.get<number>("last") ?? 0)) this.kept.set("last", at);
      this.outbox.arrived(new Set(view.messages.map((said) => said.id)));
    }
    this.changed();
    return ahead > 0;
  }

  private isLive(): boolean {
    return !!this.view && this.view.state !== "closed";
  }

  private isWanted(): boolean {
    return this.isOpen || this.isLive() || this.outbox.taken.size > 0;
  }

  private tell(body: Http.ChatPost): Promise<unknown> {
    return this.nodes.ask(this.path, { body });
  }

  authorization(): string {
    if (this.user) return `User ${this.user}`;
    // Read each time, so that tabs agree; and held, since a site may clear the storage in mid-conversation.
    const stored = this.kept.get<string>("secret");
    this.secret = stored ?? this.secret ?? drawn();
    if (!stored) this.kept.set("secret", this.secret);
    return `Visitor ${this.secret}`;
  }
}

/** Whom a site's signature is for: all before its time and its code. */
export function account(user: string | undefined): string {
  return user ? `@${user.split(".").slice(0, -2).join(".")}` : "-";
}
