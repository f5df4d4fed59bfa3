// How far the leads of a list or a campaign are.

import { Progress } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import type { Colour } from "../../frame/theme";
import { Figure } from "../../parts";
import type { Key } from "../../text";

export const LEAD_STATES: Record<string, [Key, Colour]> = {
  waiting: ["planLeadWaiting", "rings"],
  calling: ["talk", "talks"],
  talked: ["planLeadTalked", "writes"],
  callback: ["planLeadCallback", "rings"],
  "needs-agent": ["planLeadNeedsAgent", "held"],
  held: ["planLeadHeld", "held"],
  done: ["planLeadDone", "free"],
  exhausted: ["planLeadExhausted", "away"],
  blocked: ["planLeadBlocked", "away"],
};

/** Leads in these states are not called again. */
const FINAL = ["talked", "done", "exhausted", "blocked"];

/** By their state. */
type Leads = Record<string, number>;

export function leadsOf(lists: Http.CampaignListProgress[]): Leads {
  const sum = (state: string): number => lists.reduce((all, { leads }) => all + (leads[state] ?? 0), 0);
  return Object.fromEntries(Object.keys(LEAD_STATES).map((state) => [state, sum(state)]));
}

export function LeadProgress({ leads }: { leads: Leads }): ReactElement {
  const { t } = useText();
  const total = Object.values(leads).reduce((all, count) => all + count, 0);
  const done = FINAL.reduce((all, state) => all + (leads[state] ?? 0), 0);
  const words = t("planProgress", { done, total });
  return (
    <div>
      <div className="soft small">{words}</div>
      <Progress aria-label={words} size="small" showInfo={false} percent={(100 * done) / Math.max(1, total)} />
    </div>
  );
}

export function LeadFigures({ leads }: { leads: Leads }): ReactElement {
  const { t } = useText();
  const shown = Object.entries(LEAD_STATES).filter(([state]) => leads[state] || ["waiting", "done"].includes(state));
  return (
    <div className="plan-figures">
      {shown.map(([state, [label]]) => (
        <Figure key={state} title={t(label)} value={leads[state] ?? 0} />
      ))}
    </div>
  );
}
