// Values of settings in words, for lists and for the history. Pure.

import { UNCHANGED } from "../drafts";
import { isSame } from "../merge";
import { type Language, say } from "../text";
import { answerOf, destinationName, isDestination } from "./destinations";
import { called, REFERENCES } from "./entries";
import { TOGETHER } from "./layout";
import { type Catalog, LISTS } from "./objects";
import { masked } from "./secrets";
import type { MenuOption } from "./simple-flows";
import type { Entry } from "./types";
import { isTable, listIn } from "./values";
import { isWord, word, wordOf } from "./words";

const KINDS: Record<string, string> = {
  ...REFERENCES,
  "+crew": "agent",
  "+members": "agent",
  "+keepers": "queue",
  flow: "flow",
  waiting_flow: "flow",
  after_flow: "flow",
};

/** People's own words, which are never translated. */
const FREE_TEXT = ["name", "label", "login", "id", "text", "user", "number"];

/** A rewrite rule may have thousands. Of more than these, the count is shown. */
const EXCEPTIONS_SHOWN_MAX = 5;

export function describe(language: Language, catalog: Catalog, kind: string, key: string, entry: Entry): string {
  const [comma, colon] = [language === "zh" ? "、" : ", ", say(language, "colon")];
  const nameOf = (to: string | undefined): string => destinationName(language, catalog, to ?? "");
  function one(value: unknown): string {
    if (typeof value === "boolean") return say(language, value ? "adminOn" : "adminOff");
    if (key === "options" && kind === "menu")
      return `${(value as MenuOption).key} → ${nameOf((value as MenuOption).to)}`;
    if (isTable(value)) return table(value);
    if (typeof value === "number" && key.endsWith("_days")) return `${value} ${word(language, "unit:days")}`;
    if (typeof value !== "string") return String(value);
    if (value === UNCHANGED || key === "logo") return say(language, "adminIsSet");
    if (isDestination(kind, key)) return nameOf(value);
    if (key === "only") return catalog.title(String(entry["per"]), value);
    if (key === "duties" || key === "disposition")
      return catalog.choices(key)?.find((choice) => choice.value === value)?.label ?? value;
    if (KINDS[key]) return catalog.title(KINDS[key], value);
    const isChoice = !FREE_TEXT.includes(key) && (isWord(`=${value}`) || isWord(`${key}.=${value}`));
    return isChoice ? wordOf(language, key, `=${value}`) : masked(`"${value}"`).slice(1, -1).replace(/^sip:/, "");
  }
  function table(value: Entry): string {
    if (["dispositions", "reasons"].includes(key)) return Object.values(value).join(comma);
    const of = key === "entries" ? kind : key;
    const days = (inner: string): string =>
      inner
        .split("-")
        .map((day) => word(language, `day:${day}`))
        .join("–");
    const label = (inner: string): string =>
      key === "hours" ? `${days(inner)} ` : wordOf(language, of, inner) + colon;
    const keys = kind === "retention" ? [...new Set([...Object.keys(value), "keep_days"])] : Object.keys(value);
    return keys
      .filter((inner) => inner !== "id" || !value["name"])
      .map((inner) => label(inner) + describe(language, catalog, of, inner, value))
      .join("; ");
  }
  if (kind === "retention" && key === "keep_days" && !entry[key]) return say(language, "adminForEver");
  if (key === "+answer") return nameOf(answerOf(entry));
  if (key === "+kind") return word(language, TOGETHER[key]?.find((adapter) => entry[adapter]) ?? "");
  if (kind === "agent" && key === "login") return String(entry["login"] ?? entry["id"] ?? "");
  if (kind === "agent" && key === "role")
    return describe(language, catalog, kind, "custom_role", entry) || one(entry["role"] ?? "agent");
  const exceptions = kind === "rewrite" && key === "except" ? listIn(entry, key) : [];
  if (exceptions.length > EXCEPTIONS_SHOWN_MAX)
    return `${exceptions.slice(0, EXCEPTIONS_SHOWN_MAX).join(comma)} … (${exceptions.length})`;
  return [entry[key] ?? []]
    .flat()
    .map(one)
    .join(key === "entries" ? "\n" : comma);
}

export function titleOf(language: Language, catalog: Catalog, kind: string, entry: Entry): string {
  if (kind === "retention") return describe(language, catalog, kind, "queue", entry) || say(language, "adminAllCalls");
  if (kind === "second_factor") return describe(language, catalog, kind, "role", entry);
  return called(kind, entry) || (LISTS.includes(kind) ? word(language, `section:${kind}`) : "");
}

/** One changed key, as "name: old → new". */
export function changeLine(
  language: Language,
  catalog: Catalog,
  kind: string,
  key: string,
  before: Entry,
  after: Entry,
): string {
  const isList =
    ["entries", "customer_fields", "closed", "field", "stage", "when", "rewrite"].includes(key) &&
    Array.isArray(before[key] ?? after[key]);
  const only = (one: Entry, other: Entry): Entry =>
    isList ? { [key]: listIn(one, key).filter((item) => !listIn(other, key).some((kept) => isSame(kept, item))) } : one;
  const sides = [only(before, after), only(after, before)].map(
    (side) => describe(language, catalog, kind, key, side) || "—",
  );
  return (key === "entries" ? "" : wordOf(language, kind, key) + say(language, "colon")) + sides.join(" → ");
}
