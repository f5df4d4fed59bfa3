// Whom or what an alarm is about, in Chinese. It is read from the alarm's English detail.

import type { Alarm } from "tandem-client";

const QUEUE = /(?:wait in|waited in|callers of) ([^\s,]+)/g;
const EMERGENCY = /^(?:(.*) \(\S+\)|phone (\S+))(?: at phone (\S+))?(?: at site (.+))? dialled (\d+) in call /s;

/** Empty for an alarm whose explanation leads to a page that names it. */
export function subjectInChinese(
  { name, detail, about }: Pick<Alarm, "name" | "detail" | "about">,
  queues: Record<string, { name: string }> = {},
): string {
  switch (name) {
    case "nobody-serves-a-queue":
    case "callers-wait":
      return [...new Set([...detail.matchAll(QUEUE)].flatMap(([, id = ""]) => queues[id]?.name ?? []))].join("、");
    case "holidays-unknown":
    case "orders-misdated":
      return /^order \S+/.exec(detail)?.[0].replace("order", "工单") ?? "";
    case "emergency-call": {
      const [, person, shared, phone = shared, site, number] = EMERGENCY.exec(detail) ?? [];
      const who = [person, phone && `话机 ${phone}`, site && `站点 ${site}`].filter(Boolean).join("，");
      // In an emergency, English is better than nothing.
      return number ? `${who} 拨打了 ${number}` : detail;
    }
    default:
      return about ? `节点 ${about}` : "";
  }
}
