// One lead on the agent desk: who it is, the script, and either Call or the form with the results.

import { Button, Grid } from "antd";
import { type ReactNode, useEffect, useRef } from "react";
import { createPortal } from "react-dom";

import { HandedOver } from "../../agent/handed-over";
import { useAnswer } from "../../bar/offer";
import { useShortcuts } from "../../bar/shortcuts";
import { useDesk, useFloor, useText } from "../../context";
import { ownCall } from "../../floor";
import { Mark, Until, When } from "../../parts";
import { useShown } from "../../shown";
import { useLeadActions } from "./actions";
import { isKeyboardFree, useKeys } from "./keys";
import { Attempts, LeadFacts, LocalTime, useHandoverReason } from "./lead";
import OptOut from "./opt-out";
import { timeIn } from "./result";
import { ResultForm } from "./result-form";
import { chosenMatter, useReturnedItem } from "./returned";
import { type Item, leadName } from "./work";

interface Props {
  item: Item;
  /** The place for the lead's fields in the desk's second column. */
  side: HTMLElement | null;
  /** The agent has opened it by hand, so a saved result is shown for correction. */
  isOpened: boolean;
  setOpened: (isOpened: boolean) => void;
}

export function LeadPanel({ item, side, isOpened, setOpened }: Props): ReactNode {
  const { t, language } = useText();
  const floor = useFloor();
  const { lead, call } = item;
  const reason = useHandoverReason(item);
  const isWide = Grid.useBreakpoint().lg;
  const live = ownCall(floor)?.id === call ? ownCall(floor) : undefined;
  const { phone } = useShown(useDesk().lights);
  const isOffered = floor.offer?.call === call || (live !== undefined && phone.is === "ringing");
  const isRinging = isOffered || live?.phase === "dialing";
  const hasQueueNotes = item.is_returned && (ownCall(floor) ?? floor.last?.call)?.id === call;
  const isOtherMatter = !useReturnedItem(call ?? undefined) && hasQueueNotes;
  const answer = useAnswer(call ?? undefined);
  useKeys({ enter: isOffered && answer });

  // Enter would otherwise press the button that was clicked last.
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!isKeyboardFree()) return;
    panel.current?.focus({ preventScroll: true });
    window.scrollTo(0, 0);
  }, []);

  return (
    <section
      ref={panel}
      className="sheet desk-now lead-panel"
      tabIndex={-1}
      aria-label={leadName(lead)}
      data-returned={item.is_returned}
      data-testid="lead"
    >
      <div className="lead-head">
        <div className="desk-whom">{leadName(lead)}</div>
        {!call && <Dial item={item} />}
        {call && !isRinging && (
          <div className="row">
            {live && item.can_leave_message && <LeaveMessage call={call} />}
            {hasQueueNotes && (
              <Button size="small" onClick={() => chosenMatter.set({ call, isOtherMatter: !isOtherMatter })}>
                {t(isOtherMatter ? "leadShowScript" : "leadOtherMatter")}
              </Button>
            )}
            {/* The queue's notes have this button. */}
            {!isOtherMatter && <OptOut call={call} />}
          </div>
        )}
      </div>
      <div className="row soft lead-details">
        {item.is_returned && live?.direction === "inbound" && <Mark tone="rings">{t("leadReturned")}</Mark>}
        <span>{item.campaign_name}</span>
        {lead.name && <span className="number">{lead.phone}</span>}
        <span>
          {t("leadLocalTime") + t("colon")}
          <LocalTime zones={lead.zones} />
        </span>
      </div>
      {item.promised_ms && (
        <div className="row" data-testid="promised">
          <Mark tone="held">{t("leadPromised")}</Mark>
          <When at={item.promised_ms} />
          <span className="soft">
            {t("leadCallbackLocal", { time: timeIn(lead.zones, item.promised_ms, language) })}
          </span>
        </div>
      )}
      {reason && (
        <div className="row">
          <Mark tone="held">{t("leadFollowUp")}</Mark>
          {reason}
        </div>
      )}
      {live && !isOtherMatter && <HandedOver call={live} />}
      <Attempts item={item} title={t("leadInThisCall")} attempts={item.colleagues ?? []} />
      {Object.keys(item.survey_answers ?? {}).length > 0 && (
        <Attempts item={item} title={t("leadSurveyAnswers")} attempts={[{ answers: item.survey_answers }]} />
      )}
      {item.script && !isOtherMatter && <Script item={item} />}
      {call &&
        (!isOtherMatter || item.has_result) &&
        (item.has_result && !isOpened ? (
          <div className="row">
            <Mark tone="free">{t("leadSaved")}</Mark>
            {item.saved && (
              <Button size="small" onClick={() => setOpened(true)}>
                {t("correct")}
              </Button>
            )}
          </div>
        ) : (
          <ResultForm key={call} item={item} call={call} isRinging={isRinging} close={() => setOpened(false)} />
        ))}
      <Attempts item={item} title={t("leadAttempts")} attempts={item.attempts} />
      {side && isWide ? createPortal(<LeadFacts lead={lead} />, side) : <LeadFacts lead={lead} />}
    </section>
  );
}

/** The server finds the links, because only it can tell the planner's text from a lead's values. */
function Script({ item }: { item: Item }): ReactNode {
  const { t } = useText();
  // A node of the previous release sends no parts.
  const parts = item.script_parts ?? [{ text: item.script }];
  return (
    <div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a long script is scrolled by keyboard. */}
      <section className="lead-script" aria-label={t("script")} tabIndex={0}>
        {parts.map(({ text, url }, index) =>
          url ? (
            // biome-ignore lint/suspicious/noArrayIndexKey: a link can occur twice, and the parts never move.
            <a key={index} href={url} target="_blank" rel="noreferrer">
              {text}
            </a>
          ) : (
            text
          ),
        )}
      </section>
      {item.missing.length > 0 && <div className="soft">{t("leadMissing", { names: item.missing.join(", ") })}</div>}
    </div>
  );
}

function LeaveMessage({ call }: { call: string }): ReactNode {
  const { t } = useText();
  const { leaveMessage } = useLeadActions();
  useShortcuts({ KeyV: () => leaveMessage(call) });
  return (
    <Button size="small" title="Alt+V" aria-keyshortcuts="Alt+V" onClick={() => leaveMessage(call)}>
      {t("leadLeaveMessage")}
    </Button>
  );
}

function Dial({ item: { lead } }: { item: Item }): ReactNode {
  const { t } = useText();
  const { isBusy, dial, giveBack } = useLeadActions();
  useKeys({ enter: !isBusy && (() => dial(lead)) });
  return (
    <div className="row">
      {lead.claimed_until_ms && (
        <span className="soft small">
          {t("leadReserved")} <Until to={lead.claimed_until_ms} />
        </span>
      )}
      <Button onClick={() => giveBack(lead)}>{t(lead.state === "callback" ? "leadLater" : "leadGiveBack")}</Button>
      <Button type="primary" aria-keyshortcuts="Enter" disabled={isBusy} onClick={() => dial(lead)}>
        {t("call")}
        <kbd aria-hidden data-key="↵" />
      </Button>
    </div>
  );
}
