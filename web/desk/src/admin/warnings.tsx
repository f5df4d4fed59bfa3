// What the node warns of in the configuration in force. Only administrators may ask for it.

import type { ReactElement, ReactNode } from "react";

import { useText } from "../context";
import { errorText } from "../errors";
import { manualUrl } from "../manual/topics";
import { Hint, Mark, Sheet } from "../parts";
import { useRead } from "../read";

/** A node also learns of a weak password when somebody signs in with it. */
const POLL = { everyMs: 10_000 };

/** With a section, only the warnings that name it. */
export function ConfigurationWarnings({ section }: { section?: string }): ReactElement | null {
  const { t, language } = useText();
  const { answer, error } = useRead("GET /configuration/warnings", {}, POLL);
  const warnings = (answer?.items ?? []).filter((warning) => !section || warning.message.startsWith(`[[${section}]]`));
  if (!error && warnings.length === 0) return null;
  return (
    <Sheet title={<Mark tone="held">{t("configurationWarnings")}</Mark>} data-testid="configuration-warnings">
      <Hint>{error ?? t("configurationWarningsHint")}</Hint>
      <ul style={{ marginBottom: 0, overflowWrap: "anywhere" }}>
        {warnings.map((warning) => (
          <li key={warning.message}>{withCode(language === "en" ? warning.message : errorText(language, warning))}</li>
        ))}
      </ul>
    </Sheet>
  );
}

/** What an operator types is between backticks. */
function withCode(text: string): ReactNode[] {
  return text.split("`").map((part, index) => (index % 2 ? <code key={part}>{part}</code> : withLinks(part)));
}

/** The node's English texts name pages of the manual by their files. */
function withLinks(text: string): ReactNode[] {
  return text.split(/docs\/([\w/-]+)\.md/).map((part, index) =>
    index % 2 ? (
      <a key={part} href={manualUrl(part, "en")} target="_blank" rel="noopener" style={{ textDecoration: "underline" }}>
        docs/{part}.md
      </a>
    ) : (
      part
    ),
  );
}
