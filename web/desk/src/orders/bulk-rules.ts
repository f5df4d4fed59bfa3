// Which bulk actions are offered for some orders.
//
// A list does not say which actions each row allows, so this follows the defaults of `rights.rs` and the types' rules.
// It only chooses the buttons: the server decides for each order.

import type { Http } from "tandem-client";

import type { Person } from "../api";

type Rule = [verb: Http.Verb, by: Http.Office[], fits: (order: Http.WorkOrder) => boolean];

const STAFF: Http.Office[] = ["agent", "reviewer", "dispatcher", "approver"];

const RULES: Rule[] = [
  ["review", ["reviewer"], ({ state }) => state === "new"],
  ["approve", ["approver"], ({ state }) => state === "approval"],
  ["assign", ["dispatcher"], ({ state }) => ["unassigned", "replied", "callback"].includes(state)],
  ["sign", ["unit"], ({ state }) => state === "assigned"],
  ["urge", STAFF, ({ answered }) => !answered],
  ["note", [...STAFF, "unit"], () => true],
  ["close", ["reviewer"], ({ state }) => state !== "split" && state !== "closed"],
  ["close", ["agent"], ({ state }) => state === "callback"],
  ["reopen", ["reviewer"], ({ state, merged_into }) => state === "closed" && !merged_into],
];

type Member = Pick<Person, "agent" | "role">;

export function worksOn(unit: Http.Unit, type: string): boolean {
  return !unit.types?.length || unit.types.includes(type);
}

function officesOf({ agent, role }: Member, setup: Http.OrderSetup, order: Http.WorkOrder): Http.Office[] {
  const own = setup.units.filter(({ people = [], leaders = [] }) => [...people, ...leaders].includes(agent));
  const offices = own.flatMap((unit) => (worksOn(unit, order.type) ? (unit.offices ?? []) : []));
  if (own.some(({ id }) => id === order.unit)) offices.push("unit");
  if (role === "agent") offices.push("agent");
  return role === "supervisor" || role === "administrator" ? [...offices, ...STAFF] : offices;
}

/** The actions that this person can take on at least one of the orders. */
export function bulkVerbs(person: Member, setup: Http.OrderSetup, orders: Http.WorkOrder[]): Http.Verb[] {
  const offered = RULES.filter(([verb, by, fits]) =>
    orders.filter(fits).some((order) => {
      const rule = setup.types.find(({ id }) => id === order.type)?.rule?.find((rule) => rule.verb === verb);
      return officesOf(person, setup, order).some((office) => (rule ? rule.by : by)?.includes(office));
    }),
  );
  return [...new Set(offered.map(([verb]) => verb))];
}
