// What trainers set up: a list at the left, the form of one at the right. What is typed stays until it is saved.

import { Button, Checkbox, Input, InputNumber, Select } from "antd";
import { useState, type ReactNode } from "react";
import type { Http } from "tandem-client";

import { rememberPath } from "../address";
import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { refreshed } from "../freshness";
import { Form } from "../orders/parts";
import { Sheet, Vacant } from "../parts";
import type { Key } from "../text";
import { Article, FindArticle } from "./articles";
import { show } from "./asking";
import { Field, KINDS, Moment, ROLES, Sure } from "./parts";

export interface Kept<T> {
  number: number;
  version: number;
  it: T;
}

interface Props<T> {
  tab: string;
  /** A number, or "new". */
  shown: string;
  all: Kept<T>[];
  words: [make: Key, hint: Key];
  blank: T;
  thing: (it: T) => Http.LearningThing;
  fields?: (it: T, change: (more: Partial<T>) => void) => ReactNode;
  /** What stands below the form. */
  more?: (kept: Kept<T>) => ReactNode;
  /** What stands below its title in the list. */
  warning?: (it: T) => ReactNode;
}

export function Things<T extends { title: string }>(props: Props<T>) {
  const { t } = useText();
  const { tab, shown, all, words: [make, hint], more, warning } = props;
  const kept = all.find(({ number }) => String(number) === shown);
  const isBeside = Boolean(kept) || shown === "new";
  return (
    <div className={isBeside ? "orders order-beside learning-things" : "orders"}>
      <Sheet extra={<Button type={isBeside ? "default" : "primary"} onClick={() => show(tab, "new")}>{t(make)}</Button>}>
        {all.length === 0 && <Vacant title={t("learnNone")} hint={t(hint)} />}
        <ul className="order-lines">
          {all.map(({ number, it }) => <li key={number}><button type="button" aria-current={number === kept?.number} onClick={() => show(tab, number)}>{it.title}{warning?.(it)}</button></li>)}
        </ul>
      </Sheet>
      {isBeside && <div key={tab + shown} className="stack"><Editor {...props} kept={kept} />{kept && more?.(kept)}</div>}
    </div>
  );
}

function Editor<T extends { title: string }>({ tab, shown, kept, blank, thing, fields, words }: Props<T> & { kept: Kept<T> | undefined }) {
  const { t } = useText();
  const form = useForm({ name: `learning.${tab}.${shown}`, saved: kept?.it ?? blank });
  const { value: it, change } = form;
  const [isOpen, setOpen] = useState(form.isDirty);
  const isStillHere = rememberPath();
  const send = () => form.submit(async (it, call) => {
    const { number } = await call("POST /learning", { json: { do: "save", number: kept?.number ?? null, version: kept?.version ?? null, thing: thing(it) } });
    await refreshed();
    setOpen(false);
    if (isStillHere()) show(tab, number);
  });
  if (kept && !isOpen) {
    return (
      <section className="sheet head learning-title">
        <h2>{kept.it.title}</h2>
        <Button onClick={() => setOpen(true)}>{t("change")}</Button>
        <Sure label={t("remove")} asks={t("learnRemoveSure", { title: kept.it.title })} does={() => form.submit((_, call) => call("POST /learning", { json: { do: "remove", number: kept.number } }).then(() => isStillHere() && show(tab)))} />
        <FormNotice form={form} />
      </section>
    );
  }
  return (
    <Sheet title={kept?.it.title ?? t(words[0])} data-testid="editor">
      <Form send={send}>
        <Field label={t("learnTitle")}><Input autoFocus required maxLength={200} value={it.title} onChange={({ target }) => change({ title: target.value } as Partial<T>)} /></Field>
        {fields?.(it, change)}
        <FormNotice form={form} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={form.isBusy}>{t("learnSave")}</Button>
          <Button onClick={() => (form.discard(), kept ? setOpen(false) : show(tab))}>{t("cancel")}</Button>
        </div>
      </Form>
    </Sheet>
  );
}

interface Fields<T> {
  it: T;
  change: (more: Partial<T>) => void;
}

const titled = (all: Kept<{ title: string }>[]) => all.map(({ number, it }) => ({ value: number, label: it.title }));
const BY_LABEL = { optionFilterProp: "label" };

