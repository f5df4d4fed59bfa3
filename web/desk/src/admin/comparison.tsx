// What replacing the whole configuration would change, in words. The changed lines are folded below.

import { useQuery } from "@tanstack/react-query";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { useCall } from "../routes";
import { useCatalog } from "./objects";
import { summary } from "./summary";
import { TextDifference } from "./text-difference";
import type { Texts } from "./types";

/** What the node reads from these texts, and their faults. */
export function useChecked(draft: Texts, enabled = true): { data: Http.Judged | undefined; error: unknown } {
  const call = useCall();
  return useQuery({
    queryKey: ["text", draft],
    enabled,
    queryFn: () => call("POST /configuration/draft", { json: { draft, edits: [] } }),
  });
}

export function Comparison({ held, draft }: { held: Http.Edition; draft: Texts }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { data, error } = useChecked(draft);
  // Nothing is read from a text with a syntax error.
  const parsed = data && Object.keys(data.entries ?? {}).length > 0 ? data : held;
  const changes = summary(language, catalog, held, parsed);
  return (
    <>
      <Wrong error={error ? wrong(error) : undefined} />
      {[...new Set(changes)].map((line) => (
        <div key={line} className="admin-version">
          {line}
        </div>
      ))}
      <details open={!!data && changes.length === 0}>
        <summary>{t("adminChangedLines")}</summary>
        <TextDifference before={{ text: held.text ?? "", flows: held.flows ?? {} }} after={draft} />
      </details>
    </>
  );
}
