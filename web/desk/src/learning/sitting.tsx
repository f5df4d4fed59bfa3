// A sitting: the paper while it is answered, then its result; for a trainer, with what is right and the marks to give.

import { Button, Checkbox, Input, InputNumber, Radio, Spin } from "antd";
import { useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useNow, useText } from "../context";
import { useDraft, useWork } from "../orders/asking";
import { Form, Wrong } from "../orders/parts";
import { Figure, Mark, Sheet, Until, When } from "../parts";
import { useAnswers, type Answers } from "./answers";
import { Article } from "./articles";
import { act, place, useLearning } from "./asking";
import { Certificate, Field, KINDS, percent, State, Sure, useChoices } from "./parts";

/** How often a paper is read again for what another window has answered. */
const AGAIN_MS = 15_000;
const TEXT_MAX = 5_000;

interface Shown {
  paper: Http.SittingPaper;
  again: () => void;
}

const isGiven = ({ chosen, text }: Http.SittingAnswer) => Boolean(chosen?.length || text?.trim());

export function Sitting({ number }: { number: number }) {
  const { person } = useDesk();
  const { answer: paper, error, again } = useLearning<Http.SittingPaper>(`/sittings/${number}`);
  if (!paper) return error ? <Wrong error={error} /> : <Spin />;
  return paper.sitting.person === person.agent ? <Own paper={paper} again={again} /> : <Marking paper={paper} again={again} />;
}

function Asked({ question, at }: { question: Http.SittingQuestion; at: number }) {
  const { t } = useText();
  return (
    <>
      <span className="soft small">{t(KINDS[question.kind])} · {t("learnWorth", { points: question.points })}</span>
      <h3 id={`question-${at}`} className="learning-asked">{at + 1}. {question.text}</h3>
    </>
  );
}

function Own({ paper, again }: Shown) {
  const { t } = useText();
  const answers = useAnswers(paper);
  const choices = useChoices();
  const { sitting, questions } = paper;
  const isOver = sitting.state !== "sitting";
  return (
    <div className="learning-paper">
      <div className="stack">
        {questions.map((question, at) => {
          const { chosen = [], text = "" } = isOver ? question.answer : answers.at(at);
          const [named, options] = [{ "aria-labelledby": `question-${at}` }, choices(question).map((label, value) => ({ label, value }))];
          return (
            <Sheet key={at} data-testid="question">
              <div id={`place-${at}`} className="learning-question">
                <Asked question={question} at={at} />
                {isOver ? <Given question={question} />
                  : question.kind === "text" ? <Input.TextArea {...named} autoSize={{ minRows: 4 }} maxLength={TEXT_MAX} value={text} onChange={({ target }) => answers.give(at, { text: target.value })} />
                  : question.kind === "many" ? <Checkbox.Group {...named} className="learning-options" options={options} value={chosen} onChange={(chosen) => answers.give(at, { chosen })} />
                  : <Radio.Group {...named} className="learning-options" name={`place-${at}`} options={options} value={chosen[0]} onChange={({ target }) => answers.give(at, { chosen: [target.value as number] })} />}
                {question.comment && <p className="order-said">{t("learnComment")}{t("colon")}{question.comment}</p>}
              </div>
            </Sheet>
          );
        })}
      </div>
      <Sheet title={sitting.title} data-testid="sitting">
        <div className="stack">
          {isOver ? <Result paper={paper} /> : <Going paper={paper} again={again} answers={answers} />}
          {answers.refusal !== undefined && <Wrong error={isOver ? t("learnTooLate") : answers.refusal} />}
          {isOver && <Button href={place()}>{t("learnMine")}</Button>}
        </div>
      </Sheet>
    </div>
  );
}

function Going({ paper: { sitting, questions }, again, answers }: Shown & { answers: Answers }) {
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const left = sitting.ends - useNow();
  const isUp = left <= 0;
  useEffect(() => {
    const timer = setInterval(again, isUp ? AGAIN_MS / 5 : AGAIN_MS);
    return () => clearInterval(timer);
  }, [isUp]);
  const blank = questions.filter((_, at) => !isGiven(answers.at(at))).length;
  const handIn = () => does(() => answers.send().then(() => act(api, { do: "hand-in", sitting: sitting.number })).then(again));
  function goTo(at: number) {
    const question = document.getElementById(`place-${at}`);
    question?.scrollIntoView({ block: "center" });
    question?.querySelector<HTMLElement>("input, textarea")?.focus({ preventScroll: true });
  }
  return (
    <>
      <div role="timer"><Figure title={t("learnLeft")} value={<Until to={sitting.ends} />} tone={left < 60_000 ? "talks" : undefined} /></div>
      <div className="learning-places">
        {questions.map((_, at) => (
          <Button key={at} size="small" type={isGiven(answers.at(at)) ? "default" : "dashed"} className={isGiven(answers.at(at)) ? "is-on" : ""} aria-label={t(isGiven(answers.at(at)) ? "learnPlaceGiven" : "learnPlaceBlank", { place: at + 1 })} onClick={() => goTo(at)}>{at + 1}</Button>
        ))}
      </div>
      <span className="learning-saved" role={answers.isStuck ? "alert" : undefined}>
        {answers.isStuck ? <Mark tone="talks">{t("learnStuck", { count: answers.unsent })}</Mark> : answers.unsent ? <Mark tone="held">{t("learnSaving")}</Mark> : <Mark tone="free">{t("learnSaved")}</Mark>}
      </span>
      <Sure isPrimary isBusy={isBusy} label={t("learnHandIn")} asks={blank ? t("learnHandInBlank", { count: blank }) : t("learnHandInSure")} does={handIn} />
      <Wrong error={error} />
    </>
  );
}

