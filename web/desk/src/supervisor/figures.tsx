// The headline figures of the live floor and the wall display: calls and conversations together, and each by itself.

import type { ReactNode } from "react";

import { useModule } from "../branding";
import { useText } from "../context";
import type { Colour } from "../frame/theme";
import { Figure } from "../parts";
import { clock, type Key } from "../text";
import { countText, percent, type Scope, serviceLevelIn, type Waiting, waitingIn } from "./backlog";
import { type Live, MEDIUM_NAMES, splitOf } from "./live";
import { GROUP_NAMES, type Group, groupOf, serves } from "./view";

export function toneOfWaiting({ count, isLate, isPartial }: Waiting): Colour {
  if (count > 0) return isLate ? "talks" : "held";
  return isPartial ? "away" : "free";
}

export function longestText({ since }: Waiting, now: number): string {
  return since === undefined ? "–" : clock(now - since);
}

/** `groups` are the agents' states that get a figure. */
export function Figures({ live, groups }: { live: Live; groups: Group[] }): ReactNode {
  const hasOrders = useModule("orders");
  const { t } = useText();
  const { floor, totals, scope, now } = live;
  const waiting = (of: Scope): Waiting => waitingIn(live, of, now);
  const all = waiting(scope);
  const tone = toneOfWaiting(all);
  const agents = Object.values(floor.agents).filter((agent) => serves(agent, scope.queue));
  const orders = totals?.find(({ feature }) => feature === "work-orders")?.totals;

  function split(title: Key, text: (of: Scope) => string, tone?: Colour): ReactNode {
    return (
      <div className="split" data-testid={title}>
        <Figure title={t(title)} value={text(scope)} tone={tone} />
        <dl>
          {splitOf(live).map((medium) => (
            <div key={medium}>
              <dt>{t(MEDIUM_NAMES[medium])}</dt>
              <dd>{text({ ...scope, medium })}</dd>
            </div>
          ))}
        </dl>
      </div>
    );
  }
  return (
    <div className="figures sheet" data-testid="wall">
      {split("waitingNow", (of) => countText(waiting(of)), tone)}
      {split("longest", (of) => longestText(waiting(of), now), all.count > 0 ? tone : undefined)}
      {split("levelToday", (of) => percent(serviceLevelIn(live, of)))}
      <div className="others">
        {groups.map((group) => {
          const count = agents.filter(({ state }) => groupOf(state) === group).length;
          const tone = group === "ready" && count > 0 ? "free" : undefined;
          return <Figure key={group} title={t(GROUP_NAMES[group])} value={count} tone={tone} />;
        })}
        {hasOrders && (
          <>
            <a href="#/orders?tray=open" data-testid="open-orders">
              <Figure title={t("floorOrdersOpen")} value={orders?.["open"] ?? "–"} />
            </a>
            <a href="#/orders?tray=due" data-testid="overdue-orders">
              <Figure
                title={t("floorOrdersOverdue")}
                value={orders?.["overdue"] ?? "–"}
                tone={orders?.["overdue"] ? "talks" : undefined}
              />
            </a>
          </>
        )}
      </div>
    </div>
  );
}
