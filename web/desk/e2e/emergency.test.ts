// An agent dials 911 where no emergency route is set: the trunk gets it whole, and the administrator is told both.
// She also gets through when her cluster has no majority.

import type { ChildProcess } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";

import type { Browser } from "@playwright/test";

import { Cluster } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, cleanUp, signsIn, singleNode, takesHeadset } from "./world";

const NODE = "127.0.211.80";
const SERVER = `${NODE}:8080`;
const CENTRE = `
[[queue]]
id = "sales"

[[agent]]
id = "admin"
password = "admin"
role = "administrator"

[[agent]]
id = "ana"
name = "Ana"
password = "ana"

[[trunk]]
name = "carrier"
address = "sip:${NODE}:5090"
prefix = "9"
strip_prefix = true
`;

const cluster = new Cluster();
let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cluster.end();
  cleanUp();
});

test("911 from the desk reaches the trunk, and the notice appears on any page", async () => {
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin");
  await admin.goto(admin.url().replace(/(#.*)?$/, "#/configuration"));
  await admin.getByTestId("configuration-warnings").getByText("no emergency route is set").waitFor();
  await admin.goto(admin.url().replace(/#.*/, "#/configuration/trunk"));
  await admin.getByText("carrier", { exact: true }).first().click();
  await admin.getByLabel("Emergency numbers", { exact: true }).waitFor();

  const invited = once(createSocket("udp4").bind(5090, NODE).unref(), "message");
  const ana = await signsIn(await chromium.newContext(), SERVER, "ana");
  await takesHeadset(ana);
  await ana.getByRole("button", { name: "Dial" }).click();
  await ana.getByLabel("Name or number").fill("911");
  await ana.getByRole("button", { name: "Call", exact: true }).press("Enter");
  expect(String((await invited)[0])).toMatch(/^INVITE sip:911@/);
  await admin.getByText("Ana (ana) dialled 911").waitFor();
});

test("without a majority her headset dials 112, also after her node has died, and she can hang up", async () => {
  await cluster.start();
  const [one, two, three] = cluster.servers;
  const ana = await signsIn(await chromium.newContext(), two, "ana");
  await takesHeadset(ana);
  cluster.kill(three);
  cluster.kill(two);
  const phoneNode = () =>
    ana.evaluate(() => (window as { tandemSpeaker?: HTMLElement }).tandemSpeaker?.dataset["server"]);
  await expect.poll(phoneNode).toBe(`http://${one}`);
  await ana.getByText("You can still dial emergency numbers").waitFor();

  const provider = createSocket("udp4").bind(5090, "127.0.0.1").unref();
  const requests: string[] = [];
  provider.on("message", (bytes, from) => {
    const [first = "", ...headers] = String(bytes).split("\r\n");
    requests.push(first);
    const dialog = headers.filter((line) => /^(Via|From|To|Call-ID|CSeq):/.test(line)).join("\r\n");
    const status = first.startsWith("INVITE") ? "100 Trying" : "200 OK";
    provider.send(`SIP/2.0 ${status}\r\n${dialog}\r\nContent-Length: 0\r\n\r\n`, from.port, from.address);
  });
  await ana.getByRole("button", { name: "Dial" }).click();
  await ana.getByLabel("Name or number").fill("112");
  await ana.getByRole("button", { name: "Call", exact: true }).press("Enter");
  await expect.poll(() => requests).toContain("INVITE sip:112@127.0.0.1:5090 SIP/2.0");
  await ana.getByText("Emergency call to 112").waitFor();
  await ana.getByRole("button", { name: "Hang up" }).click();
  await expect.poll(() => requests).toContain("CANCEL sip:112@127.0.0.1:5090 SIP/2.0");

  // A colleague signs in during the outage, and has not connected a headset.
  const ben = await signsIn(await chromium.newContext(), one, "ben");
  await ben.getByText("No live connection").waitFor();
  await ben.getByRole("button", { name: "Dial" }).click();
  await ben.getByLabel("Name or number").fill("911");
  await ben.getByRole("button", { name: "Call", exact: true }).press("Enter");
  await expect.poll(() => requests).toContain("INVITE sip:911@127.0.0.1:5090 SIP/2.0");
  provider.close();
});
