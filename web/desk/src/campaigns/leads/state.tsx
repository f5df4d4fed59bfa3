// A lead's state with its cause. A planner can withdraw its consent, or hand its callback to somebody else.

import { Button, Popconfirm } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../../context";
import { useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { Mark } from "../../parts";
import { send } from "../api";
import { AgentSelect } from "../callbacks/agent-select";
import { useConsentText } from "../planner/consent";
import { LEAD_STATES } from "../planner/progress";
import { answerWords, outcomeWords } from "../timeline";
import { Reason } from "./reason";

export function StateMark({ state }: { state: Http.LeadState }): ReactElement {
  const { t } = useText();
  const [label, tone] = LEAD_STATES[state] ?? ["planLeadWaiting", "away"];
  return <Mark tone={tone}>{t(label)}</Mark>;
}

export function State({ lead, reason }: { lead: Http.CampaignLead; reason: Http.LeadView["reason"] }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const { campaign, number, state, due_ms } = lead;
  return (
    <>
      <StateMark state={state} />
      {reason && <Reason reason={reason} dueMs={due_ms} />}
      {lead.handover && <Handover {...lead.handover} />}
      {state === "callback" && (
        <AgentSelect
          label={t("planCallbackOf", { who: lead.name || lead.phone })}
          agent={lead.agent}
          disabled={isBusy}
          choose={(agent) => does(() => send(api, "PUT", `/${campaign}/leads/${number}/agent`, { agent }))}
        />
      )}
      <Wrong error={error} />
    </>
  );
}

export function Consent({ lead }: { lead: Http.CampaignLead }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const consentText = useConsentText();
  const who = lead.name || lead.phone;
  return (
    <div className="row">
      {consentText(lead.consent)}
      {lead.state !== "blocked" && (
        <Popconfirm
          title={t("planWithdrawAsk", { who })}
          description={t("planWithdrawHelp")}
          okText={t("planWithdraw")}
          okButtonProps={{ danger: true }}
          onConfirm={() => does(() => send(api, "DELETE", `/${lead.campaign}/leads/${lead.number}/consent`))}
        >
          <Button size="small" disabled={isBusy} aria-label={`${t("planWithdraw")} ${who}`}>
            {t("planWithdraw")}
          </Button>
        </Popconfirm>
      )}
      <Wrong error={error} />
    </div>
  );
}

/** Why a lead went to an agent. */
function Handover({ question, answer, outcome }: Http.LeadHandover): ReactElement {
  const { language } = useText();
  const cause = question ? answerWords(question, answer ?? "") : outcomeWords(outcome);
  return <div className="soft small">{cause[language === "zh" ? 1 : 0]}</div>;
}
