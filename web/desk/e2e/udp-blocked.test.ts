// An agent whose firewall blocks UDP talks over TCP, also after her node is lost. With UDP open, she uses that.

import { execFileSync } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { Cluster, SERVERS } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn, takesHeadset } from "./world";

const [ONE, TWO, THREE] = SERVERS as [string, string, string];
const [ANA, CUSTOMER] = [600, 1_000] as const;

type Watched = Window & { connection?: RTCPeerConnection };

const cluster = new Cluster();
let chromium: Browser | undefined;

test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  cleanUp();
});

/** The protocol and address that the page's audio goes to. */
function audioPath(page: Page): Promise<string> {
  return page.evaluate(() => {
    const transport = (window as Watched).connection?.getSenders()[0]?.transport?.iceTransport;
    const remote = transport?.getSelectedCandidatePair()?.remote;
    return `${remote?.protocol} ${remote?.address}:${remote?.port}`;
  });
}

test("audio prefers UDP, and uses TCP where UDP is blocked", async () => {
  await cluster.start();
  chromium = await browser(ANA);
  const context = await chromium.newContext();
  await context.addInitScript(() => {
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        (window as Watched).connection = this;
      }
    };
  });
  const ana = await signsIn(context, TWO, "ana");
  const path = () => expect.poll(() => audioPath(ana));
  await takesHeadset(ana);
  await path().toBe(`udp ${TWO}`);

  execFileSync("iptables", ["-A", "INPUT", "-i", "lo", "-p", "udp", "--dport", "8080", "-j", "DROP"]);
  await ana.reload();
  await path().toBe(`tcp ${TWO}`);
  await goesReady(ana);
  const customer = new Caller("4713", "127.0.46.2", CUSTOMER);
  customer.calls("sales", ONE);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);

  cluster.kill(TWO);
  await path().toMatch(new RegExp(`^tcp (${ONE}|${THREE})$`));
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
});
