// A person is invited by mail, renamed, removed, replaced by a namesake, and restored.

import type { ChildProcess } from "node:child_process";

import type { Browser, Locator, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { MailServer } from "./mail/server";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const HOST = "127.0.56.20";
const SERVER = `${HOST}:8080`;
const mail = new MailServer(HOST);
const CENTRE = `
[[agent]]
id = "admin"
password = "admin"
role = "administrator"
[[agent]]
id = "zoe"
name = "Zoe Old"
email = "zoe@example.com"
[[agent]]
id = "root"
password = "root"
role = "administrator"
[[queue]]
id = "support"
[[channel]]
id = "mail"
queue = "support"
${mail.channel()}
`;

let node: ChildProcess;
let chromium: Browser;

test.beforeAll(async () => {
  await mail.start();
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  await mail.stop();
  cleanUp();
});

const press = (within: Page | Locator, name: string): Promise<void> =>
  within.getByRole("button", { name, exact: true }).last().click();

async function publish(page: Page): Promise<void> {
  await press(page.getByTestId("draft"), "Publish");
  await press(page.getByRole("dialog"), "Publish");
  await expect(page.getByTestId("draft")).toHaveAttribute("data-changed", "0");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}

test("a person keeps their id and password, whoever gets their username", async () => {
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin");
  const open = (path: string): Promise<unknown> => admin.goto(`http://${SERVER}/#/${path}`);
  const username = admin.getByRole("textbox", { name: "Username", exact: true });
  await open("accounts");
  await press(admin, "Invite");
  await admin.getByText("The link was mailed to zoe@example.com.").waitFor();
  const link = (await admin.getByTestId("link").textContent()) ?? "";
  expect((await mail.next("zoe@example.com")).raw).toContain(link);

  const zoe = await (await chromium.newContext()).newPage();
  const password = "a long walk home";
  const idOf = async (user: string): Promise<string | undefined> =>
    (await (await zoe.request.post(`http://${SERVER}/api/v1/login`, { data: { user, password } })).json()).agent;
  await zoe.goto(link);
  await zoe.locator("#password").fill(password);
  expect(await serious(zoe)).toEqual([]);
  await press(zoe, "Save password");
  await zoe.getByText("Your password is saved.").waitFor();
  await zoe.reload();
  await zoe.getByText(/this link was used/i).waitFor();

  await open("configuration/agent/1");
  await username.fill("佐伊");
  await press(admin, "Done");
  await publish(admin);
  expect([await idOf("佐伊"), await idOf("zoe")]).toEqual(["zoe", undefined]);

  await open("configuration/agent/1");
  await press(admin, "Remove");
  await press(admin.getByRole("tooltip"), "Remove");
  await admin.getByRole("link", { name: "Add person" }).click();
  await username.fill("zoe");
  await admin.getByRole("textbox", { name: "Initial password" }).fill(password);
  await press(admin, "Done");
  await publish(admin);
  expect([await idOf("佐伊"), await idOf("zoe")]).toEqual([undefined, "zoe-2"]);

  await open("configuration/archive");
  await press(admin.getByRole("row", { name: "Zoe Old" }), "Restore");
  await press(admin.getByRole("dialog"), "Restore");
  await admin.getByRole("row", { name: "Zoe Old" }).waitFor({ state: "detached" });
  expect([await idOf("佐伊"), await idOf("zoe")]).toEqual(["zoe", "zoe-2"]);
});

test("two administrators make the first centre settings at the same time", async () => {
  const opens = async (user: string): Promise<Page> => {
    const page = await signsIn(await chromium.newContext(), SERVER, user);
    await page.goto(`http://${SERVER}/#/configuration/centre`);
    return page;
  };
  const [first, second] = [await opens("admin"), await opens("root")];
  await second.getByRole("combobox", { name: "Time zone" }).fill("北京");
  await second.getByTitle("Asia/Shanghai").click();
  await expect(second.getByTestId("draft")).toHaveAttribute("data-changed", "1");

  await first.getByRole("switch", { name: "Set the retention of records" }).click();
  const days = first.getByRole("spinbutton", { name: "Retention period" });
  await days.fill("0");
  await days.blur();
  await expect(first.locator(".set-faults")).toBeVisible();
  await expect(days).toHaveValue("0");
  await days.fill("400");
  await publish(first);

  await second.reload();
  await expect(second.getByRole("spinbutton", { name: "Retention period" })).toHaveValue("400");
  await publish(second);
  await first.reload();
  await expect(first.getByTestId("centre")).toContainText("Asia/Shanghai");
});
