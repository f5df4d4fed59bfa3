// Who waits: callers, the next one first, then chats and mails, and what can be done for each.

import { Button, Dropdown } from "antd";

import { ChannelIcon } from "../channel-icon";
import { useCommand, useText } from "../context";
import { linkToCaller } from "../customers/links";
import { useEndCall } from "../end-call";
import { customerOf } from "../floor";
import { colour } from "../frame/theme";
import { LATE_MS, MEDIA, mediumOf } from "../inbox/media";
import { WaitingConversation } from "../inbox/waiting";
import { useNames } from "../names";
import { Hint, Mark, Sheet, Who } from "../parts";
import { useRead } from "../read";
import { clock } from "../text";
import { countText, isIn, waitingIn } from "./backlog";
import type { Live } from "./live";
import { firsts, hasNumber, ordered, waiting } from "./view";

/** More calls, or conversations, are counted, not listed: whoever helps them begins with the first. */
const SHOWN_MAX = 60;

/** More are fetched than shown, since the longest waits are mails and chats come first. */
const FETCHED_MAX = 300;

export function Waiting({ live }: { live: Live }) {
  const { floor, scope, now } = live;
  const { t } = useText();
  const name = useNames();
  const does = useCommand();
  const end = useEndCall();
  const all = waiting(floor).filter(({ queue }) => isIn(scope, queue, "call"));
  const first = firsts(all);
  const queues = ordered(Object.values(floor.queues)).map((queue) => ({ key: queue.id, label: queue.name }));
  const { answer, error } = useRead("GET /conversations", { query: { list: "waiting", limit: FETCHED_MAX, queue: scope.queue ?? null } });
  const written = MEDIA.flatMap((medium) => answer?.items.filter(({ kind, queue }) => mediumOf(kind) === medium && isIn(scope, queue, medium)) ?? []);
  const total = waitingIn(live, scope, now);
  const shown = Math.min(all.length, SHOWN_MAX) + Math.min(written.length, SHOWN_MAX);
  const isCut = shown < all.length + written.length || (Boolean(answer?.next) && scope.medium !== "call");
  const isEmpty = shown === 0 && total.count === 0 && !total.isPartial;
  return (
    <Sheet title={t("waitingNow")} fills={shown > 2} extra={isEmpty ? <Mark tone="free">{t("nobodyWaits")}</Mark> : <b className="number">{countText(total)}</b>} data-testid="waiting">
      {error && <div role="alert">{t("waitingFailed", { error })}</div>}
      {shown > 0 && (
        <ol className="waiting scrolls" tabIndex={0} aria-label={t("waitingNow")}>
          {all.slice(0, SHOWN_MAX).map((call) => {
            const who = call.caller.name ?? (call.caller.number || t("hidden"));
            return (
              <li key={call.id}>
                <time style={{ color: colour(now - call.arrived > LATE_MS.call ? "talks" : "ink") }}>{clock(now - call.arrived)}</time>
                <b><ChannelIcon kind="call" />{hasNumber(call) ? <a href={linkToCaller(customerOf(call).number)}><Who caller={call.caller} /></a> : <Who caller={call.caller} />}</b>
                <div className="row soft">
                  {name("queue", call.queue)} · {t("floorCall")}
                  {first.has(call.id) && <Mark tone="free">{t("isFirst")}</Mark>}
                  {call.phase === "offered" && <Mark tone="rings">{t("ringsAt", { who: call.offeredTo.map((id) => name("person", id)).join(", ") })}</Mark>}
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
          {written.slice(0, SHOWN_MAX).map((one) => <WaitingConversation key={one.number} conversation={one} />)}
        </ol>
      )}
      {isCut && <Hint>{t("waitingCut", { shown, count: countText(total) })} <a href={`#/inbox?${new URLSearchParams({ list: "waiting", ...(scope.queue ? { queue: scope.queue } : {}) })}`}>{t("waitingAll")}</a></Hint>}
    </Sheet>
  );
}
