// The labels and the result of a conversation.

import { type GetRef, Select } from "antd";
import { type ReactElement, useRef, useState } from "react";
import { flushSync } from "react-dom";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { act, useKeys } from "./asking";

interface Props {
  conversation: Http.Conversation;
  setup: Http.InboxSetup;
  /** Opens the details, which a narrow window hides. */
  reveal: () => void;
}

export function options(values: string[] = []): { value: string; label: string }[] {
  return values.map((value) => ({ value, label: value }));
}

export function Labels({ conversation: { number, labels = [], result }, setup, reveal }: Props): ReactElement {
  const { t } = useText();
  const { api } = useDesk();
  const [error, setError] = useState<unknown>();
  const field = useRef<GetRef<typeof Select>>(null);
  useKeys({
    KeyL: () => {
      flushSync(reveal);
      field.current?.focus();
    },
  });

  function change(changes: Omit<Http.ConversationAct, "verb">): void {
    // `useWrite` would drop a label that is typed while another is on its way.
    setError(undefined);
    act(api.call, number, { verb: "label", ...changes }).catch(setError);
  }
  return (
    <div className="row inbox-labels" data-testid="labels">
      <Select
        ref={field}
        mode="tags"
        size="small"
        aria-label={t("inboxLabels")}
        placeholder={t("inboxLabels")}
        notFoundContent={t("inboxLabelsHint")}
        value={labels}
        options={options(setup.labels)}
        onSelect={(label: string) => change({ add_labels: [label] })}
        onDeselect={(label: string) => change({ remove_labels: [label] })}
      />
      {Boolean(result || setup.results?.length) && (
        <Select
          allowClear
          showSearch
          size="small"
          aria-label={t("inboxResult")}
          placeholder={t(setup.requires_result ? "inboxResultRequired" : "inboxResult")}
          popupMatchSelectWidth={false}
          value={result ?? null}
          options={options(setup.results)}
          onChange={(chosen?: string | null) => change({ result: chosen ?? "" })}
        />
      )}
      <Wrong error={error} />
    </div>
  );
}
