// A sitting: the paper while it is answered, then its result; for a trainer, with what is right and the marks to give.

import { Button, Checkbox, Input, InputNumber, Radio, Spin } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useNow, useText } from "../context";
import { FormNotice, useForm } from "../form";
import { refreshed } from "../freshness";
import { isSame } from "../merge";
import { useNames } from "../names";
import { Form, Wrong } from "../orders/parts";
import { Figure, Mark, Sheet, Until, When } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";
import { useAnswers, type Answers } from "./answers";
import { Article } from "./articles";
import { place } from "./asking";
import { Certificate, Field, KINDS, percent, State, Sure, useChoices } from "./parts";

const TEXT_MAX = 5_000;

interface Shown {
  paper: Http.SittingPaper;
}

const isGiven = ({ chosen, text }: Http.SittingAnswer) => Boolean(chosen?.length || text?.trim());

export function Sitting({ number }: { number: number }) {
  const { person } = useDesk();
  const { answer: paper, error } = useRead("GET /learning/sittings/{sitting}", { path: { sitting: number } });
  if (!paper) return error ? <Wrong error={error} /> : <Spin />;
  return paper.sitting.person === person.agent ? <Own paper={paper} /> : <Marking paper={paper} />;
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

function Own({ paper }: Shown) {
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
          {isOver ? <Result paper={paper} /> : <Going paper={paper} answers={answers} />}
          {answers.refusal !== undefined && <Wrong error={isOver ? t("learnTooLate") : answers.refusal} />}
          {isOver && <Button href={place()}>{t("learnMine")}</Button>}
        </div>
      </Sheet>
    </div>
  );
}

function Going({ paper: { sitting, questions }, answers }: Shown & { answers: Answers }) {
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const left = sitting.ends - useNow();
  const blank = questions.filter((_, at) => !isGiven(answers.at(at))).length;
  const handIn = () => run((call) => answers.send().then(() => call("POST /learning", { json: { do: "hand-in", sitting: sitting.number } })));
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

function Result({ paper: { sitting, certificate, to_read }, mayRevoke = false }: Shown & { mayRevoke?: boolean }) {
  const { t } = useText();
  const { score, total, pass_percent, handed_in, ends, state, counts } = sitting;
  return (
    <>
      {typeof score === "number" && <Figure title={t("learnScoreOf", { share: percent(score, total), percent: pass_percent })} value={`${score} / ${total}`} />}
      <span role="status"><State of={state} /></span>
      {handed_in && <span className="soft small">{t(handed_in === ends ? "learnByClock" : "learnHandedIn")} <When at={handed_in} /></span>}
      {!counts && <span className="soft small">{t("learnGivenBack")}</span>}
      {certificate && <Certificate of={certificate} mayRevoke={mayRevoke} />}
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

function Marking({ paper }: Shown) {
  const { person: me } = useDesk();
  const { t } = useText();
  const name = useNames();
  const { run } = useWrite();
  const { sitting, questions } = paper;
  const saved = Object.fromEntries(questions.map(({ key, comment }, at) => [at, { points: key?.got ?? null, comment }]));
  const form = useForm({ name: `marks.${sitting.number}`, saved });
  const [next, setNext] = useState<number>();
  const firstOpen = questions.findIndex(({ key }) => key?.got === null);
  async function send() {
    const changed = Object.entries(form.value).filter(([at, mark]) => !isSame(mark, saved[at]));
    const marks = changed.flatMap(([at, { points, comment }]) => (points === null ? [] : [{ place: Number(at), points, comment }]));
    await form.submit(async (_, call) => {
      await call("POST /learning", { json: { do: "mark", sitting: sitting.number, marks } });
      const [{ to_mark }] = await Promise.all([call("GET /learning", {}), refreshed()]);
      setNext(to_mark.find(({ number, person }) => number !== sitting.number && person !== me.agent)?.number);
    });
    // A comment without points was not sent.
    form.change(Object.fromEntries(changed.filter(([, { points }]) => points === null)));
  }
  return (
    <div className="learning-paper">
      <Form send={send}>
        {questions.map((question, at) => {
          const mark = form.value[at]!;
          return (
            <Sheet key={at} data-testid="question">
              <div className="learning-question">
                <Asked question={question} at={at} />
                <Given question={question} />
                {question.key?.explanation && <p className="learning-asked soft">{t(question.kind === "text" ? "learnModel" : "learnExplanation")}{t("colon")}{question.key.explanation}</p>}
                {sitting.state !== "sitting" && (
                  <div className="learning-mark">
                    <Field label={t("learnPoints")}><InputNumber autoFocus={at === firstOpen} min={0} max={question.points} step={0.5} value={mark.points} onChange={(points) => form.change({ [at]: { ...mark, points } })} /></Field>
                    <Field label={t("learnComment")}><Input maxLength={TEXT_MAX} value={mark.comment} onChange={({ target }) => form.change({ [at]: { ...mark, comment: target.value } })} /></Field>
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
          <a className="learning-link" href={place("trainees", sitting.person)}>{name("person", sitting.person)}</a>
          <Result paper={paper} mayRevoke />
          {sitting.state !== "sitting" && <Button type="primary" loading={form.isBusy} disabled={!form.isDirty} onClick={send}>{t("learnSaveMarks")}</Button>}
          {sitting.state === "failed" && sitting.counts && <Button onClick={() => run((call) => call("POST /learning", { json: { do: "give-back", sitting: sitting.number } }))}>{t("learnGiveBack")}</Button>}
          {next && <Button autoFocus href={place("sitting", next)}>{t("learnNextPaper")}</Button>}
          <FormNotice form={form} />
        </div>
      </Sheet>
    </div>
  );
}
