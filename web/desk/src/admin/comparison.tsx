// What replacing the whole configuration would change, in words. The changed lines are folded below.

import { useQuery } from "@tanstack/react-query";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { useCall } from "../routes";
import { changeLine } from "./describe";
import { called, type Entries, listOf, nameKey } from "./entries";
import { isHidden } from "./field";
import { LISTS, SINGLES, useCatalog } from "./objects";
import { TextDifference } from "./text-difference";
import type { Entry, FlowFile, Texts } from "./types";
import { withoutSecrets } from "./unsaved";
import { changedKeys } from "./values";
import { word } from "./words";

type Parsed = Pick<Http.Judged, "entries" | "steps">;

/** What the node reads from these texts, and their faults. */
export function useChecked(draft: Texts, enabled = true): { data: Http.Judged | undefined; error: unknown } {
  const call = useCall();
  return useQuery({
    queryKey: ["text", draft],
    enabled,
    queryFn: () => call("POST /configuration/draft", { json: { draft, edits: [] } }),
  });
}

/** A whole section has the empty id. */
function byId(kind: string, parsed: Parsed): Record<string, Entry> {
  const entries = parsed.entries as Entries;
  if (kind === "flow") return parsed.steps as Record<string, Entry>;
  if (kind === "centre") return { "": (entries[kind] ?? {}) as Entry };
  if (SINGLES.includes(kind)) return { "": { [kind]: entries[kind] } };
  if (LISTS.includes(kind)) return { "": { entries: listOf(entries, kind) } };
  return Object.fromEntries(listOf(entries, kind).map((entry) => [entry[nameKey(kind)], entry]));
}

export function Comparison({ held, draft }: { held: Http.Edition; draft: Texts }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { data, error } = useChecked(draft);
  function inWords(kind: string, id: string, before?: Entry, after?: Entry): string {
    const entry = before ?? after ?? {};
    const title = id && ((entry as FlowFile).title || called(kind, entry) || id);
    const name = [word(language, `section:${catalog.formKind(kind, id)}`), title].filter(Boolean).join(t("colon"));
    if (!before || !after) return t(before ? "adminWillRemove" : "adminWillAdd", { name });
    const keys = changedKeys(before, after).filter((key) => kind !== "flow" && !isHidden(key));
    const lines = keys.map((key) =>
      changeLine(language, catalog, kind, key, before, JSON.parse(withoutSecrets(after))),
    );
    return [t("adminWillChange", { name }), ...lines].join("\n");
  }
  // Nothing is read from a text with a syntax error.
  const parsed = data && Object.keys(data.entries ?? {}).length > 0 ? data : held;
  const changes = [...changedKeys(held.entries as Entry, parsed.entries as Entry), "flow"].flatMap((kind) => {
    const [before, after] = [byId(kind, held), byId(kind, parsed)];
    return changedKeys(before, after).map((id) => (
      <div key={`${kind}/${id}`} className="admin-version">
        {inWords(kind, id, before[id], after[id])}
      </div>
    ));
  });
  return (
    <>
      <Wrong error={error ? wrong(error) : undefined} />
      {changes}
      <details open={!!data && changes.length === 0}>
        <summary>{t("adminChangedLines")}</summary>
        <TextDifference before={{ text: held.text ?? "", flows: held.flows ?? {} }} after={draft} />
      </details>
    </>
  );
}
