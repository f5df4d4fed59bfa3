// A campaign's lists: their progress, weights and pauses, the upload of another one, and the way to their leads.

import { Button, Drawer, InputNumber } from "antd";
import { type ReactElement, useId } from "react";
import { Navigate, useLocation } from "react-router";
import type { Http } from "tandem-client";
import { linkTo, useFilters } from "../../address";
import { useText } from "../../context";
import { AddSourceList, ListSource, UnreachedNotice } from "../../follow-up";
import { FormNotice, useForm } from "../../form";
import { Mark, Sheet, Vacant } from "../../parts";
import { useWrite } from "../../write";
import { AT_ONCE, type Campaign, statePath } from "../api";
import { ListActions } from "../leads/list-actions";
import { LoadedConsentValues } from "./consent";
import { LEAD_STATES, LeadProgress, leadsOf } from "./progress";
import { ListUpload } from "./upload";

/** Leads in these states wait for a person, and are listed across all lists. */
const OPEN = ["callback", "needs-agent", "held"];

export function Lists({ campaign }: { campaign: Campaign }): ReactElement {
  const { t } = useText();
  const [{ dialog, list, state }, setFilters] = useFilters();
  const { search } = useLocation();
  const { number, lists } = campaign;
  const leads = leadsOf(lists);
  const open = Object.entries(LEAD_STATES).filter(([name]) => OPEN.includes(name));
  if (list || state) return <Navigate replace to={`/campaigns/${number}/leads${search}`} />;
  const adding = campaign.state !== "finished" && (
    <div className="row">
      <Button onClick={() => setFilters({ dialog: "upload" })}>{t("planUpload")}</Button>
      <AddSourceList campaign={number} />
    </div>
  );
  return (
    <div className="stack">
      {lists.length === 0 ? (
        <Sheet>
          <Vacant title={t("planNoLists")} hint={t("planFileHelp")}>
            {adding}
          </Vacant>
        </Sheet>
      ) : (
        <Sheet title={t("planLists")} extra={adding} data-testid="lists">
          <div className="stack">
            <div className="row plan-columns">
              <span className="soft">{t("planWeightHelp")}</span>
              {open
                .filter(([name]) => leads[name])
                .map(([name, [label]]) => (
                  <a key={name} href={`${linkTo.campaign(number)}/leads?state=${name}`}>
                    {t(label)} ({leads[name]})
                  </a>
                ))}
            </div>
            <ul className="plan-rows">
              {lists.map((one) => (
                <ListRow key={one.number} campaign={campaign} list={one} />
              ))}
            </ul>
          </div>
        </Sheet>
      )}
      {campaign.state !== "finished" && <LoadedConsentValues campaign={number} />}
      <UnreachedNotice campaign={number} />
      {dialog === "upload" && (
        <Drawer
          open
          size={760}
          title={t("planUpload")}
          mask={{ closable: false }}
          onClose={() => setFilters({ dialog: "" })}
        >
          <ListUpload campaign={campaign} />
        </Drawer>
      )}
    </div>
  );
}

function ListRow({ campaign, list }: { campaign: Campaign; list: Http.CampaignListProgress }): ReactElement {
  const { t } = useText();
  const id = useId();
  const { run, isBusy } = useWrite();
  const { number, name, state, leads } = list;
  const isFixed = state === "loading" || campaign.state === "finished";
  const path = { campaign: campaign.number, list: number };
  const weight = useForm<number | null>({
    name: `campaign.${campaign.number}.list.${number}.weight`,
    saved: list.weight,
    about: statePath(campaign.number),
    save: (typed, call) => call("PUT /campaigns/{campaign}/lists/{list}/dialing", { path, json: { weight: typed } }),
  });
  const setPaused = (paused: boolean): Promise<boolean> =>
    run((call) =>
      call("PUT /campaigns/{campaign}/lists/{list}/dialing", { path, json: { paused } }, paused ? AT_ONCE : {}),
    );
  const counts = Object.entries(LEAD_STATES).filter(([one]) => leads[one]);
  const rests = state === "paused" || state === "unchecked";
  const action = t(rests ? "planResume" : "pause");
  return (
    <li>
      <div className="plan-campaign">
        <div>
          <a href={`${linkTo.campaign(campaign.number)}/leads?list=${number}`}>
            <b>{name}</b>
          </a>
          <div>
            <Mark tone={state === "active" ? "free" : "held"}>
              {t(state === "active" ? "planActive" : rests ? "paused" : "planLoading")}
            </Mark>
          </div>
        </div>
        <div>
          <LeadProgress leads={leads} />
          <div className="small">
            {counts.map(([one, [label]]) => `${t(label)}${t("colon")}${leads[one]}`).join(" · ")}
          </div>
        </div>
        <form
          className="row"
          onSubmit={(event) => {
            event.preventDefault();
            void weight.submit();
          }}
        >
          <label htmlFor={id}>{t("weight")}</label>
          <InputNumber id={id} min={0} precision={0} disabled={isFixed} value={weight.value} onChange={weight.set} />
          {weight.isDirty && (
            <Button htmlType="submit" loading={weight.isBusy}>
              {t("keep")}
            </Button>
          )}
        </form>
        <div className="row">
          <Button
            size="small"
            disabled={isFixed || isBusy}
            aria-label={`${action} ${name}`}
            onClick={() => setPaused(!rests)}
          >
            {action}
          </Button>
          {state !== "loading" && <ListActions campaign={campaign.number} list={list} />}
        </div>
      </div>
      <FormNotice form={weight} />
      <ListSource campaign={campaign.number} list={number} />
    </li>
  );
}
