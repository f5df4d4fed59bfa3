// The figures of the moment, as they stand above the floor and hang on the wall.

import { useNow, useText } from "../context";
import type { Floor } from "../floor";
import { Figure } from "../parts";
import type { QueueReport } from "../records";
import { MEASURES, sum } from "../reports/figures";
import { clock } from "../text";
import { GROUPS, LONG_MS, waiting, type Group } from "./view";

export function Figures({ floor, today }: { floor: Floor; today: QueueReport[] | undefined }) {
  const { t } = useText();
  const now = useNow();
  const callers = waiting(floor);
  const longest = callers.reduce((longest, call) => Math.max(longest, now - call.arrived), 0);
  const agents = Object.values(floor.agents).filter((agent) => agent.role === "agent");
  const are = (group: Group) => agents.filter(({ state }) => (GROUPS[group] as readonly string[]).includes(state)).length;
  const level = MEASURES.serviceLevel.of(sum(today ?? []));
  const waits = callers.length === 0 ? "free" : longest > LONG_MS ? "talks" : "held";
  return (
    <div className="figures sheet" data-testid="wall">
      <Figure title={t("waitingCalls")} value={callers.length} tone={waits} />
      <Figure title={t("longest")} value={clock(longest)} tone={callers.length > 0 ? waits : undefined} />
      <Figure title={t("levelToday")} value={level === undefined ? "–" : `${Math.round(level * 100)}\u202f%`} />
      <Figure title={t("s_ready")} value={are("ready")} tone={are("ready") > 0 ? "free" : undefined} />
      <Figure title={t("s_talking")} value={are("talking")} />
      <Figure title={t("s_wrapUp")} value={are("wrapUp")} />
      <Figure title={t("s_notReady")} value={are("notReady")} />
    </div>
  );
}
