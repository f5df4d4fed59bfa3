// Says on any page that an order waits for this person: the latest one, so that a hundred do not cover the screen.

import { App } from "antd";
import { useEffect } from "react";

import { useDesk } from "../context";
import { STEPS, useWords } from "./words";

export default function Told() {
  const desk = useDesk();
  const { changes } = desk;
  const { t, say } = useWords();
  const { notification } = App.useApp();
  useEffect(() => changes.listen(() => {
    const change = changes.get().filter(({ subject, asks_you }) => subject === "orders" && asks_you).at(-1);
    if (!change || location.hash.split("?")[0] === `#/orders/${change.about}`) return;
    const title = t("orderTold", { number: change.about, what: say(STEPS[change.what]) });
    notification.open({ key: "order", title, role: "status", description: <a href={`#/orders/${change.about}`}>{t("orderShow")}</a> });
    if (desk.isHolder && document.hidden && window.Notification?.permission === "granted") new Notification(title, { tag: "order" });
  }));
  return null;
}
