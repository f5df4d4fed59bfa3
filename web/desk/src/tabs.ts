// Elects one of a person's browser tabs as the holder, and carries messages between the tabs.
//
// Web Locks decide where they exist: a busy tab keeps its lock, so its call is never taken away. Plain HTTP has no
// locks, so there the tabs ping the holder. It has no microphone either, so a needless takeover costs no audio.

/** Followers ping the holder at this interval. The holder needs no timers, which browsers slow down in hidden tabs. */
const PING_MS = 1_000;

/** A holder that is silent for this long has crashed. The server's grace is 15 s by default. */
const SILENCE_MS = 4_000;

/** How long a candidate waits for a holder or a better candidate. */
const ELECTION_MS = 300;

/** `rank` orders tabs by when they opened or took over. */
type Envelope<Message> =
  | { type: "message"; message: Message }
  | { type: "ping" | "released" }
  | { type: "candidate" | "holder"; rank: number };

export interface TabListener<Message> {
  onRole: (isHolder: boolean) => void;
  onMessage: (message: Message) => void;
}

function newRank(): number {
  return Date.now() + Math.random();
}

export class Tabs<Message> {
  private role: "holder" | "follower" | undefined;
  private channel: BroadcastChannel | undefined;
  private readonly locks: LockManager | undefined = navigator.locks;
  private lockRequest: AbortController | undefined;
  private rank = newRank();
  private isCandidate = false;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly name: string,
    private readonly listener: TabListener<Message>,
  ) {}

  get isHolder(): boolean {
    return this.role === "holder";
  }

  start(): void {
    this.channel = new BroadcastChannel(this.name);
    this.channel.onmessage = ({ data }) => this.receive(data as Envelope<Message>);
    if (this.locks) {
      void this.requestLock({ ifAvailable: true });
      return;
    }
    window.addEventListener("pagehide", this.release);
    window.addEventListener("pageshow", this.restore);
    this.campaign();
  }

  /** Leaves the election for good. Another tab takes over. */
  stop(): void {
    window.removeEventListener("pagehide", this.release);
    window.removeEventListener("pageshow", this.restore);
    this.release();
    this.channel?.close();
    this.channel = undefined;
  }

  /** Makes this tab the holder, whichever tab holds now. */
  async takeOver(): Promise<void> {
    if (this.isHolder || !this.channel) return;
    if (this.locks) await this.requestLock({ steal: true });
    else this.hold();
  }

  /** Sends a message to all other tabs. */
  post(message: Message): void {
    this.send({ type: "message", message });
  }

  private readonly release = (): void => {
    clearTimeout(this.timer);
    this.lockRequest?.abort();
    if (this.isHolder) this.send({ type: "released" });
    this.role = undefined;
  };

  /** The page is back from the browser's back/forward cache. */
  private readonly restore = (event: PageTransitionEvent): void => {
    if (event.persisted) this.campaign();
  };

  /** Resolves when this tab has the lock. Without options, the request waits in line. */
  private requestLock(options?: LockOptions): Promise<void> {
    this.lockRequest?.abort();
    this.lockRequest = new AbortController();
    const { signal } = this.lockRequest;
    return new Promise((granted) => {
      const keep = async (lock: Lock | null): Promise<void> => {
        if (!lock || signal.aborted) return;
        const released = new Promise((resolve) => signal.addEventListener("abort", resolve));
        this.setRole("holder");
        granted();
        await released;
      };
      // Unless this tab gave the lock up, another tab has it or has stolen it.
      const follow = (): void => {
        if (signal.aborted) return;
        this.setRole("follower");
        void this.requestLock();
      };
      this.locks?.request(this.name, options ?? { signal }, keep).then(follow, follow);
    });
  }

  private receive(envelope: Envelope<Message>): void {
    if (envelope.type === "message") this.listener.onMessage(envelope.message);
    else if (this.locks) return;
    else if (envelope.type === "holder" && (!this.isHolder || envelope.rank > this.rank)) this.follow();
    else if (this.isHolder) this.send({ type: "holder", rank: this.rank });
    else if (envelope.type === "released") this.campaign();
    else if (envelope.type === "candidate") this.compete(envelope.rank);
  }

  /** The lower rank wins. A tab that has just opened has missed the earlier candidates, so they answer it. */
  private compete(rank: number): void {
    if (rank < this.rank) this.after(SILENCE_MS, () => this.campaign());
    else if (this.isCandidate) this.send({ type: "candidate", rank: this.rank });
  }

  private campaign(): void {
    this.send({ type: "candidate", rank: this.rank });
    this.after(ELECTION_MS, () => this.hold());
    this.isCandidate = true;
  }

  private hold(): void {
    clearTimeout(this.timer);
    this.rank = newRank();
    this.send({ type: "holder", rank: this.rank });
    this.setRole("holder");
  }

  private follow(): void {
    this.setRole("follower");
    this.after(PING_MS, () => {
      this.send({ type: "ping" });
      this.after(SILENCE_MS, () => this.campaign());
    });
  }

  private setRole(role: "holder" | "follower"): void {
    if (role === this.role) return;
    this.role = role;
    this.listener.onRole(this.isHolder);
  }

  private after(ms: number, then: () => void): void {
    clearTimeout(this.timer);
    this.isCandidate = false;
    this.timer = setTimeout(then, ms);
  }

  private send(envelope: Envelope<Message>): void {
    this.channel?.postMessage(envelope);
  }
}
