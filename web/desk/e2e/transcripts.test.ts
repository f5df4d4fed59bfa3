// Transcripts with the real speech process, on three nodes: live in a call whose node dies, summarised, replaced by the second
// pass, found, played and deleted. TANDEM_SPEECH_MODELS names the models, and TANDEM_SCREENS a folder for pictures.

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";

import type { Browser, Locator, Page } from "@playwright/test";
import type { Http } from "tandem-client";

import { Cluster, logOf, SERVERS, until } from "../../client/dist/test/cluster.js";
import { expect, test } from "./harness";
import { browser, Caller, cleanUp, goesReady, serious, signsIn, takesHeadset } from "./world";

const [ONE, TWO, THREE] = SERVERS as [string, string, string];
const VOICES = join(import.meta.dirname, "../../../crates/drill/src/demo/voices");
const TOKEN = "a-token-for-this-test";
const MODEL_PORT = 8_099;

const folder = mkdtempSync(join(tmpdir(), "tandem-transcripts-"));
const cluster = new Cluster();
let speech: ChildProcess;
let chromium: Browser;
let ana: Page;
let sue: Page;
let recording: string;

/** A language model that invents a quotation, and at the second try cites the customer's first line. */
let modelRequests = 0;
const model = createServer(async (request, response) => {
  const { messages } = (await json(request)) as { messages: { content: string }[] };
  const cited = /(\[\d+\]) Customer: /.exec(messages[1]?.content ?? "")?.[1];
  const content = `Request: ${++modelRequests === 1 ? '"give me a full refund"' : "A repair is wanted."} ${cited}`;
  response.end(JSON.stringify({ choices: [{ message: { content } }] }));
});

/** Somebody who says this again and again, between pauses. */
function speaker(voice: string, before: number, after: number): string {
  const file = join(folder, `${voice}.wav`);
  const effects = ["pad", String(before), String(after), "repeat", "30"];
  execFileSync("sox", [join(VOICES, `${voice}.wav`), "-e", "signed", "-b", "16", file, ...effects]);
  return file;
}

async function startSpeech(): Promise<string> {
  const models = process.env["TANDEM_SPEECH_MODELS"];
  if (!models) throw new Error("TANDEM_SPEECH_MODELS must name installed models: run `make speech-models`");
  const words = ["speech", "serve", "--models", models, "--listen", "127.0.0.1:0", "--with-parent"];
  const child = spawn(process.env["TANDEM"] ?? "tandem", words, {
    env: { ...process.env, TANDEM_SPEECH_TOKEN: TOKEN, TANDEM_SPEECH_DEADLINE_MS: "60000" },
    stdio: ["pipe", "pipe", logOf("speech")],
  });
  speech = child;
  for await (const line of createInterface({ input: child.stdout! })) return line.replace("listening on ", "http://");
  throw new Error("the speech process has ended");
}

const tokens = new Map<string, string>();

async function ask(user: string, path: string, method = "GET", body?: unknown): Promise<Response> {
  if (user && !tokens.has(user)) {
    const login = await ask("", "login", "POST", { user, password: user });
    tokens.set(user, ((await login.json()) as Http.LoginAnswer).token);
  }
  const headers = { "Content-Type": "application/json", Authorization: `Bearer ${tokens.get(user)}` };
  return fetch(`http://${TWO}/api/v1/${path}`, { method, headers, body: body ? JSON.stringify(body) : null });
}

async function get<T>(path: string): Promise<T> {
  const answer = await ask("admin", path);
  expect(answer.status, await answer.clone().text()).toBe(200);
  return (await answer.json()) as T;
}

async function looksWell(page: Page, name: string): Promise<void> {
  expect(await serious(page), name).toEqual([]);
  const screens = process.env["TANDEM_SCREENS"];
  if (screens) await page.screenshot({ path: join(screens, `${name}.png`) });
}

const linesOf = (page: Page, speaker: string): Locator => page.locator(`.transcript-line[data-speaker=${speaker}]`);
const kettles = (page: Page): Locator => linesOf(page, "customer").filter({ hasText: /kettle/i });
const click = (page: Page, name: string | RegExp): Promise<void> => page.getByRole("button", { name }).click();

