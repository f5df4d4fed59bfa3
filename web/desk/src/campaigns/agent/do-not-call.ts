// Asks an agent before they dial a number on the do-not-call list by hand. It may be a service call, so they decide.

import type { App } from "antd";

import { type Api, Refused } from "../../api";
import type { Text } from "../../context";

/** Extensions and names are never listed. */
const OUTSIDE_NUMBER = /^[^a-z@]*(\d[^a-z@\d]*){7}$/i;

/** The lookup must not hold up a call, as during a failover. */
const LOOKUP_MS = 1_500;

type Dialogs = Pick<ReturnType<typeof App.useApp>, "message" | "modal">;

/** The node's answers for a number that is not on the list, and for one that cannot be. */
const NOT_LISTED = ["not-found", "bad-request"];

export async function mayDial(api: Api, { message, modal }: Dialogs, t: Text["t"], number: string): Promise<boolean> {
  if (!OUTSIDE_NUMBER.test(number)) return true;
  const lookup = api.ask(`/api/v1/campaigns/do-not-call/${encodeURIComponent(number)}`).then(
    () => true,
    (error: unknown) => (error instanceof Refused && NOT_LISTED.includes(error.body.code) ? false : undefined),
  );
  const isListed = await Promise.race([lookup, new Promise<undefined>((resolve) => setTimeout(resolve, LOOKUP_MS))]);
  if (isListed === undefined) void message.warning(t("leadUnchecked", { number }));
  if (!isListed) return true;
  return modal.confirm({
    title: t("leadListed", { number }),
    content: t("leadListedHelp"),
    okText: t("leadCallAnyway"),
    okButtonProps: { danger: true },
    cancelText: t("cancel"),
  });
}
