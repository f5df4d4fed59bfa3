// The phone in this page: the microphone and speaker on one side, a node on the other.
//
// It keeps one connection, whichever node is there, and what it needs to go on with its call at the next
// one: when a node dies, or the page is reloaded, the audio is back by itself.

import { AudioOutput } from "./audio-output";
import type { Explained } from "./errors";
import { Microphone } from "./microphone";

export type PhoneState =
  | { is: "off" }
  | { is: "connecting" }
  | { is: "ready" }
  | { is: "ringing"; from: string }
  /** `dialled`: the emergency number that the phone itself has called. */
  | { is: "talking"; dialled?: string }
  | { is: "blocked" }
  /** Browsers keep the microphone from pages that came without HTTPS. */
  | { is: "insecure" }
  | { is: "taken" }
  | { is: "failed"; why: string };

type Said =
  | { type: "ready"; answer: string; resumes: boolean; ice_servers?: RTCIceServer[]; emergency_numbers?: string[] }
  | { type: "dials" }
  | { type: "rings"; from: string }
  | { type: "answered"; kept: string }
  | { type: "talks"; kept: string }
  | { type: "codec"; codec: string }
  | { type: "idle" }
  | { type: "pong" }
  | { type: "refused"; error: { message: string } }
  | { type: "taken-over" };

type Action = "answer" | "decline" | "hang-up";

/** During a call the node is asked whether it is there so often, and given up after so long. */
const PING_MS = 500;
const SILENCE_MS = 1_800;

/** How long a node may take to answer. */
const CONNECT_MS = 3_000;

/** Audio that is not connected for so long is reported. */
const AUDIO_MS = 10_000;

/** An Answer or Decline that a lost node did not confirm holds for the same caller's next ring within this time. */
const REPEAT_MS = 10_000;

export const KEPT = "tandem.phone";
/** The node at which a call rings. After a reload, that node hands the call over without ringing anew. */
export const RINGS_AT = "tandem.rings-at";
const SPEAKER = "tandem.speaker";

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
  /** Called with the numbers that `dial` takes. */
  tellEmergencyNumbers?: (numbers: string[]) => void;
  /** Where the caller is heard. */
  speaker: HTMLAudioElement;
}

/** If this fails, the browser keeps its codec and the node transcodes. */
async function sendCodec(sender: RTCRtpSender, name: string): Promise<void> {
  const parameters = sender.getParameters();
  const codec = parameters.codecs.find(({ mimeType }) => mimeType.toLowerCase() === `audio/${name.toLowerCase()}`);
  if (!codec) return;
  const encodings = parameters.encodings.map((encoding) => ({ ...encoding, codec }));
  await sender.setParameters({ ...parameters, encodings }).catch((error) => console.warn(`The codec cannot change to ${name}:`, error));
}

export class BrowserPhone {
  private state: PhoneState = { is: "off" };
  readonly microphone = new Microphone();
  readonly output: AudioOutput;
  private isSpeaking = false;
  /** The node is ready, but sends no calls until the audio has connected. */
  private awaitsAudio = false;
  private connection: RTCPeerConnection | undefined;
  private sender: RTCRtpSender | undefined;
  private socket: WebSocket | undefined;
  private beat: ReturnType<typeof setInterval> | undefined;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private heard = 0;
  private silentBeats = 0;
  private tries = 0;
  private isOn = false;
  /** Kept over reconnections, as a failed connection is replaced by one that may fail too. */
  private unconnectedSince: number | undefined;
  private hasNoAudio = false;
  /** Settles when the browser has the node's answer, and every change of codec that was asked for since. */
  private negotiated: Promise<void> = Promise.resolve();
  private dialled = "";
  private offer: RTCSessionDescriptionInit | undefined;
  /** What the person did last, until the phone shows its effect. It is repeated at the next node. */
  private unconfirmed: { type: Action; from: string | undefined; at: number } | undefined;

  constructor(private readonly options: PhoneOptions) {
    this.output = new AudioOutput(options.speaker, SPEAKER);
  }

  /** Asks for the microphone, and connects. */
  async start(): Promise<void> {
    if (this.isOn) return this.options.tell(this.state);
    if (!navigator.mediaDevices) return this.tell({ is: "insecure" });
    this.isOn = true;
    this.tell({ is: "connecting" });
    try {
      if (!(await this.microphone.open())) return;
    } catch (error) {
      return this.stopWithoutMicrophone(error);
    }
    navigator.mediaDevices.addEventListener("devicechange", this.restoreDevices);
    void this.output.restore();
    this.noteAudio(true);
    this.connect().catch((error) => this.turnOff({ is: "failed", why: String(error) }));
  }

