// Colleagues and queues, small: who is free, and how many wait.

import { Button } from "antd";
import { memo, useEffect, useState } from "react";
import type { QueueView } from "tandem-client";

import { Avatar } from "../avatar";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { useShown } from "../desk";
import { Hint, Mark, Sheet, STATES } from "../parts";
import type { Page } from "../records";
import { clock, keyOf } from "../text";

/** Nobody reads more at a glance; the others are found by name in the box. */
const SHOWN = 8;

/** `call`: the one about which somebody can be asked now; `isFree`: somebody can be called. Drawn anew only when that or the team changes. */
export const Team = memo(function Team({ call, isFree }: { call: string | undefined; isFree: boolean }) {
  const { directory, person } = useDesk();
  const { t } = useText();
  const does = useCommand();
  const { team } = useShown(directory.house);

  // Whoever has a call may need a colleague.
  useEffect(() => void directory.look(), [directory, call]);

  const first = ({ state }: { state: string }) => Number(state === "ready");
  const others = team.filter(({ agent, state }) => agent !== person.agent && state !== "logged-out").sort((a, b) => first(b) - first(a));
  return (
    <Sheet title={t("colleaguesTitle")}>
      {others.length === 0 && <Hint>{t("nobody")}</Hint>}
      <ul className="desk-lines">
        {others.slice(0, SHOWN).map(({ agent, name, state }) => (
          <li key={agent} className="desk-line">
            <span className="named"><Avatar name={name} />{name}</span>
            <span className="row">
              <Mark tone={STATES[state]}>{t(keyOf("s", state))}</Mark>
              {(call || isFree) && <Button
                size="small" aria-label={t(call ? "consultWhom" : "callWhom", { who: name })}
                onClick={() => void does(call ? { do: "consult", call, to: agent } : { do: "dial", to: agent })}
              >
                {t(call ? "ask" : "call")}
              </Button>}
            </span>
          </li>
        ))}
      </ul>
    </Sheet>
  );
});

/** Agents are told of their own work only, so that a busy queue costs a thousand desks nothing: they ask. */
const QUEUES_EVERY_MS = 15_000;

export function Queues() {
  const { api } = useDesk();
  const floor = useFloor();
  const { t } = useText();
  const own = Object.keys(floor.queues).join();
  const [queues, setQueues] = useState<QueueView[]>(Object.values(floor.queues));
  useEffect(() => {
    const isOwn = (queue: QueueView) => own.split(",").includes(queue.id);
    const ask = () => api.ask<Page<QueueView>>("/api/v1/queues").then((page) => setQueues(page.items.filter(isOwn)), () => undefined);
    void ask();
    const timer = setInterval(ask, QUEUES_EVERY_MS);
    return () => clearInterval(timer);
  }, [api, own]);
  if (queues.length === 0) return null;
  return (
    <Sheet title={t("queues")}>
      <ul className="desk-lines">
        {queues.map((queue) => (
          <li key={queue.id} className="desk-line">
            <span>{queue.name}</span>
            <span className="soft number">
              {t("waitThere", { count: queue.waiting })}
              {queue.waiting > 0 && queue.expected_wait_ms != null && ` · ${t("expected")} ${clock(queue.expected_wait_ms)}`}
            </span>
          </li>
        ))}
      </ul>
    </Sheet>
  );
}
