// The questions of a bank: found, written one after the other, and taken in and out as a spreadsheet.

import { Button, Checkbox, Input, InputNumber, Radio, Segmented } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { ExportButton } from "../export-button";
import { FormNotice, useForm } from "../form";
import { ImportButton } from "../imports/button";
import { useJob } from "../jobs/follow";
import { Form, UPLOAD_WITHIN_MS, Wrong } from "../orders/parts";
import { Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import type { Takes } from "../routes";
import { FindArticle } from "./articles";
import { Field, KINDS, letter, Sure, useChoices } from "./parts";
import type { Kept } from "./things";

const [ROWS, OPTIONS_MAX] = [100, 10];

const hasOptions = (kind: Http.ExamQuestionKind) => kind === "one" || kind === "many";

export function Bank({ bank }: { bank: number }) {
  const { api } = useDesk();
  const { t } = useText();
  const choices = useChoices();
  const { answer, error: unread } = useRead("GET /learning/banks/{bank}", { path: { bank } });
  const { job, run } = useJob();
  const [{ q: sought = "", question }, filter] = useFilters();
  const [taken, setTaken] = useState<Http.LearningResult>();
  const all = answer?.items ?? [];
  const found = all.filter(({ it }) => [it.text, ...(it.options ?? [])].join("\n").toLowerCase().includes(sought.trim().toLowerCase())).toReversed();
  const take = async (input: Takes<"POST /learning/banks/{bank}/import">) => {
    setTaken(undefined);
    setTaken(await run("POST /learning/banks/{bank}/import", input, UPLOAD_WITHIN_MS));
  };
  const edit = (question: string | undefined) => filter({ question }, { replace: true });
  const edited = question === "new" ? { it: { kind: all.at(-1)?.it.kind ?? "one", text: "", points: all.at(-1)?.it.points ?? 1 } } : all.find(({ number }) => String(number) === question);
  if (edited) return <Question bank={bank} kept={edited} close={() => edit(undefined)} />;
  return (
    <Sheet data-testid="questions" title={t("learnQuestions", { count: all.length })} extra={<>
      <ExportButton name="questions" formats={["xlsx", "csv"]} file={(format) => api.download("GET /learning/banks/{bank}/export.{format}", { path: { bank, format } })} />
      <ImportButton label={t("learnImport")} route="POST /learning/banks/{bank}/import" input={{ path: { bank } }} limitMib={16} run={take} job={job} />
      <Button autoFocus type="primary" onClick={() => edit("new")}>{t("learnQuestionNew")}</Button>
    </>}>
      <div className="stack">
        {taken && <div role="status">{t("learnImported", { added: taken.added, changed: taken.changed })}</div>}
        <Wrong error={unread} />
        {all.length === 0 ? answer && <Vacant title={t("learnNone")} hint={t("learnImportHint")} />
          : <Input allowClear aria-label={t("search")} placeholder={t("search")} value={sought} onChange={({ target }) => filter({ q: target.value }, { replace: true })} />}
        <ul className="order-lines">
          {found.slice(0, ROWS).map((kept) => (
            <li key={kept.number}>
              <button type="button" onClick={() => edit(String(kept.number))}>
                <span className="order-short">{kept.it.text}</span>
                <span className="order-short soft small">{[t(KINDS[kept.it.kind]), t("learnWorth", { points: kept.it.points ?? 1 }), ...choices(kept.it).filter((_, at) => kept.it.right?.includes(at))].join(" · ")}</span>
              </button>
            </li>
          ))}
        </ul>
        {ROWS < found.length && <div className="soft small">{t("learnMore", { count: found.length - ROWS })}</div>}
      </div>
    </Sheet>
  );
}

function Question({ bank, kept: { number = 0, version, it: saved }, close }: { bank: number; kept: Partial<Kept<Http.ExamQuestion>> & { it: Http.ExamQuestion }; close: () => void }) {
  const { t } = useText();
  const form = useForm({ name: `question.${bank}.${number}`, saved });
  const { value: it, value: { kind, right = [] }, change: set } = form;
  const act = (json: Http.LearningAct) => form.submit((_, call) => call("POST /learning", { json }).then(close));
  // There is always an empty line for one more; those that stay empty are no options.
  const typed = it.options ?? [];
  const lines = Array.from({ length: Math.min(OPTIONS_MAX, Math.max(4, typed.findLastIndex(Boolean) + 2)) }, (_, at) => typed[at] ?? "");
  function send() {
    const filled = [...lines.keys()].filter((at) => lines[at]!.trim());
    const question = hasOptions(kind)
      ? { ...it, options: filled.map((at) => lines[at]!), right: right.map((at) => filled.indexOf(at)).filter((at) => at >= 0) }
      : { ...it, options: [], right: kind === "text" ? [] : right };
    act({ do: "save-question", bank, number: number || null, version: version ?? null, question });
  }
  const Tick = kind === "many" ? Checkbox : Radio;
  const tick = (at: number) => set({ right: kind !== "many" ? [at] : right.includes(at) ? right.filter((of) => of !== at) : [...right, at] });
  return (
    <Sheet title={t(number ? "learnQuestion" : "learnQuestionNew")} data-testid="editor">
      <Form send={send}>
        <div className="wide"><Segmented aria-label={t("learnKind")} value={kind} onChange={(to) => set({ kind: to, right: kind === "one" && to === "many" ? right : [] })} options={Object.entries(KINDS).map(([value, key]) => ({ value: value as Http.ExamQuestionKind, label: t(key) }))} /></div>
        <Field label={t("learnQuestion")}><Input.TextArea autoFocus required autoSize={{ minRows: 2 }} value={it.text} onChange={({ target }) => set({ text: target.value })} /></Field>
        {kind !== "text" && <div className="soft small">{t("learnTickRight")}</div>}
        {hasOptions(kind) && lines.map((line, at) => (
          <div key={at} className="learning-option">
            <Tick name="right" aria-label={t("learnIsRight", { letter: letter(at) })} checked={right.includes(at)} onChange={() => tick(at)}>{letter(at)}</Tick>
            <Input aria-label={t("learnOption", { letter: letter(at) })} value={line} onChange={({ target }) => set({ options: lines.with(at, target.value) })} />
          </div>
        ))}
        {kind === "true-false" && <Radio.Group name="right" value={right[0]} options={[t("learnTrue"), t("learnFalse")].map((label, value) => ({ label, value }))} onChange={({ target }) => tick(target.value as number)} />}
        <Field label={t(kind === "text" ? "learnModel" : "learnExplanation")}><Input.TextArea autoSize={{ minRows: 2 }} value={it.explanation ?? ""} onChange={({ target }) => set({ explanation: target.value })} /></Field>
        <div className="learning-mark">
          <Field label={t("learnPoints")}><InputNumber required min={0.5} max={100} step={0.5} value={it.points ?? null} onChange={(points) => set({ points: points ?? undefined })} /></Field>
          <Field label={t("learnArticle")}><FindArticle label={t("learnArticle")} chosen={it.article} choose={(step) => set({ article: step?.article ?? null })} /></Field>
        </div>
        <FormNotice form={form} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={form.isBusy}>{t("learnSave")}</Button>
          <Button onClick={() => (form.discard(), close())}>{t("cancel")}</Button>
          {number > 0 && <Sure label={t("remove")} asks={t("learnRemoveSure", { title: it.text.slice(0, 40) })} does={() => act({ do: "remove-question", bank, number })} />}
        </div>
      </Form>
    </Sheet>
  );
}
