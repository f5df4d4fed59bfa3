// Asks an agent before they dial a number on the do-not-call list by hand. It may be a service call, so they decide.

import type { App } from "antd";

import type { Api } from "../../api";
import type { Text } from "../../context";

/** Extensions and names are never listed. */
const OUTSIDE_NUMBER = /^[^a-z@]*(\d[^a-z@\d]*){7}$/i;

/** The lookup must not hold up a call, as during a failover. */
const LOOKUP_MS = 1_500;

type Modals = ReturnType<typeof App.useApp>["modal"];

export async function mayDial(api: Api, modal: Modals, t: Text["t"], number: string): Promise<boolean> {
  if (!OUTSIDE_NUMBER.test(number)) return true;
  const lookup = api.ask(`/api/v1/campaigns/do-not-call/${encodeURIComponent(number)}`).catch(() => undefined);
  const entry = await Promise.race([lookup, new Promise((resolve) => setTimeout(resolve, LOOKUP_MS))]);
  if (!entry) return true;
  return modal.confirm({
    title: t("leadListed", { number }),
    content: t("leadListedHelp"),
    okText: t("leadCallAnyway"),
    okButtonProps: { danger: true },
    cancelText: t("cancel"),
  });
}
