// The form of a rule: when it runs, its conditions and its actions.

import { Button, Checkbox, Input } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useColleagues } from "../../colleagues";
import { useText } from "../../context";
import type { Key } from "../../text";
import type { Choices } from "./choices";
import { Field, ManyOf, NameField, NumberField, OneOf, type Option } from "./fields";
import { MINUTES_MAX } from "./service-level";
import { Trial } from "./trial";

export const TRIGGERS: Record<Http.InboxTrigger, Key> = {
  new: "ruleOnNew",
  message: "ruleOnMessage",
  waiting: "ruleOnWaiting",
};

const FIELDS: Record<Http.InboxField, Key> = {
  anywhere: "ruleAnywhere",
  subject: "inboxSubject",
  text: "inboxText",
  from: "mailFrom",
  to: "ruleRecipient",
  channel: "inboxChannel",
  queue: "queue",
  label: "inboxLabel",
  language: "ruleLanguage",
  calendar: "ruleCalendar",
};

/** A `!` negates. */
const TEXT_TESTS: Record<string, Key> = {
  contains: "ruleContains",
  "!contains": "ruleContainsNot",
  equals: "ruleIs",
  "!equals": "ruleIsNot",
  matches: "ruleMatches",
  "!matches": "ruleMatchesNot",
};
const CHOICE_TESTS: Record<string, Key> = { equals: "ruleIs", "!equals": "ruleIsNot" };
const CALENDAR_TESTS: Record<string, Key> = { equals: "ruleIsOpen", "!equals": "ruleIsClosed" };
const CLOSINGS: Record<Http.InboxClosing, Key> = { closed: "inboxClose", spam: "inboxSpam" };

const NEW_CONDITION: Http.InboxCondition = { field: "anywhere", test: "contains", values: [], is_negated: false };
export const NEW_RULE: Http.InboxRule = { name: "", trigger: "new", conditions: [NEW_CONDITION] };

function useOptions(): (table: Record<string, Key>) => Option[] {
  const { t } = useText();
  return (table) => Object.entries(table).map(([value, key]) => ({ value, label: t(key) }));
}

interface Props<T> {
  value: T;
  edit: (changes: Partial<T>) => void;
  choices: Choices;
}

export function RuleForm({ value: rule, edit, choices }: Props<Http.InboxRule>): ReactElement {
  const { t } = useText();
  const options = useOptions();
  const { conditions } = rule;
  const assignees = useColleagues({ chosen: [rule.agent] });
  const notified = useColleagues({ chosen: rule.notify ?? [] });
  const unchanged = t("ruleUnchanged");
  return (
    <>
      <div className="inbox-fields">
        <NameField label={t("inboxName")} value={rule.name} change={(name) => edit({ name })} />
        <OneOf
          label={t("ruleWhen")}
          value={rule.trigger}
          options={options(TRIGGERS)}
          change={(trigger) => edit({ trigger: trigger as Http.InboxTrigger, minutes: null })}
        />
        {rule.trigger === "waiting" && (
          <NumberField
            label={t("ruleMinutes")}
            min={1}
            max={MINUTES_MAX}
            value={rule.minutes ?? null}
            change={(minutes) => edit({ minutes })}
          />
        )}
      </div>
      <h3>{t(conditions.length > 0 ? "ruleIf" : "ruleAlways")}</h3>
      {conditions.map((condition, place) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a condition has no name, and its fields keep no state.
        <div key={place} className="inbox-fields">
          <Condition
            value={condition}
            choices={choices}
            edit={(changes) =>
              edit({ conditions: conditions.map((one, at) => (at === place ? { ...one, ...changes } : one)) })
            }
          />
          <Button onClick={() => edit({ conditions: conditions.filter((_, at) => at !== place) })}>
            {t("ruleRemoveCondition")}
          </Button>
        </div>
      ))}
      <div className="row">
        <Button onClick={() => edit({ conditions: [...conditions, NEW_CONDITION] })}>{t("addCondition")}</Button>
      </div>
      <h3>{t("ruleThen")}</h3>
      <div className="inbox-fields">
        <ManyOf
          label={t("inboxAddLabel")}
          hint={t("inboxLabelsHint")}
          value={rule.labels ?? []}
          options={choices.label}
          change={(labels) => edit({ labels })}
        />
        <OneOf
          label={t("inboxMove")}
          none={unchanged}
          value={rule.queue ?? null}
          options={choices.queue}
          change={(queue) => edit({ queue })}
        />
        <OneOf
          label={t("ruleAssign")}
          none={unchanged}
          value={rule.agent ?? null}
          {...assignees}
          change={(agent) => edit({ agent })}
        />
        <NumberField
          label={t("inboxPriority")}
          min={0}
          max={9}
          value={rule.priority ?? null}
          change={(priority) => edit({ priority })}
        />
        <ManyOf label={t("ruleNotify")} value={rule.notify ?? []} {...notified} change={(notify) => edit({ notify })} />
        <OneOf
          label={t("ruleFinally")}
          none={t("ruleStaysOpen")}
          value={rule.close ?? null}
          options={options(CLOSINGS)}
          change={(close) => edit({ close: close as Http.InboxClosing | null })}
        />
      </div>
      <Field label={t("inboxAutomatic")}>
        {(id) => (
          <Input.TextArea
            id={id}
            dir="auto"
            autoSize={{ minRows: 2, maxRows: 10 }}
            value={rule.reply ?? ""}
            onChange={(event) => edit({ reply: event.target.value || null })}
          />
        )}
      </Field>
      <Checkbox checked={rule.is_off ?? false} onChange={(event) => edit({ is_off: event.target.checked })}>
        {t("ruleOff")}
      </Checkbox>
      <Trial key={JSON.stringify([rule.trigger, rule.minutes, conditions])} rule={rule} />
    </>
  );
}

function Condition({
  value: { field, test, values, is_negated },
  edit,
  choices,
}: Props<Http.InboxCondition>): ReactElement {
  const { t } = useText();
  const options = useOptions();
  const choicesOf = (of: string): Option[] | undefined => (choices as Record<string, Option[]>)[of];
  const tests = field === "calendar" ? CALENDAR_TESTS : choicesOf(field) ? CHOICE_TESTS : TEXT_TESTS;

  function changeField(next: Http.InboxField): void {
    const isText = !choicesOf(next);
    if (isText && !choicesOf(field)) edit({ field: next });
    else edit({ field: next, test: isText ? "contains" : "equals", values: [] });
  }
  return (
    <>
      <OneOf
        label={t("field")}
        value={field}
        options={options(FIELDS)}
        change={(next) => changeField(next as Http.InboxField)}
      />
      <OneOf
        label={t("comparison")}
        value={(is_negated ? "!" : "") + test}
        options={options(tests)}
        change={(next) => edit({ test: next?.replace("!", "") as Http.InboxTest, is_negated: next?.[0] === "!" })}
      />
      <ManyOf
        label={t("ruleValues")}
        hint={!choicesOf(field) || field === "label" ? t("inboxLabelsHint") : undefined}
        value={values}
        options={choicesOf(field) ?? []}
        change={(next) => edit({ values: next })}
      />
    </>
  );
}
