// From the package to a recorded call over a trunk, in the browser alone: no file is edited, and nothing is restarted.
//
// It counts each click, each filled field and each chosen file.

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser, Locator, Page } from "@playwright/test";

import { logOf, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, serious } from "./world";

/** Addresses of the test's own network namespace. */
const [NODE, CARRIER] = ["192.0.2.1", "192.0.2.2"];
const NUMBER = "+442079460000";
const [AGENT, CUSTOMER] = [600, 1_000];
const [MENU_STEPS_MAX, STEPS_MAX] = [8, 70];

const folder = mkdtempSync(join(tmpdir(), "tandem-installed-"));
const registrar = createSocket("udp4").unref();
let node: ChildProcess | undefined;
let chromium: Browser | undefined;

test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  registrar.close();
  cleanUp();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

/** Unpacks the Debian package. tests/nodes/package.rs covers its scripts and its service. */
function install(): string {
  const env = { ...process.env, COMPRESSION: "-Znone", ARCHIVE: "no" };
  execFileSync(join(import.meta.dirname, "../../../packaging/build"), [process.env["TANDEM"]!, folder], { env });
  execFileSync("dpkg-deb", ["--extract", readdirSync(folder).find((file) => file.endsWith(".deb"))!, "root"], {
    cwd: folder,
  });
  return join(folder, "root/usr/bin/tandem");
}

function startCarrier(): void {
  execFileSync("ip", ["address", "replace", `${CARRIER}/24`, "dev", "out"]);
  registrar.bind(5070, CARRIER).on("message", (bytes, from) => {
    const request = String(bytes);
    const isChallenged = request.startsWith("REGISTER") && !request.includes('username="acme"');
    const status = isChallenged ? '401 Unauthorized\r\nWWW-Authenticate: Digest realm="carrier", nonce="1"' : "200 OK";
    const copied = request.split("\r\n").filter((line) => /^(Via|From|To|Call-ID|CSeq|Contact|Expires):/.test(line));
    registrar.send([`SIP/2.0 ${status}`, ...copied, "Content-Length: 0", "", ""].join("\r\n"), from.port, from.address);
  });
}

async function logIn(page: Page, user: string, password: string): Promise<void> {
  await page.locator("#user").fill(user);
  await page.locator("#password").fill(password);
  await page.locator("button[type=submit]").click();
}

