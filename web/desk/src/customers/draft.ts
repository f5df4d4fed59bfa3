// What the customer form holds, and what is wrong with it. Pure.

import type { CustomerView, Http } from "tandem-client";

import type { Key } from "../text";

export type Contact = CustomerView["contacts"][number];

export const CHANNELS: Record<Contact["channel"], Key> = {
  phone: "phone",
  email: "email",
  wechat: "wechat",
  fax: "fax",
};

/** Of contacts, and of custom fields. */
export const ENTRIES_MAX = 32;

export interface Values {
  name: string;
  account: string;
  class: string;
  address: string;
  note: string;
  contacts: Contact[];
  fields: [name: string, value: string][];
}

/** Problems by the place of their field: `name`, `account`, `contact-0`, `field-2`, `typed-Birthday`. */
export type Problems = Record<string, Key>;

/** By the reason for which the server refuses the value of a typed field. */
export const TYPE_PROBLEMS: Record<string, Key> = {
  "customer-field-not-number": "customerBadAmount",
  "customer-field-number-ambiguous": "customerBadAmount",
  "customer-field-not-date": "customerBadDate",
  "customer-field-not-yes-no": "customerBadChoice",
  "customer-field-not-choice": "customerBadChoice",
};

export function valuesOf(customer: Partial<CustomerView>): Values {
  return {
    name: customer.name ?? "",
    account: customer.account ?? "",
    class: customer.class ?? "",
    address: customer.address ?? "",
    note: customer.note ?? "",
    contacts: customer.contacts?.length ? customer.contacts : [{ channel: "phone", address: "" }],
    fields: Object.entries(customer.fields ?? {}),
  };
}

export function bodyOf(values: Values, version: number): Http.CustomerBody {
  const contacts = values.contacts.filter(({ address }) => address.trim());
  return { ...values, version, contacts, fields: Object.fromEntries(values.fields) };
}

/** Rejects only what is plainly wrong. The server knows every notation of a number, and has the last word. */
function isPlausible({ channel, address }: Contact): boolean {
  const text = address.normalize("NFKC").trim();
  if (channel === "wechat" || text === "") return true;
  if (channel === "email") return /^[^\s@]+@\S+$/.test(text);
  return /^tel:/i.test(text) || (!/\p{L}/u.test(text) && /\d.*\d/.test(text));
}

export function contactProblem({ channel }: Contact): Key {
  return channel === "email" ? "customerBadEmail" : "customerBadNumber";
}

export function problemsOf({ name, contacts, fields }: Values): Problems {
  const problems: Problems = name.trim() ? {} : { name: "customerNeedsName" };
  contacts.forEach((contact, place) => {
    if (!isPlausible(contact)) problems[`contact-${place}`] = contactProblem(contact);
  });
  const names = fields.map(([field]) => field.trim());
  fields.forEach(([field, value], place) => {
    if (!field.trim() && value.trim()) problems[`field-${place}`] = "customerFieldNeedsName";
    if (field.trim() && names.indexOf(field.trim()) < place) problems[`field-${place}`] = "customerFieldTwice";
  });
  return problems;
}
