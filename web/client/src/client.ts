// A desk, or a supervisor's screen, of a cluster: one connection that survives its node.
//
// Owns the connection, the place in the log (`index`) and the commands that are under way. It logs in,
// connects to any of its servers, resumes behind the last index that it saw, and gives each command
// again under its own id until there is an answer, so that it is done once. It keeps no model of the
// call centre: whoever listens gets snapshots and events in order, none twice and none left out.

import type {
  Alarm, AlarmCleared, Change, ClientFrame, CloseReason, Do, ErrorBody, Events, ReplyFrame, ResultView,
  ServerFrame, Snapshot, Subscription, TeamFrame, ViewsFrame, Welcome, WhatNext,
} from "./protocol.js";

export type * from "./protocol.js";
/** What the HTTP interface takes and gives. */
export type * as Http from "./http.js";

/** Commands under way. The cluster remembers the results of an agent's last 64: more wait here. */
export const COMMANDS_MAX = 64;

/** The first and the longest pause between two tries, in milliseconds; half of each is random. */
const PAUSE_MS = 200;
const PAUSE_MAX_MS = 5_000;

/** The node says something every 4 s. Three times nothing: it is gone. */
const SILENCE_MS = 13_000;

/** A node that is quiet for this long is pinged. If no pong follows in time, all nodes are probed. */
const QUIET_MS = 1_000;
const PONG_MS = 400;

/** How much later than another node the client's own may answer a probe, and the time between probes. */
const GRACE_MS = 500;
const PROBE_MS = 2_000;

/** How long a server may take to open the connection and to say welcome. */
const CONNECT_MS = 4_000;

/** A log-in waits for its turn for up to two minutes. */
const LOG_IN_MS = 130_000;

/** What the client needs of a WebSocket: what browsers have, and the package `ws`. */
export interface Socket {
  send(text: string): void;
  close(): void;
  onopen: ((event: any) => void) | null;
  onmessage: ((event: any) => void) | null;
  onclose: ((event: any) => void) | null;
  onerror: ((event: any) => void) | null;
}

export interface Options {
  /** HTTP addresses of nodes: `host:port`, or a URL. The cluster's others are learnt. */
  servers: string[];
  user: string;
  /** The password; a page has a `token` in its place. */
  password?: string;
  /** For a person with a second factor: gives a new code for each log-in with the password. */
  code?: () => string | Promise<string>;
  /** Gives a token that holds, whenever one is needed; nothing when somebody has to log in. */
  token?: () => Promise<string | undefined>;
  /** The session of an earlier connection, as it said in `welcome`: a page takes it up after a reload. */
  session?: string;
  /** Whether other nodes are learnt from the cluster, or which of their URLs. Not behind a proxy, which finds them itself. */
  learns?: boolean | ((servers: string[]) => string[]);
  /** Whether the agent signs in at this desk. Without it agents do, and other roles watch. */
  signIn?: boolean;
  /** What to be told of; without it everything that the role sees. */
  subscribe?: Subscription;
  /** Whether to be told what happens to work orders and the like. */
  changes?: boolean;
  /** Whether to be told what a desk shows of colleagues and queues. A supervisor then gets events about others in batches. */
  team?: boolean;
  /** Whether to get each call as a desk shows it, in snapshots and as it changes. Events then come in batches, as with `team`. */
  views?: boolean;
  /** Whether to be told which kinds of data anybody has written, so as to read them again. */
  written?: boolean;
  /** How long a command may be under way before it fails as `unknown`, in milliseconds: 30,000. */
  patienceMs?: number;
  /** Opens a WebSocket; without it the one of the browser. */
  webSocket?: (url: string) => Socket;
}

