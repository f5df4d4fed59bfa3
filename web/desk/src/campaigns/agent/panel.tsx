// One lead on the agent desk: who it is, the script, and either Call or the form with the results.

import { Button } from "antd";
import type { ReactNode } from "react";

import { useFloor, useText } from "../../context";
import { ownCall } from "../../floor";
import { Mark, Until } from "../../parts";
import { useLeadActions } from "./actions";
import { Attempts, LeadFacts, useHandoverReason } from "./lead";
import { ResultForm } from "./result-form";
import { type Item, leadName } from "./work";

export function LeadPanel({ item }: { item: Item }): ReactNode {
  const { t } = useText();
  const floor = useFloor();
  const { lead, call } = item;
  const reason = useHandoverReason(lead);
  const isRinging = floor.offer?.call === call || (ownCall(floor)?.id === call && ownCall(floor)?.phase === "dialing");
  return (
    <section className="sheet desk-now lead-panel" aria-label={leadName(lead)} data-testid="lead">
      <div className="lead-head">
        <div>
          <div className="soft">{item.campaign_name}</div>
          <div className="desk-whom">{leadName(lead)}</div>
          {lead.name && <span className="soft number">{lead.phone}</span>}
        </div>
        {!call && <Dial item={item} />}
      </div>
      {reason && (
        <div className="row">
          <Mark tone="held">{t("leadFollowUp")}</Mark>
          {reason}
        </div>
      )}
      <div className="lead-known">
        <LeadFacts lead={lead} />
        <Attempts attempts={item.attempts} />
      </div>
      {item.script && (
        <div>
          <h3>{t("leadScript")}</h3>
          <p className="lead-script">{item.script}</p>
          {item.missing.length > 0 && (
            <div className="soft">{t("leadMissing", { names: item.missing.join(", ") })}</div>
          )}
        </div>
      )}
      {call &&
        (item.has_result ? (
          <Mark tone="free">{t("leadSaved")}</Mark>
        ) : (
          <ResultForm key={call} item={item} call={call} isRinging={isRinging} />
        ))}
    </section>
  );
}

function Dial({ item: { lead } }: { item: Item }): ReactNode {
  const { t } = useText();
  const { isBusy, dial, giveBack } = useLeadActions();
  return (
    <div className="row">
      {lead.claimed_until_ms && (
        <span className="soft small">
          {t("leadReserved")} <Until to={lead.claimed_until_ms} />
        </span>
      )}
      <Button onClick={() => giveBack(lead)}>{t(lead.state === "callback" ? "leadLater" : "leadGiveBack")}</Button>
      <Button type="primary" disabled={isBusy} onClick={() => dial(lead)}>
        {t("call")}
      </Button>
    </div>
  );
}
