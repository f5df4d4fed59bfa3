// The questionnaire of an agentless campaign: what the call says first, and the questions that are answered with keys.

import { Alert, Button, Input, Radio, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { Sheet } from "../../parts";
import { useChoices } from "../api";
import { freeName, valueAt } from "./fields";
import { Field, Group, Rows, Section, useForm } from "./inputs";

/** 9 opts out. */
const KEYS = [..."123456780"];

export function QuestionnaireFields(): ReactElement {
  const { t } = useText();
  const { mode, flow, questions = [] } = useForm().values;
  const flows = useChoices().answer?.flows.map((value) => ({ value, label: value }));
  const name = freeName(
    "q",
    questions.map((question) => question.name),
  );
  const blank = { name, text: "", choices: { 1: t("planYes"), 2: t("planNo") }, digits: 1 };
  return (
    <>
      {mode !== "agentless" && <Alert type="info" showIcon title={t("planOnlyAgentless")} />}
      <Sheet>
        <div className="stack">
          {!flow && <Field at="message" />}
          <div className="plan-fields">
            <Field at="flow" options={flows} empty={null} />
          </div>
        </div>
      </Sheet>
      {(!flow || questions.length > 0) && (
        <Section at="questions">
          <Rows
            at="questions"
            title="planQuestion"
            add="planAddQuestion"
            blank={blank}
            row={(at) => <Question at={at} />}
          />
        </Section>
      )}
    </>
  );
}

function Question({ at }: { at: string }): ReactElement {
  const { t } = useText();
  const { values, change } = useForm();
  const question = valueAt(values, at) as Http.CampaignQuestion;
  const hasKeys = Object.keys(question.choices ?? {}).length > 0;
  const answerBy = (byKeys: boolean): void =>
    change(at, {
      ...question,
      choices: byKeys ? { 1: t("planYes"), 2: t("planNo") } : {},
      digits: question.digits || 1,
    });
  return (
    <>
      <Field at={`${at}.text`} />
      <div className="stack">
        <Field at={`${at}.name`} />
        <Radio.Group
          vertical
          aria-label={t("planAnswerBy")}
          value={hasKeys}
          options={[
            { value: true, label: t("planByKey") },
            { value: false, label: t("planByNumber") },
          ]}
          onChange={(event) => answerBy(event.target.value)}
        />
      </div>
      {hasKeys ? <Keys at={`${at}.choices`} choices={question.choices ?? {}} /> : <Field at={`${at}.digits`} />}
    </>
  );
}

function Keys({ at, choices }: { at: string; choices: Record<string, string> }): ReactElement {
  const { t } = useText();
  const { change } = useForm();
  const free = KEYS.filter((key) => !(key in choices));
  const entries = Object.entries(choices);
  const move = (from: string, to: string): void =>
    change(at, Object.fromEntries(entries.map(([key, answer]) => [key === from ? to : key, answer])));
  return (
    <Group at={at}>
      {entries.map(([key, answer]) => (
        <div key={key} className="plan-key">
          <Select
            aria-label={t("planKey", { key })}
            value={key}
            options={free.map((value) => ({ value }))}
            onChange={(to) => move(key, to)}
          />
          <Input
            aria-label={t("planKeyAnswer", { key })}
            value={answer}
            onChange={(event) => change(`${at}.${key}`, event.target.value)}
          />
          <Button
            type="text"
            disabled={entries.length === 1}
            aria-label={`${t("remove")} ${t("planKey", { key })}`}
            onClick={() => change(`${at}.${key}`, undefined)}
          >
            ✕
          </Button>
        </div>
      ))}
      {free.length > 0 && (
        <Button size="small" onClick={() => change(`${at}.${free[0]}`, "")}>
          {t("planAddKey")}
        </Button>
      )}
    </Group>
  );
}
