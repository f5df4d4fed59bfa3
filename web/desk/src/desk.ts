// The desk behind the pages: one connection to the cluster, the floor that it shows, and the phone.
//
// Of a person's tabs, only the holder signs in, has the audio and rings. The others watch over a connection of their
// own, which signs nobody in, and reach the phone through the holder.

import { Client, shuffled, urlsBeside, NotDone, type Change, type Do, type News, type ResultView } from "tandem-client";

import { Refused, type Api, type Person } from "./api";
import { AudioMeter, type AudioFault } from "./audio-meter";
import { draftsOf } from "./drafts";
import { IS_EMBEDDED, SIGN_IN } from "./embed/place";
import { errorText, pageLanguage } from "./errors";
import { after, emptyFloor, ownCall, type Floor, type Last } from "./floor";
import { Directory } from "./house";
import { Notes } from "./notes";
import { SnapshotPoll } from "./older-node";
import { BrowserPhone, KEPT, RINGS_AT, type PhoneState } from "./phone";
import { rememberNodes } from "./reloading";
import { usableServers } from "./servers";
import { Shown } from "./shown";
import { ringer, rings } from "./sound";
import { Tabs } from "./tabs";
import { say } from "./text";

export { Shown, useShown } from "./shown";

/** Pages show what happened at most so much later: a screen's two frames. */
const SHOW_WITHIN_MS = 33;

/** What is done with one's own phone, which rings first: the page lifts it, as who clicked means it. */
const BEGINS_AT_PHONE: Do["do"][] = ["dial", "supervise", "take-over", "pick-up"];
const LIFTS_WITHIN_MS = 5_000;

/** The node registers the phone once its audio has connected, and a call that is dialled before that would fail. */
const REGISTERS_WITHIN_MS = 2_000;

const MAY_BE_EMERGENCY = /^\d{2,4}$/;

const SESSION = "tandem.session";

export const HAS_PHONE = "tandem.phone-on";

/** The call that is over and still written about, for a page that is loaded again. */
const LAST = "tandem.last";

/** What a tab needs from the holder's session storage to continue its session and its call. */
const INHERITED = [SESSION, HAS_PHONE, KEPT, RINGS_AT];

/** Time for the news that it was a tab of this browser that took the session over. */
const TAKEOVER_MS = 250;

type PhoneAction = "answer" | "decline" | "hangUp" | "expectCall" | "turnOff";
type PhoneLights = Pick<Lights, "phone" | "hasNoAudio" | "isSoundBlocked" | "warning" | "emergencyNumbers">;

type TabMessage =
  | { is: "joined" }
  | { is: "state"; lights: PhoneLights; stored: (string | null)[] }
  | { is: "last-call"; last: Last | undefined }
  | { is: "phone"; action: PhoneAction; at: number }
  | { is: "emergency"; to: string }
  | { is: "over"; why: string };

export type AudioWarning = AudioFault | "microphone" | "speaker" | "ringer";

/** What is not on the floor: the connection, the phone, and what went wrong last. */
export interface Lights {
  connection: "connecting" | "connected" | "lost" | "over";
  /** Why it is over. */
  why?: string;
  server?: string;
  phone: PhoneState;
  /** The audio of the phone has not connected. */
  hasNoAudio?: boolean | undefined;
  /** The browser plays nothing until somebody clicks in the holder. */
  isSoundBlocked?: boolean | undefined;
  /** The audio is poor, or the default device stands in for a chosen one. */
  warning?: AudioWarning | undefined;
  /** What the phone can dial without the desk's connection. */
  emergencyNumbers?: string[] | undefined;
  /** The call that was ended at the phone while the desk had no connection. */
  hungUp?: string;
  /** Another tab is the holder. */
  isElsewhere?: boolean;
}

export const isPhoneOn = (phone: PhoneState) => ["ready", "ringing", "talking"].includes(phone.is);

/** The phone is on, and nobody would hear anything. */
export const lacksAudio = ({ phone, hasNoAudio }: Lights) => hasNoAudio === true && isPhoneOn(phone);

const takesCalls = (lights: Lights) => isPhoneOn(lights.phone) && !lacksAudio(lights);

