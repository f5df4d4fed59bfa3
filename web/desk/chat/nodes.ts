// The way to the cluster: one request to the node whose turn it is, and the next node's turn when that fails.
//
// Repeats nothing: who asks knows whether that is safe, and waits with a `Pause`.

import { type Kept, tried } from "./kept";

/** How long a node may be silent, where a question says nothing else. */
const SILENCE_MS = 8_000;

/** The first pause after a failure, and the longest. */
const PAUSE_MS = 500;
const PAUSE_MS_MAX = 30_000;

const LOOPBACK = /^(localhost$|127\.[\d.]+$|0\.0\.0\.0$|\[::1?\])/;
const PRIVATE = /^((10|192\.168|169\.254|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.[\d.]+$|\[f[c-e])/;

export interface Question {
  /** With it, the question is a POST. */
  body?: Blob | object;
  /** The answer is a file. */
  isFile?: boolean;
  silenceMs?: number;
  /** It waits for news. There is one such at a time. */
  waits?: boolean;
  /** Told which share of the body has left. */
  progress?: (share: number) => void;
}

export class Failure extends Error {
  /** Status 0: no answer came. */
  constructor(readonly status: number, message = "") {
    super(message);
  }

  /** Asking again may help. */
  get passes(): boolean {
    return this.status < 400 || this.status >= 500 || this.status === 408 || this.status === 429;
  }
}

export class Nodes {
  private current: string;
  /** The nodes that have failed in this round. */
  private readonly left = new Set<string>();
  private waiting: XMLHttpRequest | undefined;

  /** `given` are addresses that end with a slash. Only if `learns` are the cluster's own added to them. */
  constructor(
    private readonly given: string[],
    private readonly learns: boolean,
    private readonly kept: Kept,
    private readonly authorization: () => string,
  ) {
    this.current = given[0]!;
  }

  /** The cluster's nodes are kept, since the next page may come when the first of them is dead. */
  learn(servers: string[]): void {
    if (this.learns) this.kept.set("servers", servers);
  }

  /** Fails with a `Failure`. Not by `fetch`, which cannot tell a slow upload from a dead node. */
  ask<T>(path: string, { body, isFile, silenceMs = SILENCE_MS, waits, progress }: Question = {}): Promise<T> {
    const [node, request] = [this.current, new XMLHttpRequest()];
    if (waits) this.waiting = request;
    return new Promise((done, failed) => {
      let silence: ReturnType<typeof setTimeout> | undefined;
      const hears = () => {
        clearTimeout(silence);
        silence = setTimeout(() => (this.leave(node), request.abort()), silenceMs);
      };
      request.onprogress = hears;
      if (progress) request.upload.onprogress = ({ loaded, total }) => (hears(), progress(loaded / total));
      request.onerror = () => this.leave(node);
      request.onloadend = () => {
        clearTimeout(silence);
        const { status, response } = request;
        if (status >= 200 && status < 300 && response) return done(response as T);
        if (status >= 500) this.leave(node);
        failed(new Failure(status, String(response?.message ?? `HTTP ${status}`)));
      };
      request.open(body ? "POST" : "GET", node + path);
      request.responseType = isFile ? "blob" : "json";
      request.setRequestHeader("Authorization", this.authorization());
      if (body) request.setRequestHeader("Content-Type", body instanceof Blob ? "application/octet-stream" : "application/json");
      request.send(body instanceof Blob ? body : body && JSON.stringify(body));
      hears();
    });
  }

  /** A request that outlives its page, so nobody can be told of a failure. */
  tellLast(path: string, body: object): void {
    const headers = { Authorization: this.authorization(), "Content-Type": "application/json" };
    fetch(this.current + path, { method: "POST", headers, body: JSON.stringify(body), keepalive: true }).catch(() => undefined);
  }

  /** Ends the question that waits for news. */
  stopWaiting(): void {
    this.waiting?.abort();
  }

  /** The one whose turn it is first. */
  all(): string[] {
    const learnt = this.learns ? reachable(this.given[0]!, this.kept.get("servers") ?? []) : [];
    return [...new Set([this.current, ...this.given, ...learnt])];
  }

  private leave(node: string): void {
    if (node !== this.current) return;
    const others = this.all().slice(1);
    if (others.every((at) => this.left.has(at))) this.left.clear();
    this.left.add(node);
    // By chance, so that the visitors of a dead node spread over the others.
    const untried = others.filter((at) => !this.left.has(at));
    this.current = untried[Math.floor(Math.random() * untried.length)] ?? node;
    if (this.current !== node) this.stopWaiting();
  }
}

/**
 * The addresses of these nodes for a visitor who got the script from `home`, always by its scheme. Behind a proxy
 * the nodes' private addresses are other machines, in the visitor's own network: those are not given the secret.
 */
export function reachable(home: string, servers: string[]): string[] {
  const { protocol, hostname, port } = new URL(home);
  return servers.flatMap((server) => {
    const url = tried(() => new URL(`${protocol}//${server}`));
    if (!url) return [];
    const isInside = LOOPBACK.test(hostname) || PRIVATE.test(hostname) || (port !== "" && port === url.port);
    const isNear = LOOPBACK.test(url.hostname) ? LOOPBACK.test(hostname) : isInside || !PRIVATE.test(url.hostname);
    return isNear ? [`${url.origin}/`] : [];
  });
}

/** A wait that can be cut short. */
export class Pause {
  end: () => void = () => undefined;

  /** Without a time: until it is ended. */
  lasts(ms?: number): Promise<void> {
    return new Promise((done) => {
      const timer = ms === undefined ? undefined : setTimeout(done, ms);
      this.end = () => (clearTimeout(timer), done());
    });
  }

  /** Twice as long after each failure in a row, and by chance, so that visitors do not come back all at once. */
  after(failures: number): Promise<void> {
    return this.lasts(Math.min(PAUSE_MS_MAX, PAUSE_MS * 2 ** (failures - 1)) * (0.5 + Math.random() / 2));
  }
}
