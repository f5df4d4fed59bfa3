// The part of the bar that follows the call: ringing, talking, supervising or wrap-up.

import { Button } from "antd";
import { type ReactNode, useEffect } from "react";
import { useLocation } from "react-router";

import { useCallerLookup } from "../agent/known";
import { useModule } from "../branding";
import { campaignWork, endedCall, lacksResult, useIsCampaignCall } from "../campaigns/agent/work";
import { useCommand, useDesk, useFloor, useText } from "../context";
import { type Call, customerOf, ownCall } from "../floor";
import { useShown } from "../shown";
import { ActiveCall, NotesPanel } from "./active-call";
import { DirectCall, Ringing } from "./offer";
import { Party } from "./party";
import { useShortcuts } from "./shortcuts";
import { useFinishWrapUp } from "./status";
import { Supervision } from "./supervision";

export function CurrentCall(): ReactNode {
  const hasOrders = useModule("orders");
  const floor = useFloor();
  const { phone, connection, hungUp } = useShown(useDesk().lights);
  const call = ownCall(floor);
  const offered = floor.offer && floor.calls[floor.offer.call];
  const state = floor.agents[floor.me]?.state;
  useCallerLookup(offered ?? call ?? floor.last?.call, offered && floor.offer?.known);
  useChatOfCall(state === "talking" ? call : undefined);
  const { pathname } = useLocation();
  const isCampaignCall = useIsCampaignCall((call ?? floor.last?.call)?.id);
  useShortcuts({ KeyJ: isCampaignCall && pathname !== "/desk" && (() => location.assign("#/desk/note")) });
  // The agent desk and a conversation have this shortcut themselves.
  const hasOwnShortcut = /^\/(desk|inbox\/\d)/.test(pathname);
  useShortcuts({
    KeyO: hasOrders && Boolean(call ?? floor.last) && !hasOwnShortcut && (() => location.assign("#/desk/order")),
  });

  const dialled = phone.is === "talking" ? phone.dialled : undefined;
  if (dialled && !(call && connection === "connected")) return <DirectCall number={dialled} />;
  if (connection === "lost" && call && call.id === hungUp) return null;
  if (offered || phone.is === "ringing") return <Ringing offer={offered && floor.offer} call={offered} />;
  if (call?.own?.supervision) return <Supervision call={call} {...call.own.supervision} />;
  if (call?.own) return <ActiveCall key={call.id} call={call} own={call.own} />;
  if (floor.last || state === "wrap-up") return <WrapUp call={floor.last?.call} isTimed={state === "wrap-up"} />;
  return phone.is === "talking" && <DirectCall />;
}

/** A call from the web chat brings its conversation along, unless that belongs to another queue. */
function useChatOfCall(call: Call | undefined): void {
  const desk = useDesk();
  const chat = call && /^chat-(\d+)$/.exec(customerOf(call).number)?.[1];
  useEffect(() => {
    if (!chat || !desk.isHolder) return;
    const input = { path: { conversation: Number(chat) }, json: { verb: "take" as const } };
    desk.api.call("POST /conversations/{conversation}", input, { isQuiet: true }).catch(() => undefined);
  }, [desk, chat]);
}

/** The notes of the last call stay open after the wrap-up time, until Done or the next call. */
function WrapUp({ call, isTimed }: { call: Call | undefined; isTimed: boolean }): ReactNode {
  const { t } = useText();
  const run = useCommand();
  const finish = useFinishWrapUp();
  const needsResult = lacksResult(useShown(campaignWork), endedCall(useFloor()));
  return (
    <div className="bar-call" data-testid="after-call">
      {call && <Party call={call}>{t("callEnded")}</Party>}
      <div className="bar-actions">
        {call && !needsResult && <NotesPanel call={call} />}
        {isTimed && <Button onClick={() => void run({ do: "extend-wrap-up", seconds: 60 })}>{t("extend")}</Button>}
        {needsResult ? (
          <Button href="#/desk">{t("leadEnterResult")}</Button>
        ) : (
          // A double click on Hang up ends here.
          <Button type="primary" onClick={(event) => event.detail < 2 && void finish()}>
            {t("done")}
          </Button>
        )}
      </div>
    </div>
  );
}
