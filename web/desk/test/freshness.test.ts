// A read follows the changes that the desk hears of.

import { QueryObserver } from "@tanstack/react-query";
import { expect, test, vi } from "vitest";

import type { Api } from "../src/api";
import type { Desk } from "../src/desk";
import { keepCurrent, queries } from "../src/freshness";
import { Shown } from "../src/shown";

test("a change that arrives before the first answer is read at once", async () => {
  vi.stubGlobal("document", new EventTarget());
  const written = new Shown<string[]>([]);
  const stop = keepCurrent({ written, changes: new Shown([]), lights: new Shown({}), api: {} } as unknown as Desk);
  let reads = 0;
  const meta = { route: "GET /conversations" };
  const observer = new QueryObserver(queries, { queryKey: ["list"], queryFn: async () => ++reads, meta });
  const unsubscribe = observer.subscribe(() => undefined);
  const timers = vi.spyOn(globalThis, "setTimeout");
  written.set(["conversation"]);
  // A browser keeps only 32 bits of a delay.
  expect(timers.mock.calls.map(([, delay = 0]) => Math.abs(delay) < 1_000)).toEqual([true]);
  await vi.waitFor(() => expect(observer.getCurrentResult().data).toBe(2), { timeout: 30_000 });
  unsubscribe();
  stop();
});

test.each([
  ["its answer", true],
  ["two seconds", false],
])("a write of this desk holds back the news of it until %s", async (_, isAnswered) => {
  vi.useFakeTimers();
  vi.stubGlobal("document", new EventTarget());
  const [written, api] = [new Shown<string[]>([]), {} as Api];
  const stop = keepCurrent({ written, changes: new Shown([]), lights: new Shown({}), api } as unknown as Desk);
  let reads = 0;
  const meta = { route: "GET /conversations" };
  const observer = new QueryObserver(queries, { queryKey: ["held"], queryFn: async () => ++reads, meta });
  const unsubscribe = observer.subscribe(() => undefined);
  await vi.advanceTimersByTimeAsync(0);

  let answer = (): void => undefined;
  api.onWrite("POST /conversations/{conversation}", new Promise<void>((resolve) => (answer = resolve)));
  written.set(["conversation"]);
  await vi.advanceTimersByTimeAsync(1_500);
  expect(reads).toBe(1);
  if (isAnswered) answer();
  await vi.advanceTimersByTimeAsync(isAnswered ? 10 : 600);
  expect(reads).toBeGreaterThan(1);
  unsubscribe();
  stop();
  await vi.runOnlyPendingTimersAsync();
  vi.useRealTimers();
});
