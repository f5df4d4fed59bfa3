// What an import asks instead of guessing: one choice for each unknown word, and one for the order of dates.

import { Select } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { Sheet } from "../parts";
import type { Spreadsheet } from "./spreadsheet";
import { CHOICES, TOPICS } from "./words";

export function Questions({ of, isLocked }: { of: Spreadsheet<unknown>; isLocked: boolean }): ReactElement | null {
  const { t, language } = useText();
  const side = language === "en" ? 0 : 1;
  if (of.questions.length === 0) return null;
  return (
    <Sheet title={t("fileQuestions")}>
      <div className="stack">
        {of.questions.flatMap(({ topic, choices, words }) => {
          const options = choices.map((value) => ({ value, label: CHOICES[`${topic}:${value}`]?.[side] ?? value }));
          return words.map(({ key, text }) => {
            const label = `${TOPICS[topic]?.[side] ?? topic.split(".").at(-1)}${t("colon")}${text}`;
            return (
              <div key={key} className="import-column">
                <div>{label}</div>
                <Select
                  className="import-choice"
                  showSearch={{ optionFilterProp: "label" }}
                  aria-label={label}
                  disabled={isLocked}
                  status={of.answers[key] ? "" : "warning"}
                  value={of.answers[key] ?? null}
                  options={options}
                  onChange={(value: string) => of.answer(key, value)}
                />
              </div>
            );
          });
        })}
      </div>
    </Sheet>
  );
}
