// The fields that a new campaign and the settings share: the mode, the queue, who calls and why, and the rule set.

import { Alert, Radio, Select } from "antd";
import { type ReactElement, useId } from "react";
import { useDesk, useText } from "../../context";
import { useNames } from "../../names";
import { Wrong } from "../../orders/parts";
import { useRead } from "../../read";
import { roleIn } from "../../rights";
import type { Key } from "../../text";
import { usePurposes } from "../rules/purposes";
import { Field, Group, Rows, Section, useSettings } from "./inputs";
import { MODES } from "./status";

export function ModeField(): ReactElement {
  const { t } = useText();
  const { values, change } = useSettings();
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
  const nameOf = useNames();
  const options = useRead("GET /campaigns/choices", {}).answer?.queues.map((value) => ({
    value,
    label: nameOf("queue", value),
  }));
  return <Field at="queue" options={options} empty={null} />;
}

export function CallerIdField(): ReactElement {
  const { t } = useText();
  const options = useRead("GET /campaigns/choices", {}).answer?.caller_ids.map((value) => ({ value, label: value }));
  return <Field at="caller_id" options={options} empty="" placeholder={t("planFirstTrunk")} />;
}

export function RegionalCallerIds(): ReactElement {
  const options = useRead("GET /campaigns/choices", {}).answer?.caller_ids.map((value) => ({ value, label: value }));
  return (
    <Section at="caller_ids">
      <Rows
        at="caller_ids"
        title="setCallerId"
        add="setAddCallerId"
        blank={{ caller_id: "", regions: [] }}
        row={(at) => ["caller_id", "regions"].map((key) => <Field key={key} at={`${at}.${key}`} options={options} />)}
      />
    </Section>
  );
}

/** The purpose, and the organisation in the modes that speak it. */
export function IdentityFields(): ReactElement {
  const { t } = useText();
  const { mode, flow, organisation } = useSettings().values;
  const purposes = usePurposes();
  const speaks = mode === "power" || mode === "predictive" || (mode === "agentless" && !flow);
  return (
    <>
      <div className="plan-fields">
        <Field at="purpose" options={purposes} empty={null} placeholder={t("setNoPurpose")} />
        {speaks && <Field at="organisation" />}
      </div>
      {speaks && !organisation?.trim() && <Alert role="note" type="warning" showIcon title={t("setNoOrganisation")} />}
    </>
  );
}

/** Says beforehand what the configuration lacks for any campaign to dial. */
export function Prerequisites(): ReactElement {
  const { t } = useText();
  const { answer, error } = useRead("GET /campaigns/choices", {});
  const isAdministrator = roleIn(useDesk().person, "campaigns") === "administrator";
  const lacking = (text: Key, section: string): ReactElement => {
    const remedy = isAdministrator ? <a href={`#/admin/${section}`}>{t("adminArea")}</a> : t("planAskAdministrator");
    return <Alert type="warning" showIcon title={t(text)} description={remedy} />;
  };
  return (
    <>
      <Wrong error={error} />
      {answer?.caller_ids.length === 0 && lacking("planNoCallerId", "trunk")}
      {answer?.queues.length === 0 && lacking("planNoQueue", "queue")}
    </>
  );
}

/** Copies an example rule set into the campaign, and shows the date, notes and sources of the campaign's copy. */
export function RuleSetField(): ReactElement {
  const { t } = useText();
  const id = useId();
  const { values, change } = useSettings();
  const { answer, error } = useRead("GET /campaigns/rule-sets", {});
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
