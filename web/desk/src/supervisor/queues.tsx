// The queues: what waits in each, who is there for it, and today's service level.

import { type ReactNode, useMemo } from "react";
import type { QueueView } from "tandem-client";

import { useText } from "../context";
import type { Medium } from "../inbox/media";
import { Mark, Sheet } from "../parts";
import { countText, isIn, percent, serviceLevelIn, waitingIn } from "./backlog";
import { longestText, toneOfWaiting } from "./figures";
import { type Live, MEDIUM_NAMES, splitOf } from "./live";
import { ordered } from "./view";

/** The queues that pass the filter, those with a backlog first. */
export function queuesOf(live: Live): QueueView[] {
  const { floor, scope, backlogs } = live;
  const queues = Object.values(floor.queues).filter(({ id }) => !scope.queue || id === scope.queue);
  const waiting = backlogs.filter(({ queue, medium }) => isIn(scope, queue, medium));
  return ordered(queues, waiting);
}

export function Queues({ live }: { live: Live }): ReactNode {
  const { t } = useText();
  const { scope, now, today, conversations } = live;
  const { medium } = scope;
  const levels = useMemo(() => {
    const queues = new Set([...(today ?? []), ...(conversations?.service ?? [])].map(({ queue }) => queue));
    return new Map([...queues].map((queue) => [queue, serviceLevelIn({ today, conversations }, { queue, medium })]));
  }, [today, conversations, medium]);
  const split = splitOf(live);
  const columns: (Medium | undefined)[] = split.length > 0 ? split : [scope.medium];
  const titles = [
    ...columns.map((medium) => (medium ? MEDIUM_NAMES[medium] : "waitingNow")),
    ...(["longest", "readyOf", "serviceLevel", "messagesLeft"] as const),
  ];
  return (
    <Sheet title={t("queues")} fills data-testid="queues">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: A region that scrolls has to be reachable by keyboard. */}
      <section className="scrolls" tabIndex={0} aria-label={t("queues")}>
        <table className="list">
          <thead>
            <tr>
              <th>{t("queue")}</th>
              {titles.map((title) => (
                <th key={title} className="number">
                  {t(title)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {queuesOf(live).map((queue) => {
              const its = { ...scope, queue: queue.id };
              return (
                <tr key={queue.id}>
                  <th scope="row">{queue.name}</th>
                  {columns.map((medium) => {
                    const waiting = waitingIn(live, { queue: queue.id, medium }, now);
                    const text = countText(waiting);
                    return (
                      <td key={medium ?? "all"} className="number">
                        {waiting.count > 0 ? <Mark tone={toneOfWaiting(waiting)}>{text}</Mark> : text}
                      </td>
                    );
                  })}
                  <td className="number">{longestText(waitingIn(live, its, now), now)}</td>
                  <td className="number">
                    {queue.ready} / {queue.signed_in}
                  </td>
                  <td className="number">{percent(levels.get(queue.id))}</td>
                  <td className="number">{queue.messages ?? 0}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </section>
    </Sheet>
  );
}
