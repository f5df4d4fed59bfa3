// Articles for what the customer has said lately, or the agent has typed. They are found as the bot finds them, so they are public.

import "./transcripts.css";

import { Button } from "antd";
import { type ReactNode, useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import type { Call } from "../floor";
import { occasionOf } from "../knowledge/asking";
import { Reading } from "../knowledge/reading";

/** The latest utterances that are looked up. */
const UTTERANCES_MAX = 8;
const ARTICLES_MAX = 4;
const QUESTION_CHARACTERS_MAX = 300;

export function SuggestedArticles({ call, said }: { call?: Call; said: string[] }): ReactNode {
  const { api } = useDesk();
  const { t } = useText();
  const [opened, open] = useState<number>();
  const [shown, setShown] = useState<Http.BotCandidate[]>([]);
  const [error, setError] = useState<unknown>();
  const lookups = useRef({ asked: new Set<string>(), last: Promise.resolve() }).current;

  async function lookUp(utterance: string): Promise<void> {
    const q = [...utterance].slice(0, QUESTION_CHARACTERS_MAX).join("");
    const query = { q, for_agent: true, language: /\p{Script=Han}/u.test(q) ? "zh" : "en" };
    const found = (await api.call("GET /knowledge/candidates", { query })).slice(0, 2);
    // The newest utterance counts most. A suggestion stays until newer ones take its place.
    setShown((old) =>
      [...new Map([...found, ...old].map((one) => [one.article, one])).values()].slice(0, ARTICLES_MAX),
    );
    setError(undefined);
  }
  useEffect(() => {
    for (const utterance of said.slice(-UTTERANCES_MAX)) {
      if (lookups.asked.has(utterance)) continue;
      lookups.asked.add(utterance);
      lookups.last = lookups.last.then(() => lookUp(utterance)).catch(setError);
    }
  });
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
      {error !== undefined && (
        <div className="soft small">{t("transcriptArticlesFailed", { reason: wrong(error) })}</div>
      )}
      {opened && (
        <Reading key={opened} number={opened} coming={occasionOf(call)} open={open} close={() => open(undefined)} />
      )}
    </>
  );
}
