// Every GET route of the OpenAPI document, alone and with each of its parameters. A new route or parameter needs no entry here,
// unless the report names it as not measured.

import { readFileSync } from "node:fs";

import type { Ask } from "./centre";
import { idOf, phoneOf, word } from "./rows";

interface Schema {
  $ref?: string;
  type?: string | string[];
  const?: string;
  enum?: string[];
  anyOf?: Schema[];
  oneOf?: Schema[];
}

interface Parameter {
  name: string;
  in: string;
  required?: boolean;
  schema: Schema;
}

interface Description {
  paths: Record<string, { get?: { parameters?: Parameter[] } }>;
  components: { schemas: Record<string, Schema> };
}

const API: Description = JSON.parse(readFileSync(new URL("../../../../docs/openapi.json", import.meta.url), "utf8"));

/** A regular customer, with many calls, orders and conversations. */
export const REGULAR = 1_007;

export const WEEK = { from: Date.now() - 7 * 86_400_000, to: Date.now() };

/** Values of parameters, by the parameter's name, or by the path before it. */
const SAMPLES: Record<string, (string | number)[]> = {
  q: [word(REGULAR, 1), word(REGULAR, 1).slice(0, 2), phoneOf(REGULAR).slice(-6), "nothingness"],
  phone: [phoneOf(REGULAR)],
  number: [phoneOf(REGULAR)],
  prefix: ["+4420"],
  account: [`K-${7_000_000 + REGULAR}`],
  customer: [idOf(REGULAR)],
  for_customer: [idOf(REGULAR)],
  agent: ["ana", "person7"],
  person: ["ana", "person7"],
  queue: ["support", "chat"],
  type: ["delivery", "unused"],
  unit: ["unused"],
  source: ["partner:city"],
  label: ["unused"],
  channel: ["chat"],
  ids: [`customer:${idOf(REGULAR)}`],
  at_ms: [WEEK.to + 86_400_000],
  where: [{ recorded: true }, { transferred: true }, { score_at_most: 5 }, { agent: "ana" }, { queue: "support" }].map(
    (of) => JSON.stringify(of),
  ),
  "callers/": [phoneOf(REGULAR)],
  "customers/": [idOf(REGULAR)],
  "sales/customers/": [idOf(REGULAR)],
  "configuration/objects/": ["agent"],
  "quality/contacts/": ["call"],
  format: ["csv"],
  calendar: ["opening"],
  "campaigns/": [1],
  "campaigns/do-not-call/": ["+442079460667"],
  "learning/trainees/": ["ana"],
  "prompts/": ["simulated-greeting.wav"],
};

/** Lists that have the things of a path, where the path's beginning is not that list. */
const LISTS: Record<string, string> = {
  "calls/": "cdrs?number=%2B442079460101",
  "quality/contacts/call/": "cdrs?number=%2B442079460101",
  "conversations/": "conversations?list=open",
  "knowledge/answers/": "articles",
};

/** Combinations that no single parameter shows. */
const COMBINED = [
  "orders?sort=due&offset=90000",
  "orders?sort=state&descending=true&type=delivery",
  "orders?sort=unit&state=closed&major=false",
  "customers?order=name&after=90000",
  "customers?order=name&q=ve",
  "customers?order=newest&q=ve",
  "customers?order=newest&q=700",
  "conversations?list=closed&agent=person7",
  "conversations?list=closed&queue=support",
];

function choicesOf(schema: Schema): (string | boolean)[] {
  if (schema.$ref) return choicesOf(API.components.schemas[schema.$ref.split("/").at(-1)!]!);
  if ([schema.type].flat().includes("boolean")) return [true, false];
  return [schema.const ?? [], schema.enum ?? [], (schema.anyOf ?? schema.oneOf ?? []).flatMap(choicesOf)].flat();
}

function valuesOf({ name, schema }: Parameter): (string | number | boolean)[] {
  const choices = choicesOf(schema);
  return choices.length > 0 ? choices : (SAMPLES[name] ?? []);
}

/** The id of the first thing in a list. */
export async function firstOf(ask: Ask, list: string, name = "id"): Promise<string | undefined> {
  const answer: unknown = await (await ask(list)).json().catch(() => []);
  const [item] = (Array.isArray(answer) ? answer : Object.values(answer as object).find(Array.isArray)) ?? [];
  const id = [name, "id", "recording", "call", "number", "revision"]
    .map((key) => item?.[key])
    .find((id) => id !== undefined);
  return typeof id === "object" ? undefined : id?.toString();
}

async function filled(ask: Ask, route: string): Promise<string | undefined> {
  const [, before, name, after] = /^(.*?)\{(\w+)\}(.*)$/.exec(route) ?? [];
  if (before === undefined || name === undefined) return route;
  const sample = (SAMPLES[before] ?? SAMPLES[name])?.[0];
  const id = sample ?? (await firstOf(ask, LISTS[before] ?? before.slice(0, -1), name));
  return id === undefined ? undefined : filled(ask, `${before}${encodeURIComponent(id)}${after}`);
}

/** The address of each read by its name, which is the same at every size. A route without a thing to ask about has none. */
export async function reads(ask: Ask): Promise<Map<string, string | undefined>> {
  const all = new Map<string, string | undefined>(COMBINED.map((address) => [address, address]));
  for (const [whole, { get }] of Object.entries(API.paths)) {
    if (!get) continue;
    const route = whole.replace("/api/v1/", "");
    const [path, parameters] = [await filled(ask, route), (get.parameters ?? []).filter((of) => of.in === "query")];
    const has = (name: string): boolean => parameters.some((parameter) => parameter.name === name);
    const period = has("from") ? { from: WEEK.from, ...(has("to") && { to: WEEK.to }) } : {};
    const required = parameters.filter((parameter) => parameter.required);
    const base = Object.fromEntries(required.map((parameter) => [parameter.name, valuesOf(parameter)[0]]));
    if (route.startsWith("reports/") || "from" in base) Object.assign(base, period);
    const add = (name: string, query: object): unknown =>
      all.set(name, path && `${path}?${new URLSearchParams({ ...base, ...query } as Record<string, string>)}`);
    add(route, {});
    if (!path) continue;
    if (has("from") && !("from" in base)) add(`${route} of a week`, period);
    // An export has the filters of its list.
    const varies = (name: string): boolean =>
      route.includes("export") ? name === "format" : !["linear", "language"].includes(name);
    for (const parameter of parameters.filter(({ name }) => varies(name)))
      for (const value of valuesOf(parameter)) add(`${route}?${parameter.name}=${value}`, { [parameter.name]: value });
  }
  return all;
}
