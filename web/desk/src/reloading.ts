// Lets the desk reload while its own node is down: installs the service worker, and finds a node after such a reload.

import { askAnyNode, nodesIn } from "./any-node";
import type { Api, Person } from "./api";
import { workers } from "./plain-http";

/** The session, only from the end of one page to the start of the next. The cookie reaches no other node. */
const CARRIED = "tandem.carried";

/** Tells the service worker the cluster's nodes. A single node needs no worker. */
export function rememberNodes(servers: string[]): void {
  const others = servers.filter((server) => server !== location.origin).sort();
  if (others.length === 0) return;
  const query = new URLSearchParams(others.map((server) => ["node", server]));
  workers()
    ?.register(`/worker.js?${query}`)
    .catch((error: unknown) => console.warn("The service worker was not installed or updated:", error));
}

/** Runs before the first request. If the own node is down, the page starts at another, with the session it had. */
export async function findNode(api: Api): Promise<void> {
  const carried = sessionStorage.getItem(CARRIED);
  sessionStorage.removeItem(CARRIED);
  addEventListener("pageshow", () => sessionStorage.removeItem(CARRIED));
  addEventListener("pagehide", () => {
    if (api.person && workers()?.controller) sessionStorage.setItem(CARRIED, JSON.stringify(api.person));
  });
  const worker = workers()?.controller;
  if (!worker) return;
  const found = await askAnyNode(new Request("/healthz"), nodesIn(worker.scriptURL)).catch(() => undefined);
  if (!found || found.server === location.origin) return;
  api.servers = [found.server];
  if (carried) api.person = JSON.parse(carried) as Person;
}
