// The pages under `#/campaigns`.

import "./planner.css";

import type { ReactElement } from "react";

import { useText } from "../../context";
import { Head } from "../../parts";
import { CampaignList } from "./list";

export default function CampaignsPage(): ReactElement {
  const { t } = useText();
  return (
    <div className="plan">
      <Head title={t("planCampaigns")} />
      <CampaignList />
    </div>
  );
}
