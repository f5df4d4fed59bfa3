// The floor as it hangs on a wall: no navigation, nothing to click but the way back, sizes that follow the screen.

import { Button } from "antd";
import { useEffect, type CSSProperties } from "react";

import { useDesk, useFloor, useNow, useText } from "../context";
import { useShown } from "../desk";
import { colour } from "../frame/theme";
import { Mark, reasonOf, STATES } from "../parts";
import { clock, keyOf } from "../text";
import { Figures } from "./figures";
import { useToday } from "./today";
import { byName, ordered, troubles } from "./view";

/** What can be read on a wall: queues in which somebody waits come first; of more people the figures tell enough. */
const QUEUES_MAX = 48;
const PEOPLE_MAX = 60;

/** So many tiles stand in so many rows and columns, each about three times as wide as high. */
function tiles(count: number, columnsMin: number): CSSProperties {
  const rows = Math.ceil(count / Math.max(columnsMin, Math.ceil(Math.sqrt(count * 1.6))));
  return { "--columns": Math.ceil(count / rows), "--rows": rows } as CSSProperties;
}

export function Wall() {
  const floor = useFloor();
  const { lights } = useDesk();
  const { t, language } = useText();
  const { connection } = useShown(lights);
  const now = useNow();
  const today = useToday();
  const queues = ordered(Object.values(floor.queues)).slice(0, QUEUES_MAX);
  const worst = new Set(troubles(floor, now).map(({ queue }) => queue.id));
  const people = Object.values(floor.agents).filter((agent) => agent.role === "agent" && agent.state !== "logged-out");
  people.sort(byName);
  const alarms = Object.values(floor.alarms);

  useEffect(() => {
    const leaves = (event: KeyboardEvent) => event.key === "Escape" && (location.hash = "#/floor");
    window.addEventListener("keydown", leaves);
    return () => window.removeEventListener("keydown", leaves);
  }, []);

  return (
    <main className="wall" data-testid="on-the-wall">
      <Figures floor={floor} today={today} />
      <div className="queues" style={tiles(queues.length, 4)}>
        {queues.map((queue) => {
          const tone = worst.has(queue.id) ? "talks" : queue.waiting > 0 ? "held" : "free";
          return (
            <div key={queue.id} style={{ "--tone": colour(tone) } as CSSProperties}>
              <b>{queue.name}</b>
              <strong>{queue.waiting}</strong>
              <small>{queue.waiting > 0 && queue.first_since ? `${clock(now - queue.first_since)} · ` : ""}{t("readyNow", { count: queue.ready })}</small>
            </div>
          );
        })}
      </div>
      {people.length > 0 && people.length <= PEOPLE_MAX && (
        <ul className="people" style={tiles(people.length, 6)}>
          {people.map((agent) => (
            <li key={agent.id} style={{ "--tone": colour(STATES[agent.state]) } as CSSProperties}>
              <b>{agent.name}</b>
              <small>{reasonOf(agent, floor.reasons, t) ?? t(keyOf("s", agent.state))}</small>
              <span>{clock(now - agent.since)}</span>
            </li>
          ))}
        </ul>
      )}
      <footer>
        <time>{new Date(now).toLocaleTimeString(language === "zh" ? "zh-CN" : "en-GB", { timeStyle: "short" })}</time>
        {connection !== "connected" && <Mark tone="talks">{t("connecting")}</Mark>}
        {alarms.map((alarm) => <Mark key={alarm.id} tone="talks">{alarm.detail}</Mark>)}
        <Button type="text" href="#/floor">{t("offTheWall")}</Button>
      </footer>
    </main>
  );
}
