// A browser gets calls only while its audio works, uses the devices that the agent chose, and warns of poor audio.

import { type ChildProcess, execFileSync } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn, singleNode } from "./world";

const SERVER = "127.0.46.161:8080";
const [ANA, CUSTOMER] = [600, 1_000];
const WAIT = { timeout: 60_000 };

const CENTRE = `
[[queue]]
id = "sales"
[[number]]
number = "sales"
queue = "sales"
[[agent]]
id = "ana"
password = "ana"
queues = ["sales"]
`;

type Watched = Window & { connection?: RTCPeerConnection; played?: HTMLMediaElement; unplugged?: string };

let node: ChildProcess;
let chromium: Browser;
let page: Page;

// The tests share one call.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(ANA)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

/** While `blocked` is stored, the browser learns no address to send audio to. */
function watchConnections(): void {
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override setRemoteDescription({ type, sdp = "" }: RTCSessionDescriptionInit): Promise<void> {
      (window as Watched).connection = this;
      const blocked = sdp.replace(/a=(candidate:|end-of-candidates).*\r\n/g, "");
      return super.setRemoteDescription({ type, sdp: sessionStorage.getItem("blocked") ? blocked : sdp });
    }
  };
}

/** Notes the element that played last, and hides the device that is `unplugged`. */
function watchDevices(): void {
  const { play } = HTMLMediaElement.prototype;
  HTMLMediaElement.prototype.play = function () {
    (window as Watched).played = this;
    return play.call(this);
  };
  const devices = navigator.mediaDevices;
  const list = devices?.enumerateDevices.bind(devices);
  if (devices)
    devices.enumerateDevices = async () =>
      (await list()).filter(({ label }) => label !== (window as Watched).unplugged);
}

const sent = (page: Page): Promise<string | undefined> =>
  page.evaluate(() => (window as Watched).connection?.getSenders()[0]?.track?.label);

test("a customer waits while the agent has no audio, and then hears the chosen microphone", async () => {
  const context = await chromium.newContext({ permissions: ["microphone"] });
  await context.addInitScript(watchConnections);
  await context.addInitScript(watchDevices);
  page = await signsIn(context, SERVER, "ana");
  page.on("dialog", (dialog) => void dialog.accept());
  const [api, once] = [`http://${SERVER}/api/v1`, { Connection: "close" }];
  const login = await page.request.post(`${api}/login`, { headers: once, data: { user: "ana", password: "ana" } });
  const headers = { ...once, Authorization: `Bearer ${(await login.json()).token}` };
  const first = async (path: string) => (await (await page.request.get(`${api}/${path}`, { headers })).json()).items[0];
  const hasPhone = () => expect.poll(async () => !(await first("team")).no_phone, WAIT);
  await goesReady(page);
  await page.locator("[data-testid=state][data-state=ready]").waitFor();
  await hasPhone().toBe(true);

  await page.evaluate(() => sessionStorage.setItem("blocked", "yes"));
  await page.reload();
  await hasPhone().toBe(false);
  const customer = new Caller("4741", "127.0.46.162", CUSTOMER);
  customer.calls("sales", SERVER);
  await expect.poll(async () => (await first("queues")).waiting, WAIT).toBe(1);

  // A new connection gets no call before its audio works either.
  const frames: string[] = [];
  page.on("websocket", (socket) => socket.on("framereceived", ({ payload }) => frames.push(String(payload))));
  await page.reload();
  await page.getByRole("alert").getByText("so it gets no new calls").waitFor();
  expect(frames.filter((frame) => frame.includes('"rings"'))).toEqual([]);

  await page.evaluate(() => sessionStorage.removeItem("blocked"));
  await page.reload();
  await page.getByRole("button", { name: /^Answer/ }).click();
  await Promise.all([pageHears(page, CUSTOMER), customer.hears(ANA)]);

  await page.getByTestId("phone").click();
  await page.getByRole("combobox", { name: "Microphone" }).click();
  await page.getByTitle("Fake Audio Input 2").click();
  await expect.poll(() => sent(page), WAIT).toBe("Fake Audio Input 2");
  await customer.hears(ANA);
});

test("one key leads to the call's note, at the desk and on other pages", async () => {
  await page.getByTestId("phone").click();
  const note = page.getByLabel("Note", { exact: true });
  await page.keyboard.press("Alt+J");
  await page.keyboard.type("Wants ");
  await page.getByRole("link", { name: "Customers" }).click();
  await page.getByRole("button", { name: "Call notes" }).waitFor();
  await page.keyboard.press("Alt+J");
  await expect(note).toBeFocused();
  await page.keyboard.type("a refund");
  await expect(note).toHaveValue("Wants a refund");
  await page.keyboard.press("Escape");
});

test("the headset warns when every fourth packet is lost, in either direction", async () => {
  const warning = page.getByTestId("audio-warning");
  for (const [port, words] of [
    ["--sport", "you may miss words"],
    ["--dport", "your voice is breaking up"],
  ]) {
    const rule = `INPUT -i lo -p udp ${port} 8080 -m statistic --mode nth --every 4 --packet 0 -j DROP`.split(" ");
    execFileSync("iptables", ["-A", ...rule]);
    await expect(warning).toHaveText(`Poor audio: ${words}`);
    execFileSync("iptables", ["-D", ...rule]);
  }
  await page.keyboard.press("Alt+E");
  await expect(warning).toBeEmpty();
});

test("the speaker and the ringing device are remembered, and the default stands in for an unplugged one", async () => {
  const devices = [
    ["Speaker", "Fake Audio Output 1"],
    ["Ringing device", "Fake Audio Output 2"],
  ] as const;
  const playsOn = () =>
    expect.poll(() =>
      page.evaluate(async () => {
        const id = (window as Watched).played?.sinkId;
        return id && (await navigator.mediaDevices.enumerateDevices()).find(({ deviceId }) => deviceId === id)?.label;
      }),
    );
  const unplug = (unplugged: string) =>
    page.evaluate((unplugged) => {
      (window as Watched).unplugged = unplugged;
      navigator.mediaDevices.dispatchEvent(new Event("devicechange"));
    }, unplugged);

  await page.getByTestId("phone").click();
  for (const [name, device] of devices) {
    await page.getByRole("combobox", { name }).click();
    await page.locator(".ant-select-dropdown:visible").getByTitle(device).click();
    await page.locator(".bar-device .ant-select-content").getByText(device).waitFor();
  }
  // Headless Chromium changes the ids on a reload, so the microphone would be reported as missing.
  await page.evaluate(() => localStorage.removeItem("tandem.microphone"));
  await page.reload();
  await page.locator("[data-testid=phone][data-state=ready]").click();
  for (const [name, device] of devices) {
    if (name === "Ringing device") await page.getByRole("button", { name: "Test ring" }).click();
    await playsOn().toBe(device);
    await unplug(device);
    await expect(page.getByTestId("audio-warning")).toHaveText(`${name} not found: using the default one`);
    await playsOn().toBe("");
    await unplug("");
    await playsOn().toBe(device);
  }
  await expect(page.getByTestId("audio-warning")).toBeEmpty();
});
