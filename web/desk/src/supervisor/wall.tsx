// The floor as it hangs on a wall: no navigation, nothing to click but the way back, sizes that follow the screen.

import { Button } from "antd";
import { useEffect, type CSSProperties } from "react";
import { useLocation } from "react-router";

import { useDesk, useText } from "../context";
import { useShown } from "../desk";
import { colour } from "../frame/theme";
import { useNames } from "../names";
import { Mark, reasonOf, STATES } from "../parts";
import { clock, keyOf } from "../text";
import { countText, isIn, waitingIn } from "./backlog";
import { Figures, longestText, toneOfWaiting } from "./figures";
import { heldByAgent, heldText } from "./held";
import { MEDIUM_NAMES, splitOf, useLive } from "./live";
import { queuesOf } from "./queues";
import { Troubles } from "./troubles";
import { byName, serves, troubles } from "./view";

/** What can be read on a wall: queues in which somebody waits come first; of more people the figures tell enough. */
const QUEUES_MAX = 48;
const PEOPLE_MAX = 60;

/** So many tiles stand in so many rows and columns, each about three times as wide as high. */
function tiles(count: number, columnsMin: number): CSSProperties {
  const rows = Math.ceil(count / Math.max(columnsMin, Math.ceil(Math.sqrt(count * 1.6))));
  return { "--columns": Math.ceil(count / rows), "--rows": rows } as CSSProperties;
}

export function Wall() {
  const live = useLive();
  const { floor, scope, now } = live;
  const name = useNames();
  const { lights } = useDesk();
  const { t, language } = useText();
  const { connection } = useShown(lights);
  const back = `#/floor${useLocation().search}`;
  const all = queuesOf(live);
  const queues = all.slice(0, QUEUES_MAX);
  const worst = troubles(floor, live.backlogs, now);
  const people = Object.values(floor.agents).filter((agent) => serves(agent, scope.queue) && agent.state !== "logged-out");
  people.sort(byName);
  const held = heldByAgent(live.conversations?.held);
  const only = [name("queue", scope.queue), scope.medium && t(MEDIUM_NAMES[scope.medium])].filter(Boolean).join(" · ");

  useEffect(() => {
    const leaves = (event: KeyboardEvent) => event.key === "Escape" && (location.hash = back);
    window.addEventListener("keydown", leaves);
    return () => window.removeEventListener("keydown", leaves);
  }, [back]);

  return (
    <main className="wall" data-testid="on-the-wall">
      <Troubles live={live} isWall />
      <Figures live={live} groups={["ready", "talking", "wrapUp", "notReady"]} />
      <div className="queues" style={tiles(queues.length, 4)}>
        {queues.map((queue) => {
          const its = { ...scope, queue: queue.id };
          const waiting = waitingIn(live, its, now);
          const tone = worst.some((one) => isIn(its, one.queue, one.medium)) ? "talks" : toneOfWaiting(waiting);
          const split = splitOf(live).flatMap((medium) => {
            const { count } = waitingIn(live, { ...its, medium }, now);
            return count > 0 ? [`${t(MEDIUM_NAMES[medium])} ${count}`] : [];
          });
          return (
            <div key={queue.id} data-testid="queue-tile" style={{ "--tone": colour(tone) } as CSSProperties}>
              <b>{queue.name}</b>
              <strong>{countText(waiting)}</strong>
              <small>
                {split.length > 0 && <>{split.join(" · ")}<br /></>}
                {waiting.count > 0 && `${longestText(waiting, now)} · `}{t("readyNow", { count: queue.ready })}
              </small>
            </div>
          );
        })}
      </div>
      {people.length > 0 && people.length <= PEOPLE_MAX && (
        <ul className="people" style={tiles(people.length, 6)}>
          {people.map((agent) => (
            <li key={agent.id} style={{ "--tone": colour(STATES[agent.state]) } as CSSProperties}>
              <b>{agent.name}</b>
              <small>{reasonOf(agent, floor.reasons, t) ?? t(keyOf("s", agent.state))}{held.has(agent.id) && <><br />{heldText(held.get(agent.id), t)}</>}</small>
              <span>{clock(now - agent.since)}</span>
            </li>
          ))}
        </ul>
      )}
      <footer>
        <time>{new Date(now).toLocaleTimeString(language === "zh" ? "zh-CN" : "en-GB", { timeStyle: "short" })}</time>
        {connection !== "connected" && <Mark tone="talks">{t("connecting")}</Mark>}
        {only && <b>{t("wallOnly", { only })}</b>}
        {queues.length < all.length && <span>{t("wallQueuesCut", { shown: queues.length, count: all.length })}</span>}
        {people.length > PEOPLE_MAX && <span>{t("wallAgentsCut", { count: people.length })}</span>}
        <Button type="text" href={back}>{t("offTheWall")}</Button>
      </footer>
    </main>
  );
}