// Each test builds on the one before.
test.describe.configure({ mode: "serial" });

test.beforeAll(async () => {
  model.listen(MODEL_PORT, "127.0.0.1");
  const more = `[speech]\nurl = "${await startSpeech()}"\ntoken = "${TOKEN}"
[model]\nurl = "http://127.0.0.1:${MODEL_PORT}/v1/chat/completions"\nname = "test"`;
  await cluster.start(join(import.meta.dirname, "transcripts"), more);
  const en = { title: "A kettle that leaks", body: "Send a replacement.", phrasings: ["My kettle leaks"] };
  expect((await ask("admin", "knowledge/samples", "POST", [{ key: "kettle", en }])).status).toBe(200);
  chromium = await browser(speaker("agent-f-2", 3, 5));
  const viewport = { width: 1_366, height: 900 };
  ana = await signsIn(await chromium.newContext({ viewport }), TWO, "ana");
  sue = await signsIn(await chromium.newContext({ viewport }), THREE, "sue", "zh");
  for (const page of [ana, sue]) page.setDefaultTimeout(90_000);
});
test.afterAll(async () => {
  await chromium?.close();
  cluster.end();
  speech?.kill("SIGKILL");
  model.close();
  cleanUp();
  rmSync(folder, { recursive: true, force: true });
});

test("the agent and a supervisor read along, through the loss of the call's node but not through a pause", async () => {
  await takesHeadset(ana);
  await goesReady(ana);
  new Caller("4711", "127.0.59.1", speaker("kettle-1", 2, 2)).calls("1000", ONE);
  await ana.getByTestId("dialogue").getByText("Repairs, please.", { exact: true }).waitFor();
  await click(ana, /^Answer/);
  await kettles(ana).first().waitFor();
  await linesOf(ana, "agent")
    .filter({ hasText: /Ana .*\w+ \w+ \w+/ })
    .first()
    .waitFor();
  await ana.getByTestId("suggested-articles").getByRole("button", { name: "A kettle that leaks" }).click();
  await ana.getByTestId("live-transcript").getByText("Send a replacement.").waitFor();
  await looksWell(ana, "live");

  await sue.getByTestId("agents").getByRole("button", { name: /Ana/ }).click();
  await sue.getByRole("menuitem", { name: "实时转写" }).click();
  await kettles(sue).first().waitFor();
  await looksWell(sue, "supervisor");

  const first = await kettles(ana).first().innerText();
  cluster.kill(ONE);
  // One line may have been on its way.
  const next = (await kettles(ana).count()) + 1;
  await Promise.all([ana, sue].map((page) => kettles(page).nth(next).waitFor()));
  expect(await kettles(ana).first().innerText()).toBe(first);

  await click(ana, "More call actions");
  await ana.getByRole("menuitem", { name: "Pause recording" }).click();
  await ana.getByText("Recording is paused, so nothing is transcribed.").waitFor();
  // Long enough for a whole sentence of one of them.
  await ana.waitForTimeout(6_000);
  await click(ana, "More call actions");
  await ana.getByRole("menuitem", { name: "Resume recording" }).click();
  await ana.getByText("Recording is paused").waitFor({ state: "detached" });
  const resumed = Date.now();

  recording = (await get<{ items: { id: string }[] }>("calls")).items[0]?.id ?? "";
  const read = (): Promise<Http.Transcript> => get(`recordings/${recording}/transcript`);
  await until("it goes on", async () => (await read()).lines.some(({ from }) => from > resumed));
  const { lines, began } = await read();
  // It has the only copy of the recording's first part.
  cluster.restart(ONE);
  await until("node 1 is back", async () => (await ask("admin", `recordings/${recording}/parts`)).ok);
  const pause = (await get<Http.RecordingView>(`recordings/${recording}/parts`)).gaps.find(
    ({ reason }) => reason === "pause",
  );
  expect(pause?.length_ms).toBeGreaterThan(5_000);
  // A line's end includes a little of the silence after it.
  const [from, to] = [began + (pause?.at_ms ?? 0) + 1_500, began + (pause?.at_ms ?? 0) + (pause?.length_ms ?? 0) - 500];
  expect(lines.filter((line) => line.text && line.to > from && line.from < to)).toEqual([]);
  expect((await ask("ben", `recordings/${recording}/transcript`)).status).toBe(403);
});

