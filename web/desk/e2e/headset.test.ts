// A browser gets calls only while its audio works, and sends the microphone that the agent chose.

import type { ChildProcess } from "node:child_process";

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

type Watched = Window & { connection?: RTCPeerConnection };

let node: ChildProcess;
let chromium: Browser;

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

const sent = (page: Page): Promise<string | undefined> =>
  page.evaluate(() => (window as Watched).connection?.getSenders()[0]?.track?.label);

test("a customer waits while the agent has no audio, and then hears the chosen microphone", async () => {
  const context = await chromium.newContext({ permissions: ["microphone"] });
  await context.addInitScript(watchConnections);
  const page = await signsIn(context, SERVER, "ana");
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
