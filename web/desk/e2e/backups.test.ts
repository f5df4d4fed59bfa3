// An administrator takes, schedules and verifies backups, and reads a failure and the warnings in Chinese.

import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, signsIn, singleNode } from "./world";

const SERVER = "127.0.211.93:8080";

let folder: string;
let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "backups-"));
  const centre = `
[backups]
folders = ["${folder}"]

[[queue]]
id = "sales"

[[agent]]
id = "admin"
password = "admin"
role = "administrator"

[[trunk]]
name = "carrier"
label = "电信"
address = "sip:127.0.211.93:5090"
`;
  [node, chromium] = await Promise.all([singleNode(SERVER, centre), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
  cleanUp();
});

test("one press gives a verified backup, and a lost folder is reported", async () => {
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.goto(`http://${SERVER}/#/admin/backups`);
  await page.getByText("How long it will last is not known yet").waitFor();
  await page.getByRole("button", { name: "Back up now" }).click();
  await page.getByTestId("backups").getByText("Verified").waitFor();
  await page.getByLabel("Days to keep").fill("7");
  await page.getByText("Next:").waitFor();
  await page.getByRole("button", { name: "Save the schedule" }).click();
  await expect(page.getByRole("button", { name: "Save the schedule" })).toBeDisabled();

  rmSync(folder, { recursive: true });
  const chinese = await signsIn(await chromium.newContext(), SERVER, "admin", "zh");
  await chinese.goto(`http://${SERVER}/#/admin/backups`);
  await expect(chinese.getByLabel("保留天数")).toHaveValue("7");
  await chinese.getByRole("button", { name: "全部校验" }).click();
  await chinese.getByText("无法打开备份位置").waitFor();
  await chinese.goto(`http://${SERVER}/#/cluster`);
  await chinese.getByTestId("alarm").getByText("备份失败").waitFor();
  await expect(chinese.getByTestId("configuration-warnings")).toContainText("电信");
  await expect(chinese.getByTestId("configuration-warnings")).not.toContainText(/carrier|trunk/);
});
