// Who is logged in, and questions to whichever node answers.
//
// The token is in memory only, and renewed while the page is open. After a reload a cookie gives another
// one that no script can read.

import { fetchInTurn, type ErrorBody, type Role } from "tandem-client";

import { BROKE_OFF, NO_ANSWER, PROXY_LIMIT } from "./errors";
import { HOME } from "./home";
import { Once } from "./once";
import { Refused } from "./refused";
import { type Call, type Gives, type Input, isRead, methodOf, pathOf, type Route, type Takes, urlOf } from "./routes";

export { codeOf, Refused } from "./refused";

export interface Person {
  token: string;
  expires: number;
  agent: string;
  /** If it differs from the id in `agent`. */
  login?: string | null;
  name: string;
  role: Role;
  areas?: Record<string, Role> | null;
}

interface Question {
  method?: string;
  json?: unknown;
  /** In place of JSON. */
  body?: Blob | undefined;
  /** Milliseconds until an answer, where it takes longer than usual. */
  within?: number | undefined;
  /** In place of `within`. */
  signal?: AbortSignal;
  /** It has a password, whose check may have to wait for its turn. */
  waitsTurn?: boolean;
  token?: string;
  keepalive?: boolean;
  idempotencyKey?: string | undefined;
}

const ANSWER_WITHIN_MS = 8_000;
const SESSION = "/api/v1/session";
const FILE_WITHIN_MS = 120_000;

/** The JSON of an answer. A proxy refuses a large body with a page of its own. */
function read(answer: Response): Promise<unknown> {
  return answer.json().catch((error: unknown) => {
    if (answer.status !== 413) throw error;
    return { code: "too-large", message: "HTTP 413", reason: { code: PROXY_LIMIT, params: {} } };
  });
}

export class Api {
  person: Person | undefined;
  /** The node that gave out the page, then the others. */
  servers: string[] = [HOME];
  /** Told when somebody has to log in again. */
  isOver: () => void = () => undefined;
  /** Resolves once no form about this path has unsaved changes, or at once for the save of a form. It rejects if the user cancels. */
  settle: (path: string, savedForm?: string) => Promise<void> = async () => undefined;
  /** Told of each write as it is sent. */
  onWrite: (route: Route, answer: Promise<unknown>) => void = () => undefined;
  /** Prepares an error for people, before it is thrown. */
  explain: (error: ErrorBody) => Promise<void> = async () => undefined;
  private renewing: Promise<string | undefined> | undefined;
  private readonly once = new Once();

  /** Every request of a page. A write acts once, and first asks about the unsaved forms that it depends on. */
  readonly call: Call = async (route, input, { timeoutMs, isQuiet, ignoresDrafts, keepalive = false, form } = {}) => {
    const { json, body } = input as Input;
    const [url, question] = [urlOf(route, input), { method: methodOf(route), json, body, within: timeoutMs, keepalive }];
    if (isRead(route, input as Input)) return this.ask(url, question);
    if (!isQuiet && !ignoresDrafts) await this.settle(pathOf(route, input as Input), form);
    const send = (idempotencyKey?: string) => this.ask<Gives<typeof route>>(url, { ...question, idempotencyKey });
    const answer = this.once.write({ target: `${question.method} ${url}`, content: body ?? json, isQuiet, send });
    if (!isQuiet) this.onWrite(route, answer);
    return answer;
  };

  /** Who is logged in at this browser, if anybody is. */
  async resume(): Promise<Person | undefined> {
    await this.renew();
    return this.person;
  }

  async logIn(user: string, password: string, code?: string): Promise<Person> {
    this.person = undefined;
    this.person = await this.ask<Person>("/api/v1/login", { method: "POST", json: { user, password, code }, waitsTurn: true });
    // Gives the cookie for the next reload.
    await this.renew();
    return this.person;
  }

  /** Other tokens of this person end with the old password. */
  async changePassword(old: string, own: string): Promise<void> {
    await this.changeCredentials<Person>("/api/v1/password", { old, new: own }, (person) => person);
  }