  stop(): void {
    sessionStorage.removeItem(KEPT);
    this.turnOff({ is: "off" });
  }

  private turnOff(state: PhoneState): void {
    this.isOn = false;
    this.unconfirmed = undefined;
    this.disconnect();
    this.microphone.close();
    navigator.mediaDevices?.removeEventListener("devicechange", this.restoreDevices);
    this.tell(state);
  }

  private stopWithoutMicrophone(error?: unknown): void {
    const isBlocked = error instanceof DOMException && error.name === "NotAllowedError";
    this.turnOff(isBlocked ? { is: "blocked" } : { is: "failed", why: this.options.noMicrophone?.() ?? String(error) });
  }

  /** Lifts the phone. */
  answer(): void {
    this.act("answer");
  }

  decline(): void {
    this.act("decline");
  }

  hangUp(): void {
    this.act("hang-up");
  }

  /** Calls an emergency number through this phone's node, which needs no majority for it. */
  dial(to: string): void {
    this.dialled = to;
    this.say({ type: "dial", to });
  }

  private act(type: Action): void {
    this.unconfirmed = { type, from: this.state.is === "ringing" ? this.state.from : undefined, at: Date.now() };
    this.say({ type });
  }

  /** Speaks through another microphone from now on. */
  async use(device?: string): Promise<void> {
    if (await this.microphone.open(device)) this.speaks(this.isSpeaking);
  }

  async stats(): Promise<RTCStatsReport | undefined> {
    return this.connection?.getStats();
  }

  /** A headset was plugged in or out. */
  private readonly restoreDevices = (): void => {
    if (this.microphone.isSubstitute) this.reopenMicrophone();
    void this.output.restore();
  };

  /** Without a microphone the phone turns off, so that it gets no calls. A call in progress waits for one instead. */
  private reopenMicrophone(): void {
    const giveUp = (error?: unknown) => {
      if (!this.microphone.isLive && !this.isSpeaking) this.stopWithoutMicrophone(error);
    };
    if (!this.microphone.isOpening) this.use().catch(giveUp);
    else if (this.hasNoAudio) giveUp(); // Nobody answers the browser's question.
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
    // A browser reads this setting only if it can change the codec of a running connection.
    let canSwitch = false;
    const probe = Object.defineProperty({}, "codec", { get: () => void (canSwitch = true) });
    const { sender } = connection.addTransceiver("audio", { direction: "sendrecv", sendEncodings: [probe] });
    this.sender = sender;
    connection.ontrack = ({ track }) => {
      this.options.speaker.srcObject = new MediaStream([track]);
      this.options.speaker.play().catch(() => undefined); // The page shows a button then.
    };
    connection.onconnectionstatechange = () => {
      if (connection !== this.connection) return;
      const { connectionState } = connection;
      if (connectionState !== "connecting") this.noteAudio(connectionState === "connected" && this.microphone.isLive);
      if (connectionState === "failed") this.again();
    };
    // The node is found by its address and finds us by our checks: no candidate is waited for.
    const offer = await connection.createOffer();
    const token = await this.options.token();
    if (connection !== this.connection) return;
    if (token === undefined) return this.stop();
    this.offer = offer;
    this.options.speaker.dataset["server"] = server;
    const socket = new WebSocket(server.replace(/^http/, "ws") + `/phone?wait_for_audio=true&keep_answers=true&switch_codecs=${canSwitch}`);
    this.socket = socket;
    this.heard = Date.now() + CONNECT_MS - SILENCE_MS;
    socket.onopen = () => {
      const kept = sessionStorage.getItem(KEPT);
      this.say({ type: "hello", token, offer: offer.sdp, ...(kept ? { kept } : {}) });
    };
    socket.onmessage = ({ data }) => {
      if (socket !== this.socket) return;
      this.heard = Math.max(this.heard, Date.now());
      this.silentBeats = 0;
      this.receive(JSON.parse(String(data)) as Said);
    };
    socket.onclose = () => {
      if (socket === this.socket) this.again();
    };
    clearInterval(this.beat);
    this.silentBeats = 0;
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
    // A page that was busy has sent no pings, so the time alone says nothing about the node.
    this.silentBeats += 1;
    if (this.silentBeats * PING_MS > SILENCE_MS && Date.now() - this.heard > SILENCE_MS) {
      sessionStorage.removeItem(RINGS_AT);
      return this.again();
    }
    if (this.socket?.readyState === WebSocket.OPEN) this.say({ type: "ping" });
    if (this.connection?.remoteDescription) this.noteAudio(this.connection.connectionState === "connected" && this.microphone.isLive);
    if (this.isOn && !this.microphone.isLive) this.reopenMicrophone();
  }

