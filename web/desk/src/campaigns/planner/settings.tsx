// The form of a campaign's settings, in parts that are saved together.

import { Button, Select } from "antd";
import { type ComponentType, type ReactElement, useEffect } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../../address";
import { useText } from "../../context";
import { Sheet } from "../../parts";
import { newId } from "../../plain-http";
import { TabBar } from "../../tab-bar";
import type { Key } from "../../text";
import { RuleFields, TextCell } from "../rules/fields";
import { weekdays } from "../rules/summary";
import { CallerIdField, IdentityFields, ModeField, QueueField, RegionalCallerIds, RuleSetField } from "./basics";
import { freeName } from "./fields";
import { Handover, useOutcomes } from "./handover";
import { Field, Group, Rows, Section, useSettings } from "./inputs";

export const ZONES = [...new Set(["UTC", ...Intl.supportedValuesOf("timeZone")])].map((value) => ({
  value,
  label: value,
}));

const LANGUAGES = [
  { value: "en", label: "English" },
  { value: "zh", label: "中文" },
];

const RESULT_KINDS: Record<Http.CampaignResultKind, Key> = {
  sale: "planKindSale",
  done: "planKindDone",
  retry: "planKindRetry",
  callback: "planKindCallback",
  mailbox: "planKindMailbox",
  "do-not-call": "planKindDoNotCall",
  "passed-on": "setKindPassedOn",
};

const RESULT_KEYS = [..."1234567890abcdefghijklmnopqrstuvwxyz"].map((value) => ({ value, label: value.toUpperCase() }));

function Fields({ of }: { of: (string | false)[] }): ReactElement {
  return <div className="plan-fields">{of.map((at) => at && <Field key={at} at={at} />)}</div>;
}

/** The first part also has the fields that no other names. */
const PARTS: Record<string, { title: Key; fields: RegExp; Shows: ComponentType }> = {
  general: { title: "planGeneral", fields: /^name$/, Shows: General },
  rules: { title: "planRules", fields: /^rules/, Shows: CallingRules },
  retries: { title: "planRetries", fields: /^retries/, Shows: Retries },
  handover: { title: "planHandover", fields: /^handover/, Shows: Handover },
  agents: { title: "planForAgents", fields: /^(script|form|results)/, Shows: ForAgents },
  spoken: { title: "planSpoken", fields: /^(language|detects_machines|\w+_text)$/, Shows: Spoken },
  costs: { title: "planCosts", fields: /^costs/, Shows: Costs },
};

/** Shows one part: `?part=rules`, or the one that has `?field=rules.hours`. A refused value opens its part. */
export function SettingsFields(): ReactElement {
  const { t } = useText();
  const [{ part, field }, setFilters] = useFilters();
  const { fault } = useSettings();
  // biome-ignore lint/correctness/useExhaustiveDependencies: a refusal opens its part once, and others can then be opened.
  useEffect(() => {
    if (fault?.path) setFilters({ field: fault.path }, { replace: true });
  }, [fault]);
  const parts = Object.entries(PARTS);
  const [shown = "general", { Shows } = { Shows: General }] =
    parts.find(([name, { fields }]) => (field ? fields.test(field) : name === part)) ?? [];
  return (
    <>
      <TabBar
        label={t("planSettings")}
        value={shown}
        tabs={parts.map(([value, { title }]) => ({ value, label: t(title) }))}
        onChange={(chosen) => setFilters({ part: chosen, field: "" })}
      />
      <Shows />
    </>
  );
}

