// Whom a call is with, in the largest letters of the page.

import { linkTo } from "../address";
import { campaignWork, itemOfCall } from "../campaigns/agent/work";
import { useText } from "../context";
import { useShown } from "../desk";
import { customerOf, type Call } from "../floor";
import { useNames } from "../names";
import { useKnown } from "./known";

/** The other party's name, if it is known, their number, and their customer page. */
export function useParty(call: Call): { name: string | undefined; number: string; href: string | undefined } {
  const [known] = useKnown(call);
  const { t } = useText();
  const nameOf = useNames();
  const { name: told, number } = customerOf(call);
  const shown = number === "" || number === "anonymous" ? t("hidden") : number;
  const lead = itemOfCall(useShown(campaignWork), call.id)?.lead.name || undefined;
  const outside = known?.customer?.name ?? lead ?? told;
  const inside = outside ?? nameOf("number", number);
  const name = outside ?? (inside === number ? undefined : inside);
  return { name, number: shown, href: known?.customer ? linkTo.customer(known.customer.id) : undefined };
}

export function Title({ call }: { call: Call }) {
  const { name, number } = useParty(call);
  return (
    <div>
      <div className="desk-whom">{name ?? number}</div>
      {name && <span className="soft number">{number}</span>}
    </div>
  );
}
