// The phone in this page: the microphone and speaker on one side, a node on the other.
//
// It keeps one connection, whichever node is there, and what it needs to go on with its call at the next
// one: when a node dies, or the page is reloaded, the audio is back by itself.

import type { Explained } from "./errors";

export type PhoneState =
  | { is: "off" }
  | { is: "connecting" }
  | { is: "ready" }
  | { is: "ringing"; from: string }
  | { is: "talking" }
  | { is: "blocked" }
  /** Browsers keep the microphone from pages that came without HTTPS. */
  | { is: "insecure" }
  | { is: "taken" }
  | { is: "failed"; why: string };

/** How good the way to the node is. */
export interface Quality {
  rttMs: number;
  lostPercent: number;
}

type Said =
  | { type: "ready"; answer: string; resumes: boolean }
  | { type: "rings"; from: string }
  | { type: "talks"; kept: string }
  | { type: "idle" }
  | { type: "pong" }
  | { type: "refused"; error: { message: string } }
  | { type: "taken-over" };

/** During a call the node is asked whether it is there so often, and given up after so long. */
const PING_MS = 500;
const SILENCE_MS = 1_800;

/** How long a node may take to answer. */
const CONNECT_MS = 3_000;

/** Audio that is not connected for so long is reported. */
const AUDIO_MS = 10_000;

export const KEPT = "tandem.phone";
/** The node at which a call rings. After a reload, that node hands the call over without ringing anew. */
export const RINGS_AT = "tandem.rings-at";
const DEVICE = "tandem.microphone";

export interface PhoneOptions {
  /** Translates a refusal. The chat on a customer's site has no room for the texts of all errors. */
  explain?: (error: Explained) => string;
  /** Says that the microphone is missing or in use. */
  noMicrophone?: () => string;
  servers: () => string[];
  token: () => Promise<string | undefined>;
  tell: (state: PhoneState) => void;
  /** Called when the audio has not connected although the node answers, and when that is over. */
  tellNoAudio: (hasNoAudio: boolean) => void;
  /** Where the caller is heard. */
  speaker: HTMLAudioElement;
}

export class BrowserPhone {
  private state: PhoneState = { is: "off" };
  private microphone: MediaStream | undefined;
  private connection: RTCPeerConnection | undefined;
  private sender: RTCRtpSender | undefined;
  private socket: WebSocket | undefined;
  private beat: ReturnType<typeof setInterval> | undefined;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private heard = 0;
  private tries = 0;
  private isOn = false;
  /** Kept over reconnections, as a failed connection is replaced by one that may fail too. */
  private unconnectedSince: number | undefined;
  private hasNoAudio = false;

  constructor(private readonly options: PhoneOptions) {}

  /** Asks for the microphone, and connects. */
  async start(): Promise<void> {
    if (this.isOn) return this.tell(this.state);
    if (!navigator.mediaDevices) return this.tell({ is: "insecure" });
    this.isOn = true;
    this.tell({ is: "connecting" });
    try {
      await this.openMicrophone();
    } catch (error) {
      this.isOn = false;
      const isBlocked = error instanceof DOMException && error.name === "NotAllowedError";
      return this.tell(isBlocked ? { is: "blocked" } : { is: "failed", why: this.options.noMicrophone?.() ?? String(error) });
    }
    if (!this.isOn) return this.microphone?.getTracks().forEach((track) => track.stop());
    this.unconnectedSince = undefined;
    void this.connect();
  }

  stop(): void {
    this.isOn = false;
    sessionStorage.removeItem(KEPT);
    this.disconnect();
    this.microphone?.getTracks().forEach((track) => track.stop());
    this.tell({ is: "off" });
  }

  /** Lifts the phone. */
  answer(): void {
    this.say({ type: "answer" });
  }

  decline(): void {
    this.say({ type: "decline" });
  }

  hangUp(): void {
    this.say({ type: "hang-up" });
  }

  /** The microphone's stream, for a meter. */
  get stream(): MediaStream | undefined {
    return this.microphone;
  }

  /** Speaks through another microphone from now on. */
  async use(device: string): Promise<void> {
    localStorage.setItem(DEVICE, device);
    const before = this.microphone;
    await this.openMicrophone();
    before?.getTracks().forEach((track) => track.stop());
    if (this.state.is === "talking") await this.speaks(true);
  }

  async quality(): Promise<Quality | undefined> {
    const stats = await this.connection?.getStats();
    let rttMs: number | undefined;
    let [lost, received] = [0, 0];
    stats?.forEach((stat) => {
      if (stat.type === "candidate-pair" && stat.nominated) rttMs = (stat.currentRoundTripTime ?? 0) * 1000;
      if (stat.type === "inbound-rtp") [lost, received] = [stat.packetsLost ?? 0, stat.packetsReceived ?? 0];
    });
    if (rttMs === undefined) return undefined;
    const lostPercent = received + lost === 0 ? 0 : (100 * lost) / (received + lost);
    return { rttMs: Math.round(rttMs), lostPercent: Math.round(lostPercent * 10) / 10 };
  }

  private async openMicrophone(): Promise<void> {
    const deviceId = localStorage.getItem(DEVICE);
    const audio = {
      echoCancellation: true, noiseSuppression: true, autoGainControl: true, ...(deviceId ? { deviceId } : {}),
    };
    this.microphone = await navigator.mediaDevices.getUserMedia({ audio });
  }

