// What an article says, and what a reader does with it: confirms it, copies it, says whether it helped.

import { App, Button, Spin } from "antd";
import { useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { Attached, Wrong } from "../orders/parts";
import { When } from "../parts";
import { copy } from "../plain-http";
import { useRead } from "../read";
import { useWrite } from "../write";
import { notes, type Occasion } from "./asking";
import { Markdown } from "./markdown";
import { Suggest } from "./parts";
import { languageName } from "./words";

/** How somebody came to an article. */
export type Coming = Occasion & Pick<Http.KnowledgeNote, "question">;

export function Body({ detail, coming, open }: { detail: Http.ArticleDetail; coming?: Coming | undefined; open: (number: number) => void }) {
  const { api } = useDesk();
  const { t } = useText();
  const { message } = App.useApp();
  const { isBusy, run } = useWrite();
  const [said, setSaid] = useState<Http.KnowledgeDeed>();
  const [suggests, setSuggests] = useState(false);
  const { article: { number, published, place }, revision: { revision }, content: { body = "", files = [], tags = [], until } } = detail;
  const [of, isPublished] = [{ article: number, revision }, published === revision];
  useEffect(() => void (isPublished && notes(api, { what: "opened", ...of, ...coming })), [number, isPublished && revision]);
  const says = (what: Http.KnowledgeDeed) => (notes(api, { what, ...of }), setSaid(what));
  const file = (hash: string) => ({ path: { article: number, hash } });
  return (
    <>
      {(tags.length > 0 || until || detail.translations.length > 0) && (
        <div className="row small soft">
          {tags.map((tag) => <a key={tag} className="know-tag" href={`#/knowledge?tag=${encodeURIComponent(tag)}`}>{tag}</a>)}
          {until && <span>{t("knowUntil")} <When at={until} /></span>}
          {detail.translations.map((other) => <Button key={other.number} size="small" onClick={() => open(other.number)}>{languageName(other.place.language)}</Button>)}
        </div>
      )}
      <div lang={place.language}><Markdown text={body} files={(hash) => api.download("GET /articles/{article}/files/{hash}", file(hash))} /></div>
      {files.filter(({ hash }) => !body.includes(`](file:${hash})`)).map(({ hash, name }) => <Attached key={hash} route="GET /articles/{article}/files/{hash}" input={file(hash)} name={name} />)}
      {isPublished && (
        <div className="row know-foot">
          {detail.is_unread && <Button type="primary" loading={isBusy} onClick={() => run((call) => call("POST /knowledge/notes", { json: { what: "confirmed", ...of } }))}>{t("knowConfirm")}</Button>}
          <Button size="small" onClick={() => copy(detail.plain) && (notes(api, { what: "sent", ...of }), void message.success(t("knowCopied")))}>{t("copy")}</Button>
          {said ? <span role="status" className="soft small">{t("knowThanks")}</span> : (
            <>
              <Button size="small" onClick={() => says("helped")}>{t("knowHelped")}</Button>
              <Button size="small" onClick={() => says("unhelpful")}>{t("knowUnhelpful")}</Button>
            </>
          )}
          <Button size="small" aria-expanded={suggests} onClick={() => setSuggests(!suggests)}>{t("knowCorrect")}</Button>
        </div>
      )}
      {suggests && <Suggest article={number} close={() => setSuggests(false)} />}
    </>
  );
}

/** An article away from its page. */
export function Reading({ number, coming, open, close }: { number: number; coming: Coming; open: (number: number) => void; close?: () => void }) {
  const { t } = useText();
  const { answer, error } = useRead("GET /articles/{article}", { path: { article: number } });
  if (!answer) return error ? <Wrong error={error} /> : <Spin />;
  return (
    <article className="know-reading" data-testid="reading">
      <header className="row">
        <h2><a href={`#/knowledge/${number}`}>{answer.content.title}</a></h2>
        {close && <Button size="small" type="text" aria-label={t("knowClose")} onClick={close}>✕</Button>}
      </header>
      <Body detail={answer} coming={coming} open={open} />
    </article>
  );
}