export class Desk {
  readonly floor: Shown<Floor>;
  readonly lights = new Shown<Lights>({ connection: "connecting", phone: { is: "off" } });
  /** What happened to work orders and conversations last. */
  readonly changes = new Shown<Change[]>([]);
  /** The kinds of data that anybody has written in the last second. */
  readonly written = new Shown<string[]>([]);
  readonly phone: BrowserPhone;
  readonly speaker = new Audio();
  /** Of the call in progress. */
  meter: AudioMeter | undefined;
  readonly directory: Directory;
  readonly notes: Notes;
  private readonly tabs: Tabs<TabMessage>;
  private client: Client;
  private timers: ReturnType<typeof setInterval>[] = [];
  private isRinging = false;
  private waiting: News[] = [];
  /** Only while the node sends no views. */
  private poll: SnapshotPoll | undefined;
  /** Until then a call that rings here is one that somebody asked for in this page. */
  private lifts = 0;
  private rangAt = 0;

  constructor(readonly api: Api, readonly person: Person) {
    const last = sessionStorage.getItem(LAST);
    this.floor = new Shown({ ...emptyFloor(person.agent), ...(last ? { last: JSON.parse(last) as Last } : {}) });
    this.directory = new Directory(api);
    api.explain = (error) => this.directory.explain(error);
    this.notes = new Notes(person.agent, (command) => this.command(command), () => this.state === "wrap-up");
    this.tabs = new Tabs(`tandem.desk.${person.agent}`, { onRole: () => this.takeRole(), onMessage: (message) => this.hearTab(message) });
    this.client = this.newClient();
    this.phone = new BrowserPhone({
      servers: () => api.servers,
      token: () => api.token(),
      explain: (error) => errorText(pageLanguage(), error),
      noMicrophone: () => say(pageLanguage(), "microphoneMissing"),
      tell: (phone) => {
        // Browsers list their devices only once the microphone is allowed.
        if (isPhoneOn(phone)) void ringer().restore();
        const lifts = phone.is === "ringing" && Date.now() < this.lifts;
        if (phone.is === "ringing" || phone.is === "talking") this.lifts = 0;
        this.rangAt = phone.is === "ringing" ? Date.now() : 0;
        if (lifts) this.phone.answer();
        else this.light({ phone });
      },
      tellNoAudio: (hasNoAudio) => this.light({ hasNoAudio }),
      tellEmergencyNumbers: (emergencyNumbers) => this.light({ emergencyNumbers }),
      speaker: this.speaker,
    });
  }

  /** Whether this tab is the one that rings and notifies. */
  get isHolder(): boolean {
    return this.tabs.isHolder;
  }

  start(): void {
    // For whoever looks after a page from outside: support, and tests.
    Object.assign(window, { tandemSpeaker: this.speaker });
    this.api.isOver = () => this.end("expired");
    // A CRM loads page after page during a call.
    if (!IS_EMBEDDED) window.addEventListener("beforeunload", this.warnBeforeClosing);
    navigator.mediaDevices?.addEventListener("devicechange", ringer().restore);
    void ringer().restore();
    this.tabs.start();
    // Whoever closes the page and comes back within the grace finds everything as it was.
    this.timers = [setInterval(() => void this.api.renew(), 240_000), setInterval(() => this.checkSound(), 1_000), setInterval(() => void this.checkAudio(), 1_000)];
  }

  /** Frees the microphone, which outlives the session so that a call can be finished. */
  stop(): void {
    window.removeEventListener("beforeunload", this.warnBeforeClosing);
    navigator.mediaDevices?.removeEventListener("devicechange", ringer().restore);
    this.timers.forEach(clearInterval);
    this.phone.stop();
  }

  /** Signs out all tabs; false if the session may still be valid. */
  async signOut(): Promise<boolean> {
    const { token } = this.api.person ?? this.person;
    await this.notes.save(true);
    this.notes.tidy(undefined);
    this.tabs.post({ is: "over", why: "signed-out" });
    this.tabs.stop();
    await this.command({ do: "sign-out" }).catch(() => undefined);
    this.end("signed-out");
    return this.api.logOut(token);
  }

