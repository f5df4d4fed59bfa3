// An administrator turns HTTPS on, requires it, replaces the certificate and turns it off, on a node that is not loopback.

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser } from "@playwright/test";

import { logOf, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, cleanUp } from "./world";

/** The address of the test's own network namespace. */
const NODE = "192.0.2.1";
const PAGE = `${NODE}:8080/#/admin/https`;

const program = process.env["TANDEM"] ?? "tandem";
const folder = mkdtempSync(join(tmpdir(), "tandem-https-setup-"));
let node: ChildProcess | undefined;
let chromium: Browser | undefined;

test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

test("HTTPS is set up in one session, and turning it off leads back to HTTP", async () => {
  const init = ["init", "--no-start", "--address", NODE, "--folder", folder, "--data", join(folder, "data")];
  const [, password] = /as admin, password (\S+)/.exec(execFileSync(program, init, { encoding: "utf8" }))!;
  execFileSync(program, ["certificate", "--name", NODE, "--name", "uploaded.lan", "--folder", folder]);
  node = spawn(program, ["run", "--config", join(folder, "node.toml")], { stdio: ["ignore", "ignore", logOf("node")] });
  await until(
    "the node is ready",
    async () => (await fetch(`http://${NODE}:8080/readyz`).catch(() => undefined))?.ok === true,
  );
  chromium = await browser(600);
  const page = await chromium.newPage({ ignoreHTTPSErrors: true, reducedMotion: "reduce" });
  async function click(name: string, within = "main"): Promise<void> {
    await page.locator(within).getByRole("button", { name }).last().click();
  }
  await page.goto(`http://${PAGE}`);
  await page.locator("#user").fill("admin");
  await page.locator("#password").fill(password!);
  await page.locator("button[type=submit]").click();

  await click("Turn on HTTPS");
  await page.getByRole("link", { name: "Continue over HTTPS" }).click();
  await page.waitForURL(`https://${PAGE}`);
  await click("Require HTTPS");
  await click("Require HTTPS", "[role=dialog]");
  await page.getByText("Plain HTTP is redirected").waitFor();
  await page.goto(`http://${PAGE}`);
  expect(page.url()).toBe(`https://${PAGE}`);

  await click("Change certificate");
  await page.getByText("Upload a certificate").click();
  async function upload(file: string): Promise<void> {
    await page.locator("main input[type=file]").setInputFiles(join(folder, file));
    await click("Use this certificate");
  }
  await upload("key.pem");
  await page.getByText("no certificate was found").waitFor();
  // The page may show the new certificate before it reloads.
  await Promise.all([page.waitForEvent("load"), upload("certificate.pem")]);
  await page.getByText("uploaded.lan").waitFor();

  await click("Turn off HTTPS");
  await click("Turn off HTTPS", "[role=dialog]");
  await page.waitForURL(`http://${PAGE}`);
  await page.locator("#password").waitFor();
});
