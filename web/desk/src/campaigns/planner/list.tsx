// All campaigns that this person plans, each with the reason why it dials or does not.

import { Button, Spin } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useText } from "../../context";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { Sheet, Vacant } from "../../parts";
import { usePagedRead } from "../../read";
import { POLLED } from "../api";
import { LeadProgress } from "./progress";
import { MODES, StageButtons, StageMark, Why } from "./status";

export function CampaignList(): ReactElement {
  const { t } = useText();
  const { items, error, more } = usePagedRead("GET /campaigns", {}, POLLED);
  return (
    <Sheet data-testid="campaigns">
      <Wrong error={error} />
      {!items && !error && <Spin />}
      {items?.length === 0 && (
        <Vacant title={t("planNone")} hint={t("planNoneHelp")}>
          <Button href={linkTo.campaign("new")}>{t("planFirst")}</Button>
        </Vacant>
      )}
      <ul className="plan-rows">
        {items?.map((campaign) => (
          <Row key={campaign.number} campaign={campaign} />
        ))}
      </ul>
      {more && <Button onClick={more}>{t("showMore")}</Button>}
    </Sheet>
  );
}

function Row({ campaign }: { campaign: Http.CampaignSummary }): ReactElement {
  const { t } = useText();
  const { number, name, mode, queue, state, status, calls, leads, leads_waiting } = campaign;
  const nameOf = useNames();
  return (
    <li className="plan-campaign">
      <div>
        <a href={linkTo.campaign(number)}>
          <b>{name}</b>
        </a>
        <div className="soft small">
          {t(MODES[mode][0])}
          {queue && ` · ${nameOf("queue", queue)}`}
        </div>
      </div>
      <div>
        <StageMark state={state} />
        <div>
          <Why status={status} campaign={number} />
        </div>
      </div>
      <div>
        <LeadProgress leads={leads} />
        <div className="small">{t("planWaitingAndCalls", { waiting: leads_waiting, calls })}</div>
      </div>
      <StageButtons campaign={campaign} name={name} isInRow />
    </li>
  );
}
