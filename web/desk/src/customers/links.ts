// Where customers are at the desk, and how calls are linked to them.

import type { Http } from "tandem-client";

import type { Key } from "../text";

export const LINK_SOURCES: Record<Http.LinkSource, Key> = {
  number: "linkByNumber",
  account: "linkByAccount",
  campaign: "linkByCampaign",
  agent: "linkByAgent",
  inferred: "linkInferred",
  shared: "linkShared",
  erased: "customerErased",
};

/** Whether a number can lead to a customer: it is neither hidden nor the pseudonym of an erased person. */
export function isTraceable(number: string): boolean {
  return number !== "" && number !== "anonymous" && !number.startsWith("erased-");
}

/** Leads to the customer of a call, or else to the one who has this number. Without one, it offers to add them. */
export function linkToCaller(number: string, call?: string): string {
  return `#/customers/number/${encodeURIComponent(number)}${call ? `?call=${call}` : ""}`;
}

/** The preview of a merge, as a path for the router. */
export function mergePath(stays: string, duplicate: string): string {
  return `/customers/${stays}?dialog=merge&duplicate=${duplicate}`;
}
