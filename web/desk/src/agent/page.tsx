// Where an agent works: the caller, the notes and the order form. The call's controls are in the phone bar.

import { useState } from "react";

import { useModule } from "../branding";
import { useReturnedItem } from "../campaigns/agent/returned";
import { campaignWork, useIsCampaignCall, useOpenedCallback } from "../campaigns/agent/work";
import { useFloor, useText } from "../context";
import { useShown } from "../desk";
import { heldConversations } from "../inbox/held";
import { can, ownCall } from "../floor";
import { Head, Sheet, Vacant } from "../parts";
import { Guarded, preloaded } from "../frame/guarded";
import "./agent.css";
import { Customer } from "./customer";
import { ParkedCustomers } from "./customer-drafts";
import { DialFailed } from "./dial-failed";
import { HandedOver } from "./handed-over";
import { useKnown } from "./known";
import { NoPhone } from "./no-phone";
import { Recent } from "./recent";
import { Queues, Team } from "./team";
import { Title } from "./who";
import { CallNotes, Leftovers } from "./wrap-up";

const Knowledge = preloaded(() => import("../knowledge/look-up").then((module) => ({ default: module.BesideTheCall })));
const CampaignSheets = preloaded(() => import("../campaigns/agent/sheets"));
const CallTranscript = preloaded(() => import("../transcripts/live"));
const CallPages = preloaded(() => import("../embed/call-pages"));
const OrdersOfCall = preloaded(() => import("../orders/of-call"));

export default function AgentPage() {
  const hasCampaigns = useModule("campaigns");
  const hasKnowledge = useModule("knowledge");
  const floor = useFloor();
  const { t } = useText();
  const call = ownCall(floor);
  const offered = floor.offer && floor.calls[floor.offer.call];
  const listens = call?.own?.part === "supervisor";
  const about = offered ?? call ?? floor.last?.call;
  const [known, learn] = useKnown(about);
  // What is being written stays while the next call rings.
  const written = listens ? undefined : call && !offered ? call : (floor.last?.call ?? offered);
  const heard = listens ? call : written === offered ? undefined : written;
  const isCampaignCall = useIsCampaignCall(written?.id);
  const returned = useReturnedItem(written?.id);
  const callback = useOpenedCallback();
  const hasLead = Boolean(useShown(campaignWork).answer?.current ?? callback);
  const [side, setSide] = useState<HTMLElement | null>(null);
  return (
    <>
      <Head title={t("pages")} />
      <div className="agent">
        <div className="stack">
          <NoPhone />
          <DialFailed />
          {!about && !hasLead && <Idle />}
          {written && !isCampaignCall && !returned && (
            <section key={written.id} className="sheet desk-now" data-testid={written === floor.last?.call ? "wrap-up" : "notes"}>
              <Title call={written} />
              {written !== offered && <><HandedOver call={written} /><CallNotes call={written} /></>}
            </section>
          )}
          {(hasCampaigns || hasLead) && <Guarded><CampaignSheets side={side} /></Guarded>}
          {written && <Guarded key={`pages ${written.id}`}><CallPages call={written} /></Guarded>}
          {heard && <Guarded key={`transcript ${heard.id}`}><CallTranscript call={heard} /></Guarded>}
          <Guarded><OrdersOfCall call={listens ? undefined : about} written={written} known={known} /></Guarded>
          <ParkedCustomers />
          <Leftovers />
          <Recent />
        </div>
        <div className="stack">
          <div ref={setSide} style={{ display: "contents" }} />
          {about && <Customer key={about.id} call={about} known={known} learn={learn}>{hasKnowledge && <Guarded><Knowledge call={about} /></Guarded>}</Customer>}
          <Team call={can(call, "consult") ? call?.id : undefined} isFree={!call && !offered} />
          <Queues />
        </div>
      </div>
    </>
  );
}

function Idle() {
  const { agents, me } = useFloor();
  const { t } = useText();
  const count = useShown(heldConversations);
  const hint = agents[me]?.state !== "ready" ? "takesNoCalls" : count > 0 ? "conversationsHoldCalls" : "nextCallHere";
  return <Sheet><Vacant title={t("noActiveCall")} hint={t(hint, { count })} /></Sheet>;
}
