// The desk behind the pages: one connection to the cluster, the floor that it shows, and the phone.

import { Client, NotDone, type Change, type Do, type News, type ResultView } from "tandem-client";

import { Refused, type Api, type Person } from "./api";
import { errorText, pageLanguage } from "./errors";
import { after, emptyFloor, type Floor, type Last } from "./floor";
import { Directory } from "./house";
import { Notes } from "./notes";
import { BrowserPhone, type PhoneState } from "./phone";
import { Shown } from "./shown";
import { rings } from "./sound";

export { Shown, useShown } from "./shown";

/** Pages show what happened at most so much later: a screen's two frames. */
const SHOW_WITHIN_MS = 33;

/** What is done with one's own phone, which rings first: the page lifts it, as who clicked means it. */
const BEGINS_AT_PHONE: Do["do"][] = ["dial", "supervise", "take-over", "pick-up"];
const LIFTS_WITHIN_MS = 5_000;

const SESSION = "tandem.session";

export const HAS_PHONE = "tandem.phone-on";

/** The call that is over and still written about, for a page that is loaded again. */
const LAST = "tandem.last";

/** What is not on the floor: the connection, the phone, and what went wrong last. */
export interface Lights {
  connection: "connecting" | "connected" | "lost" | "over";
  /** Why it is over. */
  why?: string;
  server?: string;
  phone: PhoneState;
  /** The audio of the phone has not connected. */
  hasNoAudio?: boolean;
}

/** The phone is on, and nobody would hear anything. */
export const lacksAudio = ({ phone, hasNoAudio }: Lights) => hasNoAudio === true && ["ready", "ringing", "talking"].includes(phone.is);

export class Desk {
  readonly floor: Shown<Floor>;
  readonly lights = new Shown<Lights>({ connection: "connecting", phone: { is: "off" } });
  /** What happened to work orders and conversations last. */
  readonly changes = new Shown<Change[]>([]);
  readonly phone: BrowserPhone;
  readonly speaker = new Audio();
  readonly directory: Directory;
  readonly notes: Notes;
  private readonly client: Client;
  private waiting: News[] = [];
  /** Until then a call that rings here is one that somebody asked for in this page. */
  private lifts = 0;

  constructor(readonly api: Api, readonly person: Person) {
    const last = sessionStorage.getItem(LAST);
    this.floor = new Shown({ ...emptyFloor(person.agent), ...(last ? { last: JSON.parse(last) as Last } : {}) });
    this.directory = new Directory(api);
    this.notes = new Notes(person.agent, (command) => this.command(command), () => this.state === "wrap-up");
    const session = sessionStorage.getItem(SESSION);
    this.client = new Client({
      servers: [location.origin],
      user: person.agent,
      token: () => api.token(),
      // Behind a proxy with HTTPS, the proxy finds the nodes.
      learns: location.protocol === "http:",
      // A supervisor's phone is called when they listen, so they sit at a desk, too.
      signIn: true,
      changes: true,
      ...(session ? { session } : {}),
    });
    this.phone = new BrowserPhone({
      servers: () => api.servers,
      token: () => api.token(),
      explain: (error) => errorText(pageLanguage(), error),
      tell: (phone) => {
        this.lights.set({ ...this.lights.get(), phone });
        if (phone.is === "ringing" && Date.now() < this.lifts) this.phone.answer();
        if (phone.is === "ringing" || phone.is === "talking") this.lifts = 0;
      },
      tellNoAudio: (hasNoAudio) => this.lights.set({ ...this.lights.get(), hasNoAudio }),
      speaker: this.speaker,
    });
  }

  start(): void {
    // For whoever looks after a page from outside: support, and tests.
    Object.assign(window, { tandemSpeaker: this.speaker });
    this.api.isOver = () => this.lights.set({ ...this.lights.get(), connection: "over" });
    this.client.listen((news) => this.hear(news));
    this.client.start();
    if (this.person.role !== "handler") this.directory.start();
    // Whoever closes the page and comes back within the grace finds everything as it was.
    setInterval(() => void this.api.renew(), 240_000);
  }

  async signOut(): Promise<void> {
    this.phone.stop();
    await this.notes.save(true);
    this.notes.tidy(undefined);
    await this.command({ do: "sign-out" }).catch(() => undefined);
    [SESSION, LAST].forEach((kept) => sessionStorage.removeItem(kept));
    this.client.stop();
    await this.api.logOut();
  }

