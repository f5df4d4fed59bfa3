// A trainee's file: one's own, with what is to be read and sat; or somebody's, for a trainer. And the list of them all.

import { Button, Checkbox, Input, Spin } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { Wrong } from "../orders/parts";
import { Mark, Sheet, Vacant, When } from "../parts";
import { useRead } from "../read";
import { workbook } from "../reports/workbook";
import type { Key } from "../text";
import { VisibleRows } from "../visible-rows";
import { useWrite } from "../write";
import { Article } from "./articles";
import { place, show } from "./asking";
import { Certificate, Day, Far, Sittings, Sure } from "./parts";

const HINDRANCES: Record<Http.TraineeHindrance, Key | undefined> = {
  passed: undefined, marking: "learnUnmarked", "no-attempts": "learnNoAttempts", "not-yet": "learnNotYet", closed: "learnClosed",
};

export function File({ person }: { person: string }) {
  const { t } = useText();
  const isOwn = useDesk().person.agent === person;
  const { answer: file, error } = useRead("GET /learning/trainees/{id}", { path: { id: person } });
  if (!file) return error ? <Wrong error={error} /> : <Spin />;
  const { plans, courses, exams, sittings, certificates } = file;
  const course = (of: Http.TraineeCourse) => <Course key={of.number} course={of} isOwn={isOwn} />;
  const next = exams.find(({ sitting }) => sitting) ?? exams.find(({ passed, hindrance }) => !passed && !hindrance);
  const exam = (of: Http.TraineeExam) => <Exam key={of.number} of={of} isOwn={isOwn} isNext={of === next} />;
  const others = [
    ...exams.filter(({ number }) => !plans.some((plan) => plan.exams.includes(number))).map(exam),
    ...courses.filter(({ number }) => !plans.some((plan) => plan.courses.includes(number))).map(course),
  ];
  return (
    <div className="learning-file" data-testid="file">
      <div className="stack">
        {!isOwn && <h2>{file.trainee.name}</h2>}
        {plans.length + others.length === 0 && <Sheet><Vacant title={t("learnNothing")} hint={t("learnNothingHint")} /></Sheet>}
        {plans.map((plan) => (
          <Sheet key={plan.number} title={plan.title} extra={<Far plan={plan} />}>
            {plan.courses.flatMap((number) => courses.filter((of) => of.number === number)).map(course)}
            {plan.exams.flatMap((number) => exams.filter((of) => of.number === number)).map(exam)}
          </Sheet>
        ))}
        {others.length > 0 && <Sheet title={t("learnForAll")}>{others}</Sheet>}
      </div>
      <div className="stack">
        {certificates.toReversed().map((of) => <Certificate key={of.sitting} of={of} mayRevoke={!isOwn} />)}
        {sittings.length > 0 && <Sheet title={t("learnSittings")}><Sittings all={sittings.toReversed()} heading={t("learnExam")} name={({ title }) => title} /></Sheet>}
      </div>
    </div>
  );
}

function Course({ course: { number, title, steps }, isOwn }: { course: Http.TraineeCourse; isOwn: boolean }) {
  const { t } = useText();
  const { run } = useWrite();
  const required = steps.filter((step) => !step.is_archived);
  const read = required.filter((step) => step.read).length;
  const [isOpen] = useState(read < steps.length);
  return (
    <details className="learning-step" open={isOpen}>
      <summary><b>{title}</b> <span className="soft small">{t("learnReadOf", { read, count: required.length })}</span></summary>
      {steps.map((step) => (
        <div key={step.article} className="learning-line">
          <Article article={step.article} title={step.title} isArchived={step.is_archived} />
          {step.read ? <span className="row small"><span className="soft"><Day at={step.read} /></span><Mark tone="free">{t("learnIsRead")}</Mark></span>
            : isOwn && !step.is_archived && <Button size="small" aria-label={`${t("learnHaveRead")} ${step.title}`} onClick={() => run((call) => call("POST /learning", { json: { do: "read", course: number, article: step.article } }))}>{t("learnHaveRead")}</Button>}
        </div>
      ))}
    </details>
  );
}

