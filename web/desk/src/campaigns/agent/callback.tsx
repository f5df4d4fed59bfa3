// Booking a callback: when, at which number, and whether the calling rules allow it.

import { App, AutoComplete, Button, Checkbox, Input } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";
import { useNow, useText } from "../../context";
import { useNames } from "../../names";
import { useRead } from "../../read";
import type { Key, Language } from "../../text";
import { useAfterPause } from "../../typing";
import { pathOf, sentenceOf } from "../api";
import { Labelled } from "../parts";
import type { DraftProps } from "./answer-fields";
import { isBookable, timeIn, typedTime } from "./result";
import { leadName } from "./work";

const QUICK_TIMES: [label: Key, minutes: number][] = [
  ["leadInFiveMinutes", 5],
  ["leadInHalfAnHour", 30],
  ["leadInTwoHours", 120],
  ["leadInADay", 1_440],
];

/** A number is checked once its typing has paused for this long. */
const TYPED_MS = 500;

type Props = DraftProps & { lead: Http.CampaignLead };

export function Callback({ lead, draft, change }: Props): ReactNode {
  const { t, language } = useText();
  const now = useNow();
  const due = new Date(draft.callback).getTime();
  return (
    <>
      <div className="row">
        {QUICK_TIMES.map(([label, minutes]) => (
          <Button key={label} size="small" onClick={() => change({ callback: typedTime(now + minutes * 60_000) })}>
            {t(label)}
          </Button>
        ))}
        <Checkbox checked={draft.isPersonal} onChange={({ target }) => change({ isPersonal: target.checked })}>
          {t("leadForMe")}
        </Checkbox>
      </div>
      <div className="lead-fields">
        <Labelled
          label={t("leadCallbackAt")}
          help={due > 0 && t("leadCallbackLocal", { time: timeIn(lead.zones, due, language) })}
        >
          <Input
            type="datetime-local"
            max="2999-12-31T23:59"
            value={draft.callback}
            onChange={({ target }) => change({ callback: target.value })}
          />
        </Labelled>
        <Labelled label={t("leadCallbackPhone")}>
          <AutoComplete
            maxLength={32}
            value={draft.phone ?? lead.phone}
            options={lead.phones.filter((phone) => phone !== lead.phone).map((value) => ({ value }))}
            onChange={(phone: string) => change({ phone })}
          />
        </Labelled>
      </div>
      {isBookable(due, now) && <RuleCheck lead={lead} draft={draft} change={change} due={due} />}
    </>
  );
}

/** Names the rule that forbids the time, while the customer can still agree to another. */
function RuleCheck({ lead, draft, change, due }: Props & { due: number }): ReactNode {
  const { t, language } = useText();
  const nameOf = useNames();
  const phone = useAfterPause(draft.phone?.trim(), TYPED_MS);
  const query = { at_ms: due, personal: draft.isPersonal, phone: phone || null };
  const { answer, error } = useRead("GET /campaigns/{campaign}/leads/{lead}/callback-check", {
    path: pathOf(lead),
    query,
  });
  if (!error && !answer?.rule)
    return (
      answer &&
      draft.isPersonal && <div className="soft small">{t("leadGrace", { minutes: answer.grace_minutes })}</div>
    );
  const allowed = answer?.due_ms !== due && answer?.due_ms;
  return (
    <div role="alert" className="row lead-error">
      {error ?? (answer && nameOf.of(sentenceOf(answer)))}
      {allowed && (
        <Button size="small" onClick={() => change({ callback: typedTime(allowed) })}>
          {t("leadCallbackEarliest", { time: dayAndTime(typedTime(allowed), language) })}
        </Button>
      )}
    </div>
  );
}

function dayAndTime(at: number | string, language: Language): string {
  return new Date(at).toLocaleString(language === "zh" ? "zh-CN" : "en-GB", {
    dateStyle: "medium",
    timeStyle: "short",
  });
}

/** The agent has promised a time, so they have to learn when the calling rules do not allow it. */
export function useBookedNotice(lead: Http.CampaignLead): (booked: Http.CampaignWork["booked"]) => void {
  const { t, language } = useText();
  const nameOf = useNames();
  const { notification } = App.useApp();
  return (booked) => {
    if (!booked?.rule) return;
    const who = leadName(lead);
    const time = booked.due_ms && dayAndTime(booked.due_ms, language);
    const isMoved = booked.due_ms !== booked.asked_ms;
    const title = time
      ? t(isMoved ? "leadCallbackMoved" : "leadCallbackAtRisk", { who, time })
      : t("leadCallbackNever", { who });
    notification.warning({ title, description: nameOf.of(sentenceOf(booked)), duration: 0 });
  };
}
