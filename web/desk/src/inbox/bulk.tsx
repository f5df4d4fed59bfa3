// One action for all selected conversations. Each is done by itself, and those that fail are named and stay selected.

import { AutoComplete, Button, Checkbox, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useColleagues } from "../colleagues";
import { useText } from "../context";
import { wrong } from "../desk";
import type { Call } from "../routes";
import type { Key } from "../text";
import { useWrite } from "../write";
import { act, inboxLink, useQueues } from "./asking";
import { options } from "./labels";

/** By number: the time of its last message when it was selected. */
export type Selection = Record<number, number>;

const ACTIONS = {
  take: "inboxTake",
  hand: "inboxHand",
  move: "inboxMove",
  label: "inboxAddLabel",
  close: "inboxClose",
  spam: "inboxSpam",
  "not-spam": "inboxNotSpam",
} as const satisfies Partial<Record<Http.ConversationVerb, Key>>;
type Action = keyof typeof ACTIONS;

interface Props {
  items: Http.Conversation[];
  selection: Selection;
  select: (selection: Selection) => void;
  setup: Http.InboxSetup;
  /** A search is not read again by itself. */
  done: () => void;
}

export function Bulk({ items, selection, select, setup, done }: Props): ReactElement {
  const { t } = useText();
  const queues = useQueues();
  const { isBusy, run } = useWrite();
  const [action, setAction] = useState<Action>();
  const [value, setValue] = useState("");
  const [outcome, setOutcome] = useState<{ done: number; failures: [number, string][] }>();
  const chosen = items.filter(({ number }) => number in selection);
  const colleagues = useColleagues({ chosen: action === "hand" ? [value] : [] });
  const choices = {
    hand: { label: t("inboxColleague"), options: colleagues.options },
    move: { label: t("queue"), options: queues },
    close: setup.results?.length ? { label: t("inboxResult"), options: options(setup.results) } : undefined,
  };
  const choice = action === "hand" || action === "move" || action === "close" ? choices[action] : undefined;
  const lacksValue = !value.trim() && (action === "hand" || action === "move" || action === "label");

  async function apply(call: Call, verb: Action): Promise<void> {
    const fields: Partial<Record<Action, object>> = {
      hand: { agent: value },
      move: { queue: value },
      label: { add_labels: [value] },
      close: value ? { result: value } : {},
    };
    const failures: [number, string][] = [];
    for (const { number, last_at } of chosen) {
      if (verb === "close" && last_at !== selection[number]) failures.push([number, t("inboxWroteAgain")]);
      else await act(call, number, { verb, ...fields[verb] }).catch((error) => failures.push([number, wrong(error)]));
    }
    setOutcome({ done: chosen.length - failures.length, failures });
    select(selectionOf(chosen.filter(({ number }) => failures.some(([failed]) => failed === number))));
    done();
  }
  return (
    <div className="inbox-bulk" data-testid="bulk">
      <Checkbox
        checked={chosen.length > 0 && chosen.length === items.length}
        indeterminate={chosen.length > 0 && chosen.length < items.length}
        onChange={(event) => select(selectionOf(event.target.checked ? items : []))}
      >
        {t("inboxSelectAll")}
      </Checkbox>
      <Select<Action>
        size="small"
        aria-label={t("action")}
        placeholder={t("action")}
        value={action ?? null}
        options={Object.entries(ACTIONS).map(([value, key]) => ({ value, label: t(key) }))}
        onChange={(next) => {
          setAction(next);
          setValue("");
        }}
      />
      {choice && (
        <Select
          size="small"
          showSearch={action === "hand" ? colleagues.showSearch : { optionFilterProp: "label" }}
          aria-label={choice.label}
          placeholder={choice.label}
          value={value || null}
          options={choice.options}
          onChange={setValue}
        />
      )}
      {action === "label" && (
        <AutoComplete
          size="small"
          aria-label={t("inboxLabel")}
          placeholder={t("inboxLabel")}
          value={value}
          options={options(setup.labels)}
          onChange={setValue}
        />
      )}
      <Button
        size="small"
        type="primary"
        loading={isBusy}
        disabled={!action || lacksValue || chosen.length === 0}
        onClick={() => action && run((call) => apply(call, action))}
      >
        {t("inboxApplyTo", { count: chosen.length })}
      </Button>
      <div role="status" className="small">
        {outcome && t("inboxBulkDone", { count: outcome.done })}
        {outcome?.failures.map(([number, reason]) => (
          <div key={number} className="order-wrong">
            <a href={inboxLink(number)}>{number}</a>
            {t("colon")}
            {reason}
          </div>
        ))}
      </div>
    </div>
  );
}

export function selectionOf(conversations: Http.Conversation[]): Selection {
  return Object.fromEntries(conversations.map(({ number, last_at }) => [number, last_at]));
}
