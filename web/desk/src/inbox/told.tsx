// Says on any page that a conversation needs this person: by a sound, a notice, and a count in the window's title.

import { App } from "antd";
import { useEffect } from "react";

import { useDesk, useText } from "../context";
import { useShown } from "../desk";
import { useRead } from "../read";
import { chimes } from "../sound";
import type { Key } from "../text";
import { useTitles } from "./asking";
import { needing } from "./count";
import { heldConversations } from "./held";

const TITLES: Record<string, Key> = { given: "inboxGiven", whisper: "inboxCalled", message: "inboxWritten", overdue: "inboxOverdue" };

export default function Told() {
  const desk = useDesk();
  const { changes, lights, person } = desk;
  const { t } = useText();
  const titles = useTitles();
  const { notification } = App.useApp();
  const isOver = useShown(lights).connection === "over";
  const { answer } = useRead("GET /conversations", isOver ? undefined : { query: { list: "mine" } });
  const own = (answer?.items ?? []).filter(({ agent }) => agent === person.agent);
  const count = own.filter(({ state, due_since, unread }) => state === "given" || (state === "open" && due_since) || unread > 0).length
    + (answer?.items ?? []).filter(({ agent, mentioned }) => agent !== person.agent && mentioned?.includes(person.agent)).length;
  const given = own.find(({ state, is_reserved }) => state === "given" && !is_reserved);
  const held = own.filter(({ state, is_reserved }) => !is_reserved && (state === "given" || state === "open")).length;
  useEffect(() => heldConversations.set(held), [held]);

  function tell(key: string, title: string, about: number, duration?: number) {
    const description = <a href={`#/inbox/${about}`} onClick={() => notification.destroy(key)}>{t("orderShow")}</a>;
    notification.open({ key, title, description, role: "status", ...(duration === undefined ? {} : { duration }) });
  }

  useEffect(() => changes.listen(() => {
    const change = changes.get().filter((change) => change.subject === "conversation" && change.asks_you).at(-1);
    if (!change || (location.hash.split("?")[0] === `#/inbox/${change.about}` && document.hasFocus())) return;
    const title = t(TITLES[change.what] ?? "inboxNeedsYou", { number: change.about });
    if (desk.isHolder) chimes();
    if (change.what !== "given" && (change.what !== "message" || !location.hash.startsWith("#/inbox"))) tell("written", title, change.about);
    if (!desk.isHolder || !document.hidden || window.Notification?.permission !== "granted") return;
    new Notification(title, { tag: "conversation" }).onclick = () => (window.focus(), (location.hash = `#/inbox/${change.about}`));
  }));

  // One that is not opened goes back to its queue: so its notice stands until then.
  useEffect(() => {
    if (given) tell("given", `${t("inboxGiven")}${t("colon")}${titles.customer(given)}`, given.number, 0);
    return () => notification.destroy("given");
  }, [given?.number]);

  // Pages set the title, too.
  useEffect(() => {
    function put(count: number) {
      const title = (count > 0 ? `(${count}) ` : "") + document.title.replace(/^\(\d+\) /, "");
      if (title !== document.title) document.title = title;
      if (needing.get() !== count) needing.set(count);
    }
    const observer = new MutationObserver(() => put(count));
    observer.observe(document.querySelector("title")!, { childList: true });
    put(count);
    return () => (observer.disconnect(), put(0));
  }, [count]);
  return null;
}
