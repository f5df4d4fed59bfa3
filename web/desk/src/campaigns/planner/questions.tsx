// The questionnaire of an agentless campaign: what the call says first, and the questions that are answered with keys.

import { Alert, Button, Input, Radio, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { useText } from "../../context";
import { useNames } from "../../names";
import { Sheet } from "../../parts";
import { newId } from "../../plain-http";
import { useRead } from "../../read";
import { freeName, valueAt } from "./fields";
import { Field, Group, Rows, Section, useSettings } from "./inputs";
import "./questions.css";

/** 9 opts out. */
const KEYS = [..."123456780"];

const SCORE = { min: 0, max: 10 };

type AnswerKind = "key" | "range" | "digits";

export function QuestionnaireFields(): ReactElement {
  const { t } = useText();
  const { mode, flow, questions = [] } = useSettings().values;
  const nameOf = useNames();
  const flows = useRead("GET /campaigns/choices", {}).answer?.flows.map((value) => ({
    value,
    label: nameOf("flow", value),
  }));
  const name = freeName(
    "q",
    questions.map((question) => question.name),
  );
  const blank = { id: newId(), name, text: "", choices: { 1: t("planYes"), 2: t("planNo") }, digits: 1 };
  return (
    <>
      {mode !== "agentless" && <Alert type="info" showIcon title={t("planOnlyAgentless")} />}
      <Sheet>
        <div className="stack">
          {!flow && <Field at="message" />}
          <div className="plan-fields">
            {!flow && <Field at="transfer_key" options={KEYS.map((value) => ({ value, label: value }))} empty={null} />}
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
  const { values, change } = useSettings();
  const question = valueAt(values, at) as Http.CampaignQuestion;
  const hasKeys = Object.keys(question.choices ?? {}).length > 0;
  const kind: AnswerKind = hasKeys ? "key" : question.range ? "range" : "digits";
  const answerBy = (chosen: AnswerKind): void =>
    change(at, {
      ...question,
      choices: chosen === "key" ? { 1: t("planYes"), 2: t("planNo") } : {},
      digits: question.digits || 1,
      range: chosen === "range" ? SCORE : undefined,
    });
  return (
    <>
      <Field at={`${at}.text`} />
      <div className="stack">
        <Field at={`${at}.name`} />
        <Radio.Group
          vertical
          aria-label={t("planAnswerBy")}
          value={kind}
          options={[
            { value: "key", label: t("planByKey") },
            { value: "range", label: t("setByRange") },
            { value: "digits", label: t("planByNumber") },
          ]}
          onChange={(event) => answerBy(event.target.value)}
        />
      </div>
      {kind === "key" && <Keys at={`${at}.choices`} choices={question.choices ?? {}} />}
      {kind === "range" && <Range at={at} />}
      {kind === "digits" && <Field at={`${at}.digits`} />}
      <Branches at={`${at}.branches`} question={question} />
    </>
  );
}

function Range({ at }: { at: string }): ReactElement {
  return (
    <>
      <Field at={`${at}.range.min`} />
      <Field at={`${at}.range.max`} />
    </>
  );
}

/** Only later questions are offered, so that there are no loops. */
function Branches({ at, question }: { at: string; question: Http.CampaignQuestion }): ReactElement {
  const { t } = useText();
  const { values } = useSettings();
  const { questions = [] } = values;
  const later = questions.slice(questions.indexOf(question) + 1);
  const targets = [
    ...later.map(({ name, text }) => ({ value: name, label: text || name })),
    { value: "#end", label: t("setToEnd") },
    { value: "#agent", label: t("setToAgent") },
  ];
  const answers = [...new Set(Object.values(question.choices ?? {}))].map((value) => ({ value, label: value }));
  const condition = answers[0] ? { answer: answers[0].value } : { range: question.range ?? SCORE };
  return (
    <div className="plan-branches">
      <Group at={at}>
        <div className="stack">
          <Rows
            at={at}
            title="setBranch"
            add="setAddBranch"
            blank={{ ...condition, to: "#end" }}
            row={(branch) => (
              <>
                {valueAt(values, `${branch}.range`) ? (
                  <Range at={branch} />
                ) : (
                  <Field at={`${branch}.answer`} options={answers} empty={null} placeholder={t("setAnyAnswer")} />
                )}
                <Field at={`${branch}.to`} options={targets} />
              </>
            )}
          />
        </div>
      </Group>
    </div>
  );
}

function Keys({ at, choices }: { at: string; choices: Record<string, string> }): ReactElement {
  const { t } = useText();
  const { change } = useSettings();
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
