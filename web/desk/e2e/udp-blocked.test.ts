// An agent whose firewall blocks UDP talks over TCP, also after her node is lost. With UDP open, she uses that.

import { execFileSync } from "node:child_process";

import type { Browser, Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";

import { Cluster, SERVERS } from "../../client/dist/test/cluster.js";
import { browser, Caller, cleanUp, goesReady, pageHears, signsIn, takesHeadset } from "./world";

const [ONE, TWO, THREE] = SERVERS as [string, string, string];
const [ANA, CUSTOMER] = [600, 1_000] as const;

/** The firewall is changed only in the network namespace that `tests/lanes` makes, which has these links. */
const links: { ifname: string }[] = JSON.parse(execFileSync("ip", ["-json", "link"], { encoding: "utf8" }));
const isIsolated = ["out", "end"].every((name) => links.some(({ ifname }) => ifname === name));

type Watched = Window & { connection?: RTCPeerConnection };

const cluster = new Cluster();
let chromium: Browser | undefined;

afterAll(async () => {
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

test.runIf(isIsolated)("audio prefers UDP, and uses TCP where UDP is blocked", async () => {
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
  const path = () => expect.poll(() => audioPath(ana), { timeout: 30_000 });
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
  await path().toBeOneOf([`tcp ${ONE}`, `tcp ${THREE}`]);
  await Promise.all([pageHears(ana, CUSTOMER), customer.hears(ANA)]);
});
