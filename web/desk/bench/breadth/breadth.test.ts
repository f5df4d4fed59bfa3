// What everything that users call costs a node: reads, the main writes, `ctl` commands and pages, at two sizes.
//
// TANDEM_ROWS is the larger size, and TANDEM_ONLY a pattern for the entries' names. The records are kept in TANDEM_BREADTH for
// the next run if that folder is given.

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";

import { VIEWS } from "../../e2e/pages/views";
import { browser, cleanUp, signsIn } from "../../e2e/world";
import { type Ask, Centre, client, PROGRAM, SERVER, tokenOf } from "./centre";
import { firstOf, REGULAR, reads, WEEK } from "./reads";
import { idOf, phoneOf } from "./rows";

const ROWS = Number(process.env["TANDEM_ROWS"] ?? 1_000_000);
const ONLY = new RegExp(process.env["TANDEM_ONLY"] ?? "");

/** The cheapest turn counts, because the node's background work only adds. A slow entry gets fewer turns. */
const TURNS = 3;
const TURNS_MS_MAX = 1_500;

/** An export counts until this much has arrived. */
const BYTES_MAX = 1 << 20;

/** A page that asks the node nothing more. */
const BLANK = `http://${SERVER}/healthz`;

/** Something that a user does. It throws if it cannot be done. */
type Entries = Map<string, (turn: number) => Promise<unknown>>;

async function read(asked: Promise<Response>): Promise<void> {
  const answer = await asked;
  if (!answer.ok) throw new Error(`${answer.status} ${(await answer.text()).slice(0, 100)}`);
  let bytes = 0;
  for await (const chunk of answer.body ?? []) {
    bytes += chunk.length;
    if (bytes > BYTES_MAX) break;
  }
}

/** An agent's rights add conditions to queries, so the agent asks everything too. */
async function readEntries(admin: Ask, agent: Ask): Promise<Entries> {
  const entries: Entries = new Map();
  for (const [name, address] of await reads(admin)) {
    entries.set(`GET ${name}`, () =>
      address ? read(admin(address)) : Promise.reject(new Error("nothing to ask about")),
    );
    if (address) entries.set(`GET ${name} as an agent`, () => read(agent(address)));
  }
  return entries;
}

function writeEntries(ask: Ask, { order, conversation }: Record<string, string | undefined>): Entries {
  const run = Date.now();
  const reporter = { phone: phoneOf(REGULAR) };
  const contacts = (turn: number): object[] => [{ channel: "email", address: `new${run + turn}@example.com` }];
  const report = (more: object): object => ({ ...WEEK, report: { measures: ["contacts", "handled"], ...more } });
  const writes: Record<string, (turn: number) => Promise<Response>> = {
    "add a customer": (turn) => ask(`customers/${idOf(run + turn)}`, "PUT", { name: "New", contacts: contacts(turn) }),
    "rename a customer": (turn) => ask(`customers/${idOf(REGULAR + 1)}`, "PATCH", { name: `Name ${run + turn}` }),
    "change a customer's contacts": (turn) =>
      ask(`customers/${idOf(REGULAR + 2 + turn)}`, "PATCH", { contacts: contacts(turn + TURNS) }),
    "open an order": () => ask("orders", "POST", { type: "delivery", text: "The parcel is late.", reporter }),
    "add a note to an order": () => ask(`orders/${order}`, "POST", { verb: "note", text: "Called back." }),
    "begin a chat": (turn) =>
      client(`Visitor ${`${run + turn}`.padStart(32, "0")}`)("channels/chat/chat", "POST", {
        id: "first",
        text: "Hello",
      }),
    "add a note to a conversation": () =>
      ask(`conversations/${conversation}`, "POST", { verb: "whisper", text: "Noted." }),
    "write an article": (turn) =>
      ask("articles", "POST", { content: { title: `Fares ${run + turn}`, body: "2 euros" } }),
    "block a number": (turn) =>
      ask("campaigns/do-not-call", "POST", { phone: phoneOf(REGULAR + 9 + turn), source: "Letter" }),
    "save a person": (turn) => ask("configuration/people/person7", "PUT", { name: `Name ${run + turn}` }),
    "save a queue": (turn) => ask("configuration/queues/support", "PUT", { name: `Name ${run + turn}` }),
    "report by agent and day": () => ask("reports/run", "POST", report({ dimensions: ["agent"], grain: "day" })),
    "report by label": () => ask("reports/run", "POST", report({ dimensions: ["label"] })),
    "a report's contacts": () => ask("reports/contacts", "POST", report({})),
  };
  return new Map(Object.entries(writes).map(([name, write]) => [name, (turn) => read(write(turn))]));
}

