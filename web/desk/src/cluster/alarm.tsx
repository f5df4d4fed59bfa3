// An alarm in the page's language, with the node's own English words below it.

import type { ReactNode } from "react";
import type { Alarm } from "tandem-client";

import { useText } from "../context";
import type { Colour } from "../frame/theme";
import { alarmWords } from "./alarm-words";
import "./cluster.css";

export function toneOfAlarm({ severity }: Alarm): Colour {
  return severity === "page" ? "talks" : "held";
}

/** `count` alarms of this kind are active. `hasAction` adds the node's advice for operators. */
export function AlarmText(props: { alarm: Alarm; count?: number; hasAction?: boolean }): ReactNode {
  const { alarm, count = 1, hasAction = false } = props;
  const { t, language } = useText();
  const { title, explanation } = alarmWords(alarm.name, language);
  return (
    <div className="alarm" data-testid="alarm">
      <b>{count > 1 ? t("alarmTimes", { title, count }) : title}</b> <span>{explanation}</span>
      <small>
        {t("alarmDetails")}
        {t("colon")}
        <samp lang="en">
          {alarm.name}: {alarm.detail}
          {hasAction && ` · ${alarm.action}`}
        </samp>
      </small>
    </div>
  );
}
