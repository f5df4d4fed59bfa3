// A service: asks each caller for a booking number, and sends who has one to `sales` with it, and the
// others to `support`. With the service `booking` in the configuration (docs/integrate/services.md):
//
//     node dist/example/booking.js 127.0.0.11:8080 SECRET
//
// Start it twice, and callers do not notice when one of them dies.

import { pathToFileURL } from "node:url";

import { asked, Client, type Do, type NotDone, type WhatNext } from "../src/client.js";

/** What is next for a caller. */
function next({ call, ended }: WhatNext): Do {
  if (!ended) {
    const prompts = [{ text: "Please enter your booking number." }];
    return { do: "collect", call: call.id, prompts, digits_max: 4 };
  }
  if (ended.result.is === "digits" && ended.result.digits.length === 4) {
    return { do: "enqueue", call: call.id, queue: "sales", data: { booking: ended.result.digits } };
  }
  return { do: "enqueue", call: call.id, queue: "support" };
}

/** Serves callers until the client is over. */
export function serve(servers: string[], secret: string): Client {
  const client = new Client({ servers, user: "booking", password: secret });
  client.listen((news) => {
    for (const question of asked(news)) {
      // The caller may have hung up meanwhile: then there is nothing left to do.
      client.answer(question, next(question)).catch((error: NotDone) => console.error(error.message));
    }
  });
  client.start();
  return client;
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const [server, secret] = process.argv.slice(2);
  if (!server || !secret) throw new Error("usage: booking HOST:PORT SECRET");
  serve([server], secret);
}
