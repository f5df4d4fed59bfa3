// How an exam went: in figures, by question and by person, and the same as a workbook.

import type { Http } from "tandem-client";

import { useText } from "../context";
import { ExportButton } from "../export-button";
import { Wrong } from "../orders/parts";
import { Figure, Mark, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { workbook } from "../reports/workbook";
import { percent, Sittings, STATES, useChoices } from "./parts";

/** More are in the workbook. */
const ROWS = 500;

export function Results({ exam, nameOf }: { exam: number; nameOf: (person: string) => string }) {
  const { t } = useText();
  const choices = useChoices();
  const { answer, error } = useRead("GET /learning/exams/{exam}", { path: { exam } });
  if (!answer) return <Wrong error={error} />;
  const { sittings, questions } = answer;
  if (sittings.length === 0) return <Sheet><Vacant title={t("learnNobodySat")} /></Sheet>;
  const marked = sittings.filter(({ score }) => typeof score === "number");
  const people = (of: Http.Sitting[]) => new Set(of.map(({ person }) => person)).size;
  const [text, count] = [(title: string) => ({ title, kind: "text" as const }), (title: string) => ({ title, kind: "count" as const })];
  const excel = async () => workbook([
    {
      name: t("learnByPerson"),
      columns: [text(t("name")), { title: t("learnStarted"), kind: "time" }, text(t("state")), { title: t("learnScore"), kind: "score" }, { title: t("learnPoints"), kind: "score" }],
      rows: sittings.map((of) => [nameOf(of.person), of.started, t(STATES[of.state][0]), of.score ?? undefined, of.total]),
    },
    {
      name: t("learnByQuestion"),
      columns: [text(t("learnQuestion")), count(t("learnAsked")), count(t("learnRight")), count(t("learnBlank"))],
      rows: questions.map((of) => [of.question.text, of.asked, of.right, of.blank]),
    },
  ]);
  return (
    <>
      <Sheet data-testid="results" title={t("learnResults")} extra={<ExportButton name="exam" file={excel} />}>
        <div className="learning-figures">
          <Figure title={t("learnTrainees")} value={people(sittings)} />
          <Figure title={t("learnPassed")} value={people(marked.filter(({ state }) => state === "passed"))} />
          <Figure title={t("learnSittings")} value={sittings.length} />
          <Figure title={t("learnMean")} value={marked.length ? percent(marked.reduce((sum, of) => sum + of.score! / of.total, 0), marked.length) : "–"} />
        </div>
      </Sheet>
      {questions.length > 0 && (
        <Sheet title={t("learnByQuestion")} data-testid="by-question">
          <table className="list">
            <thead><tr><th>{t("learnQuestion")}</th><th className="number">{t("learnAsked")}</th><th className="number">{t("learnBlank")}</th><th className="number">{t("learnMean")}</th></tr></thead>
            <tbody>
              {questions.slice(0, ROWS).map(({ question, asked, blank, got, chosen }, at) => (
                <tr key={at}>
                  <td>
                    {question.text}
                    <div className="row soft small learning-chosen">{choices(question).map((label, at) => question.right?.includes(at) ? <Mark key={at} tone="free">{label} × {chosen[at]}</Mark> : <span key={at}>{label} × {chosen[at]}</span>)}</div>
                  </td>
                  <td className="number">{asked}</td><td className="number">{blank}</td><td className="number">{percent(got, asked * (question.points ?? 1))}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </Sheet>
      )}
      <Sheet title={t("learnByPerson")}><Sittings all={sittings.toReversed()} heading={t("name")} name={({ person }) => nameOf(person)} /></Sheet>
    </>
  );
}