/** What whoever listens is told. */
export type News =
  | { is: "connected"; server: string; welcome: Welcome }
  | { is: "disconnected"; why: string }
  /** Everything as of an index: replaces what was known. */
  | { is: "snapshot"; snapshot: Snapshot }
  | { is: "events"; events: Events }
  | { is: "changes"; changes: Change[] }
  | { is: "team"; team: TeamFrame }
  | { is: "views"; views: ViewsFrame }
  | { is: "written"; topics: string[] }
  | { is: "alarm-raised"; alarm: Alarm }
  | { is: "alarm-cleared"; alarm: AlarmCleared }
  /** The client does not connect again: the desk signed out or in elsewhere, or it may not be there. */
  | { is: "over"; why: string };

/** A command, or a log-in, was not done. */
export class NotDone extends Error {
  constructor(readonly error: ErrorBody) {
    super(error.message);
    this.name = "NotDone";
  }
}

interface UnderWay {
  frame: ClientFrame & { type: "command" };
  isSent: boolean;
  done: (result: ResultView) => void;
  failed: (error: NotDone) => void;
}

/** For services: the calls that wait for what is next, by a snapshot or by events. */
export function asked(news: News): WhatNext[] {
  if (news.is === "snapshot") return news.snapshot.asked ?? [];
  if (news.is !== "events") return [];
  return news.events.events.flatMap((event) => (event.event === "asked" ? [event] : []));
}

/** A closing behind which nobody is to connect again. */
const FINAL: readonly CloseReason[] = [
  "signed-in-elsewhere", "signed-out", "reconfigured", "forced-out", "too-many-errors",
];

export class Client {
  /** The last index whose events were told. */
  index: number | undefined;
  private servers: string[];
  private readonly listeners = new Set<(news: News) => void>();
  private readonly underWay = new Map<string, UnderWay>();
  private readonly timers = new Set<ReturnType<typeof setTimeout>>();
  private changesFrom = -1;
  private token: string | undefined;
  private session: string | undefined;
  private subscription: Subscription | undefined;
  /** Something else is to be told of: no index before its snapshot is a place to go on from. */
  private needsSnapshot = false;
  private socket: Socket | undefined;
  private isWelcome = false;
  private isOver = false;
  private hasSignedOut = false;
  /** Which server is tried next, and how many tries in a row came to nothing. */
  private next = 0;
  private tries = 0;
  private silence: ReturnType<typeof setTimeout> | undefined;
  /** The next step of `watch`. Any frame ends it. */
  private watching: ReturnType<typeof setTimeout> | undefined;
  private refusal: ErrorBody | undefined;

  constructor(private readonly options: Options) {
    if (options.servers.length === 0) throw new RangeError("there is no server");
    this.subscription = options.subscribe;
    this.session = options.session;
    this.servers = options.servers.map(url);
    this.next = Math.floor(Math.random() * this.servers.length);
  }

