// Shows the answers that a customer typed into the quoted text, which is otherwise folded.

import { type ReactElement, useMemo } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { inlineAnswers } from "./inline-answers";

export function QuotedAnswers({ said, messages }: { said: Http.Said; messages: Http.Said[] }): ReactElement | null {
  const { t } = useText();
  const answers = useMemo(() => {
    if (!said.quoted) return "";
    const ours = messages.filter(({ number, fate }) => number < said.number && fate);
    const sent = ours.map(({ text, choices }) =>
      [text, ...choices.map(({ key, label }) => `${key} ${label}`)].join("\n"),
    );
    return inlineAnswers(said.quoted, sent);
  }, [said, messages]);
  return answers ? (
    <div data-testid="quoted-answers">
      <div className="soft small">{t("customerInlineAnswers")}</div>
      <p dir="auto">{answers}</p>
    </div>
  ) : null;
}
