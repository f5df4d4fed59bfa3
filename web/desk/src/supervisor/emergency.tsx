// Tells supervisors of each emergency call, on whatever page they are. Only their connections receive alarms.

import { App } from "antd";
import { useEffect, useRef, useSyncExternalStore } from "react";

import { subjectInChinese } from "../cluster/alarm-subject";
import { alarmWords } from "../cluster/alarm-words";
import { useDesk, useText } from "../context";

export default function EmergencyAlerts(): null {
  const desk = useDesk();
  const { language } = useText();
  const { notification } = App.useApp();
  const alarms = useSyncExternalStore(desk.floor.listen, () => desk.floor.get().alarms);
  // By their text, because an alarm has another id at each node.
  const told = useRef(new Set<string>());
  useEffect(() => {
    for (const { name, detail, since } of Object.values(alarms)) {
      if (name !== "emergency-call" || told.current.has(detail)) continue;
      told.current.add(detail);
      const { title, explanation } = alarmWords(name, language);
      const who = language === "zh" ? subjectInChinese({ name, detail }) : detail;
      const description = (
        <>
          <p>
            {new Date(since).toLocaleTimeString(language)} {who}
          </p>
          {explanation}
        </>
      );
      notification.error({ key: detail, title, description, duration: 0 });
      if (desk.isHolder && document.hidden && window.Notification?.permission === "granted")
        new Notification(title, { tag: detail, body: who, requireInteraction: true });
    }
  }, [alarms, desk, language, notification]);
  return null;
}
