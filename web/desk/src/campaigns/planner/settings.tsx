// The form of a campaign's settings. It leaves out what the chosen mode does not use.

import { Button, Input, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { Sheet } from "../../parts";
import type { Key } from "../../text";
import { CallerIdField, ModeField, QueueField, RuleSetField } from "./basics";
import { freeName } from "./fields";
import { Handover, useOutcomes } from "./handover";
import { Field, Group, Rows, Section, useForm } from "./inputs";

const ZONES = [...new Set(["UTC", ...Intl.supportedValuesOf("timeZone")])].map((value) => ({ value, label: value }));

const LANGUAGES = [
  { value: "en", label: "English" },
  { value: "zh", label: "中文" },
];

const WEEKDAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

const RESULT_KINDS: Record<Http.CampaignResultKind, Key> = {
  sale: "planKindSale",
  done: "planKindDone",
  retry: "planKindRetry",
  callback: "planKindCallback",
  "do-not-call": "planKindDoNotCall",
};

function Fields({ of }: { of: (string | false)[] }): ReactElement {
  return <div className="plan-fields">{of.map((at) => at && <Field key={at} at={at} />)}</div>;
}

export function SettingsFields(): ReactElement {
  const { t } = useText();
  const { mode, detects_machines } = useForm().values;
  const hasAgents = mode !== "agentless";
  const canAbandon = mode === "power" || mode === "predictive";
  return (
    <>
      <Sheet title={t("planGeneral")}>
        <div className="stack">
          <div className="plan-fields">
            <Field at="name" />
            <QueueField />
            <CallerIdField />
          </div>
          <ModeField />
          <Fields
            of={[
              mode === "power" && "ratio",
              "ring_seconds",
              "wrap_up_seconds",
              "lines",
              "calls_per_second",
              "inbound_reserve",
            ]}
          />
        </div>
      </Sheet>
      <Sheet title={t("planSchedule")}>
        <div className="plan-fields">
          <Field at="from_ms" />
          <Field at="until_ms" />
          <Field at="time_zone" options={ZONES} />
        </div>
      </Sheet>
      <Section at="rules">
        <RuleSetField />
        <Hours />
        <Field at="rules.needs_consent" />
        <Fields
          of={[
            "rules.name",
            "rules.attempts_max",
            "rules.attempts_per_day",
            "rules.gap_minutes",
            "rules.ring_seconds_min",
          ]}
        />
        <Fields of={["rules.abandon_percent", "rules.connect_ms", "rules.rest_hours"]} />
      </Section>
      <Retries />
      <Handover />
      <ForAgents />
      <Sheet title={t("planSpoken")}>
        <div className="stack">
          <div className="plan-fields">
            <Field at="language" options={LANGUAGES} />
          </div>
          {canAbandon && <Field at="abandoned_text" />}
          {canAbandon || !hasAgents ? (
            <>
              <Field at="detects_machines" />
              {detects_machines && <Fields of={["mailbox_text", "screening_text"]} />}
            </>
          ) : (
            <div className="soft">{t("planNothingSpoken")}</div>
          )}
        </div>
      </Sheet>
      <Section at="costs">
        <Fields of={["costs.per_attempt", "costs.per_minute", "costs.per_agent_hour"]} />
      </Section>
    </>
  );
}

function Hours(): ReactElement {
  const { t, language } = useText();
  const { values, change } = useForm();
  const names = new Intl.DateTimeFormat(language, { weekday: "long", timeZone: "UTC" });
  return (
    <Group at="rules.hours">
      <div className="plan-week">
        {WEEKDAYS.map((day, place) => (
          <div key={day} className="plan-field">
            {/* 2024 began on a Monday. */}
            <label htmlFor={`hours-${day}`}>{names.format(Date.UTC(2024, 0, 1 + place))}</label>
            <Input
              id={`hours-${day}`}
              autoComplete="off"
              placeholder={t("planNoCalls")}
              value={values.rules?.hours[day] ?? ""}
              onChange={(event) => change(`rules.hours.${day}`, event.target.value || undefined)}
            />
          </div>
        ))}
      </div>
    </Group>
  );
}

function Retries(): ReactElement {
  const { t } = useText();
  const { values, change } = useForm();
  const outcomes = useOutcomes();
  const hasRule = ({ value }: { value: string }): boolean => Object.hasOwn(values.retries ?? {}, value);
  return (
    <Section at="retries">
      {outcomes.filter(hasRule).map(({ value, label }) => (
        <fieldset key={value} className="plan-row plan-retry" aria-label={label}>
          <b>{value === "connected" ? t("planRetryConnected") : label}</b>
          <Field at={`retries.${value}.after_minutes`} />
          <Field at={`retries.${value}.max`} />
          <div>
            <Field at={`retries.${value}.next_number`} />
            <Field at={`retries.${value}.other_time_of_day`} />
          </div>
          <Button
            size="small"
            aria-label={`${t("remove")} ${label}`}
            onClick={() => change(`retries.${value}`, undefined)}
          >
            {t("remove")}
          </Button>
        </fieldset>
      ))}
      <div className="plan-fields">
        <Select<string>
          aria-label={t("planAddRetry")}
          placeholder={t("planAddRetry")}
          value={null}
          options={outcomes.filter((outcome) => !hasRule(outcome))}
          onChange={(outcome) => change(`retries.${outcome}`, { after_minutes: 60, max: 1 })}
        />
      </div>
    </Section>
  );
}

/** Agents also get the leads that an agentless campaign hands over, if it has a queue. */
function ForAgents(): ReactElement | null {
  const { t } = useText();
  const { mode, queue, form = [], results = [] } = useForm().values;
  if (mode === "agentless" && !queue) return null;
  const kinds = Object.entries(RESULT_KINDS).map(([value, key]) => ({ value, label: t(key) }));
  const name = freeName(
    "field_",
    form.map((field) => field.name),
  );
  const code = freeName(
    "result-",
    results.map((result) => result.code),
  );
  return (
    <>
      <Sheet title={t("planForAgents")}>
        <Field at="script" />
      </Sheet>
      <Section at="form">
        <Rows
          at="form"
          title="planFormField"
          add="planAddField"
          blank={{ name, label: "", choices: [], required: false }}
          row={(at) => ["label", "name", "choices", "required"].map((key) => <Field key={key} at={`${at}.${key}`} />)}
        />
      </Section>
      <Section at="results">
        <Rows
          at="results"
          title="planResult"
          add="planAddResult"
          blank={{ code, label: "", kind: "done" }}
          row={(at) => ["label", "code", "kind"].map((key) => <Field key={key} at={`${at}.${key}`} options={kinds} />)}
        />
      </Section>
    </>
  );
}
