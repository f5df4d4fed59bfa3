// All that these pages ask of knowledge: a link to an article, and a box that finds one.

import { Select } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Mark } from "../parts";
import { useRead } from "../read";

export function Article({ article, title, isArchived }: Http.CourseStep & { isArchived?: boolean | undefined }) {
  const { t } = useText();
  if (isArchived) return <span className="soft">{title} <Mark tone="held">{t("learnArchived")}</Mark></span>;
  return <a className="learning-link" href={`#/knowledge/${article}`}>{title || t("learnArticleNumber", { article })}</a>;
}

/** Shows the article that is `chosen`, if it keeps one. */
export function FindArticle({ label, chosen, choose }: { label: string; chosen?: number | null | undefined; choose: (step: Http.CourseStep | undefined) => void }) {
  const { t } = useText();
  const [sought, setSought] = useState("");
  const { answer, error } = useRead("GET /articles", sought.trim() ? { query: { q: sought.trim() } } : undefined);
  const title = useRead("GET /articles/{article}", chosen ? { path: { article: chosen } } : undefined).answer?.content.title;
  const options = (answer?.items ?? []).map(({ number, title }) => ({ value: number, label: title }));
  return (
    <Select<number | null, { value: number; label: string }>
      allowClear aria-label={label} placeholder={t("learnArticleFind")} showSearch={{ filterOption: false, onSearch: setSought }}
      value={chosen ?? null} options={options} labelRender={({ label, value }) => label ?? title ?? t("learnArticleNumber", { article: value })}
      notFoundContent={error ?? (answer ? undefined : null)}
      onChange={(article) => choose(article ? { article, title: options.find(({ value }) => value === article)?.label ?? "" } : undefined)}
    />
  );
}
