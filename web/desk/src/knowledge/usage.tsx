// What comes back from use: suggestions with their answers, questions that may become phrasings, and the figures.

import { Button, Input, Segmented } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { DateRange } from "../date-range";
import { FormNotice, useForm } from "../form";
import { useNames } from "../names";
import { Form, Wrong } from "../orders/parts";
import { Figure, Mark, Sheet, Vacant, When } from "../parts";
import { useRead } from "../read";
import { roleIn } from "../rights";
import type { Key } from "../text";
import { useWrite } from "../write";
import { Suggest } from "./parts";
import { TOPICS } from "./words";

const COUNTS = { opened: "knowOpened", chosen: "knowChosen", sent: "knowSent", helped: "knowHelped", unhelpful: "knowUnhelpful", wrong: "knowWrong" } as const;
const ASKED = { asked: "knowAsked", of_bot: "knowOfBot", missed: "knowMissed" } as const;

function Suggestion({ one: { number, suggestion, title, by, at, answer, answered_by } }: { one: Http.KnowledgeFeedback }) {
  const { person } = useDesk();
  const { t } = useText();
  const name = useNames();
  const form = useForm({ name: `suggestion.answer.${number}`, saved: "", save: (text, call) => call("POST /knowledge/feedback/{number}", { path: { number }, json: { text } }) });
  const [isOpen, setOpen] = useState(form.isDirty);
  return (
    <li className="know-finder">
      <span className="row">
        <Mark tone={answer ? "free" : "rings"}>{t(TOPICS[suggestion.topic])}</Mark>
        {title && <a href={`#/knowledge/${suggestion.article}`}>{title}</a>}
        <span className="soft small">{name("person", by)} · <When at={at} /></span>
      </span>
      <span className="know-said">{suggestion.text}</span>
      {answer ? <p className="order-said">{name("person", answered_by)}{t("colon")}{answer}</p> : isOpen ? (
        <Form send={form.submit}>
          <Input.TextArea autoFocus required rows={2} maxLength={5_000} aria-label={t("knowAnswer")} value={form.value} onChange={(event) => form.set(event.target.value)} />
          <FormNotice form={form} />
          <div className="row"><Button type="primary" htmlType="submit" loading={form.isBusy}>{t("knowSend")}</Button><Button onClick={() => (form.discard(), setOpen(false))}>{t("cancel")}</Button></div>
        </Form>
      ) : (by !== person.agent || ["supervisor", "administrator"].includes(roleIn(person, "knowledge"))) && <div><Button size="small" onClick={() => setOpen(true)}>{t("knowAnswer")}</Button></div>}
    </li>
  );
}

export function Feedback() {
  const { t } = useText();
  const [{ unanswered, after }, filter] = useFilters();
  const open = Boolean(unanswered);
  const [suggests, setSuggests] = useState(false);
  const { answer, error } = useRead("GET /knowledge/feedback", { query: { open, after: Number(after) || null, limit: 50 } });
  const which = <Segmented aria-label={t("knowShow")} value={Number(open)} onChange={(open) => filter({ unanswered: open ? "1" : undefined, after: undefined })} options={[{ value: 0, label: t("knowAll") }, { value: 1, label: t("knowUnanswered") }]} />;
  return (
    <Sheet data-testid="feedback" title={t("knowFeedback")} extra={<>{which}<Button onClick={() => setSuggests(true)}>{t("knowSuggest")}</Button></>}>
      {suggests && <Suggest close={() => setSuggests(false)} />}
      <Wrong error={error} />
      {answer?.items.length === 0 && !suggests && <Vacant title={t("vacant")} hint={t("knowFeedbackHint")} />}
      <ul className="know-rows">{answer?.items.map((one) => <Suggestion key={one.number} one={one} />)}</ul>
      {answer?.next && <Button onClick={() => filter({ after: answer.next! })}>{t("next")}</Button>}
    </Sheet>
  );
}

