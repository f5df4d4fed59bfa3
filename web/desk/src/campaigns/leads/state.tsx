// A lead's state with its cause. A planner can withdraw its consent, or hand its callback to somebody else.

import { Button, Popconfirm } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { useWords } from "../../orders/words";
import { Mark } from "../../parts";
import { useWrite } from "../../write";
import { AT_ONCE, type Campaign, pathOf } from "../api";
import { AgentSelect } from "../callbacks/agent-select";
import { useConsentText } from "../planner/consent";
import { LEAD_STATES } from "../planner/progress";
import { questionText } from "../results/retired";
import { answerWords, outcomeWords } from "../timeline";
import { Reason } from "./reason";

export function StateMark({ state }: { state: Http.LeadState }): ReactElement {
  const { t } = useText();
  const [label, tone] = LEAD_STATES[state] ?? ["planLeadWaiting", "away"];
  return <Mark tone={tone}>{t(label)}</Mark>;
}

export function State({
  campaign,
  lead,
  reason,
}: { campaign: Campaign } & Pick<Http.LeadView, "lead" | "reason">): ReactElement {
  const { t } = useText();
  const { run, isBusy } = useWrite();
  const { state, due_ms } = lead;
  return (
    <>
      <StateMark state={state} />
      {reason && <Reason reason={reason} dueMs={due_ms} />}
      {lead.handover && <Handover campaign={campaign} {...lead.handover} />}
      {state === "callback" && (
        <AgentSelect
          label={t("planCallbackOf", { who: lead.name || lead.phone })}
          agent={lead.agent}
          disabled={isBusy}
          choose={(agent) =>
            run((call) => call("PUT /campaigns/{campaign}/leads/{lead}/agent", { path: pathOf(lead), json: { agent } }))
          }
        />
      )}
    </>
  );
}

export function Consent({ lead }: { lead: Http.CampaignLead }): ReactElement {
  const { t } = useText();
  const { run, isBusy } = useWrite();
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
          onConfirm={() =>
            run((call) => call("DELETE /campaigns/{campaign}/leads/{lead}/consent", { path: pathOf(lead) }, AT_ONCE))
          }
        >
          <Button size="small" disabled={isBusy} aria-label={`${t("planWithdraw")} ${who}`}>
            {t("planWithdraw")}
          </Button>
        </Popconfirm>
      )}
    </div>
  );
}

/** Why a lead went to an agent. */
function Handover({ campaign, question, answer, outcome }: Http.LeadHandover & { campaign: Campaign }): ReactElement {
  const { say } = useWords();
  const cause = question
    ? answerWords(question, answer ?? "", questionText(campaign, question))
    : outcomeWords(outcome);
  return <div className="soft small">{say(cause)}</div>;
}
