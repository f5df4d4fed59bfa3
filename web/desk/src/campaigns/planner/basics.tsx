// The fields that a new campaign and the settings share: the mode, the queue, the caller ID and the rule set.

import { Radio, Select } from "antd";
import { type ReactElement, useId } from "react";
import type { Http } from "tandem-client";

import { useFloor, useText } from "../../context";
import { Wrong } from "../../orders/parts";
import { useGet } from "../../query";
import { CAMPAIGNS } from "../api";
import { Field, Group, useForm } from "./inputs";
import { MODES } from "./status";

export function ModeField(): ReactElement {
  const { t } = useText();
  const { values, change } = useForm();
  const options = Object.entries(MODES).map(([value, [name, help]]) => ({
    value,
    label: (
      <>
        <b>{t(name)}</b> <span className="soft">{t(help)}</span>
      </>
    ),
  }));
  return (
    <Group at="mode">
      <Radio.Group
        vertical
        options={options}
        value={values.mode}
        onChange={(event) => change("mode", event.target.value)}
      />
    </Group>
  );
}

export function QueueField(): ReactElement {
  const options = Object.values(useFloor().queues).map(({ id, name }) => ({ value: id, label: name || id }));
  return <Field at="queue" options={options} empty={null} />;
}

export function CallerIdField(): ReactElement {
  const { t } = useText();
  return <Field at="caller_id" empty="" placeholder={t("planFirstTrunk")} />;
}

/** Copies an example rule set into the campaign, and shows the date, notes and sources of the campaign's copy. */
export function RuleSetField(): ReactElement {
  const { t } = useText();
  const id = useId();
  const { values, change } = useForm();
  const { answer, error } = useGet<Http.CallingRuleSets>(`${CAMPAIGNS}/rule-sets`);
  const sets = Object.values(answer?.items ?? {});
  const { rules } = values;
  return (
    <div className="plan-field">
      <label htmlFor={id}>{t("planRuleSet")}</label>
      <Select
        id={id}
        placeholder={t("planDefaultRules")}
        value={rules?.as_of ? rules.name : null}
        options={sets.map(({ name, as_of }) => ({ value: name, label: `${name} (${as_of})` }))}
        onSelect={(chosen) =>
          change(
            "rules",
            sets.find(({ name }) => name === chosen),
          )
        }
      />
      <Wrong error={error} />
      <div className="soft small">{t("planRuleSetHelp")}</div>
      {rules?.as_of && (
        <div className="plan-notes small">
          <b>{t("planRulesAsOf", { date: rules.as_of })}</b>
          <ul>
            {rules.notes.map((note) => (
              <li key={note}>{note}</li>
            ))}
            {rules.sources.map((source) => (
              <li key={source}>{t("planSource", { source })}</li>
            ))}
          </ul>
        </div>
      )}
    </div>
  );
}