  /** The old token ends before the answer with the new one arrives, so renewals wait for that answer. */
  async changeCredentials<T>(path: string, json: unknown, session: (answer: T) => Person): Promise<T> {
    if (this.person) await this.token();
    await this.renewing;
    const asked = this.askAll<T>(path, { method: "PUT", json, waitsTurn: true });
    const token = asked.then((answer) => (this.person = session(answer)).token, () => this.person?.token);
    await (this.renewing = token.finally(() => (this.renewing = undefined)));
    await this.renew();
    return asked;
  }

  /** Ends the session of this token on all nodes; false if none has confirmed that. */
  async logOut(token: string): Promise<boolean> {
    this.person = undefined;
    return this.askAll(SESSION, { method: "DELETE", token, keepalive: true }).then(() => true, () => false);
  }

  async deleteCookie(): Promise<void> {
    await this.askAll(`${SESSION}?cookie_only=true`, { method: "DELETE" }).catch(() => undefined);
  }

  /** A token that holds for a minute at least; nothing when somebody has to log in. */
  async token(): Promise<string | undefined> {
    if (this.person && this.person.expires > Date.now() + 60_000) return this.person.token;
    return this.renew();
  }

  /** Another token, long before this one is over. */
  renew(): Promise<string | undefined> {
    this.renewing ??= this.ask<Person>(SESSION)
      .then((person) => (this.person = person).token)
      .catch((error: unknown) => {
        const isOver = error instanceof Refused && error.body.code === "not-logged-in";
        if (isOver && this.person) {
          this.person = undefined;
          this.isOver();
        }
        return this.person?.token;
      })
      .finally(() => (this.renewing = undefined));
    return this.renewing;
  }

  /** Asks the nodes one after the other until one answers. A token that holds no more is renewed once. */
  private async ask<T>(path: string, init: Question = {}): Promise<T> {
    const { person } = this;
    try {
      return await this.askAll<T>(path, init);
    } catch (error) {
      const isRefused = error instanceof Refused && error.body.code === "not-logged-in";
      if (!isRefused || !person || path === SESSION) throw error;
      if (this.person === person) await this.renew();
      if (!this.person) throw error;
      return this.askAll<T>(path, init);
    }
  }

  private async askAll<T>(path: string, init: Question): Promise<T> {
    let last = new Refused({ code: "unavailable", message: "no node answers", reason: { code: NO_ANSWER, params: {} } });
    for (const server of [...this.servers]) {
      try {
        const answer = await this.fetch(server, path, init);
        const body = answer.status === 204 ? undefined : await read(answer);
        if (answer.ok) return body as T;
        last = new Refused(body as ErrorBody);
        if (last.body.code !== "unavailable") throw last;
      } catch (error) {
        if (error instanceof Refused) throw await this.explain(error.body).then(() => error);
      }
      // Who answered last is asked first.
      this.servers.push(this.servers.shift()!);
    }
    throw last;
  }

  /** The bytes of a file. It may take its time to begin, and any time to arrive. Browsers keep a large blob on disk. */
  async download<R extends Route>(route: R, input: Takes<R>): Promise<Blob> {
    const { json, body } = input as Input;
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), FILE_WITHIN_MS);
    const asked = this.fetch(this.servers[0]!, urlOf(route, input), { method: methodOf(route), json, body, signal: late.signal });
    const answer = await asked.finally(() => clearTimeout(timer));
    if (!answer.ok) throw new Refused((await read(answer)) as ErrorBody);
    return answer.blob().catch(() => {
      throw new Refused({ code: "unavailable", message: "the download broke off", reason: { code: BROKE_OFF, params: {} } });
    });
  }

  private fetch(server: string, path: string, { method = "GET", json, body, within = ANSWER_WITHIN_MS, signal, waitsTurn, token = this.person?.token, keepalive = false, idempotencyKey }: Question): Promise<Response> {
    const headers: Record<string, string> = {};
    if (token) headers["Authorization"] = `Bearer ${token}`;
    if (idempotencyKey) headers["Idempotency-Key"] = idempotencyKey;
    if (json !== undefined) headers["Content-Type"] = "application/json";
    const init = { method, headers, keepalive, ...(json === undefined ? {} : { body: JSON.stringify(json) }), ...(body ? { body } : {}) };
    return waitsTurn ? fetchInTurn(server, path, init) : fetch(server + path, { ...init, signal: signal ?? AbortSignal.timeout(within) });
  }
}
