// One action on the selected work orders, with a result for each. Orders that failed stay selected.

import { Button, Input, Modal, Progress, Select } from "antd";
import { type ReactNode, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk } from "../context";
import { wrong } from "../desk";
import { useForm } from "../form";
import { useNames } from "../names";
import { Mark } from "../parts";
import { Cancelled, codeOf } from "../refused";
import { useWrite } from "../write";
import { bulkVerbs, worksOn } from "./bulk-rules";
import { Form, Wrong } from "./parts";
import { STATES, useWords, VERBS } from "./words";

interface Props {
  setup: Http.OrderSetup;
  selected: Http.WorkOrder[];
  select: (numbers: number[]) => void;
  changed: (() => void) | undefined;
}

/** The orders as they were when the action was chosen. One that somebody changes after that fails with a conflict. */
interface Batch {
  verb: Http.Verb;
  orders: Http.WorkOrder[];
}

interface Result {
  number: number;
  failure?: string;
}

export function BulkActions({ setup, selected, select, changed }: Props): ReactNode {
  const { person } = useDesk();
  const { t, say } = useWords();
  const [batch, setBatch] = useState<Batch>();
  function done(results: Result[]): void {
    select(results.filter(({ failure }) => failure).map(({ number }) => number));
    changed?.();
  }
  return (
    <>
      {selected.length > 0 && (
        <div className="row order-bulk no-print" data-testid="bulk">
          <b role="status">{t("orderSelected", { count: (batch?.orders ?? selected).length })}</b>
          {bulkVerbs(person, setup, selected).map((verb) => (
            <Button key={verb} onClick={() => setBatch({ verb, orders: selected })}>
              {say(VERBS[verb])}
            </Button>
          ))}
          <Button type="link" onClick={() => select([])}>
            {t("orderSelectNone")}
          </Button>
        </div>
      )}
      {batch && <BulkDialog setup={setup} batch={batch} done={done} close={() => setBatch(undefined)} />}
    </>
  );
}

interface DialogProps {
  setup: Http.OrderSetup;
  batch: Batch;
  done: (results: Result[]) => void;
  close: () => void;
}

function BulkDialog({ setup, batch: { verb, orders }, done, close }: DialogProps): ReactNode {
  const { api } = useDesk();
  const { t, say } = useWords();
  const name = useNames();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const { value: text, set: setText } = useForm({ name: `orders.bulk.${verb}`, saved: "" });
  const [unit, setUnit] = useState("");
  const [results, setResults] = useState<Result[]>();
  const isStopped = useRef(false);
  const needsText = ["note", "reopen"].includes(verb) || (verb === "close" && orders.some(({ answered }) => !answered));
  const textLabel = t(verb === "close" ? "orderClosingAnswer" : "orderWords");

  function explain(error: unknown, order: Http.WorkOrder): string {
    if (error instanceof Cancelled) return t("orderSkipped");
    const code = codeOf(error);
    // Reopening has reasons other than the state: deleted content, or a parent that has moved on.
    if (code === "wrong-state" && (verb !== "reopen" || !order.closed))
      return t("orderFailedState", { state: say(STATES[order.ending ?? order.state]) });
    if (code === "wrong-role") return t("orderFailedRole");
    if (code === "conflict") return t("orderFailedConflict");
    if (code === "bad-request" && verb === "assign") return t(unit ? "orderFailedUnit" : "orderFailedNoUnit");
    return wrong(error);
  }
  async function apply(order: Http.WorkOrder): Promise<Result> {
    const { number, version } = order;
    if (isStopped.current) return { number, failure: t("orderSkipped") };
    const json: Http.OrderAct = { verb, version, text, unit: unit || null };
    return api.call("POST /orders/{order}", { path: { order: number }, json }).then(
      () => ({ number }),
      (error) => ({ number, failure: explain(error, order) }),
    );
  }
  async function applyAll(): Promise<void> {
    if (needsText && !text.trim()) throw new Error(t("orderRequired", { field: textLabel }));
    const all: Result[] = [];
    setResults([]);
    for (const order of orders) {
      all.push(await apply(order));
      setResults([...all]);
    }
    if (all.every(({ failure }) => !failure)) setText("");
    done(all);
  }
  function stop(): void {
    isStopped.current = true;
  }

  const units = setup.units.filter((unit) => orders.some(({ type }) => worksOn(unit, type)));
  const title = t("orderBulkTitle", { action: say(VERBS[verb]), count: orders.length });
  return (
    <Modal open title={title} footer={null} mask={{ closable: false }} onCancel={isBusy ? stop : close}>
      {results ? (
        <div className="order-form">
          {isBusy ? (
            <Progress aria-label={title} percent={Math.floor((100 * results.length) / orders.length)} />
          ) : (
            <Results results={results} />
          )}
          <div className="row">
            <Button autoFocus type={isBusy ? "default" : "primary"} onClick={isBusy ? stop : close}>
              {t(isBusy ? "orderStop" : "done")}
            </Button>
          </div>
        </div>
      ) : (
        <Form send={() => run(applyAll)}>
          {verb === "assign" && (
            <div className="order-field">
              {t("orderUnit")}
              <Select
                aria-label={t("orderUnit")}
                showSearch={{ optionFilterProp: "label" }}
                value={unit}
                onChange={setUnit}
                options={[
                  { value: "", label: t("orderEachOnDuty") },
                  ...units.map((unit) => ({ value: unit.id, label: name.of(unit) })),
                ]}
              />
            </div>
          )}
          <div className="order-field">
            {textLabel}
            {needsText && " *"}
            <Input.TextArea
              autoFocus
              aria-label={textLabel}
              aria-required={needsText}
              rows={3}
              value={text}
              onChange={(event) => setText(event.target.value)}
            />
          </div>
          <Wrong error={error} />
          <div className="row">
            <Button type="primary" htmlType="submit" danger={verb === "close"}>
              {say(VERBS[verb])}
            </Button>
            <Button onClick={close}>{t("cancel")}</Button>
          </div>
        </Form>
      )}
    </Modal>
  );
}

function Results({ results }: { results: Result[] }): ReactNode {
  const { t } = useWords();
  const failed = results.filter(({ failure }) => failure);
  const succeeded = results.filter(({ failure }) => !failure);
  return (
    <>
      <b role="status">{t("orderBulkResult", { done: succeeded.length, failed: failed.length })}</b>
      <ul className="order-results">
        {failed.map(({ number, failure }) => (
          <li key={number}>
            <Mark tone="talks">{number}</Mark> {failure}
          </li>
        ))}
        {succeeded.length > 0 && (
          <li>
            <Mark tone="free">{t("orderUpdated")}</Mark> {succeeded.map(({ number }) => number).join(", ")}
          </li>
        )}
      </ul>
    </>
  );
}