test("the summary reaches the note and the order's draft once it is confirmed, and invented quotations do not", async () => {
  await click(ana, /^New order/);
  await click(ana, /^Hang up$/);
  const summary = ana.getByRole("textbox", { name: "Proposed summary" });
  await expect(summary).toHaveValue(/^Inbound call, queue Support, .*Repairs, please.*Request: “.*kettle/is, {
    timeout: 90_000,
  });
  await expect(ana.getByLabel("Note", { exact: true })).toHaveValue("");
  await click(ana, "Rewrite with the language model");
  await ana.getByTestId("summary").getByText("nobody said “give me a full refund”").waitFor();
  const source = ana
    .getByTestId("summary")
    .locator("details")
    .filter({ hasText: /kettle/i })
    .first();
  await source.getByText(/^Request: what was said at/).click();
  await expect(source.getByRole("log")).toBeVisible();
  await looksWell(ana, "summary");
  await click(ana, "Rewrite with the language model");
  await expect(summary).toHaveValue(/A repair is wanted/, { timeout: 60_000 });
  const text = await summary.inputValue();
  await click(ana, "Confirm and add to note");
  await ana.getByTestId("summary").waitFor({ state: "detached" });
  await expect(ana.getByLabel("Description")).toHaveValue(text);
  await until("the note is saved", async () => (await get<{ items: Http.CdrView[] }>("cdrs")).items[0]?.note === text);
});

test("the second pass replaces the lines, the search finds them, and a click plays one", async () => {
  await sue.goto(`http://${THREE}/#/calls/${recording}`);
  await sue.locator("[data-testid=transcript][data-state=final]").waitFor();
  const read = (): Promise<Http.Transcript> => get(`recordings/${recording}/transcript`);
  await until("Ana's node has it too", async () => (await read()).state === "final");
  await ana.keyboard.press("Control+k");
  await ana.getByRole("dialog").getByRole("combobox").fill("kettle");
  await ana.getByRole("option", { name: /4711.*kettle/i }).click();
  const { lines, began } = await read();
  expect(new Set(lines.map(({ speaker, agent }) => agent ?? speaker))).toEqual(new Set(["customer", "ana"]));

  const last = ana.getByTestId("transcript").locator(".transcript-line").last();
  await last.click();
  const start = ((lines.at(-1)?.from ?? 0) - began) / 1_000;
  // Where the stretches begin that have been played up to the line.
  const played = (): Promise<number[]> =>
    ana.locator("[data-testid=wave] audio").evaluate(({ played }: HTMLAudioElement, start) => {
      const ranges = Array.from({ length: played.length }, (_, at) => at);
      return ranges.filter((at) => played.end(at) > start).map((at) => played.start(at));
    }, start);
  await until("it plays", async () => (await played()).length > 0);
  expect(await played()).toEqual([expect.closeTo(start - 0.3, 1)]);
  await looksWell(ana, "call");
  const accesses = await get<{ items: Http.AccessView[] }>(`access?recording=${recording}&agent=sue`);
  expect(accesses.items).toMatchObject([{ action: "listen", detail: "transcript" }]);
});

test("a voicemail is transcribed, and a transcript is deleted with its recording", async () => {
  new Caller("4712", "127.0.59.2", speaker("lamp-1", 2, 8)).calls("2000", TWO);
  await sue.goto(`http://${THREE}/#/messages`);
  await sue.locator("[data-testid=voicemail] [data-state=final]").getByText(/lamp/i).waitFor();
  await looksWell(sue, "voicemail");

  const hits = async (): Promise<string> => (await ask("admin", "search?q=kettle")).text();
  await expect.poll(hits).toContain(recording);
  // It is refused until the last SIP transaction of the call has ended.
  await until("it is deleted", async () => (await ask("admin", `recordings/${recording}?reason=test`, "DELETE")).ok);
  await until("it is not found any more", async () => !(await hits()).includes(recording));
  expect((await ask("admin", `recordings/${recording}/transcript`)).ok).toBe(false);
});
