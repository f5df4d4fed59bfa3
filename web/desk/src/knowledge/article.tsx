// An article on its page: what it says, and for who works on it the verbs that the node offers, its history and its readers.

import { App, Button, Dropdown, Input, Spin } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { useForm } from "../form";
import { useNames } from "../names";
import { Form, Wrong } from "../orders/parts";
import { Mark, Sheet, Vacant, When } from "../parts";
import { TabBar } from "../tab-bar";
import type { Key } from "../text";
import { useWrite } from "../write";
import { isOvertaken, show, useArticle, withFilters } from "./asking";
import { Place } from "./editor";
import { Compare, History, Readers } from "./history";
import { State } from "./parts";
import { Body, type Coming } from "./reading";
import { KINDS, libraryName, optionsOf, VERBS } from "./words";

type View = "text" | "compare" | "history" | "readers";

/** Behind a word. */
const RARE: Http.ArticleVerb[] = ["discard", "move", "archive", "delete"];
const QUESTIONS = { discard: "knowDiscardAsk", archive: "knowArchiveAsk", delete: "knowDeleteAsk", "take-over": "knowTakeOverAsk" } as const;

function Verbs({ detail, libraries, done }: { detail: Http.ArticleDetail; libraries: Http.LibraryView[]; done: () => void }) {
  const { t } = useText();
  const { modal } = App.useApp();
  const { article, content: { title = "" }, revision: { revision } } = detail;
  const { value: act, set: setAct } = useForm<Http.ArticleAct | null>({ name: `article.${article.number}.act`, saved: null });
  const { isBusy, error, run } = useWrite({ isInline: true });
  const send = (json: Http.ArticleAct) => run(async (call) => {
    // Taking over is the way back to one's unsaved text, so it does not ask about that.
    const options = json.verb === "take-over" ? { form: `article.${article.number}.edit` } : {};
    await call("POST /articles/{article}", { path: { article: article.number }, json: { ...json, version: article.version } }, options).catch((error: unknown) => {
      throw isOvertaken(error) ? new Error(t("knowChanged")) : error;
    });
    setAct(null);
    done();
    if (json.verb === "delete") show();
    if (json.verb === "take-over") show(`${article.number}/edit`);
  });
  function choose(verb: Http.ArticleVerb) {
    if (verb === "save") show(`${article.number}/edit`);
    else if (verb === "return") setAct({ verb });
    else if (verb === "move") setAct({ verb, place: article.place });
    else if (!(verb in QUESTIONS)) send({ verb });
    else modal.confirm({ title: t(QUESTIONS[verb as keyof typeof QUESTIONS], { title }), okText: t(VERBS[verb]!), cancelText: t("cancel"), okButtonProps: { danger: true }, onOk: () => send({ verb }) });
  }
  // Nobody approves a revision that is not before them.
  const isLatest = revision === (article.working ?? article.published ?? article.latest);
  const verbs = detail.verbs.filter((verb) => VERBS[verb] && (isLatest || verb === "archive" || verb === "move"));
  const translates = libraries.some((of) => of.writes && of.library.number === article.place.library);
  const rest = [
    ...(translates ? [{ key: "translate", label: t("knowTranslate"), onClick: () => show(`${article.number}/translate`) }] : []),
    ...verbs.filter((verb) => RARE.includes(verb)).map((verb) => ({ key: verb, label: t(VERBS[verb]!), danger: verb === "delete", onClick: () => choose(verb) })),
  ];
  const restores = detail.verbs.includes("restore") && (!isLatest || article.state === "archived");
  if (verbs.length + rest.length === 0 && !restores) return null;
  return (
    <>
      <div className="row">
        {verbs.filter((verb) => !RARE.includes(verb)).map((verb, place) => (
          <Button key={verb} type={place === 0 && !act && verb !== "withdraw" && article.working ? "primary" : "default"} disabled={isBusy} onClick={() => choose(verb)}>{t(VERBS[verb]!)}</Button>
        ))}
        {restores && <Button disabled={isBusy} onClick={() => send({ verb: "restore", revision })}>{t("knowRestore")}</Button>}
        {rest.length > 0 && <Dropdown trigger={["click"]} menu={{ items: rest }}><Button>{t("next")}</Button></Dropdown>}
      </div>
      <Wrong error={error} />
      {act && verbs.includes(act.verb) && (
        <Form send={() => send(act)}>
          {act.place ? <Place place={act.place} libraries={libraries} change={(place) => setAct({ ...act, place })} /> : (
            <Input.TextArea autoFocus required rows={3} maxLength={2_000} aria-label={t("reason")} placeholder={t("reason")} value={act.text} onChange={(event) => setAct({ ...act, text: event.target.value })} />
          )}
          <div className="row">
            <Button type="primary" htmlType="submit" loading={isBusy}>{t(act.place ? "save" : "knowSend")}</Button>
            <Button onClick={() => setAct(null)}>{t("cancel")}</Button>
          </div>
        </Form>
      )}
    </>
  );
}