function Exam({ of: { number, exam, passed, attempts_left, sitting, hindrance }, isOwn, isNext }: { of: Http.TraineeExam; isOwn: boolean; isNext: boolean }) {
  const { t } = useText();
  const { isBusy, run } = useWrite();
  const why = hindrance && HINDRANCES[hindrance];
  const start = () => run(async (call) => show("sitting", (await call("POST /learning", { json: { do: "start", exam: number } })).number));
  return (
    <div className="learning-step" data-testid="exam">
      <div className="learning-line">
        <div>
          <b>{exam.title}</b>
          <div className="row soft small">
            <span>{t("learnRules", { minutes: exam.minutes, percent: exam.pass_percent })}</span>
            {typeof attempts_left === "number" && !passed && <span>{t("learnAttemptsLeft", { count: attempts_left })}</span>}
            {exam.opens && <span>{t("learnOpens")} <When at={exam.opens} /></span>}
            {exam.closes && <span>{t("learnCloses")} <When at={exam.closes} /></span>}
          </div>
        </div>
        <span className="row">
          {passed && <Mark tone="free">{t("learnPassed")}</Mark>}
          {why && <Mark tone="held">{t(why)}</Mark>}
          {isOwn && !hindrance && (sitting ? <Button type={isNext ? "primary" : "default"} href={place("sitting", sitting)}>{t("learnGoOn")}</Button>
            : <Sure isPrimary={isNext} isBusy={isBusy} label={t(passed ? "learnRenew" : "learnStart")} asks={t("learnStartSure")} does={start} />)}
        </span>
      </div>
    </div>
  );
}

export function Trainees({ all }: { all: Http.TraineeSummary[] }) {
  const { t } = useText();
  const [{ q: sought = "", overdue }, filter] = useFilters();
  const isLate = Boolean(overdue);
  const words = ({ trainee, plans, certificates }: Http.TraineeSummary) => [trainee.person, trainee.name, ...plans.map((of) => of.title), ...certificates.map((of) => of.name)];
  const found = all.filter((one) => words(one).join("\n").toLowerCase().includes(sought.trim().toLowerCase()) && (!isLate || one.plans.some((of) => of.overdue)));
  const excel = async () => workbook([
    {
      name: t("learnPlans"),
      columns: [{ title: t("name"), kind: "text" }, { title: t("learnPlan"), kind: "text" }, { title: t("learnComplete"), kind: "count" }, { title: t("learnSteps"), kind: "count" }, { title: t("learnDue"), kind: "time" }],
      rows: found.flatMap(({ trainee, plans }) => plans.map((plan) => [trainee.name, plan.title, plan.done, plan.steps, plan.due ?? undefined])),
    },
    {
      name: t("learnCertificate"),
      columns: [{ title: t("name"), kind: "text" }, { title: t("learnCertificate"), kind: "text" }, { title: t("learnIssued"), kind: "date" }, { title: t("learnUntil"), kind: "date" }],
      rows: found.flatMap(({ trainee, certificates }) => certificates.map((of) => [trainee.name, of.name, of.issued, of.until ?? undefined])),
    },
  ]);
  return (
    <Sheet title={t("learnTrainees")} extra={<>
      <Checkbox checked={isLate} onChange={({ target }) => filter({ overdue: target.checked ? "1" : undefined })}>{t("learnOverdue")}</Checkbox>
      <Input allowClear className="learning-search" aria-label={t("search")} placeholder={t("search")} value={sought} onChange={({ target }) => filter({ q: target.value }, { replace: true })} />
      <ExportButton name="trainees" file={excel} />
    </>}>
      <div className="wide">
        <table className="list">
          <thead><tr><th>{t("name")}</th><th>{t("learnPlans")}</th><th>{t("learnCertificate")}</th></tr></thead>
          <VisibleRows items={found} row={({ trainee, plans, certificates }) => (
            <tr key={trainee.person}>
              <th><a className="learning-link" href={place("trainees", trainee.person)}>{trainee.name}</a></th>
              <td>{plans.map((plan) => <div key={plan.number} className="row">{plan.title}<Far plan={plan} /></div>)}</td>
              <td><span className="row">{[...new Set(certificates.map(({ name }) => name))].map((name) => <Mark key={name} tone="free">{name}</Mark>)}</span></td>
            </tr>
          )} />
        </table>
      </div>
    </Sheet>
  );
}
