// The differences between two whole configurations, in words. Pure.

import type { Http } from "tandem-client";
import { withoutSecrets } from "../drafts";
import { type Key, type Language, say } from "../text";
import { changeLine } from "./describe";
import { called, type Entries, listOf, nameKey } from "./entries";
import { type Catalog, LISTS, SINGLES } from "./objects";
import type { Entry, FlowFile } from "./types";
import { changedKeys, listIn } from "./values";
import { word } from "./words";

type Parsed = Pick<Http.Judged, "entries" | "steps">;

/** A whole section has the empty id. */
function byId(kind: string, parsed: Parsed): Record<string, Entry> {
  const entries = parsed.entries as Entries;
  if (kind === "flow") return parsed.steps as Record<string, Entry>;
  if (kind === "centre") return { "": (entries[kind] ?? {}) as Entry };
  if (SINGLES.includes(kind)) return { "": { [kind]: entries[kind] } };
  if (LISTS.includes(kind)) return { "": { entries: listOf(entries, kind) } };
  return Object.fromEntries(listOf(entries, kind).map((entry) => [entry[nameKey(kind)], entry]));
}

export function summary(language: Language, catalog: Catalog, held: Parsed, wanted: Parsed): string[] {
  const t = (key: Key, places?: Record<string, string>): string => say(language, key, places);
  const people = ["agent", "agent_range"].flatMap((kind) => listOf(wanted.entries as Entries, kind));
  const served = new Set(people.flatMap((person) => listIn(person, "queues")));
  function inWords(kind: string, id: string, before?: Entry, after?: Entry): string {
    const entry = before ?? after ?? {};
    const title = id && ((entry as FlowFile).title || called(kind, entry) || id);
    const name = [word(language, `section:${catalog.formKind(kind, id)}`), title].filter(Boolean).join(t("colon"));
    if (!before && kind === "queue" && !served.has(id)) return t("adminWillAddEmpty", { name });
    if (!before || !after) return t(before ? "adminWillRemove" : "adminWillAdd", { name });
    const keys = changedKeys(before, after).filter((key) => kind !== "flow" && key !== "password_hash");
    const lines = keys.map((key) =>
      changeLine(language, catalog, kind, key, before, JSON.parse(withoutSecrets(after))),
    );
    return [t("adminWillChange", { name }), ...lines].join("\n");
  }
  return [...changedKeys(held.entries as Entry, wanted.entries as Entry), "flow"].flatMap((kind) => {
    const [before, after] = [byId(kind, held), byId(kind, wanted)];
    return changedKeys(before, after).map((id) => inWords(kind, id, before[id], after[id]));
  });
}