  /** Tells what happens from now on. Answers how to stop that. */
  listen(listener: (news: News) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Connects, and stays connected. */
  start(): void {
    if (!this.isOver) void this.connect();
  }

  /** Leaves. The session waits for its grace; `{ do: "sign-out" }` before this ends it at once. */
  stop(): void {
    this.end("stopped");
  }

  /** Does something, once, however often connections are lost meanwhile. */
  command(command: Do, id: string = newId()): Promise<ResultView> {
    if (this.isOver || this.underWay.has(id)) {
      const message = this.isOver ? "the client has ended" : "a command of this id is under way";
      return Promise.reject(new NotDone({ code: this.isOver ? "unavailable" : "conflict", message }));
    }
    const after = this.index === undefined ? {} : { after: this.index };
    const patience = this.options.patienceMs ?? 30_000;
    return new Promise((done, failed) => {
      const frame = { type: "command" as const, id, command, ...after };
      this.underWay.set(id, { frame, isSent: false, done, failed });
      this.sendWaiting();
      this.later(patience, () => {
        const message = "no answer came in time; it may have been done";
        this.fail(id, { code: "unknown", message });
      });
    });
  }

  /**
   * For services: says what is next for a call that was asked about. Other processes of the same program
   * may say it, too, and this one again after a restart: what came first is done.
   */
  answer(question: WhatNext, next: Do): Promise<ResultView> {
    return this.command(next, `${question.call.id}-${question.turn}`);
  }

  /** Is told only of these from now on. A snapshot of them comes first. */
  subscribe(subscription: Subscription): void {
    this.subscription = subscription;
    this.needsSnapshot = true;
    if (this.isWelcome) this.send({ type: "subscribe", ...subscription });
  }

  private async connect(): Promise<void> {
    const server = this.servers[this.next % this.servers.length]!;
    try {
      this.token ??= await this.logIn(server);
    } catch (error) {
      const isRefused = error instanceof NotDone && error.error.code === "wrong-password";
      return isRefused ? this.end(error.message) : this.again();
    }
    if (this.isOver) return;
    const open = this.options.webSocket ?? ((at: string) => new WebSocket(at) as unknown as Socket);
    const query = (["team", "views", "written"] as const).filter((what) => this.options[what]).map((what) => `${what}=true`).join("&");
    const socket = open(server.replace(/^http/, "ws") + (query ? `/cti?${query}` : "/cti"));
    this.socket = socket;
    this.hears(socket, CONNECT_MS);
    socket.onopen = () => this.hello();
    socket.onmessage = ({ data }: { data: unknown }) => {
      if (socket !== this.socket) return;
      this.hears(socket, SILENCE_MS);
      this.receive(server, JSON.parse(String(data)) as ServerFrame);
      this.watch(server, socket);
    };
    socket.onerror = () => undefined; // A close follows.
    socket.onclose = () => this.lost(socket, "the connection is lost");
  }

  private async logIn(server: string): Promise<string> {
    const { user, password, token } = this.options;
    if (token) {
      const holds = await token();
      if (holds !== undefined) return holds;
      throw new NotDone({ code: "wrong-password", message: "log in again" });
    }
    const answer = await fetchInTurn(server, "/api/v1/login", {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ user, password, code: await this.options.code?.() }),
    });
    const body = await answer.json();
    if (!answer.ok) throw new NotDone(body as ErrorBody);
    return (body as { token: string }).token;
  }

  /** Ends the token that this client got with its password. If that fails, the token expires. */
  private logOut(): void {
    if (this.options.token || this.token === undefined) return;
    fetch(this.servers[this.next % this.servers.length] + "/api/v1/session", {
      method: "DELETE",
      headers: { Authorization: `Bearer ${this.token}` },
      signal: AbortSignal.timeout(CONNECT_MS),
    }).catch(() => undefined);
  }

  private hello(): void {
    this.refusal = undefined;
    const { token, session } = this;
    const index = this.needsSnapshot ? undefined : this.index;
    this.send({
      type: "hello",
      version: 1,
      ...(token === undefined ? {} : { token }),
      ...(session === undefined ? {} : { session }),
      ...(index === undefined ? {} : { resume_from: index }),
      ...(this.options.signIn === undefined ? {} : { sign_in: this.options.signIn }),
      ...(this.options.changes ? { changes_from: this.changesFrom } : {}),
      ...(this.subscription === undefined ? {} : { subscribe: this.subscription }),
    });
  }

  private receive(server: string, frame: ServerFrame): void {
    switch (frame.type) {
      case "welcome":
        this.welcome(server, frame);
        break;
      case "snapshot":
        this.index = frame.index;
        this.needsSnapshot = false;
        this.tell({ is: "snapshot", snapshot: frame });
        break;
      case "events":
        // All events of an index are in one frame, so what is known is known whole.
        if (this.index !== undefined && frame.index <= this.index) break;
        this.index = frame.index;
        this.tell({ is: "events", events: frame });
        break;
      case "changes":
        this.changesFrom = frame.through;
        this.tell({ is: "changes", changes: frame.changes });
        break;
      case "team":
        this.tell({ is: "team", team: frame });
        break;
      case "views":
        this.tell({ is: "views", views: frame });
        break;
      case "written":
        this.tell({ is: "written", topics: frame.topics });
        break;
      case "pong":
        this.index = Math.max(this.index ?? 0, frame.index);
        break;
      case "reply":
        this.succeed(frame);
        break;
      case "error":
        if (frame.id == null) this.refusal = frame.error;
        else if (["unavailable", "unknown"].includes(frame.error.code)) this.giveAgain(frame.id);
        else this.fail(frame.id, frame.error);
        break;
      case "alarm-raised":
        this.tell({ is: "alarm-raised", alarm: frame });
        break;
      case "alarm-cleared":
        this.tell({ is: "alarm-cleared", alarm: frame });
        break;
      case "closing":
        this.closing(frame.why);
        break;
    }
  }

  private welcome(server: string, welcome: Welcome): void {
    this.session = welcome.session ?? undefined;
    this.tries = 0;
    this.isWelcome = true;
    const { learns } = this.options;
    const named = urlsBeside(server, welcome.servers);
    for (const known of typeof learns === "function" ? learns(named) : named) {
      if (learns !== false && !this.servers.includes(known)) this.servers.push(known);
    }
    this.tell({ is: "connected", server, welcome });
    // In the order in which they were given, each as it was: what is done already is not done again.
    for (const command of this.underWay.values()) command.isSent = false;
    this.sendWaiting();
  }

  private closing(why: CloseReason): void {
    this.hasSignedOut ||= why === "signed-out";
    if (FINAL.includes(why)) return this.end(why);
    if (why === "refused") {
      const code = this.refusal?.code;
      if (code === "wrong-version" || code === "wrong-role" || code === "bad-request") {
        return this.end(this.refusal?.message ?? why);
      }
      // The token is too old: log in again.
      if (code === "not-logged-in") this.token = undefined;
    }
    if (this.socket) this.lost(this.socket, why);
  }

  private succeed(reply: ReplyFrame): void {
    const command = this.underWay.get(reply.id);
    this.underWay.delete(reply.id);
    this.hasSignedOut ||= command?.frame.command.do === "sign-out" && command.frame.command.agent == null;
    command?.done(reply.result);
    this.sendWaiting();
  }

  private fail(id: string, error: ErrorBody): void {
    const command = this.underWay.get(id);
    this.underWay.delete(id);
    command?.failed(new NotDone(error));
    this.sendWaiting();
  }

  /** Sends the oldest commands, as many as may be under way. */
  private sendWaiting(): void {
    if (!this.isWelcome) return;
    for (const command of [...this.underWay.values()].slice(0, COMMANDS_MAX)) {
      if (!command.isSent) this.send(command.frame);
      command.isSent = true;
    }
  }

  /** Nobody leads, or nobody knows whether it was done: the same again a moment later. */
  private giveAgain(id: string): void {
    this.later(pause(0), () => {
      const command = this.underWay.get(id);
      if (command && this.isWelcome) this.send(command.frame);
    });
  }

  private lost(socket: Socket, why: string): void {
    if (socket !== this.socket) return;
    if (this.isWelcome) {
      // In a random order, or all clients of a lost node would go to the same other one. It is tried last itself.
      const own = this.servers[this.next % this.servers.length]!;
      this.servers = [own, ...shuffled(this.servers.filter((at) => at !== own))];
      this.next = 0;
    }
    this.disconnect();
    this.tell({ is: "disconnected", why });
    this.again();
  }

  /** Tries the next server, later each time and partly at random: all clients of a node come at once. */
  private again(): void {
    if (this.isOver) return;
    this.next += 1;
    this.later(pause(this.tries), () => void this.connect());
    this.tries += 1;
  }

  private end(why: string): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.hasSignedOut) this.logOut();
    this.disconnect();
    this.timers.forEach(clearTimeout);
    this.timers.clear();
    for (const id of [...this.underWay.keys()]) {
      this.fail(id, { code: "unknown", message: `the client has ended: ${why}` });
    }
    this.tell({ is: "over", why });
  }

  private disconnect(): void {
    clearTimeout(this.silence);
    clearTimeout(this.watching);
    this.watching = undefined;
    const socket = this.socket;
    this.socket = undefined;
    this.isWelcome = false;
    socket?.close();
  }

  private hears(socket: Socket, within: number): void {
    clearTimeout(this.silence);
    this.silence = setTimeout(() => this.lost(socket, "nothing is heard"), within);
  }

  /** Each step is timed from the one before, so the late timers of a background tab only delay it. */
  private watch(server: string, socket: Socket): void {
    clearTimeout(this.watching);
    if (socket !== this.socket || !this.isWelcome || this.servers.length < 2) return;
    this.watching = setTimeout(() => {
      this.send({ type: "ping" });
      this.watching = setTimeout(() => void this.probe(server), PONG_MS);
    }, QUIET_MS);
  }

  /**
   * Moves only if another node answers and this one does not. Silence alone proves little: the node may be
   * waiting for a commit, or this machine may be busy or offline.
   */
  private async probe(server: string): Promise<void> {
    const round = setTimeout(() => void this.probe(server), PROBE_MS);
    this.watching = round;
    let isAlive = false;
    answers(server).then(() => (isAlive = true), () => undefined);
    const alive: string[] = [];
    await Promise.any(this.servers.filter((at) => at !== server).map(async (at) => alive.push(await answers(at)))).catch(() => undefined);
    if (alive.length === 0 || this.watching !== round) return;
    // In two halves, so that answers which arrived during a long task are read before the decision.
    for (let half = 0; half < 2; half += 1) await new Promise<void>((then) => this.later(GRACE_MS / 2, then));
    if (isAlive || this.watching !== round) return;
    this.disconnect();
    this.tell({ is: "disconnected", why: "nothing is heard" });
    // Not the quickest, which would be the same for all clients of a lost node.
    this.next = this.servers.indexOf(shuffled(alive)[0]!);
    this.start();
  }

  private send(frame: ClientFrame): void {
    this.socket?.send(JSON.stringify(frame));
  }

  private later(ms: number, then: () => void): void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      then();
    }, ms);
    this.timers.add(timer);
  }

  private tell(news: News): void {
    for (const listener of [...this.listeners]) listener(news);
  }
}

