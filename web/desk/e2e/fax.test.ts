// A customer faxes an order. The agent rotates, annotates and stamps it, and faxes it back. The customer is a second node.

import { type ChildProcess, execFileSync } from "node:child_process";

import type { Browser, Locator, Page } from "@playwright/test";

import { expect, test } from "./harness";
import { browser, cleanUp, goesReady, serious, signsIn, singleNode } from "./world";

const SHOP = { host: "127.0.0.61", number: "+12025550198", header: "Acme Ltd" };
const CUSTOMER = { host: "127.0.0.62", number: "+12025550142", header: "华东贸易公司" };

/** Transmissions run in real time. */
const FAX = { timeout: 120_000 };

/** A short page that was put in upside down. Poppler does without the table of objects. */
const ORDER = `%PDF-1.4
1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 595 200]/Rotate 180/Contents 4 0 R
/Resources<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>> endobj
4 0 obj <</Length 43>> stream
BT /F 18 Tf 40 160 Td (Order of lamps)Tj ET
endstream endobj
trailer <</Root 1 0 R>>`;

const nodes: ChildProcess[] = [];
let chromium: Browser;

function centre(own: typeof SHOP, other: typeof SHOP): string {
  return `
[[trunk]]
name = "other"
address = "sip:${other.host}:5060"
[[queue]]
id = "support"
[[agent]]
id = "ana"
name = "Ana"
password = "ana"
queues = ["support"]
[[channel]]
id = "fax"
queue = "support"
fax = { number = "${own.number}", header = "${own.header}" }
`;
}

test.beforeAll(async () => {
  nodes.push(await singleNode(`${SHOP.host}:8080`, centre(SHOP, CUSTOMER)));
  nodes.push(await singleNode(`${CUSTOMER.host}:8080`, centre(CUSTOMER, SHOP)));
  chromium = await browser(440);
});

test.afterAll(async () => {
  await chromium?.close();
  for (const node of nodes) node.kill("SIGKILL");
  cleanUp();
});

function button(within: Page | Locator, name: string): Locator {
  return within.getByRole("button", { name, exact: true });
}

async function inbox(host: string, language: string): Promise<Page> {
  const page = await signsIn(await chromium.newContext(), `${host}:8080`, "ana", language);
  await goesReady(page);
  await page.goto(`http://${host}:8080/#/inbox`);
  return page;
}

async function addCustomer(): Promise<void> {
  const ask = (method: string, path: string, json: object, token = ""): Promise<Response> =>
    fetch(`http://${SHOP.host}:8080/api/v1/${path}`, {
      method,
      headers: { "Content-Type": "application/json", Authorization: `Bearer ${token}` },
      body: JSON.stringify(json),
    });
  const { token } = (await (await ask("POST", "login", { user: "ana", password: "ana" })).json()) as { token: string };
  const customer = { name: "Wang Fang", contacts: [{ channel: "fax", address: CUSTOMER.number }] };
  expect(await (await ask("PUT", "customers/00000000000000a1", customer, token)).json()).toMatchObject(customer);
}

/** The rows of a downloaded page as poppler draws them, with 216 bytes each. */
async function download(control: Locator): Promise<Buffer> {
  const [file] = await Promise.all([control.page().waitForEvent("download"), control.click()]);
  const pbm = execFileSync("pdftoppm", ["-mono", "-rx", "204", "-ry", "196", await file.path()]);
  return pbm.subarray(pbm.indexOf("\n", 3) + 1);
}

/** Whether the left, middle and right third of these rows have ink. */
function ink(page: Buffer, from: number, to: number): boolean[] {
  const rows = page.subarray(from * 216, to * 216);
  return [0, 1, 2].map((third) => rows.some((byte, at) => byte && Math.floor((at % 216) / 72) === third));
}

async function annotate(viewer: Locator): Promise<void> {
  const paper = viewer.getByRole("img");
  for (const name of ["Rotate", "Rotate", "Rotate", "Undo"]) await button(viewer, name).click();
  await expect.poll(() => paper.evaluate(({ clientWidth, clientHeight }) => clientWidth > clientHeight)).toBe(true);
  await viewer.getByText("Pen", { exact: true }).click();
  await paper.dragTo(paper, { sourcePosition: { x: 60, y: 150 }, targetPosition: { x: 200, y: 170 } });
  await viewer.getByText("Text", { exact: true }).click();
  await viewer.getByLabel("Text to add").fill("周五发货");
  await paper.click({ position: { x: 450, y: 160 } });
  await viewer.getByText("Stamp", { exact: true }).click();
  await paper.click({ position: { x: 780, y: 160 } });
}

test("a fax is received, annotated and answered", async () => {
  test.setTimeout(300_000);
  await addCustomer();
  const [ana, wang] = [await inbox(SHOP.host, "en"), await inbox(CUSTOMER.host, "zh")];
  await button(wang, "会话选项").click();
  await wang.getByRole("menuitem", { name: "发传真" }).click();
  const form = wang.getByRole("dialog");
  await form.getByLabel("传真号码").fill("前台");
  await form
    .locator("input[type=file]")
    .setInputFiles({ name: "订单.pdf", mimeType: "application/pdf", buffer: Buffer.from(ORDER) });
  await button(form, "预览").click();
  await form.getByText("前台 不是传真号码").waitFor();
  await form.getByLabel("传真号码").fill(SHOP.number);
  await button(form, "预览").click();
  await form.getByRole("img", { name: "第 1 页，共 1 页" }).waitFor();
  expect(await serious(wang)).toEqual([]);
  await button(form, "发送").click();
  await wang.getByText("共 1 页，对方已确认 1 页").waitFor(FAX);

  await ana.locator(".inbox").getByText("Wang Fang").click();
  const original = await download(button(ana, "fax-1.pdf"));
  expect(ink(original, 56, 400)).toEqual([false, false, false]);
  await button(ana, "Open fax").click();
  const viewer = ana.getByTestId("fax-viewer");
  await annotate(viewer);
  expect(await serious(ana)).toEqual([]);
  const annotated = await download(button(viewer, "Download PDF"));
  expect(ink(annotated, 0, 150)).toEqual([true, false, false]);
  expect(ink(annotated, 200, 400)).toEqual([true, true, true]);
  await button(viewer, "Reply by fax").click();
  await button(ana.getByRole("dialog"), "Send").click();
  await ana.locator("[data-fate=delivered]").waitFor(FAX);

  await wang.locator(".inbox").getByText("fax-2.pdf").click();
  const answer = await download(button(wang, "fax-2.pdf"));
  expect(answer.subarray(56 * 216).equals(annotated), "every dot arrives below the header").toBe(true);
  expect((await download(button(ana, "fax-1.pdf"))).equals(original), "the original stays").toBe(true);
  await wang.getByText("识别出的文字").click(FAX);
  await wang
    .getByTestId("conversation")
    .getByText(/Order of lamps/)
    .waitFor();

  await button(ana, "Open fax").first().click();
  await button(viewer, "Forward by fax").click();
  await ana.getByLabel("Fax number").fill("+12025550100");
  await button(ana.getByRole("dialog"), "Send").click();
  await ana.getByText("Pages confirmed: 0 of 1 · The number does not exist").waitFor();
});