  /** Does something, once, whatever becomes of the connection. */
  command(command: Do): Promise<ResultView> {
    if (BEGINS_AT_PHONE.includes(command.do)) this.lifts = Date.now() + LIFTS_WITHIN_MS;
    return this.client.command(command);
  }

  /** Whether a phone could ring for this person: that of the page, or another one. */
  async hasPhone(): Promise<boolean> {
    if (["ready", "ringing", "talking"].includes(this.lights.get().phone.is)) return true;
    await this.directory.look();
    return !this.directory.isWithoutPhone(this.person.agent);
  }

  /** Makes the page a phone; false if that did not work. */
  takePhone(): Promise<boolean> {
    sessionStorage.setItem(HAS_PHONE, "yes");
    return new Promise((then) => {
      const stop = this.lights.listen(() => {
        const { is } = this.lights.get().phone;
        if (is === "connecting") return;
        stop();
        then(["ready", "ringing", "talking"].includes(is));
      });
      void this.phone.start();
    });
  }

  /** Who had the phone here before a reload has it again. */
  resumePhone(): void {
    if (sessionStorage.getItem(HAS_PHONE)) void this.phone.start();
  }

  leavePhone(): void {
    sessionStorage.removeItem(HAS_PHONE);
    this.phone.stop();
  }

  /** There is nothing more to be said about the last call. */
  closeLast(): void {
    this.showFloor({ ...this.floor.get(), last: undefined });
  }

  private get state() {
    return this.floor.get().agents[this.person.agent]?.state;
  }

  private hear(news: News): void {
    if (news.is === "changes") return this.changes.set(news.changes);
    if (news.is === "connected") {
      const { session, servers } = news.welcome;
      if (session) sessionStorage.setItem(SESSION, session);
      const known = location.protocol === "http:" ? servers.map((at) => `http://${at}`) : [];
      this.api.servers = [news.server, ...known.filter((at) => at !== news.server)];
      this.lights.set({ ...this.lights.get(), connection: "connected", server: news.server });
    } else if (news.is === "disconnected") {
      this.lights.set({ ...this.lights.get(), connection: "lost" });
    } else if (news.is === "over") {
      sessionStorage.removeItem(SESSION);
      this.lights.set({ ...this.lights.get(), connection: "over", why: news.why });
    }
    this.waiting.push(news);
    const { agent } = this.person;
    const isUrgent = news.is === "events" && news.events.events.some((event) => event.event === "offered" && event.agent === agent);
    if (isUrgent) this.show();
    else if (this.waiting.length === 1) setTimeout(() => this.show(), SHOW_WITHIN_MS / 2);
    // At once, also in a tab that nobody looks at: there timers may wait for a second.
    if (news.is === "events") this.alert(news.events.events);
  }

  private show(): void {
    const news = this.waiting;
    this.waiting = [];
    const before = this.state;
    this.showFloor(news.reduce((floor, news) => after(floor, news), this.floor.get()));
    const floor = this.floor.get();
    // Soon the cluster takes no more words about the call before.
    if (floor.offer || (before === "wrap-up" && this.state !== before)) void this.notes.save();
    if (news.some(({ is }) => is === "snapshot")) this.notes.tidy(floor.agents[this.person.agent]?.last_call ?? undefined);
  }

  private showFloor(floor: Floor): void {
    if (floor.last !== this.floor.get().last) {
      if (floor.last) sessionStorage.setItem(LAST, JSON.stringify(floor.last));
      else sessionStorage.removeItem(LAST);
    }
    this.floor.set(floor);
  }

  private alert(events: (News & { is: "events" })["events"]["events"]): void {
    const { agent } = this.person;
    for (const event of events) {
      if (event.event === "offered" && event.agent === agent) {
        rings(true);
        const who = event.call.caller.name ?? event.call.caller.number;
        if (document.hidden && Notification.permission === "granted") new Notification(who, { tag: event.call.id });
      }
      const isMine = "agent" in event && event.agent === agent;
      if (isMine && (event.event === "offer-ended" || event.event === "established")) rings(false);
    }
  }
}

/** What went wrong, for people. */
export function wrong(error: unknown): string {
  const body = error instanceof NotDone ? error.error : error instanceof Refused ? error.body : undefined;
  if (body) return errorText(pageLanguage(), body);
  return error instanceof Error ? error.message : String(error);
}
