// The queues: where somebody waits, who is there for them, and how the day went.

import { useMemo } from "react";

import { useText } from "../context";
import type { Floor } from "../floor";
import { Mark, Sheet, Since } from "../parts";
import type { QueueReport } from "../records";
import { MEASURES, sum } from "../reports/figures";
import { ordered } from "./view";

export function Queues({ floor, today }: { floor: Floor; today: QueueReport[] | undefined }) {
  const { t } = useText();
  const levels = useMemo(() => {
    const all = today ?? [];
    const level = (queue: string) => MEASURES.serviceLevel.of(sum(all.filter((report) => report.queue === queue)));
    return new Map([...new Set(all.map(({ queue }) => queue))].map((queue) => [queue, level(queue)]));
  }, [today]);
  return (
    <Sheet title={t("queues")} fills data-testid="queues">
      <div className="scrolls" tabIndex={0} role="region" aria-label={t("queues")}>
        <table className="list">
          <thead>
            <tr><th>{t("queue")}</th><th className="number">{t("waiting")}</th><th className="number">{t("longest")}</th><th className="number">{t("readyOf")}</th><th className="number">{t("serviceLevel")}</th><th className="number">{t("messagesLeft")}</th></tr>
          </thead>
          <tbody>
            {ordered(Object.values(floor.queues)).map((queue) => {
              const level = levels.get(queue.id);
              return (
                <tr key={queue.id}>
                  <th scope="row">{queue.name}</th>
                  <td className="number">{queue.waiting > 0 ? <Mark tone={queue.ready > 0 ? "held" : "talks"}>{queue.waiting}</Mark> : 0}</td>
                  <td className="number">{queue.waiting > 0 && queue.first_since ? <Since from={queue.first_since} /> : "–"}</td>
                  <td className="number">{queue.ready} / {queue.signed_in}</td>
                  <td className="number">{level === undefined ? "–" : `${Math.round(level * 100)} %`}</td>
                  <td className="number">{queue.messages ?? 0}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
    </Sheet>
  );
}