/** The commands that need no argument, which only show something. */
async function commandEntries(token: string): Promise<Entries> {
  const env = { ...process.env, TANDEM_SERVER: `http://${SERVER}`, TANDEM_TOKEN: token };
  const ctl = (...words: string[]) => promisify(execFile)(PROGRAM, ["ctl", ...words], { env });
  const commands = [...(await ctl("--help")).stdout.matchAll(/^ {2}([a-z][\w-]+) /gm)].map(([, name]) => name!);
  const shows = commands.filter((name) => !["help", "wait", "finalise-upgrade", "check-config"].includes(name));
  const needsMore = await Promise.all(
    shows.map((name) => ctl(name, "--help").then(({ stdout }) => /^Usage:.*</m.test(stdout))),
  );
  return new Map(shows.filter((_, place) => !needsMore[place]).map((name) => [`ctl ${name}`, () => ctl(name)]));
}

/** Every address that the tour of the pages visits, loaded anew. */
function pageEntries(page: Page, ids: Record<string, string | undefined>): Entries {
  const addresses = Object.entries(VIEWS).flatMap(([path, views]) => [path, ...views.map(({ at }) => at)]);
  const visit = async (at: string): Promise<void> => {
    const address = at.replace(/:(\w+)/g, (_, name: string) => ids[name] ?? "1");
    await page.goto(`http://${SERVER}/#/${address}`);
    await page.reload({ waitUntil: "networkidle" });
    await page.goto(BLANK);
  };
  return new Map(addresses.map((at) => [`page ${at}`, () => visit(at)]));
}

/** Milliseconds of the node's CPU for each entry, or why it failed. */
async function measure(centre: Centre): Promise<Map<string, number | string>> {
  const token = await tokenOf("admin");
  const [admin, agent] = [client(`Bearer ${token}`), client(`Bearer ${await tokenOf("ana")}`)];
  const ids = {
    customer: idOf(REGULAR),
    order: await firstOf(admin, "orders?tray=open"),
    conversation: await firstOf(admin, "conversations?list=open"),
    call: await firstOf(admin, "cdrs"),
    campaign: await firstOf(admin, "campaigns"),
  };
  const chromium = await browser(0);
  const page = await signsIn(await chromium.newContext(), SERVER, "admin");
  await page.goto(BLANK);
  const kinds = [
    await readEntries(admin, agent),
    writeEntries(admin, ids),
    await commandEntries(token),
    pageEntries(page, ids),
  ];
  const costs = new Map<string, number | string>();
  for (const [name, work] of kinds.flatMap((entries) => [...entries]).filter(([name]) => ONLY.test(name))) {
    const [turns, begun] = [[] as number[], Date.now()];
    try {
      const most = name.startsWith("page ") ? 1 : TURNS;
      while (turns.length < most && Date.now() - begun < TURNS_MS_MAX)
        turns.push(await centre.cpuMs(() => work(turns.length)));
      costs.set(name, Math.min(...turns));
    } catch (error) {
      const why = `${(error as Error).message}`.replace(/\s+/g, " ").slice(0, 140);
      if (!(name.endsWith("as an agent") && why.startsWith("4"))) costs.set(name, why);
    }
  }
  await chromium.close();
  return costs;
}

test("everything that users call, at two sizes", { timeout: 3 * 3_600_000 }, async () => {
  const home =
    process.env["TANDEM_BREADTH"] ?? mkdtempSync(join(process.env["CARGO_TARGET_DIR"] ?? tmpdir(), "breadth-"));
  mkdirSync(home, { recursive: true });
  onTestFinished(() => {
    cleanUp();
    if (!process.env["TANDEM_BREADTH"]) rmSync(home, { recursive: true });
  });
  const sizes: Map<string, number | string>[] = [];
  for (const rows of [ROWS / 10, ROWS]) {
    const centre = await Centre.start(home, rows);
    sizes.push(await measure(centre).finally(() => centre.stop()));
  }
  const [small, large] = sizes as [Map<string, number | string>, Map<string, number | string>];
  const measured = [...large].flatMap(([name, ms]) =>
    typeof ms === "number" ? [{ name, ms, before: Number(small.get(name)) }] : [],
  );
  const cells = (...values: (string | number)[]): string =>
    values.map((value) => (typeof value === "number" ? value.toFixed(1) : value).padStart(10)).join(" ");
  const lines = measured
    .toSorted((one, other) => other.ms - one.ms)
    .map(({ name, ms, before }) => `${cells(before, ms, ms / before)}  ${name}`);
  const failed = [...large]
    .filter(([, cost]) => typeof cost === "string")
    .map(([name, why]) => `not measured: ${name}: ${why}`);
  console.log([`${cells(`${ROWS / 10}`, `${ROWS}`, "growth")}  ms of the node's CPU`, ...lines, ...failed].join("\n"));
  expect(measured.length).toBeGreaterThan(0);
});