function General(): ReactElement {
  const { t } = useText();
  const { mode, flow } = useSettings().values;
  const answering = [
    { value: "true", label: t("setAutoAlways") },
    { value: "false", label: t("setAutoNever") },
  ];
  return (
    <>
      <Sheet>
        <div className="stack">
          <div className="plan-fields">
            <Field at="name" />
            <QueueField />
            <CallerIdField />
          </div>
          <ModeField />
          <IdentityFields />
          {mode === "agentless" && !flow && <Field at="message" />}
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
          <div className="plan-fields">
            <Field at="auto_answer" options={answering} empty={null} placeholder={t("setAutoUsual")} />
          </div>
        </div>
      </Sheet>
      <RegionalCallerIds />
      <Sheet title={t("planSchedule")}>
        <div className="plan-fields">
          <Field at="from_ms" />
          <Field at="until_ms" />
          <Field at="time_zone" options={ZONES} />
        </div>
      </Sheet>
    </>
  );
}

function CallingRules(): ReactElement {
  return (
    <Section at="rules">
      <RuleSetField />
      <Hours />
      <Field at="rules.needs_consent" />
      <Fields of={["rules.attempts_max", "rules.attempts_per_day", "rules.gap_minutes", "rules.ring_seconds_min"]} />
      <Fields of={["rules.abandon_percent", "rules.connect_ms", "rules.rest_hours", "rules.name"]} />
      <RuleFields />
    </Section>
  );
}

function Spoken(): ReactElement {
  const { t } = useText();
  const { mode, detects_machines } = useSettings().values;
  const canAbandon = mode === "power" || mode === "predictive";
  return (
    <Sheet title={t("planSpoken")}>
      <div className="stack">
        <div className="plan-fields">
          <Field at="language" options={LANGUAGES} />
        </div>
        {canAbandon && <Field at="abandoned_text" />}
        {(canAbandon || mode === "agentless") && (
          <>
            <Field at="detects_machines" />
            {detects_machines && <Field at="screening_text" />}
          </>
        )}
        <Field at="mailbox_text" />
      </div>
    </Sheet>
  );
}

function Costs(): ReactElement {
  return (
    <Section at="costs">
      <Fields of={["costs.per_attempt", "costs.per_minute", "costs.per_agent_hour"]} />
    </Section>
  );
}

function Hours(): ReactElement {
  const { language } = useText();
  return (
    <Group at="rules.hours">
      <div className="plan-week">
        {weekdays(language, "long").map(([day, label]) => (
          <TextCell key={day} at={`rules.hours.${day}`} label={label} isHours />
        ))}
      </div>
    </Group>
  );
}

function Retries(): ReactElement {
  const { t } = useText();
  const { values, change } = useSettings();
  const outcomes = useOutcomes();
  const hasRule = ({ value }: { value: string }): boolean => Object.hasOwn(values.retries ?? {}, value);
  const named = (outcome: string): string => outcomes.find(({ value }) => value === outcome)?.label ?? outcome;
  return (
    <Section at="retries">
      {values.mode === "agentless" && (
        <div className="soft small">
          {t("setIncompleteHelp", {
            notHeard: named("not-heard"),
            partial: named("partial"),
            hungUp: named("hung-up"),
          })}
        </div>
      )}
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

function ForAgents(): ReactElement {
  const { t } = useText();
  const { form = [], results = [] } = useSettings().values;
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
      <Sheet>
        <Field at="script" />
      </Sheet>
      <Section at="form">
        <Rows
          at="form"
          title="planFormField"
          add="planAddField"
          blank={{ id: newId(), name, label: "", choices: [], required: false }}
          row={(at) => ["label", "name", "choices", "required"].map((key) => <Field key={key} at={`${at}.${key}`} />)}
        />
      </Section>
      <Section at="results">
        <Rows
          at="results"
          title="planResult"
          add="planAddResult"
          blank={{ id: newId(), code, label: "", kind: "done" }}
          row={(at) => (
            <>
              {["label", "code", "kind"].map((key) => (
                <Field key={key} at={`${at}.${key}`} options={kinds} />
              ))}
              <Field at={`${at}.key`} options={RESULT_KEYS} empty={null} placeholder={t("setByPosition")} />
            </>
          )}
        />
      </Section>
    </>
  );
}
