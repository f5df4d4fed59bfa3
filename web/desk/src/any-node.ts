// Asks for a file at the page's own node, and at the others if that one fails or is slow. Used by the service worker too.

/** How long the page's own node has before the others are asked as well. */
export const HEAD_START_MS = 1_500;

/** The other nodes, which the page writes into the service worker's URL. */
export function nodesIn(workerUrl: string): string[] {
  return new URL(workerUrl).searchParams.getAll("node");
}

export interface Found {
  server: string;
  response: Response;
}

/** The first node that has it. If none has, this ends as the request to the own node did. */
export async function askAnyNode(own: Request, others: string[], headStartMs = HEAD_START_MS): Promise<Found> {
  const { origin, pathname } = new URL(own.url);
  const atHome = fetch(own).then((response) => ({ server: origin, response }));
  const usable = atHome.then(requireSuccess);
  const late = new Promise<undefined>((then) => setTimeout(then, headStartMs));
  const early = await Promise.race([usable.catch(() => undefined), late]);
  if (early) return early;

  const elsewhere = others.map(async (server) =>
    requireSuccess({ server, response: await fetch(server + pathname, { cache: "no-store" }) }),
  );
  const asked = [usable, ...elsewhere];
  const first = await Promise.any(asked).catch(() => atHome);
  // An unread answer would keep one of the few connections that a browser opens to a node.
  const discard = async (found: Found): Promise<void> => {
    if (found !== first) await found.response.body?.cancel();
  };
  for (const one of asked) one.then(discard).catch(() => undefined);
  return first;
}

function requireSuccess(found: Found): Found {
  const { ok, type, status } = found.response;
  if (ok || type === "opaqueredirect") return found;
  throw new Error(`${found.server} answers ${status}`);
}
