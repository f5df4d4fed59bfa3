// For who works on an article: its revisions and how they differ, what was done with it, and who has read it.

import { Button, Select } from "antd";
import { diffArrays, diffLines } from "diff";
import { useMemo, useState } from "react";
import type { Http } from "tandem-client";

import { useText, type Text } from "../context";
import { useNames } from "../names";
import { Wrong } from "../orders/parts";
import { Mark, When } from "../parts";
import { useRead } from "../read";
import { VisibleRows } from "../visible-rows";
import { State } from "./parts";
import { STEPS } from "./words";

/** How long two texts are compared, before all of one is shown against all of the other. */
const timeout = 500;

/** All that a revision says, as lines. */
function linesOf({ title, body, tags, keywords, phrasings, files, from, until }: Http.ArticleContent, t: Text["t"]): string {
  const time = (at?: number | null) => (at ? [new Date(at).toLocaleString()] : []);
  const lists = [
    [t("knowTags"), tags], [t("knowKeywords"), keywords], [t("knowPhrasings"), phrasings], [t("knowFiles"), files?.map(({ name, hash }) => `${name} (${hash.slice(0, 6)})`)],
    [t("knowFrom"), time(from)], [t("knowUntil"), time(until)],
  ] as const;
  return [title, "", body, ...lists.flatMap(([name, of]) => (of?.length ? [`${name}${t("colon")}${of.join(", ")}`] : [])), ""].join("\n");
}

/** Lines that changed are compared by their words, and Chinese by its characters. */
export function Difference({ before, after }: { before: Http.ArticleContent; after: Http.ArticleContent }) {
  const { t } = useText();
  const [old, text] = [linesOf(before, t), linesOf(after, t)];
  const parts = useMemo(() => {
    const lines = diffLines(old, text, { timeout }) ?? [{ value: old, removed: true, added: false }, { value: text, added: true, removed: false }];
    const words = (of: string) => of.match(/[^\P{L}\p{Script=Han}]+|\d+|[^]/gu) ?? [];
    return lines.flatMap((part, at) => {
      const [last, next] = [lines[at - 1], lines[at + 1]];
      if (part.removed && next?.added) return [];
      if (!part.added || !last?.removed) return [part];
      return diffArrays(words(last.value), words(part.value), { maxEditLength: 400 })?.map((of) => ({ ...of, value: of.value.join("") })) ?? [last, part];
    });
  }, [old, text]);
  if (old === text) return <p className="soft">{t("knowSame")}</p>;
  return <div className="know-difference" data-testid="difference">{parts.map(({ value, added, removed }, at) => (added ? <ins key={at}>{value}</ins> : removed ? <del key={at}>{value}</del> : value))}</div>;
}

export function Compare({ detail: { article, revision: { revision }, revisions, content } }: { detail: Http.ArticleDetail }) {
  const { t } = useText();
  const others = revisions.map((of) => of.revision).filter((of) => of !== revision);
  const [other, setOther] = useState(others.find((of) => of === article.published) ?? others.findLast((of) => of < revision) ?? others[0]!);
  const { answer, error } = useRead("GET /articles/{article}", { path: { article: article.number }, query: { revision: other } });
  const [before, after] = other < revision ? [answer?.content, content] : [content, answer?.content];
  return (
    <>
      <label className="row">
        {t("knowCompareWith")}
        <Select value={other} onChange={setOther} popupMatchSelectWidth={false} options={others.map((value) => ({ value, label: t("knowRevision", { revision: value }) }))} />
      </label>
      <Wrong error={error} />
      {before && after && <Difference before={before} after={after} />}
    </>
  );
}

export function History({ detail: { revisions, steps }, choose }: { detail: Http.ArticleDetail; choose: (revision: number) => void }) {
  const { t } = useText();
  const name = useNames();
  return revisions.toReversed().map(({ revision, state }) => (
    <div key={revision}>
      <div className="row"><Button size="small" onClick={() => choose(revision)}>{t("knowRevision", { revision })}</Button><State state={state} /></div>
      <ul className="order-steps">
        {steps.filter((step) => step.revision === revision).map(({ at, by, what, text }, place) => (
          <li key={place}>
            <b>{STEPS[what] ? t(STEPS[what]) : what}</b> <span className="soft small">{name("person", by)} <When at={at} /></span>
            {text && <p>{what === "restore" ? t("knowRevision", { revision: text }) : what === "take-over" ? name("person", text) : text}</p>}
          </li>
        ))}
      </ul>
    </div>
  ));
}

export function Readers({ article }: { article: Http.Article }) {
  const { t } = useText();
  const name = useNames();
  const { answer = [], error } = useRead("GET /articles/{article}/readers", { path: { article: article.number } });
  const mustConfirm = article.place.kind === "announcement";
  const has = (reader: Http.ArticleReader) => (mustConfirm ? reader.has_confirmed : reader.revision === article.published);
  return (
    <>
      <Wrong error={error} />
      <span>{t("knowReadBy", { count: answer.filter(has).length, all: answer.length })}</span>
      <table className="list">
        <VisibleRows items={answer.toSorted((one, other) => Number(has(one)) - Number(has(other)))} row={(reader) => (
          <tr key={reader.person}>
            <th>{name("person", reader.person)}</th>
            <td><Mark tone={has(reader) ? "free" : "held"}>{t(has(reader) ? "knowHasRead" : "knowUnread")}</Mark></td>
            <td className="soft">{reader.at && <>{t("knowRevision", { revision: reader.revision ?? "" })} · <When at={reader.at} /></>}</td>
          </tr>
        )} />
      </table>
    </>
  );
}