  private async connect(): Promise<void> {
    if (!this.isOn) return;
    if (this.state.is !== "talking") this.tell({ is: "connecting" });
    const servers = this.options.servers();
    // The first is the desk's node. If that is not the one that has just failed, it is the best guess.
    const isFirstBetter = this.tries === 1 && servers[0] !== this.options.speaker.dataset["server"];
    const server = sessionStorage.getItem(RINGS_AT) ?? servers[isFirstBetter ? 0 : this.tries % servers.length]!;
    const connection = new RTCPeerConnection({ bundlePolicy: "max-bundle" });
    this.connection = connection;
    const { sender } = connection.addTransceiver("audio", { direction: "sendrecv" });
    this.sender = sender;
    connection.ontrack = ({ track }) => {
      this.options.speaker.srcObject = new MediaStream([track]);
      this.options.speaker.play().catch(() => undefined); // The page shows a button then.
    };
    connection.onconnectionstatechange = () => {
      if (connection === this.connection && connection.connectionState === "failed") this.again();
    };
    // The node is found by its address and finds us by our checks: no candidate is waited for.
    await connection.setLocalDescription(await connection.createOffer());
    const token = await this.options.token();
    if (connection !== this.connection) return;
    if (token === undefined) return this.stop();
    this.options.speaker.dataset["server"] = server;
    const socket = new WebSocket(server.replace(/^http/, "ws") + "/phone");
    this.socket = socket;
    this.heard = Date.now() + CONNECT_MS - SILENCE_MS;
    socket.onopen = () => {
      const kept = sessionStorage.getItem(KEPT);
      this.say({ type: "hello", token, offer: connection.localDescription!.sdp, ...(kept ? { kept } : {}) });
    };
    socket.onmessage = ({ data }) => {
      if (socket !== this.socket) return;
      this.heard = Math.max(this.heard, Date.now());
      void this.receive(JSON.parse(String(data)) as Said);
    };
    socket.onclose = () => {
      if (socket === this.socket) this.again();
    };
    clearInterval(this.beat);
    this.beat = setInterval(() => this.looks(), PING_MS);
  }

  /** The desk has reached this node. A phone that still waits for another one goes there too. */
  follow(server: string): void {
    if (!this.socket || sessionStorage.getItem(RINGS_AT) || this.options.speaker.dataset["server"] === server) return;
    if (this.socket.readyState === WebSocket.OPEN && Date.now() - this.heard < SILENCE_MS) return;
    this.disconnect();
    this.tries = 0;
    void this.connect();
  }

  /** A node that says nothing is gone, long before the network says so. */
  private looks(): void {
    if (Date.now() - this.heard > SILENCE_MS) return this.again();
    if (this.socket?.readyState === WebSocket.OPEN) this.say({ type: "ping" });
    if (this.connection?.remoteDescription) this.noteAudio(this.connection.connectionState === "connected");
  }

  private noteAudio(isConnected: boolean): void {
    this.unconnectedSince = isConnected ? undefined : (this.unconnectedSince ?? Date.now());
    const hasNoAudio = this.unconnectedSince !== undefined && Date.now() - this.unconnectedSince >= AUDIO_MS;
    if (hasNoAudio !== this.hasNoAudio) this.options.tellNoAudio((this.hasNoAudio = hasNoAudio));
  }

  private async receive(said: Said): Promise<void> {
    if (said.type !== "pong") sessionStorage.removeItem(RINGS_AT);
    switch (said.type) {
      case "ready":
        this.tries = 0;
        await this.connection?.setRemoteDescription({ type: "answer", sdp: said.answer });
        if (said.resumes) return this.speaks(true);
        sessionStorage.removeItem(KEPT);
        // A call may have begun to ring meanwhile.
        return sessionStorage.getItem(RINGS_AT) ? undefined : this.tell({ is: "ready" });
      case "rings":
        sessionStorage.setItem(RINGS_AT, this.options.speaker.dataset["server"]!);
        return this.tell({ is: "ringing", from: said.from });
      case "talks":
        sessionStorage.setItem(KEPT, said.kept);
        if (this.state.is !== "talking") await this.speaks(true);
        return this.tell({ is: "talking" });
      case "idle":
        sessionStorage.removeItem(KEPT);
        await this.speaks(false);
        return this.tell({ is: "ready" });
      case "taken-over":
        this.isOn = false;
        this.disconnect();
        return this.tell({ is: "taken" });
      case "refused":
        return this.tell({ is: "failed", why: this.options.explain?.(said.error) ?? said.error.message });
      case "pong":
        return;
    }
  }

  /** The microphone stays open, or the browser lets the page sleep; it is heard only during calls. */
  private async speaks(does: boolean): Promise<void> {
    await this.sender?.replaceTrack(does ? (this.microphone?.getAudioTracks()[0] ?? null) : null);
  }

  private again(): void {
    // A page that is being left may see its socket close, so only a second failure gives the node up.
    if (this.tries > 0) sessionStorage.removeItem(RINGS_AT);
    this.disconnect();
    if (!this.isOn) return;
    const pause = this.tries === 0 ? 0 : Math.min(4_000, 150 * 2 ** this.tries) * (0.5 + Math.random() / 2);
    this.tries += 1;
    this.retry = setTimeout(() => void this.connect(), pause);
  }

  private disconnect(): void {
    clearInterval(this.beat);
    clearTimeout(this.retry);
    const { socket, connection } = this;
    this.socket = this.connection = this.sender = undefined;
    socket?.close();
    connection?.close();
  }

  private say(frame: object): void {
    if (this.socket?.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(frame));
  }

  private tell(state: PhoneState): void {
    this.state = state;
    this.options.tell(state);
  }
}
