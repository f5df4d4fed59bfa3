// The election of the holder without Web Locks, as on plain HTTP.

import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { Tabs } from "../src/tabs";

/** Delivers to all other channels a millisecond later. A frozen tab neither sends nor receives. */
class FakeChannel {
  onmessage: ((event: { data: unknown }) => void) | undefined;
  isFrozen = false;

  constructor() {
    channels.push(this);
  }

  postMessage(data: unknown): void {
    for (const other of channels.filter((other) => other !== this && !this.isFrozen)) {
      setTimeout(() => other.isFrozen || other.onmessage?.({ data }), 1);
    }
  }

  close(): void {
    this.isFrozen = true;
  }
}

let channels: FakeChannel[];

beforeEach(() => {
  channels = [];
  vi.useFakeTimers();
  vi.stubGlobal("BroadcastChannel", FakeChannel);
  vi.stubGlobal("navigator", {});
  vi.stubGlobal("window", new EventTarget());
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

interface Tab {
  tabs: Tabs<string>;
  roles: boolean[];
}

/** Opens tabs in the same instant, and lets a second pass. */
function open(count: number): Tab[] {
  const opened = Array.from({ length: count }, () => {
    const roles: boolean[] = [];
    const tabs = new Tabs<string>("ana", { onRole: (isHolder) => roles.push(isHolder), onMessage: () => undefined });
    tabs.start();
    return { tabs, roles };
  });
  vi.advanceTimersByTime(1_000);
  return opened;
}

const rolesOf = (tabs: Tab[]): string[] => tabs.map(({ roles }) => roles.join(" ")).sort();

test("of tabs that open together, exactly one ever holds", () => {
  const tabs = open(5);
  vi.advanceTimersByTime(60_000);
  expect(rolesOf(tabs)).toEqual(["false", "false", "false", "false", "true"]);
});

test("tabs that open and close leave the holder alone", () => {
  const [holder, second, third] = [...open(1), ...open(2)];
  second!.tabs.stop();
  vi.advanceTimersByTime(60_000);
  expect([holder!.roles, third!.roles]).toEqual([[true], [false]]);
});

test("one tab takes over within half a second when the holder closes", () => {
  const [holder, ...others] = [...open(1), ...open(3)];
  holder!.tabs.stop();
  vi.advanceTimersByTime(500);
  expect(rolesOf(others)).toEqual(["false", "false", "false true"]);
});

test("a frozen holder is replaced within 6 s, and follows when it wakes up", () => {
  const [holder, ...others] = [...open(1), ...open(2)];
  channels[0]!.isFrozen = true;
  vi.advanceTimersByTime(6_000);
  expect(rolesOf(others)).toEqual(["false", "false true"]);
  channels[0]!.isFrozen = false;
  vi.advanceTimersByTime(60_000);
  expect(holder!.roles).toEqual([true, false]);
  expect(rolesOf(others)).toEqual(["false", "false true"]);
});

test("a tab can take over on request", async () => {
  const [first, second] = [...open(1), ...open(1)];
  await second!.tabs.takeOver();
  vi.advanceTimersByTime(60_000);
  expect([first!.roles, second!.roles]).toEqual([
    [true, false],
    [false, true],
  ]);
});
