// The live floor: what is wrong and what to do, the figures, who waits, who serves, and how the day went.

import { Button, Select } from "antd";
import { useMemo } from "react";
import { useLocation } from "react-router";

import { useFilters, usePathParts } from "../address";
import { useModule } from "../branding";
import { RunningCampaigns } from "../campaigns/floor/running";
import { useText } from "../context";
import { Head, Sheet } from "../parts";
import type { Http } from "tandem-client";
import { useReport } from "../reports/builder/api";
import { Chart, type Series } from "../reports/chart";
import { begins, periodOf, sum } from "../reports/figures";
import { Agents } from "./agents";
import { Figures } from "./figures";
import "./floor.css";
import { MEDIUM_NAMES, useLive } from "./live";
import { Queues } from "./queues";
import { Troubles } from "./troubles";
import { ordered } from "./view";
import { Waiting } from "./waiting";
import { Wall } from "./wall";

export default function SupervisorPage() {
  return usePathParts()[0] === "wall" ? <Wall /> : <Live />;
}

function Live() {
  const hasCampaigns = useModule("campaigns");
  const { t } = useText();
  const live = useLive();
  const { floor, scope, media, today } = live;
  const [, setFilters] = useFilters();
  const { search } = useLocation();
  return (
    <div className="floor fills-screen">
      <Head title={t("overview")}>
        <Select
          allowClear showSearch={{ optionFilterProp: "label" }} style={{ width: 170 }} aria-label={t("queue")} placeholder={t("allQueues")} value={scope.queue ?? null} onChange={(queue?: string | null) => setFilters({ queue: queue ?? "" })}
          options={ordered(Object.values(floor.queues)).map(({ id, name }) => ({ value: id, label: name }))}
        />
        {media.length > 1 && (
          <Select
            allowClear style={{ width: 150 }} aria-label={t("inboxChannel")} placeholder={t("allChannels")} value={scope.medium ?? null} onChange={(channel?: string | null) => setFilters({ channel: channel ?? "" })}
            options={media.map((value) => ({ value, label: t(MEDIUM_NAMES[value]) }))}
          />
        )}
        <Button href={`#/floor/wall${search}`}>{t("onTheWall")}</Button>
      </Head>
      <Troubles live={live} />
      <Figures live={live} groups={["ready"]} />
      {hasCampaigns && <RunningCampaigns queue={scope.queue} />}
      <div className="sides">
        <div className="stack"><Waiting live={live} /><Queues live={live} /></div>
        <div className="stack">
          <Agents floor={floor} held={live.conversations?.held} />
          <Sheet title={t("day")} fills><div className="hours">{today ? <Day today={today} queue={scope.queue} /> : "–"}</div></Sheet>
        </div>
      </div>
    </div>
  );
}

/** The inbound calls of the day, hour by hour. Those that have ended count once, however many queues they entered. */
function Day({ today, queue }: { today: Http.QueueReport[]; queue: string | undefined }) {
  const { t } = useText();
  const filters = { channel: ["call:inbound"], queue: queue ? [queue] : [] };
  const { answer, error } = useReport({ measures: ["contacts", "handled", "lost"], filters, grain: "hour" }, periodOf("today"));
  const [places, series] = useMemo(() => {
    const hours = begins(periodOf("today"), "hour").filter((begin) => begin <= Date.now());
    const sums = hours.map((begin) => sum(today.filter((report) => report.begins === begin && (!queue || report.queue === queue))));
    const calls = (hour: number, measure: number) => answer?.rows.find(({ from }) => from === hours[hour])?.values[measure] ?? 0;
    // Queues also count a caller who gives up after a transfer, but among all calls that one was answered.
    const gaveUp = sums.map(({ abandoned }, hour) => (queue || answer?.is_team_only ? abandoned : Math.min(abandoned, calls(hour, 2))));
    const series: Series[] = [
      { name: t("answered"), tone: "free", stacks: true, values: sums.map((_, hour) => calls(hour, 1)) },
      { name: t("abandoned"), tone: "talks", stacks: true, values: gaveUp },
      { name: t("otherEnds"), tone: "away", stacks: true, values: gaveUp.map((abandoned, hour) => Math.max(0, calls(hour, 0) - calls(hour, 1) - abandoned)) },
      { name: t("goingOn"), tone: "rings", stacks: true, values: sums.map(({ goingOn }) => goingOn) },
    ];
    return [hours.map((begin) => `${new Date(begin).getHours()}:00`), series];
  }, [today, answer, queue, t]);
  if (!answer) return error ?? "–";
  return <Chart label={t("day")} places={places} series={series} height="100%" written={String} counts />;
}
