// What knowledge has on every page: the announcements that wait to be read, and a word when it is one's turn.

import { App, Button } from "antd";
import { useEffect } from "react";

import { useDesk, useText } from "../context";
import { useRead } from "../read";
import { STEPS } from "./words";

export default function Everywhere() {
  const { changes } = useDesk();
  const { t } = useText();
  const { notification } = App.useApp();
  const { answer } = useRead("GET /knowledge/duties", {});
  useEffect(() => changes.listen(() => {
    const change = changes.get().filter(({ subject, asks_you }) => subject === "article" && asks_you).at(-1);
    const what = change && STEPS[change.what];
    if (!what) return;
    const isSuggestion = ["suggest", "answer"].includes(change.what);
    const href = `#/knowledge/${isSuggestion ? "feedback" : change.about}`;
    const title = isSuggestion ? t(what) : t("knowTold", { number: change.about, what: t(what) });
    if (location.hash !== href) notification.open({ key: "article", title, role: "status", description: <a href={href}>{t("knowShow")}</a> });
  }));
  return (
    <>
      {answer && answer.unread > 0 && <Button danger href="#/knowledge/unread">{t("knowToRead", { count: answer.unread })}</Button>}
      {answer && answer.waiting > 0 && <Button href="#/knowledge/waiting">{t("knowToDecide", { count: answer.waiting })}</Button>}
    </>
  );
}
