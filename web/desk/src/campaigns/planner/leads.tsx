// Leads, page by page, with their state. A planner can withdraw a lead's consent, or hand its callback to somebody else.

import { Button, Popconfirm, Select, Spin } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../../address";
import { useDesk, useFloor, useText } from "../../context";
import { useShown } from "../../desk";
import { nameIn } from "../../house";
import { useWork } from "../../orders/asking";
import { Wrong } from "../../orders/parts";
import { usePages } from "../../paging";
import { Mark, Sheet, Vacant, When } from "../../parts";
import { CAMPAIGNS, type Campaign, send } from "../api";
import { outcomeWords } from "../timeline";
import { LEAD_STATES } from "./progress";

/** Every page that was loaded is fetched again, so this is slower than the campaign's own poll. */
const POLL_MS = 15_000;

const HEADINGS = ["name", "planPhone", "state", "resultsAttempts", "planConsent"] as const;

interface Props {
  campaign: Campaign;
  title: string;
  /** The route within the campaign. */
  path: string;
  children?: ReactNode;
}

export function Leads({ campaign: { number }, title, path, children }: Props): ReactElement {
  const { t } = useText();
  const { items, error, isFetching, more } = usePages<Http.CampaignLead>(`${CAMPAIGNS}/${number}/${path}`, POLL_MS);
  return (
    <Sheet
      title={title}
      extra={<a href={`${linkTo.campaign(number)}/lists`}>{t("planAllLists")}</a>}
      data-testid="leads"
    >
      {children}
      <Wrong error={error} />
      {!items && !error && <Spin />}
      {items?.length === 0 && <Vacant title={t("vacant")} />}
      {items?.length ? (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard.
        <section className="wide" tabIndex={0} aria-label={title}>
          <table className="list plan-table">
            <thead>
              <tr>
                {HEADINGS.map((key) => (
                  <th key={key}>{t(key)}</th>
                ))}
              </tr>
            </thead>
            <tbody>
              {items.map((lead) => (
                <Row key={lead.number} lead={lead} />
              ))}
            </tbody>
          </table>
        </section>
      ) : null}
      {more && (
        <Button disabled={isFetching} onClick={more}>
          {t("showMoreRows")}
        </Button>
      )}
    </Sheet>
  );
}

function Row({ lead }: { lead: Http.CampaignLead }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const { name, phone, phones, state, due_ms, attempts, consent, last_call } = lead;
  const [label, tone] = LEAD_STATES[state] ?? ["planLeadWaiting", "away"];
  const path = `/${lead.campaign}/leads/${lead.number}`;
  const who = name || phone;
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>{phones.join(", ")}</td>
      <td>
        <Mark tone={tone}>{t(label)}</Mark>
        {due_ms > 0 && ["waiting", "callback"].includes(state) && (
          <div className="soft small">
            {t("planDue")} <When at={due_ms} />
          </div>
        )}
        <Cause lead={lead} />
        {state === "callback" && (
          <CallbackAgent
            lead={lead}
            isBusy={isBusy}
            hand={(agent) => does(() => send(api, "PUT", `${path}/agent`, { agent }))}
          />
        )}
        <Wrong error={error} />
      </td>
      <td>
        {attempts} {last_call && <a href={linkTo.call(last_call)}>{t("planLastCall")}</a>}
      </td>
      <td>
        <div className="row">
          {consent}
          {state !== "blocked" && (
            <Popconfirm
              title={t("planWithdrawAsk", { who })}
              description={t("planWithdrawHelp")}
              okText={t("planWithdraw")}
              okButtonProps={{ danger: true }}
              onConfirm={() => does(() => send(api, "DELETE", `${path}/consent`))}
            >
              <Button size="small" disabled={isBusy} aria-label={`${t("planWithdraw")} ${who}`}>
                {t("planWithdraw")}
              </Button>
            </Popconfirm>
          )}
        </div>
      </td>
    </tr>
  );
}

/** Why a lead cannot be dialled, or went to an agent. */
function Cause({ lead: { hold, handover } }: { lead: Http.CampaignLead }): ReactElement | null {
  const { t, language } = useText();
  const words = (code: string): string => outcomeWords(code)[language === "zh" ? 1 : 0];
  let cause: string;
  if (hold?.field === "consent") cause = t("planConsentUnclear");
  else if (hold) cause = hold.field ? t("planLacksValue", { field: hold.field }) : words(hold.cause);
  else if (handover?.question) cause = handover.question + t("colon") + handover.answer;
  else if (handover) cause = words(handover.outcome);
  else return null;
  return <div className="soft small">{cause}</div>;
}

interface AgentProps {
  lead: Http.CampaignLead;
  isBusy: boolean;
  /** Without an agent, anybody may make the call. */
  hand: (agent: string | null) => void;
}

function CallbackAgent({ lead, isBusy, hand }: AgentProps): ReactElement {
  const { t } = useText();
  const house = useShown(useDesk().directory.house);
  const agents = Object.keys(useFloor().agents).map((value) => ({ value, label: nameIn(house, value) }));
  return (
    <Select
      className="plan-agent"
      aria-label={t("planCallbackOf", { who: lead.name || lead.phone })}
      showSearch={{ optionFilterProp: "label" }}
      disabled={isBusy}
      value={lead.agent ?? ""}
      options={[{ value: "", label: t("planAnyAgent") }, ...agents]}
      onChange={(agent) => hand(agent || null)}
    />
  );
}
