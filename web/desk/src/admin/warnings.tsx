// What the node warns of in the configuration in force. Only administrators may ask for it.

import type { ReactElement } from "react";

import { useText } from "../context";
import { Hint, Mark, Sheet } from "../parts";
import { useGet } from "../query";

const POLL = { everyMs: 10_000 };

/** With a section, only the warnings that name it. */
export function ConfigurationWarnings({ section }: { section?: string }): ReactElement | null {
  const { t } = useText();
  const { answer, error } = useGet<{ warnings: string[] }>("/api/v1/configuration/warnings", POLL);
  const warnings = (answer?.warnings ?? []).filter((warning) => !section || warning.startsWith(`[[${section}]]`));
  if (!error && warnings.length === 0) return null;
  return (
    <Sheet title={<Mark tone="held">{t("configurationWarnings")}</Mark>} data-testid="configuration-warnings">
      <Hint>{error ?? t("configurationWarningsHint")}</Hint>
      <ul lang="en" style={{ marginBottom: 0, overflowWrap: "anywhere" }}>
        {warnings.map((warning) => (
          <li key={warning}>{warning}</li>
        ))}
      </ul>
    </Sheet>
  );
}
