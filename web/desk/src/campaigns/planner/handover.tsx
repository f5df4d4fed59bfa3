// Which outcomes and answers count as abnormal, so that their leads go to an agent.

import { Select } from "antd";
import type { ReactElement } from "react";
import { useWords } from "../../orders/words";
import { Labelled } from "../parts";
import { outcomeWords } from "../timeline";
import { Field, Group, Section, useSettings } from "./inputs";

const OUTCOMES = [
  "no-answer",
  "switched-off",
  "suspended",
  "busy",
  "mailbox",
  "message-left",
  "screening",
  "menu",
  "hung-up",
  "not-heard",
  "partial",
  "rejected",
  "unavailable",
  "invalid-number",
  "congestion",
  "failed",
  "not-dialed",
  "abandoned",
  "connected",
  "reached",
];

/** The outcomes of an attempt, as options. */
export function useOutcomes(): { value: string; label: string }[] {
  const { say } = useWords();
  return OUTCOMES.map((value) => ({ value, label: say(outcomeWords(value)) }));
}

export function Handover(): ReactElement {
  const { values, change } = useSettings();
  const outcomes = useOutcomes().filter(({ value }) => value !== "connected" && value !== "not-dialed");
  const { questions = [] } = values;
  const answers = values.handover?.answers ?? {};
  // The answers of a question that was renamed or removed stay visible, so that they can be cleared.
  const names = [...new Set([...questions.map(({ name }) => name), ...Object.keys(answers)])];

  function choose(name: string, chosen: string[]): void {
    const entries = Object.entries({ ...answers, [name]: chosen });
    change("handover.answers", Object.fromEntries(entries.filter(([, some]) => some.length > 0)));
  }

  return (
    <Section at="handover">
      <div className="plan-fields">
        <Field at="handover.outcomes" options={outcomes} />
        <Field at="handover.offer_seconds" />
      </div>
      {names.length > 0 && (
        <Group at="handover.answers">
          <div className="plan-fields">
            {names.map((name) => {
              const question = questions.find((one) => one.name === name);
              return (
                <Labelled key={name} label={question?.text || name}>
                  <Select
                    mode="tags"
                    options={[...new Set(Object.values(question?.choices ?? {}))].map((value) => ({ value }))}
                    value={Object.hasOwn(answers, name) ? (answers[name] ?? []) : []}
                    onChange={(chosen) => choose(name, chosen)}
                  />
                </Labelled>
              );
            })}
          </div>
        </Group>
      )}
    </Section>
  );
}
