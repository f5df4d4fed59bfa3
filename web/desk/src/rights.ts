// What a person may do in each area of the product. This only decides what is shown: the server checks every request.

import type { Role } from "tandem-client";

import type { Person } from "./api";

export type Area =
  | "phone"
  | "calls"
  | "conversations"
  | "customers"
  | "work-orders"
  | "campaigns"
  | "knowledge"
  | "training"
  | "quality"
  | "workforce"
  | "reports"
  | "system";

const ROLES: Role[] = ["service", "handler", "agent", "supervisor", "administrator"];

/** A preset role is the same everywhere. A custom role equals another preset in each area. */
export function roleIn(person: Person, area: Area): Role {
  return person.areas ? (person.areas[area] ?? "handler") : person.role;
}

export function isAtLeast(person: Person, least: Role, area: Area): boolean {
  return ROLES.indexOf(roleIn(person, area)) >= ROLES.indexOf(least);
}
