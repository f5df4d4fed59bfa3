// A person is invited by mail, renamed, removed, replaced by a namesake, and restored.

import type { ChildProcess } from "node:child_process";

import type { APIResponse, Browser, Locator, Page } from "@playwright/test";
import type { Http } from "tandem-client";

import { opensAdmin, saves } from "./admin";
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
id = "eva"
password = "eva"
email = "eva@example.com"
[[agent]]
id = "root"
password = "root"
email = "root@example.com"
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

test("a person keeps their id and password, whoever gets their username", async () => {
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin");
  const open = (path: string): Promise<unknown> => admin.goto(`http://${SERVER}/#/${path}`);
  const username = admin.getByRole("textbox", { name: "Username", exact: true });
  await open("admin/agent/zoe");
  await username.fill("unsaved");
  await press(admin, "Invite");
  await admin.getByRole("dialog").getByRole("button", { name: "Discard" }).click();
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

  await press(admin, "Close");
  await admin.reload();
  await admin.getByRole("button", { name: "Password link" }).waitFor();
  await username.fill("佐伊");
  await saves(admin);
  expect([await idOf("佐伊"), await idOf("zoe")]).toEqual(["zoe", undefined]);

  await press(admin, "Mark as left");
  await press(admin.getByRole("dialog"), "Mark as left");
  await admin.getByRole("link", { name: "Add person" }).click();
  await username.fill("zoe");
  await admin.getByRole("textbox", { name: "Initial password" }).fill(password);
  await saves(admin);
  expect([await idOf("佐伊"), await idOf("zoe")]).toEqual([undefined, "zoe-2"]);

  await open("admin/archive");
  await press(admin.getByRole("row", { name: "Zoe Old" }), "Restore");
  await press(admin.getByRole("dialog"), "Restore");
  await admin.getByRole("row", { name: "Zoe Old" }).waitFor({ state: "detached" });
  expect([await idOf("佐伊"), await idOf("zoe")]).toEqual(["zoe", "zoe-2"]);
});

test("a forgotten password is replaced by a mailed link, and nothing changes before that", async () => {
  const page = await (await chromium.newContext()).newPage();
  const post = (path: string, data: object, headers = {}): Promise<APIResponse> =>
    page.request.post(`http://${SERVER}/api/v1/${path}`, { data, headers });
  const signIn = async (password: string): Promise<number> => (await post("login", { user: "eva", password })).status();
  const linkIn = async (to: string): Promise<string> =>
    /http:\S+/.exec((await mail.next(`${to}@example.com`)).raw)?.[0] ?? "";
  await page.goto(`http://${SERVER}/`);
  await press(page, "Forgot password?");
  await page.getByLabel("Username or email address").fill("eva@example.com");
  await press(page, "Mail me a link");
  await page.getByText("a link is on its way").waitFor();
  expect(await serious(page)).toEqual([]);
  const link = await linkIn("eva");

  for (const user of ["nobody", "admin", "root", "eva"]) {
    const answer = await post("sign-in/forgot-password", { user }, { host: "other.example" });
    expect([answer.status(), await answer.text()]).toEqual([204, ""]);
  }
  const second = await linkIn("root");
  expect([link, second].map((url) => url.split("#")[0])).toEqual([`http://${SERVER}/`, `http://${SERVER}/`]);
  expect(await signIn("eva")).toBe(200);

  await page.goto("about:blank");
  await page.goto(link);
  await page.locator("#password").fill("a quiet morning");
  await press(page, "Save password");
  await page.getByText("Your password is saved.").waitFor();
  expect([await signIn("eva"), await signIn("a quiet morning")]).toEqual([401, 200]);
  expect((await post("sign-in/link", { token: link.split("/").pop() })).status()).toBe(404);

  const { token } = await (await post("login", { user: "root", password: "root" })).json();
  const outcomes = async (): Promise<string[]> => {
    const headers = { authorization: `Bearer ${token}` };
    const log = await page.request.get(`http://${SERVER}/api/v1/audit-log?action=request-password-link`, { headers });
    const { items }: Http.PageOfAuditEntry = await log.json();
    return [...new Set(items.map(({ person, refused }) => `${person} ${refused}`))].sort();
  };
  await expect.poll(outcomes).toEqual(["admin true", "eva false", "eva true", "null true", "root false"]);
});