export function Phrasings() {
  const { t } = useText();
  const { answer, error } = useRead("GET /knowledge/phrasings", {});
  const { run } = useWrite();
  const [typed, type] = useState("");
  const tried = useRead("GET /knowledge/candidates", typed.trim() ? { query: { q: typed } } : undefined).answer;
  const judge = ({ article, text }: Http.BotProposal, approved: boolean) => run((call) => call("POST /knowledge/phrasings", { json: { article, text, approved } }));
  return (
    <div className="know-two">
      <Sheet title={t("knowTry")}>
        <Input.Search aria-label={t("knowTry")} placeholder={t("knowTryHint")} maxLength={300} onSearch={type} />
        <ul className="know-rows">
          {tried?.map(({ article, title, is_sure }) => <li key={article} className="row"><a href={`#/knowledge/${article}`}>{title}</a>{is_sure && <Mark tone="free">{t("knowSure")}</Mark>}</li>)}
          {tried?.length === 0 && <li className="soft">{t("knowNoCandidates")}</li>}
        </ul>
      </Sheet>
      <Sheet data-testid="phrasings" title={t("knowProposals")}>
        <Wrong error={error} />
        {answer?.length === 0 && <Vacant title={t("vacant")} hint={t("knowProposalsHint")} />}
        <ul className="know-rows">
          {answer?.map((one) => (
            <li key={`${one.article} ${one.text}`} className="row">
              <span style={{ flex: 1 }}><b>{one.text}</b> <span className="soft number">×{one.times}</span><br /><a href={`#/knowledge/${one.article}`}>{one.title}</a></span>
              <Button aria-label={`${t("knowApprove")} ${one.text}`} onClick={() => judge(one, true)}>{t("knowApprove")}</Button>
              <Button aria-label={`${t("knowReject")} ${one.text}`} onClick={() => judge(one, false)}>{t("knowReject")}</Button>
            </li>
          ))}
        </ul>
      </Sheet>
    </div>
  );
}

function Counts<Count extends string>({ title, columns, rows }: { title: Key; columns: Record<Count, Key>; rows: (Record<NoInfer<Count>, number> & { number?: number; title?: string; text?: string })[] }) {
  const { t } = useText();
  const counts = Object.keys(columns) as Count[];
  return (
    <Sheet title={t(title)}>
      {rows.length === 0 ? <Vacant title={t("vacant")} /> : (
        <div className="wide" tabIndex={0}>
          <table className="list">
            <thead><tr><th>{t(rows[0]!.number ? "knowArticle" : "knowQuestion")}</th>{counts.map((count) => <th key={count} className="number">{t(columns[count])}</th>)}</tr></thead>
            <tbody>
              {rows.map((row) => (
                <tr key={row.number ?? row.text}><th>{row.number ? <a href={`#/knowledge/${row.number}`}>{row.title}</a> : row.text}</th>{counts.map((count) => <td key={count} className="number">{row[count]}</td>)}</tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </Sheet>
  );
}

export function Figures() {
  const { t } = useText();
  const [filters, filter] = useFilters();
  const days = [7, 90].find((days) => days === Number(filters["days"])) ?? 30;
  const { answer, error } = useRead("GET /reports/knowledge", { query: { days } });
  const period = <DateRange value={days} onChange={(days) => filter({ days: String(days) })} options={[7, 30, 90].map((value) => ({ value, label: t("lastDays", { count: value }) }))} />;
  return (
    <div className="stack" data-testid="figures">
      <Sheet title={t("knowFigures")} extra={period}>
        <Wrong error={error} />
        <div className="row" style={{ gap: "var(--s5)" }}>
          <Figure title={t("knowAsked")} value={answer?.asked ?? "–"} />
          <Figure title={t("knowMissed")} value={answer?.missed ?? "–"} tone={answer?.missed ? "held" : undefined} />
        </div>
      </Sheet>
      {answer && (
        <div className="know-two">
          <Counts title="knowNotFound" columns={ASKED} rows={answer.not_found} />
          <Counts title="knowNoHelp" columns={COUNTS} rows={answer.unhelpful} />
          <Counts title="knowMostAsked" columns={ASKED} rows={answer.most_asked} />
          <Counts title="knowMostUsed" columns={COUNTS} rows={answer.most_used} />
        </div>
      )}
    </div>
  );
}
