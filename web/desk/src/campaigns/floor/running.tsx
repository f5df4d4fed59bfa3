// The running campaigns on the live floor: why each dials or does not, its calls now, and its day so far.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useText } from "../../context";
import { Mark, Sheet } from "../../parts";
import { useRead } from "../../read";
import { written } from "../../reports/table";
import type { Key } from "../../text";
import { POLLED } from "../api";
import { Table } from "../parts";
import { Why } from "../planner/status";
import { FIGURES } from "../results/measures";

type Live = Http.CampaignLive;

const COLUMNS: [Key, (campaign: Live) => number][] = [
  ["ringing", ({ ringing }) => ringing],
  ["s_talking", ({ talking }) => talking],
  ["floorLeadsWaiting", ({ leads_waiting }) => leads_waiting],
  ["floorForAgents", ({ leads_for_agents }) => leads_for_agents],
  ["floorAttemptsToday", ({ today }) => today.attempts],
  ["resultsReached", ({ today }) => today.reached],
  ["resultsSold", ({ today }) => today.sold],
];

const TITLES: Key[] = [...COLUMNS.map(([title]) => title), "floorRateAndLimit"];

/** With a queue, only its campaigns. */
export function RunningCampaigns({ queue }: { queue: string | undefined }): ReactNode {
  const { t } = useText();
  const { answer, error } = useRead("GET /campaigns/live", {}, POLLED);
  const campaigns = answer?.items.filter((campaign) => !queue || campaign.queue === queue) ?? [];
  if (campaigns.length === 0) return null;
  return (
    <Sheet data-testid="running-campaigns">
      {error && <div role="alert">{t("floorCampaignsFailed", { error })}</div>}
      <Table
        title="floorCampaigns"
        className="running-campaigns"
        headings={["floorCampaigns", ...TITLES]}
        figures={TITLES}
      >
        {campaigns.map((campaign) => (
          <Row key={campaign.number} campaign={campaign} />
        ))}
      </Table>
    </Sheet>
  );
}

function Row({ campaign }: { campaign: Live }): ReactNode {
  const { t } = useText();
  const { number, name, status, today } = campaign;
  return (
    <tr>
      <th scope="row">
        <a href={linkTo.campaign(number)}>{name}</a>{" "}
        {status.needs_attention && <Mark tone="talks">{t("floorNeedsAttention")}</Mark>}
        {campaign.callbacks_late ? (
          <a href={`${linkTo.campaign(number)}/callbacks`}>
            <Mark tone="talks">{t("floorCallbacksLate")}</Mark>
          </a>
        ) : null}
        <div className="soft small">
          <Why status={status} campaign={number} />
        </div>
      </th>
      {COLUMNS.map(([title, of]) => (
        <td key={title} className="number">
          {written(of(campaign), "count")}
        </td>
      ))}
      <td className="number">
        {written(FIGURES.measures.abandonRate.of(today), "percent")} / {campaign.abandon_limit_percent} %
        <div>{campaign.near_abandon_limit && <Mark tone="held">{t("floorNearLimit")}</Mark>}</div>
      </td>
    </tr>
  );
}
