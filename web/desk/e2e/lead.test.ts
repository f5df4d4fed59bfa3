// Who leads works with the floor, the reports and the lines of a single node, while people call.

import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Browser, Page } from "@playwright/test";

import { logOf, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, pageHears, serious, signsIn, takesHeadset } from "./world";

const NODE = "127.0.46.20";
const SERVER = `${NODE}:8080`;
const CONFIG = join(import.meta.dirname, "../../../config");

const [ANA, CUSTOMER] = [600, 1_000] as const;

const folder = mkdtempSync(join(tmpdir(), "tandem-lead-"));
let node: ChildProcess;
let one: Browser;

test.beforeAll(async () => {
  const program = process.env["TANDEM"];
  if (!program) throw new Error("TANDEM is to name the program of a node");
  const text = readFileSync(join(CONFIG, "node.toml"), "utf8").replaceAll("127.0.0.1", NODE);
  writeFileSync(join(folder, "node.toml"), text);
  cpSync(join(CONFIG, "flows"), join(folder, "flows"), { recursive: true });
  node = spawn(program, ["run", "--config", join(folder, "node.toml"), "--data", join(folder, "data")], { stdio: ["ignore", "ignore", logOf("node")] });
  await until("the node is ready", () => fetch(`http://${SERVER}/readyz`).then(({ ok }) => ok, () => false));
  one = await browser(ANA);
});
test.afterAll(async () => {
  await one?.close();
  node?.kill("SIGKILL");
  rmSync(folder, { recursive: true, force: true });
  cleanUp();
});

/** Publishes one queue more, as another administrator would meanwhile. */
async function publishesQueue(name: string): Promise<void> {
  const ask = async (path: string, method: string, json?: unknown, token = "") => {
    const headers = { "Content-Type": "application/json", ...(token ? { Authorization: `Bearer ${token}` } : {}) };
    const answer = await fetch(`http://${SERVER}/api/v1/${path}`, { method, headers, ...(json ? { body: JSON.stringify(json) } : {}) });
    if (!answer.ok) throw new Error(await answer.text());
    return answer.json();
  };
  const { token } = await ask("login", "POST", { user: "admin", password: "admin" });
  const { revision, text: before, flows } = await ask("configuration", "GET", undefined, token);
  const text = `${before}\n[[queue]]\nid = "${name.toLowerCase()}"\nname = "${name}"\n`;
  await ask("configuration", "PUT", { over: revision, draft: { text, flows }, note: "One queue more" }, token);
}

const rows = (page: Page) => page.getByTestId("waiting").getByRole("listitem");

