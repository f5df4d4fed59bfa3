// The labels and the result of a conversation.

import { type GetRef, Select } from "antd";
import { type ReactElement, useRef } from "react";
import { flushSync } from "react-dom";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { useAct, useKeys } from "./asking";

interface Props {
  conversation: Http.Conversation;
  setup: Http.InboxSetup;
  done: () => void;
  /** Opens the details, which a narrow window hides. */
  reveal: () => void;
}

export function options(values: string[] = []): { value: string; label: string }[] {
  return values.map((value) => ({ value, label: value }));
}

export function Labels({ conversation: { number, labels = [], result }, setup, done, reveal }: Props): ReactElement {
  const { t } = useText();
  const act = useAct();
  const { error, does } = useWork();
  const field = useRef<GetRef<typeof Select>>(null);
  // Changes go one after the other, so that none is dropped when they are typed quickly.
  const last = useRef<Promise<unknown>>(Promise.resolve());
  useKeys({
    KeyL: () => {
      flushSync(reveal);
      field.current?.focus();
    },
  });

  function change(changes: Omit<Http.ConversationAct, "verb">): void {
    const send = (): Promise<void> => act(number, { verb: "label", ...changes }).then(done);
    const sent = last.current.then(send, send);
    last.current = sent;
    does(() => sent);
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