function Result({ paper: { sitting, certificate, to_read }, changed }: { paper: Http.SittingPaper; changed?: () => void }) {
  const { t } = useText();
  const { score, total, pass_percent, handed_in, ends, state, counts } = sitting;
  return (
    <>
      {typeof score === "number" && <Figure title={t("learnScoreOf", { share: percent(score, total), percent: pass_percent })} value={`${score} / ${total}`} />}
      <span role="status"><State of={state} /></span>
      {handed_in && <span className="soft small">{t(handed_in === ends ? "learnByClock" : "learnHandedIn")} <When at={handed_in} /></span>}
      {!counts && <span className="soft small">{t("learnGivenBack")}</span>}
      {certificate && <Certificate of={certificate} changed={changed} />}
      {to_read.length > 0 && <div className="learning-question"><h3>{t("learnToRead")}</h3>{to_read.map((step) => <Article key={step.article} {...step} />)}</div>}
    </>
  );
}

/** What was answered, and for a trainer what is right. */
function Given({ question }: { question: Http.SittingQuestion }) {
  const { t } = useText();
  const choices = useChoices();
  const { answer, key } = question;
  if (question.kind === "text") return <p className="order-said">{answer.text || t("learnBlank")}</p>;
  return (
    <ul className="learning-given">
      {choices(question).map((label, at) => (
        <li key={at} className="row" data-chosen={answer.chosen?.includes(at)}>
          {label}
          {answer.chosen?.includes(at) && <Mark tone={key && !key.right.includes(at) ? "talks" : "accent"}>{t("learnChosen")}</Mark>}
          {key?.right.includes(at) && <Mark tone="free">{t("learnRight")}</Mark>}
        </li>
      ))}
    </ul>
  );
}

function Marking({ paper, again }: Shown) {
  const { api } = useDesk();
  const { t } = useText();
  const { isBusy, error, does } = useWork();
  const { sitting, questions } = paper;
  const [marks = {}, setMarks] = useDraft<Record<number, { points: number | null; comment: string }>>(`marks.${sitting.number}`);
  const [next, setNext] = useState<number>();
  const file = useLearning<Http.TraineeFile>(`/trainees/${encodeURIComponent(sitting.person)}`).answer;
  const firstOpen = questions.findIndex(({ key }) => key?.got === null);
  const send = () => does(async () => {
    const given = Object.entries(marks).flatMap(([at, { points, comment }]) => (points === null ? [] : [{ place: Number(at), points, comment }]));
    await act(api, { do: "mark", sitting: sitting.number, marks: given });
    const rest = Object.entries(marks).filter(([, { points }]) => points === null);
    setMarks(rest.length ? Object.fromEntries(rest) : undefined);
    again();
    const { to_mark } = await api.ask<Http.LearningSetup>("/api/v1/learning");
    setNext(to_mark.find(({ number, person }) => number !== sitting.number && person !== api.person?.agent)?.number);
  });
  return (
    <div className="learning-paper">
      <Form send={send}>
        {questions.map((question, at) => {
          const mark = marks[at] ?? { points: question.key?.got ?? null, comment: question.comment };
          return (
            <Sheet key={at} data-testid="question">
              <div className="learning-question">
                <Asked question={question} at={at} />
                <Given question={question} />
                {question.key?.explanation && <p className="learning-asked soft">{t(question.kind === "text" ? "learnModel" : "learnExplanation")}{t("colon")}{question.key.explanation}</p>}
                {sitting.state !== "sitting" && (
                  <div className="learning-mark">
                    <Field label={t("learnPoints")}><InputNumber autoFocus={at === firstOpen} min={0} max={question.points} step={0.5} value={mark.points} onChange={(points) => setMarks({ ...marks, [at]: { ...mark, points } })} /></Field>
                    <Field label={t("learnComment")}><Input maxLength={TEXT_MAX} value={mark.comment} onChange={({ target }) => setMarks({ ...marks, [at]: { ...mark, comment: target.value } })} /></Field>
                  </div>
                )}
              </div>
            </Sheet>
          );
        })}
        <button hidden />
      </Form>
      <Sheet title={sitting.title} data-testid="sitting">
        <div className="stack">
          <a className="learning-link" href={place("trainees", sitting.person)}>{file?.trainee.name ?? sitting.person}</a>
          <Result paper={paper} changed={again} />
          {sitting.state !== "sitting" && <Button type="primary" loading={isBusy} disabled={!Object.keys(marks).length} onClick={send}>{t("learnSaveMarks")}</Button>}
          {sitting.state === "failed" && sitting.counts && <Button onClick={() => does(() => act(api, { do: "give-back", sitting: sitting.number }).then(again))}>{t("learnGiveBack")}</Button>}
          {next && <Button autoFocus href={place("sitting", next)}>{t("learnNextPaper")}</Button>}
          <Wrong error={error} />
        </div>
      </Sheet>
    </div>
  );
}