test("a supervisor helps those who wait, listens, and reads what came of it", async () => {
  const context = await one.newContext({ viewport: { width: 1440, height: 900 } });
  const sue = await signsIn(context, SERVER, "sue");
  await sue.getByTestId("waiting").getByText("Nobody is waiting").waitFor();

  // A queue that is published while the floor is open is there at once.
  await publishesQueue("Returns");
  await sue.getByTestId("queues").getByRole("rowheader", { name: "Returns" }).waitFor();

  // Two wait and nobody serves them: the page says so, and lets her change the order.
  const [first, second] = [new Caller("4721", "127.0.46.21", CUSTOMER), new Caller("4722", "127.0.46.22", CUSTOMER)];
  first.calls("sales", SERVER);
  await rows(sue).filter({ hasText: "4721" }).waitFor();
  second.calls("sales", SERVER);
  await rows(sue).filter({ hasText: "4722" }).waitFor();
  await sue.getByText(/2 waiting and no agent is signed in/).waitFor();
  await sue.getByRole("button", { name: "Move to front: 4722" }).click();
  await rows(sue).first().filter({ hasText: "4722" }).getByText("Next").waitFor();

  // The other one is dead, she knows, and ends that call.
  await sue.getByRole("button", { name: "More: 4721" }).click();
  await sue.getByRole("menuitem", { name: "End call" }).click();
  await sue.getByRole("dialog").getByRole("button", { name: "End call" }).click();
  await rows(sue).filter({ hasText: "4721" }).waitFor({ state: "detached" });

  // Ana comes and takes the call; the floor says whom Sue hears, and how to stop.
  const ana = await signsIn(await one.newContext(), SERVER, "ana");
  await takesHeadset(ana);
  await goesReady(ana);
  await ana.getByRole("button", { name: /^Answer/ }).click();
  await sue.getByTestId("agents").getByRole("button", { name: "Supervise Ana Talking" }).click();
  // Her page becomes her phone for it, since she has no other.
  await sue.getByRole("menuitem", { name: "Listen" }).click();
  await sue.getByTestId("supervising").getByText("You are monitoring Ana with 4722").waitFor();
  await pageHears(sue, CUSTOMER);
  expect(await serious(sue)).toEqual([]);
  await sue.getByTestId("supervising").getByRole("button", { name: "Stop" }).click();
  await sue.getByTestId("supervising").waitFor({ state: "detached" });
  await ana.getByTestId("call").getByText("4722").first().waitFor();
  second.hangsUp();
  await rows(sue).first().waitFor({ state: "detached" });

  // On a wall there is nothing around the figures.
  await sue.goto(`http://${SERVER}/#/floor/wall`);
  await sue.getByTestId("on-the-wall").getByText("Returns").waitFor();
  await expect(sue.getByRole("navigation")).toHaveCount(0);
  await sue.keyboard.press("Escape");

  // Upper and lower case, and marks between digits, find what they should.
  await sue.getByRole("link", { name: "Calls" }).click();
  await sue.getByTestId("calls").getByRole("textbox", { name: "Number" }).fill("47 22");
  await sue.getByTestId("calls").getByRole("row").filter({ hasText: "4722" }).getByText("Answered").click();
  await sue.getByText("Talked with Ana").waitFor();
  await sue.keyboard.press("Escape");

  // The report adds up, and Excel gets what the page shows.
  await sue.getByRole("link", { name: "Reports" }).click();
  await sue.getByRole("tab", { name: "Queues" }).click();
  await sue.getByTestId("report").getByRole("button", { name: /^Offered 2/ }).waitFor();
  const [file] = await Promise.all([sue.waitForEvent("download"), sue.getByTestId("report").getByRole("button", { name: "Export", exact: true }).click()]);
  expect(readFileSync(await file.path()).subarray(0, 2).toString()).toBe("PK");
  expect(await serious(sue)).toEqual([]);

  // A figure opens the calls behind it.
  await sue.getByRole("row", { name: /^Sales / }).getByRole("button").first().click();
  await expect(sue.getByTestId("report-contacts").getByRole("link")).toHaveCount(2);
  await sue.getByRole("dialog").getByRole("button", { name: "Close" }).click();

  // The report, its period and its grouping are in the address.
  await sue.getByRole("combobox", { name: "Period" }).click();
  await sue.locator(".ant-select-dropdown:visible").getByTitle("Custom range").click();
  const firstDay = await sue.getByLabel("Start date").inputValue();
  await sue.getByRole("tab", { name: "Numbers" }).click();
  await sue.getByTitle("Callers", { exact: true }).click();
  await sue.reload();
  await expect(sue.getByRole("link", { name: "4722" })).toHaveAttribute("href", "#/customers/number/4722");
  await expect(sue.getByLabel("Start date")).toHaveValue(firstDay);
  await sue.getByRole("row", { name: /^4722 / }).getByRole("button").first().click();
  await expect(sue.getByTestId("report-contacts").getByRole("link")).toHaveCount(1);
  await sue.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await sue.goBack();
  await sue.goBack();
  await expect.poll(() => sue.getByRole("rowheader").getByRole("link", { name: "Sales" }).getAttribute("href")).toContain(`#/calls?queue=sales&period=days&from=${firstDay}&to=`);

  // Where would a call go? Nobody is called for the answer.
  await sue.getByRole("link", { name: "Lines" }).click();
  await sue.getByRole("textbox", { name: "Dialled number" }).fill("sales");
  await sue.getByRole("textbox", { name: "Caller's number" }).fill("030 123456");
  await sue.getByRole("button", { name: "Test route" }).click();
  await sue.getByTestId("way").getByText("The caller waits in the queue Sales.").waitFor();
  expect(await serious(sue)).toEqual([]);
  first.end();
  second.end();
});
