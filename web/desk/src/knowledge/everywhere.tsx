// What knowledge has on every page: the announcements that wait to be read, and a word when it is one's turn.

import { App, Button } from "antd";
import { useEffect } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { KNOWLEDGE, useKnown } from "./asking";
import { STEPS } from "./words";

/** Only those who work on an article get news of it. */
const ASKS_EVERY_MS = 60_000;

export default function Everywhere() {
  const { changes } = useDesk();
  const { t } = useText();
  const { notification } = App.useApp();
  const { answer, again } = useKnown<Http.KnowledgeDuties>(`${KNOWLEDGE}/duties`);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || again(), ASKS_EVERY_MS);
    return () => clearInterval(timer);
  }, []);
  useEffect(() => changes.listen(() => {
    const change = changes.get().filter(({ subject, asks_you }) => subject === "article" && asks_you).at(-1);
    const what = change && STEPS[change.what];
    if (!what) return;
    const isSuggestion = ["suggest", "answer"].includes(change.what);
    const href = `#/knowledge/${isSuggestion ? "feedback" : change.about}`;
    const title = isSuggestion ? t(what) : t("knowTold", { number: change.about, what: t(what) });
    if (location.hash !== href) notification.open({ key: "article", title, role: "status", placement: "bottomLeft", description: <a href={href}>{t("knowShow")}</a> });
  }));
  return (
    <>
      {answer && answer.unread > 0 && <Button danger href="#/knowledge/unread">{t("knowToRead", { count: answer.unread })}</Button>}
      {answer && answer.waiting > 0 && <Button href="#/knowledge/waiting">{t("knowToDecide", { count: answer.waiting })}</Button>}
    </>
  );
}
