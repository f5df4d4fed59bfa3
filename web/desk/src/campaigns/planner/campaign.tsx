// One campaign: its state and the reason for it above every tab, and the overview.

import { Button, Spin } from "antd";
import { lazy, type MouseEvent, type ReactElement, type ReactNode } from "react";
import { linkTo } from "../../address";
import { useDesk, useText } from "../../context";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { Head, Sheet, Vacant, When } from "../../parts";
import type { Key } from "../../text";
import { useWrite } from "../../write";
import { type Campaign, useCampaign } from "../api";
import { Facts } from "../parts";
import { OpenConsentQuestions } from "./consent";
import { Setup } from "./create";
import { Editor } from "./editor";
import { Lists } from "./lists";
import { LeadFigures, LeadProgress, leadsOf } from "./progress";
import { QuestionnaireFields } from "./questions";
import { SettingsFields } from "./settings";
import { MODES, StageButtons, StageMark, Why } from "./status";
import { Tabs } from "./tabs";

const Leads = lazy(async () => ({ default: (await import("../leads/tab")).LeadsTab }));
const Callbacks = lazy(async () => ({ default: (await import("../callbacks/page")).Callbacks }));
const Results = lazy(async () => ({ default: (await import("../results/results")).CampaignResults }));
const Compliance = lazy(async () => ({ default: (await import("../results/compliance")).CampaignCompliance }));

export function CampaignPage({ number, tab }: { number: number; tab: string }): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const { run } = useWrite();
  const { answer: campaign, error } = useCampaign(number);
  if (!campaign) {
    return error ? (
      <Vacant title={t("planCannotOpen")} hint={error}>
        <Button href="#/campaigns">{t("planAll")}</Button>
      </Vacant>
    ) : (
      <Spin />
    );
  }
  if (tab === "setup") return <Setup campaign={campaign} />;
  const { settings, state, status } = campaign;
  const tabs: Record<string, Key> = {
    "": "start",
    lists: "planLists",
    leads: "leadsTab",
    callbacks: "callbacks",
    settings: "planSettings",
    ...((settings.mode === "agentless" || tab === "questions") && { questions: "planQuestionnaire" }),
    results: "resultsTitle",
    compliance: "planCompliance",
  };
  const copying = `${linkTo.campaign("new")}?copy=${number}`;
  function copy(event: MouseEvent): void {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    void run(() => api.settle(`/campaigns/${number}`).then(() => location.assign(copying)));
  }
  return (
    <div className="plan">
      <a href="#/campaigns">{t("planAll")}</a>
      <Head title={settings.name}>
        <Button href={copying} onClick={copy}>
          {t("copy")}
        </Button>
        <StageButtons campaign={campaign} name={settings.name} />
      </Head>
      <div className="plan-status" role="status">
        <StageMark state={state} />
        <Why status={status} campaign={number} />
      </div>
      <Wrong error={error} />
      <Tabs base={linkTo.campaign(number)} tabs={tabs} shown={tab}>
        <Tab campaign={campaign} tab={tab} />
      </Tabs>
    </div>
  );
}

function Tab({ campaign, tab }: { campaign: Campaign; tab: string }): ReactElement {
  switch (tab) {
    case "lists":
      return <Lists campaign={campaign} />;
    case "leads":
      return <Leads campaign={campaign} />;
    case "callbacks":
      return <Callbacks campaign={campaign.number} />;
    case "settings":
    case "questions":
      return <Editor campaign={campaign}>{tab === "settings" ? <SettingsFields /> : <QuestionnaireFields />}</Editor>;
    case "results":
      return <Results campaign={campaign.number} isAgentless={campaign.settings.mode === "agentless"} />;
    case "compliance":
      return <Compliance campaign={campaign.number} />;
    default:
      return <Overview campaign={campaign} />;
  }
}

function Overview({ campaign }: { campaign: Campaign }): ReactElement {
  const { t } = useText();
  const nameOf = useNames();
  const { number, settings, lists, state, approved_by, approved_ms } = campaign;
  const { mode, queue, caller_id, rules, from_ms, until_ms } = settings;
  const leads = leadsOf(lists);
  const facts: [Key, ReactNode][] = [
    ["planMode", t(MODES[mode][0]) + t("colon") + t(MODES[mode][1])],
    ["queue", queue && nameOf("queue", queue)],
    ["planCallerId", caller_id || t("planFirstTrunk")],
    ["planRuleSet", rules.as_of ? `${rules.name} (${rules.as_of})` : t("planDefaultRules")],
    ["planZone", settings.time_zone],
    ["planFrom", from_ms && <When key="from" at={from_ms} />],
    ["planTo", until_ms && <When key="until" at={until_ms} />],
    ["planApprovedBy", approved_by && nameOf("person", approved_by)],
    ["planApprovedAt", approved_ms && <When key="approved" at={approved_ms} />],
  ];
  return (
    <div className="columns">
      <Sheet title={t("planLeads")}>
        {lists.length > 0 ? (
          <div className="stack">
            <LeadProgress leads={leads} />
            <LeadFigures leads={leads} />
            {state !== "finished" && <OpenConsentQuestions campaign={number} />}
          </div>
        ) : (
          <Vacant title={t("planNoLists")} hint={t("planFileHelp")}>
            {state !== "finished" && (
              <Button href={`${linkTo.campaign(number)}/lists?dialog=upload`}>{t("planAddList")}</Button>
            )}
          </Vacant>
        )}
      </Sheet>
      <Sheet title={t("planSettings")}>
        <Facts className="plan-facts" of={facts.map(([key, value]) => [t(key), value])} />
      </Sheet>
    </div>
  );
}
