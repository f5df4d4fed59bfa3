// A new installation as its administrator meets it: at the address that `tandem init` prints, over plain HTTP.

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser } from "@playwright/test";

import { logOf, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp } from "./world";

/** Addresses of the test's own network namespace. */
const [NODE, CARRIER] = ["192.0.2.1", "192.0.2.2"];

const program = process.env["TANDEM"] ?? "tandem";
const folder = mkdtempSync(join(tmpdir(), "tandem-installed-"));
let node: ChildProcess | undefined;
let chromium: Browser | undefined;

test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

test("a queue is published after `tandem init`, and a caller with a hidden number reaches it", async () => {
  execFileSync("ip", ["address", "replace", `${CARRIER}/24`, "dev", "out"]);
  const init = ["init", "--no-start", "--address", NODE, "--folder", folder, "--data", join(folder, "data")];
  const printed = execFileSync(program, init, { encoding: "utf8" });
  const [, url, password] = /the desk +(\S+) as admin, password (\S+)/.exec(printed)!;
  node = spawn(program, ["run", "--config", join(folder, "node.toml")], { stdio: ["ignore", "ignore", logOf("node")] });
  await until("the node is ready", async () => (await fetch(`${url}/readyz`).catch(() => undefined))?.ok === true);

  chromium = await browser(600);
  const page = await chromium.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(url!);
  expect(await page.evaluate(() => isSecureContext)).toBe(false);
  await page.locator("#user").fill("admin");
  await page.locator("#password").fill(password!);
  await page.locator("button[type=submit]").click();

  const link = (name: string) => page.getByRole("link", { name, exact: true });
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  await link("Configuration").click();
  await link("Add queue").click();
  await page.locator("main input:focus").pressSequentially("Returns");
  await button("Done").click();
  await link("Add number").click();
  await page.locator("main input:focus").pressSequentially("3000");
  await page.getByRole("combobox", { name: "Route to", exact: true }).click();
  await page.locator(".ant-select-dropdown:visible").getByTitle("Returns", { exact: true }).click();
  await button("Done").click();
  await link("Add trunk").click();
  await page.getByRole("textbox", { name: "Domain or address", exact: true }).fill(CARRIER);
  await page.getByRole("spinbutton", { name: "Registration interval" }).clear();
  await button("Done").click();
  await button("Publish").click();
  await page.getByRole("dialog").getByRole("button", { name: "Publish" }).click();
  await page.getByText(/Version \d+ is live/).waitFor();

  new Caller("anonymous", CARRIER, 1_000).calls("3000", NODE);
  const login = await page.request.post(`${url}/api/v1/login`, { data: { user: "admin", password } });
  const headers = { Authorization: `Bearer ${(await login.json()).token}` };
  const calls = async () => (await (await fetch(`${url}/api/v1/calls`, { headers })).json()).items;
  await expect.poll(calls).toMatchObject([{ called: "3000", queue: "returns", phase: "queued" }]);
  await link("Live floor").click();
  await page.getByTestId("waiting").filter({ hasText: "Returns" }).waitFor();
  expect(errors).toEqual([]);
});
