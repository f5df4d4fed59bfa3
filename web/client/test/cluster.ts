// Three nodes of the shipped cluster configuration, each with a folder of its own. TANDEM names the
// program. Processes are started here and ended by their id.

import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

export const SERVERS = ["127.0.0.11:8080", "127.0.0.12:8080", "127.0.0.13:8080"];

/** Where a program's log goes: to a file in the folder TANDEM_TEST_LOGS, if that is set. */
export function logOf(name: string, otherwise: "ignore" | "inherit" = "ignore"): number | "ignore" | "inherit" {
  const folder = process.env["TANDEM_TEST_LOGS"];
  return folder ? openSync(join(folder, `${name}.log`), "a") : otherwise;
}

/** The environment of a node whose callers are no trunks and whose passwords are names, unless its file says otherwise. */
export function opened(config: string): NodeJS.ProcessEnv {
  const text = readFileSync(config, "utf8");
  return {
    ...process.env,
    ...(text.includes("require_authentication") ? {} : { TANDEM__SIP__REQUIRE_AUTHENTICATION: "false" }),
    ...(text.includes("strong_passwords") ? {} : { TANDEM__HTTP__STRONG_PASSWORDS: "false" }),
  };
}

export class Cluster {
  readonly folder = mkdtempSync(join(tmpdir(), "tandem-client-"));
  private readonly nodes: ChildProcess[] = [];
  /** The HTTP addresses of nodes 1 to 3. A single node stands for all three. */
  readonly servers: [string, string, string];

  constructor(private readonly size: 1 | 3 = 3) {
    this.servers = [SERVERS[0]!, SERVERS[1 % size]!, SERVERS[2 % size]!];
  }

  /** With the call centre of a solution, or of a folder like one, in place of their own, if one is named, and more entries. */
  async start(solution?: string, more = "", sip = ""): Promise<void> {
    const program = process.env["TANDEM"];
    if (!program) throw new Error("TANDEM is to name the program of a node");
    for (let node = 1; node <= this.size; node++) {
      let config = join(ROOT, `config/cluster/node${node}.toml`);
      const shipped = readFileSync(config, "utf8");
      const text = this.size === 1 ? shipped.replace(/^\[cluster\]$.*?(?=^\[flows\]$)/ms, "") : shipped;
      if (solution) {
        const [own] = text.replace("[sip]\n", `[sip]\n${sip}\n`).split("[flows]");
        const folder = resolve(ROOT, "config/solutions", solution);
        config = join(this.folder, `node${node}.toml`);
        writeFileSync(config, `${own}[flows]\ndirectory = "${folder}/flows"\n${readFileSync(join(folder, "centre.toml"), "utf8")}${more}`);
      } else if (more || text !== shipped) {
        const own = text.replaceAll('directory = "', `directory = "${ROOT}config/cluster/`);
        config = join(this.folder, `node${node}.toml`);
        writeFileSync(config, own + more);
      }
      const data = join(this.folder, `node${node}`);
      const words = ["run", "--config", config, "--data", data];
      this.nodes.push(spawn(program, words, { env: opened(config), stdio: ["ignore", "ignore", logOf(`node${node}`)] }));
    }
    await until("all nodes are ready", async () => {
      const answers = await Promise.allSettled(this.servers.map((at) => fetch(`http://${at}/readyz`)));
      return answers.every((answer) => answer.status === "fulfilled" && answer.value.ok);
    });
  }

  /** Kills the node with this HTTP address, or sends it another signal. */
  kill(server: string, signal: NodeJS.Signals = "SIGKILL"): void {
    const node = SERVERS.findIndex((at) => server.endsWith(at));
    this.nodes[node]!.kill(signal);
  }

  /** Starts a node that was killed again, on its data. */
  restart(server: string): void {
    const node = SERVERS.findIndex((at) => server.endsWith(at));
    const { spawnfile, spawnargs } = this.nodes[node]!;
    const env = opened(spawnargs[spawnargs.indexOf("--config") + 1]!);
    this.nodes[node] = spawn(spawnfile, spawnargs.slice(1), { env, stdio: ["ignore", "ignore", logOf(`node${node + 1}`)] });
  }

  end(): void {
    this.nodes.forEach((node) => node.kill("SIGKILL"));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Waits until it is so, a minute at most. */
export async function until(what: string, is: () => boolean | Promise<boolean>): Promise<void> {
  const start = Date.now();
  while (!(await is())) {
    const waited = Date.now() - start;
    if (waited > 60_000) throw new Error(`not within a minute: ${what}`);
    // Polling takes the CPU from the nodes, so it slows down.
    await new Promise((then) => setTimeout(then, Math.min(20 + waited / 20, 200)));
  }
}
