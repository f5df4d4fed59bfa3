// The campaigns' part of the agent desk. It is empty for an agent who has no campaign.

import { Button, Input } from "antd";
import { type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { useFloor, useNow, useText } from "../../context";
import { Hint, Mark, Sheet, When } from "../../parts";
import { useRead } from "../../read";
import { useShown } from "../../shown";
import type { Key } from "../../text";
import { useLeadActions } from "./actions";
import "./campaign-agent.css";
import { useKeys } from "./keys";
import { LeadPanel } from "./panel";
import {
  campaignWork,
  type Item,
  isDialledByAgents,
  itemOfCall,
  itemsOf,
  leadName,
  savedLabel,
  useOpenedCallback,
} from "./work";

const CHOICES = 10;

function keyOf(item: Item): string {
  return item.call ?? `lead ${item.lead.number}`;
}

export default function CampaignSheets({ side }: { side: HTMLElement | null }): ReactNode {
  const { t } = useText();
  const { offer, agents, me, last } = useFloor();
  const work = useShown(campaignWork);
  const { answer, error } = work;
  const callback = useOpenedCallback();
  // What was opened by hand gives way to the next call or lead.
  const [opened, setOpened] = useState<{ key: string; during: string }>();
  // Enter takes the next lead of the campaign that the agent worked in last.
  const [latest, setLatest] = useState<number>();
  if (!answer) return null;
  if (answer.current && answer.current.lead.campaign !== latest) setLatest(answer.current.lead.campaign);

  const items = [...(callback ? [callback] : []), ...itemsOf(answer)];
  // What is being written stays while an inbound call rings.
  const live = offer || agents[me]?.state === "wrap-up" ? undefined : agents[me]?.call;
  // A returned call needs no result, so it leaves the screen with its notes.
  const first = items.find((item) => !item.is_returned || item === answer.current || item.call === last?.call.id);
  // What is being written also stays when a lead is reserved, is handed over or rings in.
  const interrupts = first && first !== callback && (!first.call || first.is_returned);
  const owed = interrupts && itemOfCall(work, last?.call.id)?.has_result === false ? last?.call.id : undefined;
  const during = live ?? owed ?? (first ? keyOf(first) : "");
  if (opened && opened.during !== during) setOpened(undefined);
  const open = (item: Item): void => setOpened({ key: keyOf(item), during });
  // A node of the previous release lists none.
  const recent = answer.recent ?? [];
  const byHand = [...items, ...recent].find((item) => keyOf(item) === opened?.key);
  const shown = byHand ?? items.find((item) => keyOf(item) === during);
  const others = items.filter((item) => item !== shown);
  const dialled = answer.campaigns.filter(isDialledByAgents);
  const next = shown || last ? undefined : (dialled.find(({ number }) => number === latest) ?? dialled[0]);
  const holdsLead = items.some((item) => !item.call);
  return (
    <>
      {error && items.length + answer.campaigns.length > 0 && (
        <div role="alert" className="notice">
          {t("leadWorkFailed", { error })}
        </div>
      )}
      {shown && (
        <LeadPanel
          key={keyOf(shown)}
          item={shown}
          side={side}
          isOpened={shown === byHand}
          setOpened={(isOpened) => (isOpened ? open(shown) : setOpened(undefined))}
        />
      )}
      {others.length > 0 && (
        <Sheet title={t("leadUnfinished")} data-testid="unfinished">
          <ul className="desk-lines">
            {others.map((item) => (
              <LeadLine key={keyOf(item)} lead={item.lead} open={() => open(item)}>
                <span className="soft">{item.campaign_name}</span>
                <Mark tone={item.has_result ? "free" : "held"}>
                  {t(item.has_result ? "leadSaved" : item.call ? "leadNoResult" : "leadNotDialled")}
                </Mark>
              </LeadLine>
            ))}
          </ul>
        </Sheet>
      )}
      {dialled.length > 0 && (
        <Sheet title={t("campaigns")} data-testid="own-campaigns">
          <ul className="desk-lines">
            {dialled.map((campaign) => (
              <CampaignLine
                key={campaign.number}
                campaign={campaign}
                holdsLead={holdsLead}
                hasKey={campaign === next}
              />
            ))}
          </ul>
        </Sheet>
      )}
      {answer.callbacks.length > 0 && <Callbacks work={answer} />}
      {recent.length > 0 && (
        <Sheet title={t("leadRecent")} data-testid="recent-results">
          <ul className="desk-lines">
            {recent.map((item) => (
              <LeadLine key={keyOf(item)} lead={item.lead} action="correct" open={() => open(item)}>
                <span className="soft">{item.campaign_name}</span>
                <span>{savedLabel(item)}</span>
              </LeadLine>
            ))}
          </ul>
        </Sheet>
      )}
    </>
  );
}

interface LineProps {
  lead: Http.CampaignLead;
  /** None: it cannot be opened now. */
  open: (() => void) | undefined;
  action?: Key;
  children?: ReactNode;
}

function LeadLine({ lead, open, action = "leadOpen", children }: LineProps): ReactNode {
  const { t } = useText();
  return (
    <li className="desk-line">
      <span className="row">
        <b>{leadName(lead)}</b>
        {children}
      </span>
      <Button size="small" disabled={!open} aria-label={t(action) + t("colon") + leadName(lead)} onClick={open}>
        {t(action)}
      </Button>
    </li>
  );
}

interface CampaignProps {
  campaign: Http.CampaignWork["campaigns"][number];
  /** The agent has to dial or give back a lead first. */
  holdsLead: boolean;
  /** Enter takes its next lead. */
  hasKey: boolean;
}

function CampaignLine({ campaign: { number, name, mode }, holdsLead, hasKey }: CampaignProps): ReactNode {
  const { t } = useText();
  const { isBusy, take } = useLeadActions();
  const [isChoosing, setChoosing] = useState(false);
  const isDisabled = isBusy || holdsLead;
  useKeys({ enter: hasKey && !isDisabled && (() => take(number)) });
  return (
    <li>
      <div className="desk-line">
        <b>{name}</b>
        <span className="row">
          {mode === "manual" && (
            <Button
              disabled={isDisabled}
              aria-label={t("leadChoose") + t("colon") + name}
              aria-expanded={isChoosing && !isDisabled}
              onClick={() => setChoosing(!isChoosing)}
            >
              {t("leadChoose")}
            </Button>
          )}
          <Button disabled={isDisabled} aria-label={t("leadNext") + t("colon") + name} onClick={() => take(number)}>
            {t("leadNext")}
            {hasKey && <kbd aria-hidden data-key="↵" />}
          </Button>
        </span>
      </div>
      {isChoosing && !isDisabled && <Choices campaign={number} take={(lead) => take(number, lead)} />}
    </li>
  );
}

function Choices({ campaign, take }: { campaign: number; take: (lead: number) => void }): ReactNode {
  const { t } = useText();
  const [q, setQ] = useState("");
  const query = { limit: CHOICES, ...(q && { q }) };
  const { answer, error } = useRead("GET /campaigns/{campaign}/choices", { path: { campaign }, query });
  return (
    <div className="lead-choices">
      <Input.Search
        allowClear
        maxLength={64}
        aria-label={t("leadFind")}
        placeholder={t("leadFind")}
        onSearch={(text) => setQ(text.trim())}
      />
      {error && <div role="alert">{error}</div>}
      {answer?.items.length === 0 && <Hint>{t(q ? "leadNoneFound" : "leadNoneDue")}</Hint>}
      <ul className="desk-lines">
        {answer?.items.map((lead) => (
          <LeadLine key={lead.number} lead={lead} open={() => take(lead.number)}>
            {lead.name && <span className="soft number">{lead.phone}</span>}
          </LeadLine>
        ))}
      </ul>
      {answer?.items.length === CHOICES && <Hint>{t("leadFirstOnly", { count: CHOICES })}</Hint>}
    </div>
  );
}

function Callbacks({ work }: { work: Http.CampaignWork }): ReactNode {
  const { t } = useText();
  const now = useNow();
  const { isBusy, take } = useLeadActions();
  return (
    <Sheet title={t("leadCallbacks")} data-testid="callbacks">
      <ul className="desk-lines">
        {work.callbacks.map((lead) => {
          const campaign = work.campaigns.find(({ number }) => number === lead.campaign);
          const open = campaign && !isBusy ? () => take(lead.campaign, lead.number) : undefined;
          return (
            <LeadLine key={lead.number} lead={lead} open={open}>
              <When at={lead.due_ms} />
              <span className="soft">{campaign?.name ?? t("leadNotRunning")}</span>
              {lead.due_ms <= now && <Mark tone="rings">{t("leadDue")}</Mark>}
            </LeadLine>
          );
        })}
      </ul>
    </Sheet>
  );
}
