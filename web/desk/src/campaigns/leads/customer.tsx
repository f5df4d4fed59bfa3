// The campaigns that a customer is in, on their page.

import "../texts";

import type { ReactElement } from "react";
import { linkTo } from "../../address";
import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { Sheet } from "../../parts";
import { useRead } from "../../read";
import { StateMark } from "./state";

export function CustomerLeads({ id }: { id: string }): ReactElement | null {
  const { t } = useText();
  const { answer, error } = useRead("GET /campaigns/customer-leads", { query: { customer: id } });
  if (!answer?.items.length && !error) return null;
  return (
    <Sheet title={t("planCampaigns")} data-testid="customer-leads">
      <ul className="customer-lines">
        {answer?.items.map(({ number, campaign, campaign_name, state }) => (
          <li key={number}>
            <a href={`${linkTo.campaign(campaign)}/leads/${number}`}>{campaign_name}</a>
            <StateMark state={state} />
          </li>
        ))}
      </ul>
      <Wrong error={error} />
    </Sheet>
  );
}
