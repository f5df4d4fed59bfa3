// A lead's calls for managers, with each agent's result and its earlier versions.

import { Spin } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";
import { linkTo } from "../../address";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { useWords } from "../../orders/words";
import { Hint, Mark, Sheet, When } from "../../parts";
import { useRead } from "../../read";
import { typedMoney } from "../../sales/money";
import { type Campaign, useCampaign } from "../api";
import { answerWords, outcomeWords } from "../timeline";
import { CorrectionButton } from "./correction";
import "./results.css";
import { questionText, resultLabel } from "./retired";

export function LeadCalls({ campaign, lead }: { campaign: number; lead: number }): ReactNode {
  const { t } = useWords();
  const { answer, error } = useRead("GET /campaigns/{campaign}/leads/{lead}/calls", { path: { campaign, lead } });
  return (
    <Sheet title={t("calls")} data-testid="lead-calls">
      <Wrong error={error} />
      {!answer && !error && <Spin />}
      {answer?.calls.length === 0 && <Hint>{t("leadCallsNone")}</Hint>}
      {answer?.calls.map((call) => (
        <Call key={call.call} call={call} isElsewhere={call.campaign !== campaign} />
      ))}
    </Sheet>
  );
}

function Call({ call, isElsewhere }: { call: Http.CampaignLeadCall; isElsewhere: boolean }): ReactNode {
  const { t, say } = useWords();
  const nameOf = useNames();
  const campaign = useCampaign(call.campaign).answer;
  const owing = call.results.every(({ agent }) => agent !== call.agent) && call.agent;
  const add = t("leadCallsAdd");
  const ofSurvey = Object.entries(call.answers).filter(([name]) =>
    call.results.every(({ saved }) => !Object.hasOwn(saved.answers ?? {}, name)),
  );
  return (
    <div className="lead-call">
      <div className="row">
        <a href={linkTo.call(call.call)}>
          <When at={call.started_ms} />
        </a>
        <b>{call.outcome ? say(outcomeWords(call.outcome)) : t("leadCallsLive")}</b>
        <span className="soft">{call.phone}</span>
        {isElsewhere && <span>{campaign?.settings.name}</span>}
        {owing && <span>{nameOf("person", owing)}</span>}
        {campaign && owing && call.outcome === "connected" && (
          <CorrectionButton
            label={add}
            title={add}
            call={call}
            former={{ agent: owing, saved: { result: "" } }}
            campaign={campaign}
          />
        )}
      </div>
      <Answers answers={ofSurvey} campaign={campaign} />
      {call.results.toReversed().map((result) => (
        <Result key={call.results.indexOf(result)} call={call} result={result} campaign={campaign} />
      ))}
    </div>
  );
}

interface ResultProps {
  call: Http.CampaignLeadCall;
  result: Http.CampaignSavedResult;
  campaign: Campaign | undefined;
}

function Result({ call, result, campaign }: ResultProps): ReactNode {
  const { t } = useWords();
  const nameOf = useNames();
  const { agent, saved, saved_by, is_current, decides } = result;
  // The call's amount follows its sales orders.
  const amount = decides ? call.amount : saved.amount;
  const isCorrection = call.results.find((other) => other.agent === agent) !== result;
  const author = t(isCorrection ? "leadCallsCorrectedBy" : "leadCallsAddedBy", { who: nameOf("person", saved_by) });
  const title = t("leadCallsCorrectOf", { who: nameOf("person", agent) });
  return (
    <div className={is_current ? "lead-call-result" : "lead-call-result soft"}>
      <div className="row">
        <b>{campaign && resultLabel(campaign, saved.result)}</b>
        {typeof amount === "number" && <span>{typedMoney(amount)}</span>}
        {saved.callback_ms && (
          <span>
            <When at={saved.callback_ms} /> {saved.callback_phone}
          </span>
        )}
        {!is_current && <Mark tone="away">{t("leadCallsReplaced")}</Mark>}
        {decides && call.results.some((other) => other.agent !== agent) && (
          <Mark tone="free">{t("leadCallsCounts")}</Mark>
        )}
        {is_current && campaign && (
          <CorrectionButton label={t("correct")} title={title} call={call} former={result} campaign={campaign} />
        )}
      </div>
      <div className="soft small">
        {nameOf("person", agent)} · {(isCorrection || saved_by !== agent) && `${author} · `}
        <When at={result.at_ms} />
      </div>
      <Answers answers={Object.entries(saved.answers ?? {})} campaign={campaign} />
      {saved.note && <div>{saved.note}</div>}
    </div>
  );
}

function Answers({ answers, campaign }: { answers: [string, string][]; campaign: Campaign | undefined }): ReactNode {
  const { say } = useWords();
  return (
    campaign &&
    answers.map(([name, answer]) => (
      <div key={name}>{say(answerWords(name, answer, questionText(campaign, name)))}</div>
    ))
  );
}
