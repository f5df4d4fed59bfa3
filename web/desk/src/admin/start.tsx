// Where the configuration begins: the five things that make a call centre, what there is of each, and the next step.

import { Button } from "antd";

import { useText } from "../context";
import { Mark } from "../parts";
import type { Draft } from "./drafts";
import { called, listOf } from "./entries";
import { help } from "./help";
import { FIRST } from "./layout";
import { ConfigurationWarnings } from "./warnings";
import { word } from "./words";

/** So many are named. */
const NAMED = 4;

export function Start({ draft, rest }: { draft: Draft; rest: (readonly [key: string, title: string])[] }) {
  const { language, t } = useText();
  const queues = listOf(draft.entries, "queue");
  const served = new Set(["agent", "agent_range"].flatMap((section) => listOf(draft.entries, section)).flatMap((agent) => (agent["queues"] ?? []) as string[]));
  const alone = queues.filter((queue) => !served.has(String(queue["id"]))).map((queue) => called("queue", queue));
  /** What is missing, or what holds where there is none. */
  const missing: Record<string, string | undefined> = {
    agent: alone.length > 0 ? t("nobodyServes", { queue: alone.join(", ") }) : undefined,
    trunk: listOf(draft.entries, "trunk").length === 0 ? t("noLine") : undefined,
  };
  const next = FIRST.find((section) => listOf(draft.entries, section).length === 0) ?? (alone.length > 0 ? "agent" : undefined);

  function names(section: string): string {
    const all = listOf(draft.entries, section).map((entry) => called(section, entry));
    const shown = all.slice(0, NAMED).join(language === "zh" ? "、" : ", ");
    return all.length > NAMED ? t("namesAndMore", { names: shown, count: language === "zh" ? all.length : all.length - NAMED }) : shown;
  }
  return (
    <div className="stack">
      <ConfigurationWarnings />
      <ol className="sheet set-steps" aria-label={t("setUp")}>
        {FIRST.map((section) => {
          const there = names(section);
          return (
            <li key={section}>
              <Mark tone={there ? (section === next ? "held" : "free") : "away"}><span className="set-hidden">{there ? "" : t("vacant")}</span></Mark>
              <div>
                <h2><a href={`#/configuration/${section}`}>{word(language, `section:${section}`)}</a></h2>
                <div>{there || help(language, `section:${section}`)}</div>
                {missing[section] && <div className="soft small">{missing[section]}</div>}
              </div>
              <Button type={section === next ? "primary" : "default"} href={`#/configuration/${section}/new`}>{t("addOne", { what: word(language, `one:${section}`) })}</Button>
            </li>
          );
        })}
      </ol>
      <h2>{t("moreToSetUp")}</h2>
      <nav className="set-more" aria-label={t("moreToSetUp")}>
        {rest.map(([key, title]) => (
          <a key={key} href={`#/configuration/${key}`} className="sheet"><strong>{title}</strong><span className="soft small">{help(language, `section:${key}`)}</span></a>
        ))}
      </nav>
    </div>
  );
}
