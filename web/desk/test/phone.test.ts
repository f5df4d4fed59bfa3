// The browser's phone against a scripted node, connection and set of microphones.

import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { BrowserPhone } from "../src/phone";

class Track {
  readyState = "live";
  constructor(readonly deviceId: string) {}
  getSettings = () => ({ deviceId: this.deviceId });
  stop(): void {
    this.readyState = "ended";
  }
}

class Devices extends EventTarget {
  plugged = ["laptop", "headset"];
  tracks: Track[] = [];

  async getUserMedia({ audio }: { audio: { deviceId?: { exact?: string } } }): Promise<unknown> {
    const device = audio.deviceId?.exact ?? this.plugged[0] ?? "";
    if (!this.plugged.includes(device)) throw new DOMException("", "NotFoundError");
    const track = new Track(device);
    this.tracks.push(track);
    return { getTracks: () => [track], getAudioTracks: () => [track] };
  }

  async plug(...plugged: string[]): Promise<void> {
    this.plugged = plugged;
    for (const track of this.tracks) if (!plugged.includes(track.deviceId)) track.stop();
    this.dispatchEvent(new Event("devicechange"));
    await settle();
  }
}

class Connection {
  connectionState = "connected";
  localDescription = {};
  remoteDescription = {};
  createOffer = async () => ({});
  setLocalDescription = vi.fn();
  setRemoteDescription = () => new Promise((done) => setTimeout(done, 5));
  close = vi.fn();
  addTransceiver = () => ({ sender: this });
  async replaceTrack(track: Track | null): Promise<void> {
    await new Promise((done) => setTimeout(done, 5));
    sent = track?.deviceId;
  }
}

class Socket {
  onmessage?: (event: { data: string }) => void;
  close = vi.fn();
  send = (text: string) => {
    const { type } = JSON.parse(text) as { type: string };
    if (type === "ping") receive("pong");
    else this.actions.push(type);
  };
  actions: string[] = [];
  onclose?: () => void;
  constructor() {
    sockets.push(this);
  }
}

let devices: Devices;
let sockets: Socket[];
let phone: BrowserPhone;
let state: string;
let from: string;
/** The microphone that the customer hears. */
let sent: string | undefined;

const settle = () => vi.advanceTimersByTimeAsync(1_000);

function receive(...types: string[]): void {
  for (const type of types) sockets.at(-1)?.onmessage?.({ data: JSON.stringify({ type, kept: "call", from }) });
}

async function start(...frames: string[]): Promise<void> {
  await phone.start();
  await settle();
  receive("ready", ...frames);
  await settle();
}

function storage(): Partial<Storage> {
  const items = new Map<string, string>();
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => items.set(key, value),
    removeItem: (key) => items.delete(key),
  };
}

beforeEach(() => {
  vi.useFakeTimers();
  [devices, sockets, sent, from] = [new Devices(), [], undefined, "4711"];
  vi.stubGlobal("navigator", { mediaDevices: devices });
  vi.stubGlobal("RTCPeerConnection", Connection);
  vi.stubGlobal("WebSocket", Socket);
  vi.stubGlobal("localStorage", storage());
  vi.stubGlobal("sessionStorage", storage());
  phone = new BrowserPhone({
    servers: () => ["http://node"],
    token: async () => "token",
    tell: ({ is }) => {
      state = is;
    },
    tellNoAudio: vi.fn(),
    speaker: { dataset: {} } as HTMLAudioElement,
  });
});

afterEach(() => {
  phone.stop();
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

test.each([
  [["idle", "rings"], "ringing", undefined],
  [["idle", "talks"], "talking", "laptop"],
  [["idle", "talks", "idle"], "ready", undefined],
  [["idle", "taken-over"], "taken", undefined],
])("after a call, %j in one burst leaves the phone %s", async (frames, expected, heard) => {
  await start("talks");
  receive(...frames);
  await settle();
  expect([state, sent]).toEqual([expected, heard]);
});

test("a call that is answered while the phone connects can still be resumed", async () => {
  await start("talks");
  expect([state, sent, sessionStorage.getItem("tandem.phone")]).toEqual(["talking", "laptop", "call"]);
});

test("an answer can be resumed before the call has confirmed it", async () => {
  await start("rings");
  receive("answered");
  expect([state, sessionStorage.getItem("tandem.phone")]).toEqual(["ringing", "call"]);
});

test("a page that was busy keeps its connection, and leaves a node that is silent for two seconds", async () => {
  await start("talks");
  vi.setSystemTime(Date.now() + 5_000);
  await settle();
  expect(sockets.length).toBe(1);
  for (const socket of sockets) socket.send = vi.fn();
  await vi.advanceTimersByTimeAsync(2_010);
  expect(sockets.length).toBe(2);
});

test.each([
  ["the same caller", "4711", [], 0, ["answer"]],
  ["another caller", "4712", [], 0, []],
  ["the same caller much later", "4711", [], 10_000, []],
  ["a call after the answered one", "4711", ["talks", "idle"], 0, []],
])("an Answer at a node that is then lost, and %s rings at the next", async (_, caller, confirmed, wait, repeated) => {
  await start("rings");
  phone.answer();
  receive(...confirmed);
  await vi.advanceTimersByTimeAsync(wait);
  sockets[0]!.onclose?.();
  await settle();
  from = caller;
  receive("ready", "rings");
  expect([sockets[1]!.actions, state === "ringing"]).toEqual([repeated, repeated.length === 0]);
});

test("the chosen microphone is used whenever it is plugged in", async () => {
  await start("talks");
  await phone.use("headset");
  await expect(phone.use("broken")).rejects.toThrow();
  await settle();
  expect(sent).toBe("headset");
  await devices.plug("laptop");
  expect([sent, phone.microphone.isSubstitute]).toEqual(["laptop", true]);
  await devices.plug("laptop", "headset");
  expect([sent, phone.microphone.isSubstitute]).toEqual(["headset", false]);
});

test("without a microphone the call goes on, and then the phone leaves the node", async () => {
  await start("talks");
  await devices.plug();
  expect(state).toBe("talking");
  receive("idle");
  await settle();
  expect([state, sockets.map(({ close }) => close.mock.calls.length)]).toEqual(["failed", [1]]);
});

test("a phone that is restarted while it starts has one connection and one microphone", async () => {
  void phone.start();
  phone.stop();
  await start();
  expect([state, sockets.length]).toEqual(["ready", 1]);
  expect(devices.tracks.map((track) => track.readyState)).toEqual(["ended", "live"]);
});

test.each([
  ["navigator", {}, "insecure"],
  ["RTCPeerConnection", undefined, "failed"],
])("a page whose %s is %j says so, and opens no phone", async (name, value, expected) => {
  vi.stubGlobal(name, value);
  await start();
  expect([state, sockets]).toEqual([expected, []]);
});
