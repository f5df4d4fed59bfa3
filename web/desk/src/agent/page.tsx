// Where an agent works: the call in the middle, who it is beside it, and small what else one may need.

import { lazy, Suspense } from "react";

import { useFloor, useText } from "../context";
import { ownCall } from "../floor";
import { Head } from "../parts";
import "./agent.css";
import { OwnCall } from "./call";
import { Customer } from "./customer";
import { DialFailed } from "./dial-failed";
import { useKnown } from "./known";
import { Dialler, NewCall } from "./new-call";
import { NoPhone } from "./no-phone";
import { Recent } from "./recent";
import { OwnState } from "./state";
import { Supervising } from "./supervising";
import { Queues, Team } from "./team";
import { Leftovers, WrapUp } from "./wrap-up";

const Knowledge = lazy(() => import("../knowledge/look-up").then((module) => ({ default: module.BesideTheCall })));
const OrdersOfCall = lazy(() => import("../orders/of-call"));

export default function AgentPage() {
  const floor = useFloor();
  const { t } = useText();
  const call = ownCall(floor);
  const offered = floor.offer && floor.calls[floor.offer.call];
  const listens = call?.supervisedBy?.agent === floor.me;
  const last = call ? undefined : floor.last?.call;
  const about = offered ?? call ?? last;
  const [known, learn] = useKnown(about, offered && floor.offer?.known);
  return (
    <>
      <Head title={t("pages")}>{about && <OwnState />}</Head>
      <div className="agent">
        <div className="stack">
          <NoPhone />
          <DialFailed />
          {offered && <NewCall offer={floor.offer!} call={offered} known={known} />}
          {call && !offered && (listens ? <Supervising call={call} /> : <OwnCall call={call} known={known} />)}
          {call && !offered && !listens && <WrapUp key={call.id} call={call} isOver={false} />}
          {last && <WrapUp key={last.id} call={last} known={offered ? undefined : known} isOver />}
          {!about && <OwnState isLarge />}
          <Suspense><OrdersOfCall call={listens ? undefined : about} known={known} /></Suspense>
          {!call && !offered && <Dialler />}
          <Leftovers />
          <Recent />
        </div>
        <div className="stack">
          {about && <Customer key={about.id} call={about} known={known} learn={learn} />}
          {about && <Suspense><Knowledge key={about.id} call={about} /></Suspense>}
          <Team call={call && !offered && !call.consultation && !listens ? call.id : undefined} isFree={!call && !offered} />
          <Queues />
        </div>
      </div>
    </>
  );
}
