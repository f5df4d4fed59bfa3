// What the bot would answer to a customer's last words, for the agent who writes to them, and a search.
//
// Offers only what customers may have. Who takes `onSend` says that it was sent: that is not noted here.

import { Button } from "antd";
import { useEffect, useState } from "react";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { useRead } from "../read";
import { useSearch } from "./asking";
import { Finder } from "./parts";

function Offer({ article, onSend }: { article: number; onSend(text: string, article: number): void }) {
  const { t } = useText();
  const { answer, error } = useRead("GET /knowledge/answers/{article}", { path: { article } });
  if (!answer) return <Wrong error={error} />;
  return (
    <div className="know-offer">
      <details>
        <summary><b>{answer.title}</b><span className="know-excerpt">{answer.text.slice(0, 200)}</span></summary>
        <p>{answer.text}</p>
      </details>
      <Button size="small" aria-label={t("knowSendThis", { title: answer.title })} onClick={() => onSend(answer.text, article)}>{t("knowUse")}</Button>
    </div>
  );
}

export function Suggestions({ question, onSend }: { question: string; onSend(text: string, article: number): void }) {
  const { t } = useText();
  const [typed, type] = useState("");
  const [chosen, choose] = useState<number>();
  const q = [...question.trim()].slice(0, 300).join("");
  const { answer } = useRead("GET /knowledge/candidates", q ? { query: { q, language: /\p{Script=Han}/u.test(q) ? "zh" : "en" } } : undefined);
  const { page, error, found, isCurrent } = useSearch(typed, { public: true, limit: 5 }, typed.trim() !== "");
  useEffect(() => choose(undefined), [q]);
  const offered = new Set([...(chosen ? [chosen] : []), ...(typed.trim() ? [] : (answer ?? [])).map(({ article }) => article)]);
  return (
    <div className="know-finder" data-testid="suggestions">
      <Finder typed={typed} type={type} items={page?.items} isCurrent={isCurrent} open={(number) => (found(), choose(number), type(""))}><Wrong error={error} /></Finder>
      {[...offered].map((article) => <Offer key={article} article={article} onSend={onSend} />)}
      {answer?.length === 0 && !chosen && !typed && <span className="soft small">{t("knowNoCandidates")}</span>}
    </div>
  );
}