  /** Does something, once, whatever becomes of the connection. */
  async command(command: Do): Promise<ResultView> {
    if (this.lights.get().connection === "lost" && (await this.doesAtPhone(command))) return { is: "done" };
    if (BEGINS_AT_PHONE.includes(command.do)) this.operate("expectCall");
    return this.client.command(command).catch(async (error: unknown) => {
      if (error instanceof NotDone) await this.directory.explain(error.error);
      throw error;
    });
  }

  /** Without a connection a command would wait, so the phone hangs up and dials emergency numbers itself. Answers whether it has. */
  private async doesAtPhone(command: Do): Promise<boolean> {
    const to = ("to" in command && command.to?.replace(/^tel:|[\s()#.-]/g, "")) || "";
    // Only a connected phone knows the emergency numbers.
    if (command.do === "dial" && MAY_BE_EMERGENCY.test(to) && !isPhoneOn(this.lights.get().phone)) await this.takePhone();
    const { phone, emergencyNumbers, isElsewhere } = this.lights.get();
    if (command.do === "hang-up" && phone.is === "talking") {
      this.operate("hangUp");
      this.light({ hungUp: command.call });
      return true;
    }
    if (!emergencyNumbers?.includes(to)) return false;
    if (phone.is === "talking") throw new Error(say(pageLanguage(), "emergencyHangUpFirst"));
    if (command.do !== "dial" || phone.is !== "ready") return false;
    if (isElsewhere) this.tabs.post({ is: "emergency", to });
    else this.phone.dial(to);
    return true;
  }

  /** Operates the browser's phone, in whichever tab it is. */
  operate(action: PhoneAction, at = Date.now()): void {
    // A tab whose session has ended is no longer the holder, but it still has the call.
    if (this.lights.get().isElsewhere) return this.tabs.post({ is: "phone", action, at });
    // The ring can overtake the message of the tab that dialled.
    if (action === "expectCall" && this.rangAt > at) this.phone.answer();
    else if (action === "expectCall") this.lifts = at + LIFTS_WITHIN_MS;
    else if (action !== "turnOff") this.phone[action]();
    else {
      sessionStorage.removeItem(HAS_PHONE);
      this.phone.stop();
    }
  }

  /** Whether a phone could ring for this person: that of the page, or another one. */
  async hasPhone(): Promise<boolean> {
    if (takesCalls(this.lights.get())) return true;
    return !(await this.directory.lacksPhone(this.person.agent));
  }

  /** Makes this tab the phone, so that the browser asks for the microphone where the person looks; false if that did not work. */
  async takePhone(): Promise<boolean> {
    await this.tabs.takeOver();
    sessionStorage.setItem(HAS_PHONE, "yes");
    const works = await new Promise<boolean>((then) => {
      const stop = this.lights.listen(() => {
        const { phone } = this.lights.get();
        if (phone.is === "connecting") return;
        stop();
        then(takesCalls(this.lights.get()));
      });
      void this.phone.start();
    });
    if (works && this.lights.get().connection !== "lost") await this.untilRegistered();
    return works;
  }

  /** Gives the node time to register a phone that has just connected. */
  async untilRegistered(): Promise<void> {
    const deadline = Date.now() + REGISTERS_WITHIN_MS;
    while (Date.now() < deadline && (await this.directory.lacksPhone(this.person.agent))) {
      await new Promise((then) => setTimeout(then, 50));
    }
  }

  /** There is nothing more to be said about the last call. */
  closeLast(): void {
    this.showFloor({ ...this.floor.get(), last: undefined });
    this.tabs.post({ is: "last-call", last: undefined });
  }

  private newClient(): Client {
    const session = this.isHolder && sessionStorage.getItem(SESSION);
    return new Client({
      servers: this.api.servers,
      user: this.person.agent,
      token: () => this.api.token(),
      learns: usableServers,
      // A supervisor's phone is called when they listen, so they sit at a desk, too.
      signIn: this.isHolder,
      changes: true,
      team: true,
      views: true,
      written: true,
      ...(session ? { session } : {}),
    });
  }

  /** Connects again as what this tab has become. A new holder continues the session and the call of the one before. */
  private takeRole(): void {
    const before = this.client;
    const client = (this.client = this.newClient());
    before.stop();
    client.listen((news) => client === this.client && this.hear(news));
    client.start();
    const resumesPhone = this.isHolder && sessionStorage.getItem(HAS_PHONE) !== null;
    if (!this.isHolder) this.phone.stop();
    this.light({ connection: "connecting", isElsewhere: !this.isHolder, phone: { is: resumesPhone ? "connecting" : "off" }, hasNoAudio: false, isSoundBlocked: false });
    if (resumesPhone) void this.phone.start();
    if (!this.isHolder) this.tabs.post({ is: "joined" });
  }

  private hearTab(message: TabMessage): void {
    if (message.is === "over") return this.end(message.why);
    if (message.is === "last-call") return this.showFloor({ ...this.floor.get(), last: message.last });
    if (message.is === "state" && !this.isHolder) {
      for (const [place, key] of INHERITED.entries()) {
        const value = message.stored[place];
        if (value) sessionStorage.setItem(key, value);
        else sessionStorage.removeItem(key);
      }
      return this.light(message.lights);
    }
    if (!this.isHolder) return;
    if (message.is === "phone") this.operate(message.action, message.at);
    if (message.is === "emergency") this.phone.dial(message.to);
    if (message.is === "joined") {
      this.light({});
      const { last } = this.floor.get();
      if (last) this.tabs.post({ is: "last-call", last });
    }
  }

  /** Changes the lights here and, from the holder, in the other tabs. */
  private light(change: Partial<Lights>): void {
    const lights = { ...this.lights.get(), ...change };
    this.lights.set(lights);
    this.ring();
    if (!this.isHolder) return;
    const { phone, hasNoAudio, isSoundBlocked, warning, emergencyNumbers } = lights;
    this.tabs.post({ is: "state", lights: { phone, hasNoAudio, isSoundBlocked, warning, emergencyNumbers }, stored: INHERITED.map((key) => sessionStorage.getItem(key)) });
  }

  private ring(): void {
    const isRinging = this.isHolder && (this.floor.get().offer !== undefined || this.lights.get().phone.is === "ringing");
    if (isRinging !== this.isRinging) rings((this.isRinging = isRinging));
  }

  private checkSound(): void {
    const { phone, isSoundBlocked = false } = this.lights.get();
    const isBlocked = isPhoneOn(phone) && this.speaker.srcObject !== null && this.speaker.paused;
    if (this.isHolder && isBlocked !== isSoundBlocked) this.light({ isSoundBlocked: isBlocked });
  }

  private async checkAudio(): Promise<void> {
    const isTalking = this.lights.get().phone.is === "talking";
    this.meter = isTalking ? (this.meter ?? new AudioMeter()) : undefined;
    // A connection that is being replaced has no statistics.
    const stats = isTalking && (await this.phone.stats().catch(() => undefined));
    if (stats) this.meter?.add(stats, performance.now());
    const devices = [["microphone", this.phone.microphone], ["speaker", this.phone.output], ["ringer", ringer()]] as const;
    const lights = this.lights.get();
    const warning = isPhoneOn(lights.phone) ? (this.meter?.fault ?? devices.find(([, device]) => device.isSubstitute)?.[0]) : undefined;
    if (this.isHolder && warning !== lights.warning) this.light({ warning });
  }

  private readonly warnBeforeClosing = (event: BeforeUnloadEvent): void => {
    const { phone, isElsewhere } = this.lights.get();
    if (!isElsewhere && (phone.is === "talking" || (this.isHolder && ownCall(this.floor.get())))) event.preventDefault();
  };

  private end(why: string): void {
    if (this.lights.get().connection === "over") return;
    this.tabs.stop();
    localStorage.removeItem(SIGN_IN);
    // The tabs no longer talk to each other, so this one could neither end another's call nor learn of its end.
    this.light({ connection: "over", why, ...(this.lights.get().isElsewhere && { phone: { is: "off" } }) });
    this.client.stop();
    sessionStorage.removeItem(SESSION);
    if (why !== "signed-out") return;
    sessionStorage.removeItem(LAST);
    draftsOf(this.person.agent).dropThoseOfTab();
    this.api.person = undefined;
    this.stop();
  }

  /** The end of the holder's session is the end for all tabs: one that took over would sign in again. */
  private hearEnd(why: string): void {
    const { client } = this;
    const end = () => {
      if (client !== this.client) return;
      if (this.isHolder) this.tabs.post({ is: "over", why });
      this.end(why);
    };
    if (why === "signed-in-elsewhere") setTimeout(end, TAKEOVER_MS);
    else end();
  }

  private get state() {
    return this.floor.get().agents[this.person.agent]?.state;
  }

  private hear(news: News): void {
    if (news.is === "changes") return this.changes.set(news.changes);
    if (news.is === "written" && news.topics.includes("configuration")) this.directory.askAgain();
    if (news.is === "written") return this.written.set(news.topics);
    if (news.is === "team") return this.directory.hear(news.team);
    if (news.is === "connected") {
      const { session, servers } = news.welcome;
      if (session) sessionStorage.setItem(SESSION, session);
      const known = usableServers(urlsBeside(news.server, servers));
      // The phone and requests go to the next one when this one is lost, so each desk has its own order.
      this.api.servers = [news.server, ...shuffled(known.filter((at) => at !== news.server))];
      if (!IS_EMBEDDED) rememberNodes(known);
      this.phone.follow(news.server);
      this.light({ connection: "connected", server: news.server });
      this.poll = news.welcome.views ? undefined : new SnapshotPoll(this.person.agent, () => this.client.subscribe({}));
      this.poll?.askNow();
    } else if (news.is === "events") {
      this.poll?.hear(news.events.events);
    } else if (news.is === "disconnected") {
      // A proxy picks the node by this cookie. When a second try has failed too, a new value leads to another one.
      if (this.lights.get().connection === "lost" && this.api.servers.length < 2) document.cookie = `tandem_route=${Math.random()}`;
      this.light({ connection: "lost" });
    } else if (news.is === "over") {
      this.hearEnd(news.why);
    }
    this.waiting.push(news);
    // A view follows the events of its change, so both are shown together.
    const { present = "" } = this.floor.get();
    const isUrgent = news.is === "snapshot" || (news.is === "views" && (news.views.gone.includes(present) || news.views.calls.some(({ id, own }) => own || id === present)));
    if (isUrgent) this.show();
    else if (this.waiting.length === 1) setTimeout(() => this.show(), SHOW_WITHIN_MS / 2);
    // At once, also in a tab that nobody looks at: there timers may wait for a second.
    if (news.is === "events" && this.isHolder) this.alert(news.events.events);
  }

  private show(): void {
    const news = this.waiting;
    this.waiting = [];
    const before = this.state;
    const { last } = this.floor.get();
    this.showFloor(news.reduce((floor, news) => after(floor, news), this.floor.get()));
    const floor = this.floor.get();
    this.ring();
    if (!this.isHolder) return;
    // Soon the cluster takes no more words about the call before.
    if (floor.offer || (before === "wrap-up" && this.state !== before)) void this.notes.save();
    if (news.some(({ is }) => is === "snapshot")) this.notes.tidy(floor.agents[this.person.agent]?.last_call ?? undefined);
    // An erasure cannot reach this browser, so it keeps no saved notes of earlier calls.
    else if (floor.last && floor.last !== last) this.notes.tidy(floor.last.call.id);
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
        const who = event.call.caller.name ?? event.call.caller.number;
        if (document.hidden && window.Notification?.permission === "granted") new Notification(who, { tag: event.call.id }).onclick = () => window.focus();
      }
    }
  }
}

/** What went wrong, for people. */
export function wrong(error: unknown, named?: (value: string) => string): string {
  const body = error instanceof NotDone ? error.error : error instanceof Refused ? error.body : undefined;
  if (body) return errorText(pageLanguage(), body, named);
  return error instanceof Error ? error.message : String(error);
}
