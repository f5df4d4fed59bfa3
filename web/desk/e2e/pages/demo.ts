// The demo that the tour visits, with what the shipped one lacks: a reader for each language, and more to configure.

import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import type { Http } from "tandem-client";

import { expect } from "../harness";
import { Caller, demonstration } from "../world";

export const READERS = { en: "english", zh: "chinese" };
export const PASSWORD = "kettle-orbit-maple-93";

/** An administrator with a queue of their own. The desk rings, since a browser phone gives up after a minute. */
function reader(id: string): string {
  return `
[[agent]]
id = "${id}"
name = "Alexandra Montgomery"
password = "${PASSWORD}"
role = "administrator"
answers_on = "desk"
queues = ["${id}"]
[[queue]]
id = "${id}"
name = "Premium customers (${id})"
ring_seconds = 300
wrap_up_seconds = 300
dispositions = { solved = "Solved", call-back = "Wants to be called back" }
[[number]]
number = "${id}"
queue = "${id}"`;
}

/**
 * The simulated colleagues touch neither the chat nor the order of the tour, so these keep their buttons.
 * Nothing is sent by SMS: the channel is there for the form that begins a conversation.
 */
function additions(server: string): string {
  return `${Object.values(READERS).map(reader).join("")}
[[number]]
number = "voicemail"
flow = "tour"
[[order_type]]
id = "complaint"
name = "Complaint"
name_zh = "投诉"
due = 5
checks = ["review"]
field = [
  { id = "topic", name = "Topic", name_zh = "主题", holds = "choice", values = ["Delivery", "Billing"] },
  { id = "day", name = "Day of the event", name_zh = "发生日期", holds = "date" },
  { id = "plate", name = "Number plate", name_zh = "车牌号", holds = "plate" },
  { id = "amount", name = "Amount", name_zh = "金额", holds = "number" },
]
[[queue]]
id = "unstaffed"
name = "After hours"
[[channel]]
id = "tour"
name = "Help centre"
queue = "unstaffed"
[channel.chat]
[[channel]]
id = "sms"
name = "Texts"
queue = "chat"
token = "0123456789abcdef"
[channel.sms]
url = "http://${server}/no-gateway"
form = ["to={to}", "text={text}"]
`;
}

const VOICEMAIL_FLOW = `start = "answer"
[steps]
answer = { do = "answer", next = "record" }
record = { do = "record", queue = "support", seconds_max = 2, next = "end", on_failure = "end" }
end = { do = "hang_up" }
`;

/** The demo adds its samples in the first seconds, and takes much longer on a loaded machine. */
async function until(what: string, is: () => Promise<boolean>): Promise<void> {
  await expect.poll(is, { message: what, timeout: 200_000, intervals: [200] }).toBe(true);
}

type Ask = <T>(path: string, method?: string, json?: unknown) => Promise<T>;

function client(server: string, authorization = ""): Ask {
  // The node may close an idle connection just as it is used again.
  const headers = { "Content-Type": "application/json", Connection: "close", ...(authorization && { authorization }) };
  return async (path, method = "GET", json) => {
    const body = json === undefined ? null : JSON.stringify(json);
    const answer = await fetch(`http://${server}/api/v1/${path}`, { method, headers, body });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text && JSON.parse(text);
  };
}

/** A token holds for 15 minutes, and the tour may take longer. */
const TOKEN_USED_MS = 600_000;

function administrator(server: string): Ask {
  let [token, since] = ["", 0];
  return async <T>(path: string, method?: string, json?: unknown): Promise<T> => {
    if (Date.now() - since > TOKEN_USED_MS) {
      ({ token } = await client(server)<{ token: string }>("login", "POST", { user: "admin", password: "admin" }));
      since = Date.now();
    }
    return client(server, `Bearer ${token}`)<T>(path, method, json);
  };
}

export interface Demo {
  process: ChildProcess;
  server: string;
  /** The API, as an administrator who is none of the readers. */
  ask: Ask;
  configuration: Http.Edition;
  /** What stands for `:customer` and the like in the address of a view. A language may have its own. */
  ids: Record<string, string | number>;
}