test("a centre of twenty goes live", async () => {
  test.setTimeout(420_000);
  const program = install();
  startCarrier();
  const init = [
    "init",
    "--no-start",
    "--address",
    NODE,
    "--folder",
    join(folder, "etc"),
    "--data",
    join(folder, "data"),
  ];
  const [, url, password] = /the desk +(\S+) as admin, password (\S+)/.exec(
    execFileSync(program, init, { encoding: "utf8" }),
  )!;
  node = spawn(program, ["run", "--config", join(folder, "etc/node.toml")], {
    stdio: ["ignore", "ignore", logOf("node")],
  });
  await until("the node is ready", async () => (await fetch(`${url}/readyz`).catch(() => undefined))?.ok === true);

  chromium = await browser(AGENT);
  const options = { viewport: { width: 1366, height: 768 }, reducedMotion: "reduce", ignoreHTTPSErrors: true } as const;
  const page = await chromium.newPage(options);
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(url!);
  expect(await page.evaluate(() => isSecureContext)).toBe(false);
  await logIn(page, "admin", password!);

  let steps = 0;
  const counted = (step: Promise<void>) => step.then(() => void steps++);
  const named = (role: Parameters<Page["getByRole"]>[0], name: string, within: Page | Locator = page) =>
    within.getByRole(role, { name, exact: true });
  const press = (name: string) => counted(named("button", name).click());
  const follow = (name: string, within?: Locator) => counted(named("link", name, within).click());
  const fill = (name: string, text: string) => counted(page.getByLabel(name, { exact: true }).fill(text));
  const check = (name: string) => page.locator(`[data-check=${name}]`);
  async function choose(list: string, choice: string): Promise<void> {
    await expect(page.locator(".ant-select-dropdown:visible")).toHaveCount(0);
    await counted(named("combobox", list).fill(choice));
    await counted(page.locator(".ant-select-dropdown:visible").getByTitle(choice, { exact: true }).click());
  }

  await fill("Centre name", "Acme Care");
  await choose("Country", "United Kingdom +44");
  expect(await serious(page)).toEqual([]);
  await press("Continue");
  await press("Turn on HTTPS");
  await follow("Continue over HTTPS");
  await expect(page.getByTestId("checklist")).toContainText("1 of 8 done");
  expect(await page.evaluate(() => isSecureContext)).toBe(true);

  for (const name of ["Sales", "Returns"]) {
    await follow("Add queue");
    await fill("Name", name);
    await counted(named("switch", "Record calls").click());
    await press("Save");
  }

  await follow("Add or import people");
  const people = Array.from(
    { length: 20 },
    (_, at) => `Agent ${at + 1},agent${at + 1}@example.com,${8001 + at},${at < 10 ? "Sales" : "Returns"}`,
  );
  const buffer = Buffer.from(["Name,Email,Extension,Queues", ...people].join("\r\n"));
  const chooser = page.waitForEvent("filechooser");
  await counted(page.getByText("Import people").click());
  await counted((await chooser).setFiles({ name: "people.csv", mimeType: "text/csv", buffer }));
  await press("Import now (20)");
  await expect(page.getByRole("row", { name: "Agent 20" })).toContainText("8020");
  await press("Invite");
  await expect(page.getByTestId("link")).toHaveCount(20);
  const invitation = await page.getByTestId("link").first().textContent();
  await press("Close");
  await follow("Overview");

  await follow("Add trunk");
  await fill("Domain or address", `${CARRIER}:5070`);
  await fill("Username", "acme");
  await fill("Password", "their secret");
  await fill("Caller ID", NUMBER);
  await press("Test");
  await expect(page.getByTestId("connection-test")).toContainText("Test passed");
  await press("Save");

  await follow("Add business hours");
  await press("Save");

  const beforeMenu = steps;
  await follow("Add menu");
  await fill("Name", "Main menu");
  await choose("Key 1", "Returns");
  await choose("Key 2", "Sales");
  await expect(named("textbox", "Greeting 1")).toHaveValue("For Returns, press 1. For Sales, press 2.");
  await press("Save");
  const menuSteps = steps - beforeMenu;

  // The menu also answers after hours, because this test runs at any time.
  await follow("Add number");
  await fill("Number", "+44 20 7946 0000");
  await choose("Route to", "Main menu");
  await choose("When closed", "Main menu");
  await press("Save");

  await follow("Set up", check("retention"));
  await fill("Retention period", "180");
  await press("Save");
  await follow("Set up", check("backup"));
  await press("Back up now");
  await page.getByTestId("backups").getByText("Verified").first().waitFor();
  await follow("Overview");
  console.log(`steps: ${menuSteps} for the menu, ${steps} in all`);
  expect(menuSteps).toBeLessThanOrEqual(MENU_STEPS_MAX);
  expect(steps).toBeLessThanOrEqual(STEPS_MAX);

  const agent = await chromium.newPage(options);
  await agent.goto(invitation!);
  await agent.locator("#password").fill("a long walk home");
  await named("button", "Save password", agent).click();
  await agent.getByText("Your password is saved.").waitFor();
  await agent.goto(new URL(invitation!).origin);
  await named("heading", "Acme Care", agent).waitFor();
  await logIn(agent, "agent1@example.com", "a long walk home");
  await goesReady(agent);
  await agent.locator("[data-testid=state][data-state=ready]").waitFor();
  await expect(page.getByTestId("checklist")).toContainText("7 of 8 done");
  await expect(check("test_call")).toHaveAttribute("data-done", "false");

  const customer = new Caller("anonymous", CARRIER, CUSTOMER);
  await customer.callsFor(NUMBER, NODE, 500);
  customer.presses("2");
  await agent.getByRole("button", { name: /^Answer/ }).click();
  await Promise.all([pageHears(agent, CUSTOMER), customer.hears(AGENT)]);
  await expect(agent.getByTestId("phone-bar")).toContainText(/0:(0[4-9]|[1-5]\d)/);
  // That queue has no number of its own.
  await agent.getByRole("button", { name: /^Transfer/ }).click();
  await agent.getByLabel("Name or number").fill("Returns");
  await agent
    .getByRole("button", { name: /^Transfer/ })
    .last()
    .press("Enter");
  await agent.locator("[data-testid=state][data-state=wrap-up]").waitFor();
  customer.hangsUp();
  await press("Finish setup");

  await follow("Back to work");
  await follow("Calls");
  await page.locator('main a[href^="#/calls/"]').first().click();
  await page.getByText("In flow Main menu").waitFor();
  await page.getByText("Waited in Returns").waitFor();
  await press("Play recording");
  await page.getByTestId("wave").waitFor();
  expect(errors).toEqual([]);
});
