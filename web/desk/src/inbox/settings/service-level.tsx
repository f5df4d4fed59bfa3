// The form of a service level.

import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import type { Choices } from "./choices";
import { NameField, NumberField, OneOf } from "./fields";

/** A year, as the node has it. */
export const MINUTES_MAX = 525_600;

export const NEW_LEVEL: Http.InboxServiceLevel = { name: "", answer_minutes: 240 };

interface Props {
  level: Http.InboxServiceLevel;
  edit: (changes: Partial<Http.InboxServiceLevel>) => void;
  choices: Choices;
}

export function ServiceLevelForm({ level, edit, choices }: Props): ReactElement {
  const { t } = useText();
  const times = [
    ["answer_minutes", t("levelAnswer")],
    ["resolution_minutes", t("levelResolution")],
  ] as const;
  const scopes = [
    ["calendar", t("ruleCalendar"), t("levelAllHours")],
    ["queue", t("queue"), t("allQueues")],
    ["channel", t("inboxChannel"), t("allChannels")],
    ["label", t("inboxLabel"), t("inboxAllLabels")],
  ] as const;
  return (
    <div className="inbox-fields">
      <NameField label={t("inboxName")} value={level.name} change={(name) => edit({ name })} />
      {times.map(([key, label]) => (
        <NumberField
          key={key}
          label={label}
          min={1}
          max={MINUTES_MAX}
          value={level[key] ?? null}
          change={(minutes) => edit({ [key]: minutes })}
        />
      ))}
      {scopes.map(([key, label, none]) => (
        <OneOf
          key={key}
          label={label}
          none={none}
          value={level[key] ?? null}
          options={choices[key]}
          change={(value) => edit({ [key]: value })}
        />
      ))}
    </div>
  );
}
