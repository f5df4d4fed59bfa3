// Says on any page that a rule has found something, a review waits, a topic surges or a report was not mailed.

import { App } from "antd";
import { useEffect } from "react";
import type { Change } from "tandem-client";

import { linkTo } from "../address";
import { useDesk, useText } from "../context";
import type { Key } from "../text";

const NEWS: Record<string, [Key, (about: number) => string]> = {
  "quality assigned": ["qaToldAssigned", linkTo.review],
  "quality scored": ["qaToldScored", linkTo.review],
  "quality appealed": ["qaToldAppealed", linkTo.review],
  "quality resolved": ["qaToldResolved", linkTo.review],
  "quality corrected": ["qaToldCorrected", linkTo.review],
  "reports surge": ["trendTold", () => "#/reports/trends"],
  "reports not-mailed": ["rbToldNotMailed", () => "#/reports/dashboard"],
};

export default function Alerts(): null {
  const desk = useDesk();
  const { t } = useText();
  const { notification } = App.useApp();
  useEffect(() => {
    function tell(key: string, title: string, href: string, isUrgent: boolean): void {
      const description = <a href={href}>{t("qaShow")}</a>;
      notification.open({
        key,
        title,
        description,
        role: "status",
        ...(isUrgent ? { duration: 30 } : {}),
      });
      if (desk.isHolder && document.hidden && window.Notification?.permission === "granted")
        new Notification(title, { tag: key });
    }
    async function hear({ subject, what, about }: Change): Promise<void> {
      const news = NEWS[`${subject} ${what}`];
      if (news) return tell(subject, t(news[0]), news[1](about), what === "surge");
      const path = { finding: about };
      const { name, evidence, kind, contact } = await desk.api.call("GET /quality/findings/{finding}", { path });
      const agent = await desk.directory.nameOf(evidence.agent);
      tell("finding", t("qaToldFound", { rule: name, agent }), linkTo.inspected(kind, contact), true);
    }
    return desk.changes.listen(() => {
      const asked = desk.changes
        .get()
        .filter(({ subject, asks_you }) => asks_you && ["quality", "reports"].includes(subject));
      // Only the latest of each kind, so that a hundred do not cover the screen. A finding may be withdrawn meanwhile.
      for (const change of new Map(asked.map((change) => [change.what, change])).values())
        hear(change).catch(() => undefined);
    });
  }, [desk, notification, t]);
  return null;
}
