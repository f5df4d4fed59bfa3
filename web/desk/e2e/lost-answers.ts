// In every browser test, each page loses the answer to its first write of each kind, after the node has done it.
//
// The desk must repeat that write with the same key and get the same answer. The test's own assertions then show that it acted once.

import type { Browser } from "playwright-core";

const findings: string[] = [];

/** The repetitions that got another answer, since the last call. */
export function takeDifferentAnswers(): string[] {
  return findings.splice(0);
}

/** Runs in the browser. */
function loseFirstAnswers(): void {
  const send = window.fetch;
  const kinds = new Set<string>();
  const lost = new Map<string, { status: number; text: string }>();
  window.fetch = async (url, init) => {
    const key = new Headers(init?.headers).get("Idempotency-Key");
    const response = await send(url, init);
    if (!key || response.status >= 500) return response;
    const action = typeof init?.body === "string" ? /"(?:verb|do)":"[\w-]+"/.exec(init.body) : "";
    const kind = `${init?.method} ${new URL(response.url).pathname.replace(/\/[^/]*\d[^/]*(?<!v1)(?=\/|$)/g, "/…")} ${action ?? ""}`;
    const answer = { status: response.status, text: await response.clone().text() };
    const first = lost.get(key);
    lost.delete(key);
    // A job's answer is its progress.
    const isJob = /background=true|\/jobs\/\d+\/cancel/.test(response.url);
    if (first && !isJob && (first.status !== answer.status || first.text !== answer.text))
      console.warn(`repeated write: ${kind} was answered ${JSON.stringify(first)}, and then ${JSON.stringify(answer)}`);
    if (kinds.has(kind)) return response;
    kinds.add(kind);
    lost.set(key, answer);
    throw new TypeError("the test has dropped this answer");
  };
}

export function losingAnswers(browser: Browser): Browser {
  const newContext = browser.newContext.bind(browser);
  browser.newContext = async (options) => {
    const context = await newContext(options);
    await context.addInitScript(loseFirstAnswers);
    context.on("console", (message) => message.text().startsWith("repeated write") && findings.push(message.text()));
    return context;
  };
  return browser;
}
