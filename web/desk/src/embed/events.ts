// Tells the CRM about the agent's state and calls.
//
// Each call event goes to one tab, the one used last, and is noted in storage. So a screen pop that loads another
// page is not repeated there.

import type { Desk } from "../desk";
import { Tabs } from "../tabs";
import { eventsBetween, type Step, stepOf } from "./calls";
import { HOST, listenToHost, tellHost } from "./host";

/** A tab may lag behind the one that reported before it. Later, a lower index means that a backup was restored. */
const LAG_MS = 30_000;

/** A page load just before the call reaches the browser's phone would miss it, so an event waits up to this long. */
const PHONE_MS = 1_000;

/** Returns a function that stops it. */
export function reportCalls(desk: Desk): () => void {
  const name = `tandem.embed.told.${desk.person.agent}.${HOST}`;
  const tabs = new Tabs<never>(name, { onRole: report, onMessage: report });
  let lastState = "";
  let waiting = { call: "", until: 0 };

  function waitsForPhone({ event, call }: Step): boolean {
    if (waiting.call !== call.id) waiting = { call: call.id, until: Date.now() + PHONE_MS };
    const { is } = desk.lights.get().phone;
    const isEarly =
      event === "dialing" ? is === "ready" || is === "ringing" : is === "ready" && desk.floor.get().offer?.atPhone;
    return isEarly === true && Date.now() < waiting.until;
  }

  function report(): void {
    const floor = desk.floor.get();
    if (floor.index === 0) return;
    const step = stepOf(floor);
    const state = { agent: floor.me, state: floor.agents[floor.me]?.state ?? "signed-out", call: step?.call ?? null };
    if (JSON.stringify(state) !== lastState) tellHost({ is: "state", state });
    lastState = JSON.stringify(state);
    if (!tabs.isHolder) return;
    const told: { index: number; at: number; step?: Step } = JSON.parse(
      localStorage.getItem(name) ?? '{"index":0,"at":0}',
    );
    const events = eventsBetween(told.step, step);
    if (events.length === 0 || (floor.index < told.index && Date.now() - told.at < LAG_MS)) return;
    if (step && waitsForPhone(step)) {
      setTimeout(() => tabs.isHolder && report(), PHONE_MS);
      return;
    }
    localStorage.setItem(name, JSON.stringify({ index: floor.index, at: Date.now(), step }));
    for (const event of events) tellHost({ is: "call", ...event });
  }

  const takeOver = (): void => void (document.hidden || tabs.takeOver());
  const listening = new AbortController();
  for (const event of ["focus", "visibilitychange"]) addEventListener(event, takeOver, { signal: listening.signal });
  const stops = [
    desk.floor.listen(report),
    desk.lights.listen(report),
    listenToHost(takeOver),
    () => tabs.stop(),
    () => listening.abort(),
  ];
  tabs.start();
  takeOver();
  return () => {
    for (const stop of stops) stop();
  };
}