export function CourseFields({ it: { steps }, change, archived }: Fields<Http.Course> & { archived: number[] }) {
  const { t } = useText();
  return (
    <>
      {steps.map((step, at) => (
        <div key={step.article} className="learning-line">
          <span>{at + 1}. <Article {...step} isArchived={archived.includes(step.article)} /></span>
          <span className="row">
            <Button size="small" disabled={at === 0} aria-label={`${t("learnUp")} ${step.title}`} onClick={() => change({ steps: steps.toSpliced(at - 1, 2, step, steps[at - 1]!) })}>↑</Button>
            <Button size="small" aria-label={`${t("remove")} ${step.title}`} onClick={() => change({ steps: steps.toSpliced(at, 1) })}>✕</Button>
          </span>
        </div>
      ))}
      <FindArticle label={t("learnArticleAdd")} choose={(step) => step && steps.every(({ article }) => article !== step.article) && change({ steps: [...steps, step] })} />
    </>
  );
}

export function ExamFields({ it, change, setup }: Fields<Http.Exam> & { setup: Http.LearningSetup }) {
  const { t } = useText();
  const { parts } = it;
  const part = (at: number, more: Partial<Http.ExamPart>) => change({ parts: parts.with(at, { ...parts[at]!, ...more }) });
  const count = (label: Key, name: "minutes" | "pass_percent" | "attempts" | "valid_days", max: number, without?: Key) => (
    <Field label={t(label)}><InputNumber min={1} max={max} precision={0} required={!without} placeholder={without && t(without)} value={it[name] ?? null} onChange={(value) => change({ [name]: value })} /></Field>
  );
  const first = setup.banks[0]?.number;
  return (
    <>
      {parts.map(({ bank, kind, count }, at) => (
        <div key={at} className="learning-part">
          <Field label={t("learnBank")}><Select showSearch={BY_LABEL} value={bank} options={titled(setup.banks)} onChange={(bank) => part(at, { bank })} /></Field>
          <Field label={t("learnKind")}><Select allowClear placeholder={t("learnAll")} value={kind ?? null} options={Object.entries(KINDS).map(([value, key]) => ({ value, label: t(key) }))} onChange={(kind) => part(at, { kind: kind ?? null })} /></Field>
          <Field label={t("learnDrawn")}><InputNumber min={1} precision={0} placeholder={t("learnAll")} value={count ?? null} onChange={(count) => part(at, { count })} /></Field>
          <Button type="text" aria-label={t("remove")} onClick={() => change({ parts: parts.toSpliced(at, 1) })}>✕</Button>
        </div>
      ))}
      <div>{first ? <Button size="small" onClick={() => change({ parts: [...parts, { bank: first }] })}>{t("learnPartAdd")}</Button> : t("learnBankFirst")}</div>
      <div className="order-fields">
        {count("learnMinutes", "minutes", 1_440)}
        {count("learnPassPercent", "pass_percent", 100)}
        {count("learnAttempts", "attempts", 100, "learnAtWill")}
        <Moment label={t("learnOpens")} at={it.opens} change={(opens) => change({ opens })} />
        <Moment label={t("learnCloses")} at={it.closes} change={(closes) => change({ closes })} />
      </div>
      <div className="order-fields">
        <Field label={t("learnCertificate")}><Input maxLength={64} pattern="[A-Za-z0-9._\-]*" title={t("learnCertificateHint")} value={it.certificate ?? ""} onChange={({ target }) => change(target.value.trim() ? { certificate: target.value.trim() } : { certificate: null, valid_days: null })} /></Field>
        {it.certificate && count("learnValidDays", "valid_days", 3_660, "learnForGood")}
      </div>
      <div className="soft small">{t("learnCertificateHint")}</div>
      <Checkbox checked={it.shuffles ?? false} onChange={({ target }) => change({ shuffles: target.checked })}>{t("learnShuffles")}</Checkbox>
      <Checkbox checked={it.for_all ?? false} onChange={({ target }) => change({ for_all: target.checked })}>{t("learnIsForAll")}</Checkbox>
    </>
  );
}

export function PlanFields({ it, change, setup, people }: Fields<Http.LearningPlan> & { setup: Http.LearningSetup; people: Http.Trainee[] }) {
  const { t } = useText();
  const among = (label: Key, name: "roles" | "people" | "courses" | "exams", options: { value: string | number; label: string }[]) => (
    <Field label={t(label)}><Select<(string | number)[]> mode="multiple" showSearch={BY_LABEL} value={it[name] ?? []} options={options} onChange={(values) => change({ [name]: values })} /></Field>
  );
  return (
    <>
      {among("learnRoles", "roles", Object.entries(ROLES).map(([value, key]) => ({ value, label: t(key) })))}
      {among("learnPeople", "people", people.map(({ person, name }) => ({ value: person, label: name })))}
      {among("learnCourses", "courses", titled(setup.courses))}
      {among("learnExams", "exams", titled(setup.exams))}
      <div className="order-fields"><Moment label={t("learnDue")} at={it.due} change={(due) => change({ due })} /></div>
    </>
  );
}
