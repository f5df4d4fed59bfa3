// Asks an agent before they dial a number that is listed for one purpose, because only they know why they call.
// The node refuses a number that is listed for all calls.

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
  const lookup = api.call("GET /campaigns/do-not-call/{phone}", { path: { phone: number } }).then(
    (entry) => Boolean(entry.purpose),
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
