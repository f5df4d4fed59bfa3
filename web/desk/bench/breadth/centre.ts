// A node with the demo's centre and any number of rows, and what its work costs.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, openSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as sleep } from "node:timers/promises";

import { demonstration, stops } from "../../e2e/world";
import { grow } from "./rows";

export const PROGRAM = process.env["TANDEM"] ?? "tandem";
export const SERVER = "127.0.49.1:8080";

const RECORDS = "data1/replica/records.sqlite";

/** The staff of a large centre, beside the demo's own. */
const STAFF = 1_000;

/** A node that uses less than this share of a core has finished its work in the background. */
const IDLE = 0.12;

/** Asks the API as one person. The answer is not read yet. */
export type Ask = (path: string, method?: string, json?: unknown) => Promise<Response>;

export function client(authorization: string): Ask {
  const headers = { "Content-Type": "application/json", authorization };
  return (path, method = "GET", json) =>
    fetch(`http://${SERVER}${path.startsWith("/") ? "" : "/api/v1/"}${path}`, {
      method,
      headers,
      body: json === undefined ? null : JSON.stringify(json),
    });
}

/** A person's password is their name. */
export async function tokenOf(user: string): Promise<string> {
  const answer = await client("")("login", "POST", { user, password: user });
  return ((await answer.json()) as { token: string }).token;
}

async function until(is: () => Promise<boolean>, seconds = 60): Promise<void> {
  const deadline = Date.now() + seconds * 1_000;
  while (!(await is().catch(() => false))) {
    if (Date.now() > deadline) throw new Error(`waited ${seconds} s for ${is}`);
    await sleep(500);
  }
}

/** Plays the demo until every feature has rows, and keeps its folder. */
async function keepDemo(folder: string): Promise<void> {
  const [demo] = await demonstration("--at", SERVER.split(":")[0]!);
  try {
    const ask = client(`Bearer ${await tokenOf("admin")}`);
    const has = async (path: string, text: string): Promise<boolean> => (await (await ask(path)).text()).includes(text);
    await until(() => has("configuration/revisions", "holidays"));
    for (const list of ["orders", "conversations?list=open", "campaigns", "articles"])
      await until(() => has(list, '"number"'));
    const [node] = readdirSync(`/proc/${demo.pid}/task`)
      .flatMap((thread) => readFileSync(`/proc/${demo.pid}/task/${thread}/children`, "utf8").split(" "))
      .filter(Boolean);
    const original = dirname(readFileSync(`/proc/${node}/cmdline`, "utf8").split("\0").at(-2)!);
    // Else the node would count all copies for its reports too.
    const records = new DatabaseSync(join(original, RECORDS), { readOnly: true });
    await until(async () => records.prepare("SELECT 1 FROM contact_counting WHERE source IS NULL").get() !== undefined);
    records.close();
    // To the copy, this is a power cut.
    process.kill(Number(node), "SIGSTOP");
    cpSync(original, folder, { recursive: true });
    process.kill(Number(node), "SIGCONT");
    writeFileSync(join(folder, "original"), original);
  } finally {
    await stops(demo);
  }
}

export class Centre {
  private constructor(private readonly node: ChildProcess) {}

  /** Makes the records below `home`, unless an earlier run has left them there. Resolves when the node is idle. */
  static async start(home: string, rows: number): Promise<Centre> {
    const [demo, folder, unfinished] = [join(home, "demo"), join(home, `${rows}`), join(home, "unfinished")];
    const isNew = !existsSync(folder);
    if (isNew) {
      if (!existsSync(join(demo, "original"))) await keepDemo(demo);
      rmSync(unfinished, { recursive: true, force: true });
      cpSync(demo, unfinished, { recursive: true });
      const text = readFileSync(join(demo, "node1.toml"), "utf8");
      writeFileSync(
        join(unfinished, "node1.toml"),
        text.replaceAll(readFileSync(join(demo, "original"), "utf8"), folder),
      );
      grow(join(unfinished, RECORDS), rows);
      renameSync(unfinished, folder);
    }
    const log = openSync(join(folder, "node1.log"), "w");
    const centre = new Centre(
      spawn(PROGRAM, ["run", "--config", join(folder, "node1.toml")], { stdio: ["ignore", log, log] }),
    );
    await until(async () => centre.node.exitCode !== null || (await client("")("/readyz")).ok, 600);
    if (centre.node.exitCode !== null) throw new Error(readFileSync(join(folder, "node1.log"), "utf8"));
    if (isNew) await hire();
    await until(async () => (await centre.cpuMs(() => sleep(2_000))) < 2_000 * IDLE, 3_600);
    return centre;
  }

  /** The CPU time of each thread so far, in nanoseconds. The one that checks the file's pages after the start is left out. */
  private threads(): Map<string, number> {
    const tasks = `/proc/${this.node.pid}/task`;
    const times = new Map<string, number>();
    for (const thread of readdirSync(tasks))
      try {
        if (readFileSync(`${tasks}/${thread}/comm`, "utf8") === "integrity\n") continue;
        times.set(thread, Number.parseInt(readFileSync(`${tasks}/${thread}/schedstat`, "utf8"), 10));
      } catch {
        // It has just ended.
      }
    return times;
  }

  /** The node's CPU time during this work. */
  async cpuMs(work: () => Promise<unknown>): Promise<number> {
    const before = this.threads();
    await work();
    return [...this.threads()].reduce((sum, [thread, time]) => sum + time - (before.get(thread) ?? 0), 0) / 1e6;
  }

  async stop(): Promise<void> {
    if (this.node.kill("SIGTERM")) await once(this.node, "exit");
  }
}

async function hire(): Promise<void> {
  const ask = client(`Bearer ${await tokenOf("admin")}`);
  const edition = (await (await ask("configuration")).json()) as { revision: number; text: string; flows: object };
  const person = (_: unknown, number: number): string =>
    `\n[[agent]]\nid = "person${number}"\nname = "Person ${number}"\nanswers_on = "desk"\nqueues = ["support"]`;
  const draft = { text: edition.text + Array.from({ length: STAFF }, person).join(""), flows: edition.flows };
  const answer = await ask("configuration", "PUT", { over: edition.revision, draft, note: "Staff", command: "staff" });
  if (!answer.ok) throw new Error(await answer.text());
}
