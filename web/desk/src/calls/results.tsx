// What each agent of a call has saved: their result and their note.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useNames } from "../names";

interface Props {
  results: Http.AgentResult[] | undefined;
  /** The agent who needs no name while they are the only one. */
  usual: string | null | undefined;
  className?: string;
  /** The page shows the usual agent's result elsewhere. */
  omitsUsual?: boolean;
}

export function Results({ results = [], usual, className, omitsUsual = false }: Props): ReactNode {
  const { t } = useText();
  const name = useNames();
  const isAlone = results.every(({ agent }) => agent === usual);
  return results.map(({ agent, queue, disposition, note }) => {
    const result = omitsUsual && agent === usual ? "" : name.result(disposition, queue);
    if (!result && !note) return null;
    return (
      <p key={agent} className={className}>
        {!isAlone && name("person", agent) + t("colon")}
        {result && <b>{result}</b>} {note && <span>{note}</span>}
      </p>
    );
  });
}
