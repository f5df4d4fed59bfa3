// What people answered to a campaign's spoken questions and to its agents' form.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { type Text, useText } from "../../context";
import { Sheet } from "../../parts";
import { written } from "../../reports/table";
import type { Table } from "../../reports/workbook";
import { share } from "./measures";
import "./results.css";

function rowsOf({ answers, others }: Http.CampaignAnswers, t: Text["t"]): Http.CampaignAnswerCount[] {
  return others > 0 ? [...answers, { answer: t("resultsOtherAnswers"), count: others }] : answers;
}

export function answersTable(questions: Http.CampaignAnswers[], t: Text["t"]): Table {
  return {
    name: t("resultsAnswers"),
    columns: [
      { title: t("question"), kind: "text" },
      { title: t("resultsAnswer"), kind: "text" },
      { title: t("resultsCount"), kind: "count" },
    ],
    rows: questions.flatMap((one) =>
      rowsOf(one, t).map(({ answer, count }) => [one.text ?? one.question, answer, count]),
    ),
  };
}

export function Answers({ questions }: { questions: Http.CampaignAnswers[] }): ReactNode {
  const { t } = useText();
  if (questions.length === 0) return null;
  return (
    <Sheet title={t("resultsAnswers")} data-testid="campaign-answers">
      <div className="columns">
        {questions.map((question) => (
          <Question key={question.question} question={question} />
        ))}
      </div>
    </Sheet>
  );
}

function Question({ question }: { question: Http.CampaignAnswers }): ReactNode {
  const { t } = useText();
  const rows = rowsOf(question, t);
  const total = rows.reduce((sum, { count }) => sum + count, 0);
  return (
    <table className="list answer-counts">
      <caption>{question.text ?? question.question}</caption>
      <tbody>
        {rows.map(({ answer, count }) => (
          <tr key={answer}>
            <th scope="row">{answer}</th>
            <td>
              <div className="answer-bar" style={{ width: `${(100 * count) / total}%` }} />
            </td>
            <td className="number">{written(count, "count")}</td>
            <td className="number soft">{written(share(count, total), "percent")}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
