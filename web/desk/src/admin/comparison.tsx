// What replacing the whole configuration would change, in words. The changed lines are folded below.

import type { ReactElement } from "react";
import type { Http } from "tandem-client";
import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { useRead } from "../read";
import { useCatalog } from "./objects";
import { summary } from "./summary";
import { TextDifference } from "./text-difference";
import type { Texts } from "./types";

export function Comparison({ held, draft }: { held: Http.Edition; draft: Texts }): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const { answer: data, error } = useRead("POST /configuration/draft", { json: { draft, edits: [] } });
  // Nothing is read from a text with a syntax error.
  const parsed = data && Object.keys(data.entries ?? {}).length > 0 ? data : held;
  const changes = summary(language, catalog, held, parsed);
  return (
    <>
      <Wrong error={error} />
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
