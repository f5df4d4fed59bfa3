// A campaign's mode and state in words, why it dials or does not, and the buttons that change its state.

import { Button, Popconfirm } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useDesk, useText } from "../../context";
import { useDrafts } from "../../form";
import type { Colour } from "../../frame/theme";
import { useNames } from "../../names";
import { Mark, When } from "../../parts";
import type { Key } from "../../text";
import { useWrite } from "../../write";
import { AT_ONCE, advance, type Staged, sentenceOf, statePath } from "../api";

export const MODES: Record<Http.DialingMode, [name: Key, help: Key]> = {
  progressive: ["planProgressive", "planProgressiveHelp"],
  predictive: ["planPredictive", "planPredictiveHelp"],
  power: ["planPower", "planPowerHelp"],
  preview: ["planPreview", "planPreviewHelp"],
  manual: ["planManual", "planManualHelp"],
  agentless: ["planAgentless", "planAgentlessHelp"],
};

const STAGES: Record<Http.CampaignStage, [Key, Colour]> = {
  draft: ["planDraft", "away"],
  approved: ["planApproved", "rings"],
  running: ["planRunning", "free"],
  paused: ["paused", "held"],
  finished: ["planFinished", "away"],
};

export function StageMark({ state }: { state: Http.CampaignStage }): ReactElement {
  const { t } = useText();
  const [word, tone] = STAGES[state];
  return <Mark tone={tone}>{t(word)}</Mark>;
}

/** Where a cause is removed, by status code: an address within the campaign, or one that begins with `#`. */
const FIXES: [codes: string[], label: Key, address: string][] = [
  [["no-lists", "no-leads"], "planAddList", "/lists?dialog=upload"],
  [["lists-inactive", "unclear-consent"], "planFixLists", "/lists"],
  [["only-callbacks"], "callbacks", "/callbacks"],
  [["only-handovers"], "planFixLeads", "/lists?state=needs-agent"],
  [["missing-values"], "planFixLeads", "/lists?state=held"],
  [["before-schedule", "after-schedule"], "planFixSchedule", "/settings?field=from_ms"],
  [["outside-hours", "holiday", "regional-hours", "no-hours"], "planFixHours", "/settings?field=rules.hours"],
  [["not-due"], "planFixRetries", "/settings?field=retries"],
  [["abandon-limit"], "planFixRules", "/settings?field=rules.abandon_percent"],
  [["no-queue"], "planFixSettings", "/settings?field=queue"],
  [["no-flow"], "planFixSettings", "/questions?field=flow"],
  [["lines-full"], "planFixSettings", "/settings?field=lines"],
  [["no-caller-id", "no-route", "calls-refused"], "planFixTrunks", "#/admin/trunk"],
  [["call-limit"], "fraudCheck", "#/admin/fraud"],
  [["held-up", "trunks-down"], "planFixLines", "#/lines"],
  [["no-agents", "agents-busy", "inbound-first"], "planFixAgents", "#/floor"],
  [["no-node", "dialer-error"], "planFixCluster", "#/cluster"],
];

/** The sentence with its end, if that is known. With the campaign's number, a link to the remedy follows. */
export function Why({ status, campaign }: { status: Http.CampaignStatus; campaign?: number }): ReactElement {
  const { t } = useText();
  const nameOf = useNames();
  return (
    <span data-testid="why">
      <span className={status.needs_attention ? "plan-attention" : undefined}>{nameOf.of(sentenceOf(status))}</span>{" "}
      {status.until_ms ? (
        <>
          {t("planUntil")} <When at={status.until_ms} />
          {t("planFullStop")}{" "}
        </>
      ) : null}
      {campaign !== undefined && <Fix code={status.code} campaign={campaign} />}
    </span>
  );
}

function Fix({ code, campaign }: { code: string; campaign: number }): ReactElement | null {
  const { t } = useText();
  const { role } = useDesk().person;
  const [, label, address] = FIXES.find(([codes]) => codes.includes(code)) ?? [];
  if (!label || !address) return null;
  if (/^#\/(configuration|fraud)/.test(address) && role !== "administrator") return <>{t("planAskAdministrator")}</>;
  return <a href={address.startsWith("#") ? address : linkTo.campaign(campaign) + address}>{t(label)}</a>;
}

interface ButtonsProps {
  campaign: Staged & { callbacks_open?: number };
  name: string;
  /** In a row of the list the buttons are small, and none is filled. */
  isInRow?: boolean;
}

function FinishHelp({ campaign: { number, callbacks_open: count = 0 } }: Pick<ButtonsProps, "campaign">): ReactElement {
  const { t } = useText();
  return (
    <div style={{ maxWidth: 360 }}>
      {t("planFinishHelp")}
      {count > 0 && (
        <p role="alert">
          <span className="plan-attention">{t("promiseFinishWarning", { count })}</span>{" "}
          <a href={`${linkTo.campaign(number)}/callbacks`}>{t("promiseShow")}</a>
        </p>
      )}
    </div>
  );
}

/** Approves or starts the campaign as it is shown, or as it is once its unsaved forms are dealt with. */
export function useAdvance(shown: Staged): (to: "approved" | "running") => Promise<void> {
  const { api } = useDesk();
  const drafts = useDrafts();
  return async (to) => {
    const hasUnsaved = drafts.about(statePath(shown.number)).length > 0;
    await api.settle(statePath(shown.number));
    const path = { campaign: shown.number };
    await advance(api.call, hasUnsaved ? await api.call("GET /campaigns/{campaign}", { path }) : shown, to);
  };
}

export function StageButtons({ campaign, name, isInRow = false }: ButtonsProps): ReactElement | null {
  const { t } = useText();
  const { run, isBusy } = useWrite();
  const advanceTo = useAdvance(campaign);
  const { number, state } = campaign;
  if (state === "finished") return null;
  const stop = (state: "paused" | "finished") => (): void =>
    void run((call) =>
      call("POST /campaigns/{campaign}/state", { path: { campaign: number }, json: { state } }, AT_ONCE),
    );
  const button = (label: Key, more: object): ReactElement => (
    <Button size={isInRow ? "small" : "middle"} disabled={isBusy} aria-label={`${t(label)} ${name}`} {...more}>
      {t(label)}
    </Button>
  );
  const starting = { onClick: () => run(() => advanceTo("running")), type: isInRow ? "default" : "primary" };
  return (
    <div className="row">
      {state === "draft" && button("planApprove", { onClick: () => run(() => advanceTo("approved")) })}
      {state === "draft" && !isInRow && button("planApproveAndStart", starting)}
      {state === "approved" && button("planStart", starting)}
      {state === "paused" && button("planResume", starting)}
      {state === "running" && button("pause", { onClick: stop("paused") })}
      <Popconfirm
        title={t("planFinishAsk", { name })}
        description={<FinishHelp campaign={campaign} />}
        okText={t("planFinish")}
        okButtonProps={{ danger: true }}
        onConfirm={stop("finished")}
      >
        {button("planFinish", { danger: true })}
      </Popconfirm>
    </div>
  );
}