/** 16 random bytes. Not `randomUUID`, which browsers have on pages of HTTPS only. */
function newId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Resolves to the server if its process answers. */
async function answers(server: string): Promise<string> {
  const answer = await fetch(server + "/healthz", { signal: AbortSignal.timeout(PROBE_MS) });
  if (!answer.ok) throw new Error(`${server} answers ${answer.status}`);
  return server;
}

/** Sends a request with a password, which may have to wait for its turn. It waits as long as the server answers probes. */
export async function fetchInTurn(server: string, path: string, init: RequestInit): Promise<Response> {
  const request = new AbortController();
  const timers = [setTimeout(() => request.abort(), LOG_IN_MS)];
  // They get rarer, because thousands may be waiting there.
  for (let ms = PROBE_MS; ms < LOG_IN_MS; ms *= 3) timers.push(setTimeout(() => answers(server).catch(() => request.abort()), ms));
  return fetch(server + path, { ...init, signal: request.signal }).finally(() => timers.forEach(clearTimeout));
}

/** The same in a random order. */
export function shuffled<T>(all: T[]): T[] {
  return all.map((one) => [Math.random(), one] as const).sort(([a], [b]) => a - b).map(([, one]) => one);
}

/** The URLs of the nodes that `server` names in its welcome. They have its scheme. */
export function urlsBeside(server: string, named: string[]): string[] {
  const [scheme, defaultPort] = server.startsWith("https:") ? ["https", /:443$/] : ["http", /:80$/];
  return named.map((at) => `${scheme}://${at.replace(defaultPort, "")}`);
}

function url(server: string): string {
  return (server.includes("://") ? server : `http://${server}`).replace(/\/$/, "");
}

function pause(tries: number): number {
  const whole = Math.min(PAUSE_MAX_MS, PAUSE_MS * 2 ** tries);
  return whole / 2 + Math.random() * (whole / 2);
}