test("two administrators make the first centre settings at the same time", async () => {
  const opens = async (user: string): Promise<Page> => {
    const page = await signsIn(await chromium.newContext(), SERVER, user);
    await page.goto(`http://${SERVER}/#/admin/centre`);
    return page;
  };
  const [first, second] = [await opens("admin"), await opens("root")];
  await second.getByRole("combobox", { name: "Time zone" }).fill("北京");
  await second.getByTitle("Asia/Shanghai").click();

  await first.getByRole("switch", { name: "Set the retention of records" }).click();
  const days = first.getByRole("spinbutton", { name: "Retention period" });
  await days.fill("0");
  await press(first, "Save");
  await expect(first.locator("main").getByRole("alert")).toBeVisible();
  await expect(days).toHaveValue("0");
  await days.fill("400");
  await saves(first);

  await second.reload();
  await saves(second);
  await expect(second.getByRole("spinbutton", { name: "Retention period" })).toHaveValue("400");
  await first.reload();
  await expect(first.getByTestId("entry")).toContainText("Asia/Shanghai");

  await first.getByRole("switch", { name: "Sales" }).click();
  await first.getByLabel("Colour").fill("#800020");
  await first
    .locator("input[type=file]")
    .setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: await first.screenshot() });
  await first.getByRole("img", { name: "Logo" }).waitFor();
  await saves(first);
  await first.getByRole("link", { name: "Back to work" }).click();
  await expect(first.getByRole("link", { name: "Live floor" })).toHaveCSS("background-color", "rgb(128, 0, 32)");
  await expect(first.getByRole("link", { name: "Sales" })).toHaveCount(0);
  await expect(first.locator(".brand-logo")).toBeVisible();
});

test("a team is given members, who are then changed together", async () => {
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin");
  await opensAdmin(admin, "team/new");
  await admin.getByRole("textbox", { name: "Name" }).fill("夜班");
  for (const name of ["Zoe Old", "root"]) await press(admin, name);
  await saves(admin);
  await opensAdmin(admin, "agent?q=夜班");
  await admin.getByRole("checkbox", { name: "Select all" }).check();
  await press(admin, "Suspend");
  await expect(admin.getByRole("row", { name: "Suspended" })).toHaveCount(2);
  await press(admin, "Add to queue");
  await admin.getByRole("menuitem", { name: "support" }).click();
  await expect(admin.getByRole("row", { name: "support" })).toHaveCount(2);
});

test("a person's forwarding and voicemail are saved", async () => {
  const admin = await signsIn(await chromium.newContext(), SERVER, "admin");
  await opensAdmin(admin, "agent/new");
  await admin.getByRole("textbox", { name: "Username", exact: true }).fill("dora");
  await admin.getByRole("textbox", { name: "E-mail", exact: true }).fill("dora@example.com");
  await admin.getByText("Forwarding and voicemail").click();
  await admin.getByRole("combobox", { name: "When busy" }).click();
  await admin.locator(".ant-select-dropdown:visible").getByTitle("support", { exact: true }).click();
  await admin.getByRole("switch", { name: "Personal voicemail" }).click();
  await admin.getByRole("switch", { name: "Send voicemail by email" }).click();
  await saves(admin);
  await admin.reload();
  await admin.getByText("Forwarding and voicemail").click();
  await expect(admin.locator('[data-field="forward_busy"]')).toContainText("support");
  await expect(admin.getByRole("switch", { name: "Personal voicemail" })).toBeChecked();
  await expect(admin.getByRole("switch", { name: "Send voicemail by email" })).toBeChecked();
});