export async function startDemo(): Promise<Demo> {
  const [process, url] = await demonstration("--at", "127.0.49.1");
  const server = new URL(url).host;
  try {
    const ask = administrator(server);
    // The demo changes its configuration once, which would conflict with the change below.
    await until("the demo has archived a template", async () =>
      JSON.stringify(await ask("configuration/revisions")).includes("holidays"),
    );
    const { revision, text, flows } = await ask<{ revision: number; text: string; flows: object }>("configuration");
    // The demo's back office must leave the new type of order alone.
    const shipped = text.replace(/^offices = .*$/m, '$&\ntypes = ["delivery", "refund", "enquiry"]');
    const draft = { text: shipped + additions(server), flows: { ...flows, tour: VOICEMAIL_FLOW } };
    await ask("configuration", "PUT", { over: revision, draft, note: "Readers", command: randomUUID() });
    await until("the configuration is in force", async () => {
      const setups = JSON.stringify([await ask("orders/setup"), await ask("conversations/setup")]);
      return setups.includes('"complaint"') && setups.includes('"tour"');
    });
    return { process, server, ask, configuration: await ask("configuration"), ids: await addRecords(server, ask) };
  } catch (error) {
    process.kill("SIGINT");
    throw error;
  }
}

async function addRecords(server: string, ask: Ask): Promise<Demo["ids"]> {
  /** The demo adds its records while it runs. */
  async function listed(path: string, key: string, count = 1): Promise<(string | number)[]> {
    let items: Demo["ids"][] = [];
    await until(`the demo has ${path}`, async () => {
      ({ items } = await ask<{ items: Demo["ids"][] }>(path));
      return items.length >= count;
    });
    return items.map((item) => item[key]!);
  }
  const caller = new Caller("+442079460101", "127.0.49.10", 700);
  caller.calls("voicemail", server);
  const [customer, duplicate] = await listed("customers", "id", 2);
  const text = "The parcel was left in the rain again, and the books in it are ruined. Please send them once more.";
  const who = { customer, name: "Maria Keller (simulated)", phone: "+442079460101" };
  const order = await ask<{ number: number }>("orders", "POST", { type: "complaint", text, reporter: who });
  const visitor = client(server, `Visitor ${"f".repeat(32)}`);
  const chat = await visitor<{ number: number }>("channels/tour/chat", "POST", { id: "first", text });
  await ask(`conversations/${chat.number}`, "POST", { verb: "identify", who });
  const [english, chinese] = await listed("articles", "number", 2);
  const fare = await ask<{ number: number }>("articles", "POST", { content: { title: "Fares", body: "2 euros" } });
  await publish(ask, fare.number);
  const exam = await addExam(ask);
  await listed("messages", "call");
  caller.end();
  return {
    customer: customer!,
    duplicate: duplicate!,
    call: (await listed("cdrs", "call"))[0]!,
    conversation: chat.number,
    order: order.number,
    // Only one person at a time may edit an article.
    "article.en": english!,
    "article.zh": chinese!,
    fare: fare.number,
    ...exam,
    ...(await addCampaign(ask)),
  };
}

/** Takes an article's draft through the steps that its library asks for. */
export async function publish(ask: Ask, number: string | number): Promise<void> {
  for (const verb of ["submit", "review", "approve", "publish"] as const) {
    const { article, verbs } = await ask<Http.ArticleDetail>(`articles/${number}`);
    if (verbs.includes(verb)) await ask(`articles/${number}`, "POST", { verb, version: article.version });
  }
}

/** The demo's own exam is for agents only. */
async function addExam(ask: Ask): Promise<Demo["ids"]> {
  async function numberIn(list: string, title: string): Promise<number | undefined> {
    const setup = await ask<Record<string, { number: number; it: { title: string } }[]>>("learning");
    return setup[list]?.find(({ it }) => it.title === title)?.number;
  }
  await until("the demo has its questions", async () => (await numberIn("banks", "Basic training")) !== undefined);
  const bank = (await numberIn("banks", "Basic training"))!;
  const exam = { title: "Open exam", parts: [{ bank }], minutes: 30, pass_percent: 80, attempts: 3, for_all: true };
  await ask("learning", "POST", { do: "save", number: null, version: null, thing: { exam } });
  return { bank, exam: (await numberIn("exams", exam.title))! };
}

/** It stays a draft, so it calls nobody. */
async function addCampaign(ask: Ask): Promise<Demo["ids"]> {
  const { number } = await ask<{ number: number }>("campaigns", "POST", {
    name: "Repair survey",
    mode: "agentless",
    queue: "unstaffed",
    message: "This is Acme, about your repair.",
    questions: [{ name: "fixed", text: "Is it fixed? Press 1 for yes, 2 for no.", choices: { 1: "yes", 2: "no" } }],
    form: [{ name: "cause", label: "Cause", choices: ["Late", "Broken"] }],
  });
  const leads = [{ name: "Bo Park", phones: ["+13125550188"], consent: "web form 2026-03-01" }];
  const { list } = await ask<{ list: number }>(`campaigns/${number}/lists?name=March`, "POST", { leads });
  return { campaign: number, list };
}
