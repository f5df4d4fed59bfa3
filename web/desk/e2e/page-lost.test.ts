// A caller whose agent loses the page or its audio goes to a colleague. One who is hung up on does not.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn, singleNode } from "./world";

const SERVER = "127.0.46.171:8080";
const [AGENT, CUSTOMER] = [600, 1_000];
const CENTRE = `
[[queue]]
id = "sales"
[[number]]
number = "sales"
queue = "sales"
${["ana", "eva", "max"].map((id) => `[[agent]]\nid = "${id}"\npassword = "${id}"\nqueues = ["sales"]`).join("\n")}
`;

type Watched = Window & { phoneSocket?: WebSocket };

let node: ChildProcess;
let chromium: Browser;

test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

/** Notes the phone's WebSocket. While `blocked` is stored, the browser learns no address to send audio to. */
function watchPhone(): void {
  window.WebSocket = class extends WebSocket {
    constructor(url: string | URL) {
      super(url);
      if (this.url.includes("/phone")) (window as Watched).phoneSocket = this;
    }
  };
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override setRemoteDescription({ type, sdp = "" }: RTCSessionDescriptionInit): Promise<void> {
      const blocked = sdp.replace(/a=(candidate:|end-of-candidates).*\r\n/g, "");
      return super.setRemoteDescription({ type, sdp: sessionStorage.getItem("blocked") ? blocked : sdp });
    }
  };
}

async function readyAgent(id: string): Promise<Page> {
  const context = await chromium.newContext();
  await context.addInitScript(watchPhone);
  const page = await signsIn(context, SERVER, id);
  await goesReady(page);
  return page;
}

async function answers(page: Page, number: string): Promise<void> {
  await page.getByTestId("offer").getByText(number).waitFor();
  await page.getByRole("button", { name: /^Answer/ }).click();
  await page.getByTestId("call").waitFor();
}

test("the callers of a closed tab and of a page without audio are kept, and a hang-up ends the call", async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(AGENT)]);
  const callers = {
    4711: new Caller("4711", "127.0.46.1", CUSTOMER),
    4712: new Caller("4712", "127.0.46.2", CUSTOMER),
  };
  const ana = await readyAgent("ana");
  callers[4711].calls("sales", SERVER);
  await answers(ana, "4711");
  const eva = await readyAgent("eva");
  callers[4712].calls("sales", SERVER);
  await answers(eva, "4712");
  const max = await readyAgent("max");

  await ana.close();
  const closed = Date.now();
  await eva.evaluate(() => sessionStorage.setItem("blocked", "yes"));
  eva.on("dialog", (dialog) => void dialog.accept());
  await eva.reload();
  await max.getByTestId("offer").waitFor();
  console.log(`a colleague rings ${Date.now() - closed} ms after the tab was closed`);

  for (const [number, caller] of Object.entries(callers)) {
    await answers(max, number);
    await Promise.all([pageHears(max, CUSTOMER), caller.hears(AGENT)]);
    expect(caller.hasEndedCall()).toBe(false);
    // The desk's button ends a queue's call by a command, so this is what sends the phone's own BYE.
    await max.evaluate(() => (window as Watched).phoneSocket?.send('{"type":"hang-up"}'));
    await expect.poll(() => caller.hasEndedCall()).toBe(true);
  }
});
