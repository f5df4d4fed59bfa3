// What is wrong, and what to do about it: alarms of the nodes, and queues in which nobody will answer soon.

import { Button, Dropdown } from "antd";

import { AlarmText, toneOfAlarm } from "../cluster/alarm";
import { useCommand, useDesk, useText } from "../context";
import { useNames } from "../names";
import { Hint, reasonOf } from "../parts";
import { colour } from "../frame/theme";
import { roleIn } from "../rights";
import { apart, clock } from "../text";
import { isIn } from "./backlog";
import { MEDIUM_NAMES, type Live } from "./live";
import { troubles, type Need } from "./view";

const NEEDS = { "nobody-there": "needNobodyThere", "nobody-ready": "needNobodyReady", long: "needLong" } as const satisfies Record<Need, string>;

/** More rows of alarms, or of queues, would push the figures off the screen. */
const ROWS_MAX = 3;

/** `isWall` leaves out the buttons. */
export function Troubles({ live, isWall = false }: { live: Live; isWall?: boolean }) {
  const { floor, scope, now, failures } = live;
  const { t } = useText();
  const { person } = useDesk();
  const name = useNames();
  const does = useCommand();
  const found = troubles(floor, live.backlogs.filter(({ queue, medium }) => isIn(scope, queue, medium)), now);
  const alarms = Object.values(floor.alarms).sort((a, b) => Number(b.name === "emergency-call") - Number(a.name === "emergency-call") || Number(b.severity === "page") - Number(a.severity === "page"));
  // Alarms of one kind share a row: an outage of the network makes all channels fail.
  const kinds = alarms.filter((alarm) => alarms.find(({ name }) => name === alarm.name) === alarm);
  const [moreAlarms, moreQueues] = [kinds.length - ROWS_MAX, found.length - ROWS_MAX];
  function buttonFor(alarm: string) {
    if (alarm === "emergency-call") return null;
    if (alarm.startsWith("call-limit")) return roleIn(person, "system") === "administrator" && <Button href="#/admin/fraud">{t("fraud")}</Button>;
    if (alarm.startsWith("backup-")) return roleIn(person, "system") === "administrator" && <Button href="#/admin/backups">{t("adminArea")}</Button>;
    if (alarm === "holidays-unknown") return roleIn(person, "system") === "administrator" && <Button href="#/admin/calendar">{t("adminArea")}</Button>;
    return /^(trunk|channel)-/.test(alarm) ? <Button href="#/lines">{t("lines")}</Button> : <Button href="#/cluster">{t("nodes")}</Button>;
  }
  if (found.length + alarms.length + failures.length === 0) return null;
  return (
    <div className="troubles top" role="status" data-testid="alerts">
      {failures.length > 0 && (
        <div className="trouble" style={{ color: colour("talks") }}>
          <div><b>{t("sourceFailed", { sources: failures.map(({ source }) => t(source)).join(t("sourcesAnd")) })}</b><small>{failures[0]!.error}</small></div>
        </div>
      )}
      {kinds.slice(0, ROWS_MAX).map((alarm) => (
        <div key={alarm.name} className="trouble" style={{ color: colour(toneOfAlarm(alarm)) }}>
          <AlarmText alarm={alarm} count={alarms.filter(({ name }) => name === alarm.name).length} />
          {!isWall && buttonFor(alarm.name)}
        </div>
      ))}
      {moreAlarms > 0 && <a href="#/cluster">{t("moreAlarms", { count: moreAlarms })}</a>}
      {found.slice(0, ROWS_MAX).map(({ queue, medium, count, since, need, could }) => (
        <div key={`${queue} ${medium}`} className="trouble" style={{ color: colour(need === "long" ? "held" : "talks") }}>
          <div>
            <b>{name("queue", queue)} · {t(MEDIUM_NAMES[medium])}</b>{t("colon")}{t(NEEDS[need], { count })} <span className="number" aria-live="off">{clock(now - since)}</span>
          </div>
          {!isWall && could.length > 0 && (
            <Dropdown
              trigger={["click"]}
              menu={{ style: { maxHeight: "50vh", overflowY: "auto" }, items: could.map((agent) => ({
                key: agent.id, label: [apart(agent.name), reasonOf(agent, floor.reasons, t)].filter(Boolean).join(" · "),
                onClick: () => void does({ do: "ready", agent: agent.id }),
              })) }}
            >
              <Button size="small">{t("setReady")}</Button>
            </Dropdown>
          )}
        </div>
      ))}
      {moreQueues > 0 && <Hint>{t("moreAlerts", { count: moreQueues })}</Hint>}
    </div>
  );
}