  private noteAudio(isConnected: boolean): void {
    this.unconnectedSince = isConnected ? undefined : (this.unconnectedSince ?? Date.now());
    const hasNoAudio = this.unconnectedSince !== undefined && Date.now() - this.unconnectedSince >= AUDIO_MS;
    if (hasNoAudio !== this.hasNoAudio) this.options.tellNoAudio((this.hasNoAudio = hasNoAudio));
    if (this.awaitsAudio && (isConnected || hasNoAudio)) this.tell({ is: "ready" });
  }

  /** Awaits nothing, or the state of one frame could overwrite that of the next. */
  private receive(said: Said): void {
    if (said.type !== "pong" && said.type !== "codec") sessionStorage.removeItem(RINGS_AT);
    switch (said.type) {
      case "ready":
        this.tries = 0;
        this.options.tellEmergencyNumbers?.(said.emergency_numbers ?? []);
        this.negotiated = this.connectAudio(said.answer, said.ice_servers);
        this.speaks(said.resumes);
        if (said.resumes && this.unconfirmed?.type === "hang-up") this.hangUp();
        if (said.resumes) return;
        if (this.unconfirmed?.type === "hang-up") this.unconfirmed = undefined;
        sessionStorage.removeItem(KEPT);
        this.tell({ is: "connecting" });
        this.awaitsAudio = true;
        return;
      case "rings": {
        sessionStorage.setItem(RINGS_AT, this.options.speaker.dataset["server"]!);
        const last = this.unconfirmed;
        if (last?.from === said.from && Date.now() - last.at < REPEAT_MS) return this.say({ type: last.type });
        this.unconfirmed = undefined;
        return this.tell({ is: "ringing", from: said.from });
      }
      case "dials":
        this.speaks(true);
        return this.tell({ is: "talking", dialled: this.dialled });
      case "answered":
        return sessionStorage.setItem(KEPT, said.kept);
      case "talks":
        if (this.unconfirmed?.type !== "hang-up") this.unconfirmed = undefined;
        sessionStorage.setItem(KEPT, said.kept);
        this.speaks(true);
        return this.tell(this.state.is === "talking" ? this.state : { is: "talking" });
      case "codec": {
        const { sender } = this;
        this.negotiated = this.negotiated.then(() => sender && sendCodec(sender, said.codec));
        return;
      }
      case "idle":
        this.unconfirmed = undefined;
        sessionStorage.removeItem(KEPT);
        this.speaks(false);
        return this.tell({ is: "ready" });
      case "taken-over":
        return this.turnOff({ is: "taken" });
      case "refused":
        return this.tell({ is: "failed", why: this.options.explain?.(said.error) ?? said.error.message });
      case "pong":
        return;
    }
  }

  /** The browser looks for paths once it has its own offer, so it gets that only after the TURN servers. */
  private async connectAudio(sdp: string, iceServers?: RTCIceServer[]): Promise<void> {
    const { connection, offer } = this;
    if (!connection) return;
    try {
      if (iceServers) connection.setConfiguration({ ...connection.getConfiguration(), iceServers });
    } catch (error) {
      console.warn("This browser refuses the TURN servers:", error);
    }
    connection.onicecandidateerror = ({ url, errorCode, errorText }) => console.warn(`${url}: ${errorCode} ${errorText}`);
    await connection.setLocalDescription(offer);
    if (connection === this.connection) await connection.setRemoteDescription({ type: "answer", sdp });
  }

  /** The microphone stays open, or the browser lets the page sleep; it is heard only during calls. */
  private speaks(does: boolean): void {
    this.isSpeaking = does;
    // The browser applies replacements in their order. One fails only when its connection has closed.
    this.sender?.replaceTrack((does && this.microphone.track) || null).catch(() => undefined);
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
    this.awaitsAudio = false;
    this.options.tell(state);
  }
}
