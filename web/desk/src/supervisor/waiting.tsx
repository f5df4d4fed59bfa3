// The callers who wait, the next one first, and what can be done for each.

import { Button, Dropdown } from "antd";

import { useCommand, useNow, useText } from "../context";
import { useEndCall } from "../end-call";
import type { Floor } from "../floor";
import { colour } from "../frame/theme";
import { Hint, Mark, Sheet, Who } from "../parts";
import { clock } from "../text";
import { firsts, LONG_MS, ordered, waiting } from "./view";

/** More are counted, not listed: whoever helps them begins with the first. */
const SHOWN_MAX = 60;

export function Waiting({ floor }: { floor: Floor }) {
  const { t } = useText();
  const does = useCommand();
  const end = useEndCall();
  const now = useNow();
  const all = waiting(floor);
  const first = firsts(all);
  const queues = ordered(Object.values(floor.queues)).map((queue) => ({ key: queue.id, label: queue.name }));
  return (
    <Sheet title={t("waitingCalls")} extra={all.length === 0 && <Mark tone="free">{t("nobodyWaits")}</Mark>} data-testid="waiting">
      {all.length > 0 && (
        <ol className="waiting scrolls" tabIndex={0} aria-label={t("waitingCalls")}>
          {all.slice(0, SHOWN_MAX).map((call) => {
            const who = call.caller.name ?? (call.caller.number || t("hidden"));
            return (
              <li key={call.id}>
                <time style={{ color: colour(now - call.arrived > LONG_MS ? "talks" : "ink") }}>{clock(now - call.arrived)}</time>
                <b><Who caller={call.caller} /></b>
                <div className="row soft">
                  {floor.queues[call.queue ?? ""]?.name ?? call.queueName ?? call.queue}
                  {first.has(call.id) && <Mark tone="free">{t("isFirst")}</Mark>}
                  {call.phase === "offered" && <Mark tone="rings">{t("ringsAt", { who: call.offeredTo.map((id) => floor.agents[id]?.name ?? id).join(", ") })}</Mark>}
                  {call.callBack && <Mark tone="rings">{t("callBack")}</Mark>}
                </div>
                <div className="row">
                  {!first.has(call.id) && <Button size="small" aria-label={`${t("priority")}: ${who}`} onClick={() => void does({ do: "prioritise", call: call.id })}>{t("priority")}</Button>}
                  <Dropdown
                    trigger={["click"]}
                    menu={{ items: [
                      { key: "move", label: t("move"), children: queues.filter(({ key }) => key !== call.queue).map((queue) => ({ ...queue, onClick: () => void does({ do: "move-to-queue", call: call.id, queue: queue.key }) })) },
                      { key: "end", label: t("endCall"), danger: true, onClick: () => end(call) },
                    ] }}
                  >
                    <Button size="small" aria-label={`${t("next")}: ${who}`}>•••</Button>
                  </Dropdown>
                </div>
              </li>
            );
          })}
        </ol>
      )}
      {SHOWN_MAX < all.length && <Hint>{t("andMore", { count: all.length - SHOWN_MAX })}</Hint>}
    </Sheet>
  );
}