/** What a reviewer has to see beside the text. */
function Facts({ detail: { article, content, learnt }, approves }: { detail: Http.ArticleDetail; approves: boolean }) {
  const { t } = useText();
  const { run } = useWrite();
  const forget = (text: string) => run((call) => call("POST /knowledge/phrasings", { json: { article: article.number, text, approved: false } }));
  return (
    <dl className="order-facts small">
      {content.from && <div><dt>{t("knowFrom")}</dt><dd><When at={content.from} /></dd></div>}
      {content.keywords?.[0] && <div><dt>{t("knowKeywords")}</dt><dd>{content.keywords.join(", ")}</dd></div>}
      {content.phrasings?.[0] && <div><dt>{t("knowPhrasings")}</dt><dd>{content.phrasings.join("\n")}</dd></div>}
      {learnt[0] && (
        <div>
          <dt>{t("knowLearnt")}</dt>
          <dd>{learnt.map((text) => <div key={text}>{text} {approves && <Button size="small" type="text" aria-label={`${t("remove")} ${text}`} onClick={() => forget(text)}>✕</Button>}</div>)}</dd>
        </div>
      )}
    </dl>
  );
}

/** `worksOn`: one comes from a list of work, and wants the revision that is worked on. */
export function Article({ number, libraries, coming, worksOn }: { number: number; libraries: Http.LibraryView[]; coming?: Coming | undefined; worksOn: boolean }) {
  const { t } = useText();
  const name = useNames();
  const [chosen, choose] = useState<number | "working" | undefined>(worksOn ? "working" : undefined);
  const [filters, filter] = useFilters();
  const setView = (view: View) => filter({ view: view === "text" ? undefined : view });
  const { answer: detail, error } = useArticle(number, chosen);
  if (!detail) return <Sheet>{error ? <Vacant title={t("knowGone")} hint={error}><Button href={withFilters()}>{t("knowBack")}</Button></Vacant> : <Spin />}</Sheet>;

  const { article, revision, revisions, steps } = detail;
  const its = libraries.find(({ library }) => library.number === article.place.library);
  const returned = revision.state === "returned" ? steps.findLast((step) => step.revision === revision.revision && step.what === "return") : undefined;
  const views: Partial<Record<View, Key>> = { text: "knowText", ...(revisions.length > 1 ? { compare: "knowCompare" } : {}), history: "knowHistory", ...(article.published ? { readers: "knowReaders" } : {}) };
  const view = (revisions.length > 0 && Object.keys(views).find((view) => view === filters["view"]) as View | undefined) || "text";
  const link = (to: number | null | undefined, key: "knowShowWorking" | "knowShowPublished") => to && to !== revision.revision && <Button size="small" onClick={() => choose(to)}>{t(key)}</Button>;
  return (
    <Sheet data-testid="article">
      <article className="stack">
        <header className="know-head">
          <span className="row soft small">
            <a className="know-back" href={withFilters()}>‹ {t("knowBack")}</a>
            {[libraryName(its?.library, t), ...(article.place.folder?.split("/").filter(Boolean) ?? [])].join(" › ")}
            <span className="know-tag">{t(KINDS[article.place.kind ?? "article"])} {number}</span>
            {its?.library.public && <span className="know-tag">{t("knowForCustomers")}</span>}
          </span>
          <h2>{detail.content.title}</h2>
          <span className="row small">
            <State state={revision.state} />
            <span className="soft">
              {t("knowRevision", { revision: revision.revision })} · {revision.writers.map((id) => name("person", id)).join(", ")} · <When at={revision.published_at ?? revision.at} />
              {revision.approver && ` · ${t("knowApprovedBy", { who: name("person", revision.approver) })}`}
            </span>
            {article.lock && <Mark tone="writes">{t("knowLocked", { who: name("person", article.lock.by) })}</Mark>}
            {link(article.working, "knowShowWorking")}{link(article.published, "knowShowPublished")}
          </span>
        </header>
        {returned && <p className="order-said">{name("person", returned.by)}{t("colon")}{returned.text}</p>}
        <Verbs detail={detail} libraries={libraries} done={() => choose("working")} />
        {revisions.length > 0 && <TabBar label={t("knowShow")} value={view} onChange={setView} tabs={optionsOf<View>(views, t)} />}
        <div className="stack" style={view === "text" ? {} : { display: "none" }}>
          <Body detail={detail} coming={coming} open={show} />
          {revisions.length > 0 && <Facts detail={detail} approves={its?.approves ?? false} />}
        </div>
        {view === "compare" && <Compare key={revision.revision} detail={detail} />}
        {view === "history" && <History detail={detail} choose={(revision) => (choose(revision), setView("text"))} />}
        {view === "readers" && <Readers article={article} />}
      </article>
    </Sheet>
  );
}
