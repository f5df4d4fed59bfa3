// The service worker: when the page's node is down, the desk's page and files come from another node.
//
// It stores no file, so the desk is always that of a running node, also after an upgrade. It never sees API answers:
// the page asks the other nodes for those itself.

import { askAnyNode, HEAD_START_MS, nodesIn } from "./any-node";

/** The part of a service worker's scope that is used. TypeScript's own types for it do not mix with those of pages. */
declare const self: {
  skipWaiting(): Promise<void>;
  clients: { claim(): Promise<void> };
  addEventListener(type: string, listener: (event: WorkerEvent) => void): void;
};

interface WorkerEvent {
  request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
}

const STORE = "tandem.headers";
const others = nodesIn(location.href);

/** While the own node fails, files do not wait for it. Their names are hashes, so any node's copy is the same. */
let isOwnNodeDown = false;

self.addEventListener("install", (event) => {
  const stored = fetch("/").then(storeHeaders);
  event.waitUntil(stored.then(() => self.skipWaiting()));
});
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));
self.addEventListener("fetch", (event) => {
  const { method, mode, url } = event.request;
  const { origin, pathname } = new URL(url);
  if (method !== "GET" || origin !== location.origin) return;
  if (pathname === "/" && mode === "navigate") event.respondWith(page(event));
  else if (pathname.startsWith("/assets/")) event.respondWith(file(event.request));
});

/** Other nodes do not show their Content-Security-Policy to this origin, so their page gets the own node's last one. */
async function storeHeaders({ ok, status, headers: received }: Response): Promise<void> {
  if (!ok) throw new Error(`the node answers ${status}`);
  const headers = new Headers(received);
  for (const name of ["Content-Encoding", "Content-Length"]) headers.delete(name);
  await (await caches.open(STORE)).put("/", new Response(null, { headers }));
}

async function page(event: WorkerEvent): Promise<Response> {
  const { server, response } = await askAnyNode(event.request, others);
  isOwnNodeDown = server !== location.origin;
  if (!isOwnNodeDown) {
    if (response.ok) event.waitUntil(storeHeaders(response));
    return response;
  }
  const stored = await caches.match("/", { cacheName: STORE });
  return stored ? new Response(response.body, { headers: stored.headers }) : fetch(event.request);
}

async function file(request: Request): Promise<Response> {
  const { server, response } = await askAnyNode(request, others, isOwnNodeDown ? 0 : HEAD_START_MS);
  if (server === location.origin) return response;
  isOwnNodeDown = true;
  // A new response has the request's URL, against which the file's imports are resolved.
  return new Response(response.body, { headers: { "Content-Type": response.headers.get("Content-Type") ?? "" } });
}
