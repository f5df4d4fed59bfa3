// Articles for what the customer has said lately. They are found as the bot finds them, so they are public ones.

import { useQueries } from "@tanstack/react-query";
import { Button } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import type { Call } from "../floor";
import { KNOWLEDGE, occasionOf, queryOf } from "../knowledge/asking";
import { Reading } from "../knowledge/reading";

/** The latest utterances that are looked up. */
const UTTERANCES_MAX = 8;
const ARTICLES_MAX = 4;
const QUESTION_CHARACTERS_MAX = 300;

function pathFor(utterance: string): string {
  const q = [...utterance].slice(0, QUESTION_CHARACTERS_MAX).join("");
  return `${KNOWLEDGE}/candidates?${queryOf({ q, for_agent: true, language: /\p{Script=Han}/u.test(q) ? "zh" : "en" })}`;
}

export function SuggestedArticles({ call, said }: { call: Call; said: string[] }): ReactNode {
  const { api } = useDesk();
  const { t } = useText();
  const [opened, open] = useState<number>();
  const [articles, setArticles] = useState<Http.BotCandidate[]>([]);
  const answers = useQueries({
    queries: [...new Set(said.slice(-UTTERANCES_MAX).map(pathFor))].map((path) => ({
      queryKey: [path],
      queryFn: () => api.ask<Http.BotCandidate[]>(path),
      staleTime: Number.POSITIVE_INFINITY,
    })),
  });
  // The newest utterance counts most. A suggestion stays until newer ones take its place.
  const found = answers.map(({ data }) => data?.slice(0, 2) ?? []).reverse();
  const distinct = new Map([...found.flat(), ...articles].map((candidate) => [candidate.article, candidate]));
  const shown = [...distinct.values()].slice(0, ARTICLES_MAX);
  useEffect(() => {
    if (shown.some(({ article }, place) => article !== articles[place]?.article)) setArticles(shown);
  });
  const error = answers.at(-1)?.error;
  return (
    <>
      {shown.length > 0 && (
        <div className="row transcript-articles" data-testid="suggested-articles">
          <h3>{t("transcriptArticles")}</h3>
          {shown.map(({ article, title }) => (
            <Button
              key={article}
              size="small"
              aria-expanded={opened === article}
              onClick={() => open(opened === article ? undefined : article)}
            >
              {title}
            </Button>
          ))}
        </div>
      )}
      {error && <div className="soft small">{t("transcriptArticlesFailed", { reason: wrong(error) })}</div>}
      {opened && (
        <Reading key={opened} number={opened} coming={occasionOf(call)} open={open} close={() => open(undefined)} />
      )}
    </>
  );
}
