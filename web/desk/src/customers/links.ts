// Where customers are, in the API and at the desk.

import type { ErrorBody, Http } from "tandem-client";

import { Refused } from "../api";
import { queries } from "../query";
import type { Key } from "../text";

export const CUSTOMERS = "/api/v1/customers";

export function customerPath(id: string): string {
  return `${CUSTOMERS}/${encodeURIComponent(id)}`;
}

export function callCustomerPath(call: string): string {
  return `/api/v1/calls/${encodeURIComponent(call)}/customer`;
}

export const LINK_SOURCES: Record<Http.LinkSource, Key> = {
  number: "linkByNumber",
  account: "linkByAccount",
  campaign: "linkByCampaign",
  agent: "linkByAgent",
  inferred: "linkInferred",
  shared: "linkShared",
  erased: "customerErased",
};

/** Why the server refused `useGet(path)`, if it did. */
export function refusalOf(path: string | undefined): ErrorBody | undefined {
  const error = queries.getQueryState([path])?.error;
  return error instanceof Refused ? error.body : undefined;
}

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
