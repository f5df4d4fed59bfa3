// An administrator sets up a trunk's rewriting, a person's mobile and emergency caller IDs, and checks them.

import type { ChildProcess } from "node:child_process";

import type { Browser, Page } from "@playwright/test";

import { opensAdmin, saves } from "./admin";
import { expect, test } from "./harness";
import { browser, cleanUp, serious, signsIn, singleNode } from "./world";

const NODE = "127.0.211.81";
const SERVER = `${NODE}:8080`;
const CENTRE = `
[numbering]
country_code = "86"
national_prefix = "0"
national_digits = 11

[[queue]]
id = "sales"

[[number]]
number = "01055501234"
queue = "sales"

[[agent]]
id = "admin"
password = "admin"
role = "administrator"

[[agent]]
id = "ana"
extension = "201"

[[trunk]]
name = "telecom"
address = "sip:${NODE}:5090"
prefix = "9"
strip_prefix = true
`;

let node: ChildProcess;
let chromium: Browser;
let admin: Page;

test.beforeAll(async () => {
  [node, chromium] = await Promise.all([singleNode(SERVER, CENTRE), browser(600)]);
  admin = await signsIn(await chromium.newContext({ permissions: ["clipboard-write"] }), SERVER, "admin");
});
test.afterAll(async () => {
  await chromium?.close();
  node?.kill("SIGKILL");
  cleanUp();
});

async function pastesSegments(text: string): Promise<void> {
  await admin.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  const field = admin.getByLabel("Local number segments");
  await field.press("ControlOrMeta+A");
  await field.press("ControlOrMeta+V");
}

async function routeShows(number: string, text: string): Promise<void> {
  await opensAdmin(admin, `routing?number=${encodeURIComponent(number)}`);
  await expect(admin.getByTestId("way")).toContainText(text);
}

test("pasted local segments get no 0, and other mobiles do", async () => {
  await opensAdmin(admin, "trunk/telecom");
  await admin.getByText("Dialling rules").click();
  await admin.getByRole("switch", { name: "0 before non-local mobiles" }).click();
  const segments = Array.from({ length: 5000 }, (_, place) => 1380000 + place).join("\n");
  await pastesSegments(`segment\n${segments}`);
  await admin.getByRole("button", { name: "Save", exact: true }).click();
  await expect(admin.locator('[data-field="rewrite"]').getByRole("alert")).toContainText('exception "segment"');
  expect(await serious(admin)).toEqual([]);
  await pastesSegments(segments);
  await admin.getByText("Listed: 5000").first().waitFor();
  await saves(admin);

  await routeShows("913912345678", "If an agent dials it, the trunk telecom calls 013912345678.");
  await routeShows("13801001234", "If an agent dials it, the trunk telecom calls 13801001234.");
  await routeShows("+8613912345678", "or a campaign, the trunk telecom calls 013912345678.");
  await routeShows("+8613801001234", "or a campaign, the trunk telecom calls 13801001234.");
  await routeShows("+862155501234", "or a campaign, the trunk telecom calls 02155501234.");
});

test("a mobile that rings too is checked, and appears in the route", async () => {
  await opensAdmin(admin, "agent/ana?field=follow_me");
  await admin.getByLabel("Also ring this mobile").fill("9110");
  await admin.getByRole("button", { name: "Save", exact: true }).click();
  await expect(admin.locator('[data-field="follow_me"]')).toContainText("9110 is an emergency number");
  await admin.getByLabel("Also ring this mobile").fill("913801001234");
  await admin.getByRole("switch", { name: "Ring the mobile after the phone" }).click();
  await saves(admin);
  await routeShows("201", "If they do not answer, their mobile rings.The trunk telecom is sent 13801001234.");
});

test("a site's emergency caller ID gets its warnings", async () => {
  await opensAdmin(admin, "centre");
  await admin.getByRole("button", { name: "Add: Emergency caller IDs of sites" }).click();
  await admin.getByLabel("Emergency caller IDs of sites 1").fill("north");
  await admin.getByRole("textbox", { name: "Emergency caller IDs of sites north" }).fill("01055501234");
  await saves(admin);
  await opensAdmin(admin, "");
  const warnings = admin.getByTestId("configuration-warnings");
  await expect(warnings).toContainText(/customers call 01055501234/i);
  await expect(warnings).toContainText(/no node or person is at site north/i);
});
