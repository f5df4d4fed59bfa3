// The pages under `#/campaigns`: all campaigns, their comparison, the do-not-call list, a new campaign, and one campaign.

import "../texts";
import "./planner.css";

import { Button } from "antd";
import { lazy, type ReactElement } from "react";

import { linkTo, usePathParts } from "../../address";
import { useText } from "../../context";
import { Head } from "../../parts";
import type { Key } from "../../text";
import { UnmatchedOptOuts } from "../rules/unmatched";
import { CampaignPage } from "./campaign";
import { NewCampaign } from "./create";
import { DoNotCall } from "./do-not-call";
import { CampaignList } from "./list";
import { Tabs } from "./tabs";

const Callbacks = lazy(async () => ({ default: (await import("../callbacks/page")).Callbacks }));
const Results = lazy(async () => ({ default: (await import("../results/results")).CampaignResults }));

const TABS: Record<string, Key> = {
  "": "planAll",
  callbacks: "callbacks",
  results: "compare",
  "do-not-call": "planDoNotCall",
};

export default function CampaignsPage(): ReactElement {
  const [first = "", tab = ""] = usePathParts();
  if (first === "new") return <NewCampaign />;
  return /^\d+$/.test(first) ? <CampaignPage key={first} number={Number(first)} tab={tab} /> : <All tab={first} />;
}

function All({ tab }: { tab: string }): ReactElement {
  const { t } = useText();
  return (
    <div className="plan">
      <Head title={t("planCampaigns")}>
        <Button type={tab === "do-not-call" ? "default" : "primary"} href={linkTo.campaign("new")}>
          {t("planNew")}
        </Button>
      </Head>
      <UnmatchedOptOuts />
      <Tabs base="#/campaigns" tabs={TABS} shown={tab}>
        {tab === "callbacks" ? (
          <Callbacks />
        ) : tab === "results" ? (
          <Results />
        ) : tab === "do-not-call" ? (
          <DoNotCall />
        ) : (
          <CampaignList />
        )}
      </Tabs>
    </div>
  );
}
