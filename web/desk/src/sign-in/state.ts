// Whether a person can sign in, and if not, why.

import type { Http } from "tandem-client";

import type { Colour } from "../frame/theme";
import type { Key } from "../text";

export function stateOf(account: Http.SignInAccount, now: number): [Key, Colour] {
  const { state, identity, is_refused, has_password, link_expires } = account;
  if (state === "suspended") return ["accountSuspended", "away"];
  if (identity && is_refused) return ["accountRefused", "talks"];
  if (identity || has_password) return ["active", "free"];
  if (!link_expires) return ["accountNoPassword", "held"];
  return link_expires > now ? ["accountInvited", "rings"] : ["accountInvitationExpired", "held"];
}
