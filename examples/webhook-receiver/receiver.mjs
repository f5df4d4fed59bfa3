// Receives Tandem's webhooks. Run `npm install`, then `WEBHOOK_SECRET=whsec_… node receiver.mjs`.

import { createServer } from "node:http";
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";

const { Webhook } = createRequire(import.meta.url)("standardwebhooks");
const webhook = new Webhook(process.env.WEBHOOK_SECRET);
// An event can come twice. In production, store its id in the transaction that handles it.
const seen = new Set();

const server = createServer(async (request, response) => {
  // Anybody can send a request, so limit its size before reading it.
  if (!(request.headers["content-length"] < 1e6)) return response.writeHead(413).end();
  let event;
  try {
    event = webhook.verify(await text(request), request.headers);
  } catch {
    return response.writeHead(401).end();
  }
  if (!seen.has(event.id)) console.log(event.type, JSON.stringify(event.data));
  seen.add(event.id);
  response.writeHead(204).end();
});
server.listen(process.env.PORT ?? 9000, process.env.HOST ?? "127.0.0.1", () => {
  console.log(`listening on port ${server.address().port}`);
});
