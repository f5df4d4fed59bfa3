// Puts the node's faults into words, and finds the field that each is about. Pure.

import { errorText, sentence } from "../errors";
import { type Language, say } from "../text";
import { keysOf, TOGETHER } from "./layout";
import { type Catalog, WHOLE } from "./objects";
import type { Fault } from "./types";
import { word, wordOf } from "./words";

export function faultText(language: Language, catalog: Catalog, fault: Fault): string {
  // A login that is taken is quoted as it was typed.
  const nameOf = (id: string): string => (fault.key === "login" ? id : catalog.anyTitle(id));
  const isKey = (value: string): boolean => keysOf(fault.kind ?? "").includes(value);
  return sentence(
    errorText(language, fault, (value) => (isKey(value) ? wordOf(language, fault.kind ?? "", value) : nameOf(value))),
  );
}

/** With the object and the field, for a list. */
export function faultLine(language: Language, catalog: Catalog, fault: Fault): string {
  const { kind, id, key } = fault;
  if (!kind) return faultText(language, catalog, fault);
  const isNamed = id && id !== WHOLE && catalog.stored(kind, id);
  const place = [
    word(language, `section:${catalog.formKind(kind, id ?? "")}`),
    isNamed ? catalog.title(kind, id) : fault.name,
    key && wordOf(language, kind, key),
  ];
  return place.filter(Boolean).join(" › ") + say(language, "colon") + faultText(language, catalog, fault);
}

/** The field of a form, as `key` or `table.key`. A fault in a channel's table names its key in a parameter. */
export function fieldOf({ kind, key, reason }: Fault): string | undefined {
  if (!kind || !key) return undefined;
  const inner = kind === "channel" && TOGETHER["+kind"]?.includes(key) ? (reason?.params["key"] ?? "") : "";
  if (keysOf(key).includes(inner)) return `${key}.${inner}`;
  const fields = keysOf(kind).flatMap((field) => [field, ...(TOGETHER[field] ?? [])]);
  return [inner, key].find((field) => fields.includes(field));
}
