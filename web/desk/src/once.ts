// Makes each write act once, through lost answers, double clicks and edited retries.
//
// A write keeps its idempotency key until a node has said what happened. The next attempt at the same action uses that key
// even if its content was edited: the node then either does it for the first time, or refuses because the first had arrived.

import { EARLIER_ARRIVED, NO_ANSWER, UNCONFIRMED } from "./errors";
import { newId } from "./plain-http";
import { codeOf, isTemporary, Refused } from "./refused";

export interface Write<T> {
  /** The method and the URL. */
  target: string;
  /** JSON or a file. */
  content: unknown;
  /** Nobody waits for it, so it is neither repeated nor remembered. */
  isQuiet?: boolean | undefined;
  send: (key?: string) => Promise<T>;
}

/** The pauses before the repetitions of a write without an answer. Together they outlast a failover. */
const PAUSES_MS = [200, 800, 2_000, 4_000];

/** No further repetition begins after this time, so that a frozen node does not hold a form for minutes. */
const REPEATS_FOR_MS = 20_000;

/** The keys outlive a reload, as the drafts do that would be sent again. */
const STORED = "tandem.unconfirmed ";

function refusal(code: "unknown" | "conflict", reason: string): Refused {
  return new Refused({ code, message: reason, reason: { code: reason, params: {} } });
}

function reasonOf(error: unknown): string | undefined {
  return error instanceof Refused ? error.body.reason?.code : undefined;
}

/** Several actions share a route, which tells them apart by one of these fields. */
function actionOf({ target, content }: Write<unknown>): string {
  const { verb, do: command, action } = (content ?? {}) as { verb?: unknown; do?: unknown; action?: unknown };
  return `${target} ${JSON.stringify(verb ?? command ?? action ?? "")}`;
}

export class Once {
  private readonly running = new Map<string, { content: unknown; answer: Promise<unknown> }>();
  /** The attempts whose outcome is unknown. Their content stays in memory, because it may be a password. */
  private readonly unconfirmed = new Map<string, Write<unknown>>();

  constructor(private readonly pausesMs = PAUSES_MS) {}

  write<T>(write: Write<T>): Promise<T> {
    if (write.isQuiet) return write.send();
    const action = actionOf(write);
    const content = write.content instanceof Blob ? write.content : JSON.stringify(write.content);
    const other = this.running.get(action);
    if (other && other.content === content) return other.answer as Promise<T>;
    // A different write waits its turn, so that the two neither share a key nor overtake each other.
    const attempt = (): Promise<T> => this.attempt(action, write);
    const answer: Promise<T> = (other ? other.answer.then(attempt, attempt) : attempt()).finally(() => {
      if (this.running.get(action)?.answer === answer) this.running.delete(action);
    });
    this.running.set(action, { content, answer });
    return answer;
  }

  private async attempt<T>(action: string, write: Write<T>): Promise<T> {
    const earlierKey = sessionStorage.getItem(STORED + action);
    const key = earlierKey ?? newId();
    try {
      const answer = await this.repeat(action, write, key);
      this.forget(action);
      return answer;
    } catch (error) {
      if (isTemporary(error)) throw reasonOf(error) === NO_ANSWER ? refusal("unknown", UNCONFIRMED) : error;
      const earlier = this.unconfirmed.get(action);
      this.forget(action);
      if (!earlierKey || reasonOf(error) !== "request-id-reused") throw error;
      if (earlier && (await wasRefused(earlier, key))) return this.attempt(action, write);
      throw refusal("conflict", EARLIER_ARRIVED);
    }
  }

  private async repeat<T>(action: string, write: Write<T>, key: string): Promise<T> {
    const deadline = Date.now() + REPEATS_FOR_MS;
    for (let round = 0; ; round++) {
      try {
        return await write.send(key);
      } catch (error) {
        if (!isTemporary(error)) throw error;
        if (!this.unconfirmed.has(action)) this.unconfirmed.set(action, write);
        sessionStorage.setItem(STORED + action, key);
        const pauseMs = this.pausesMs[round];
        if (pauseMs === undefined || Date.now() > deadline) throw error;
        await new Promise((then) => setTimeout(then, pauseMs));
      }
    }
  }

  private forget(action: string): void {
    this.unconfirmed.delete(action);
    sessionStorage.removeItem(STORED + action);
  }
}

/** A node remembers refusals too. Repeating the earlier request gives its outcome. */
function wasRefused(earlier: Write<unknown>, key: string): Promise<boolean> {
  return earlier.send(key).then(
    () => false,
    (error: unknown) => !isTemporary(error) && codeOf(error) !== undefined && !reasonOf(error)?.startsWith("request-"),
  );
}
