// What a task does when it has its details. The usual cases have a form, which edits the task's steps.

import { App, Select } from "antd";
import type { ReactElement, ReactNode } from "react";

import { useModule } from "../../branding";
import { useText } from "../../context";
import { STEPS, saved } from "../../designer/steps";
import { Sheet } from "../../parts";
import type { Key } from "../../text";
import { called } from "../entries";
import { Fields, Row } from "../field";
import { useCatalog } from "../objects";
import type { Entry, FlowFile } from "../types";
import { listIn, patched } from "../values";
import type { Bot } from "./bot";
import { type Action, actionOf, isLookUp, withAction, withLookUp, withStep } from "./edits";
import { slotLabel, type Task } from "./model";

type Choice = Action | "lookUp" | "custom";

export const ACTIONS: Record<Choice, Key> = {
  reply: "botDoReply",
  order: "botDoOrder",
  lookUp: "botDoLookUp",
  http: "botDoHttp",
  enqueue: "botDoQueue",
  custom: "botDoCustom",
};

const KEYS: Record<Action, string[]> = {
  reply: ["text"],
  order: ["type"],
  http: ["url", "credential", "method", "headers", "save"],
  enqueue: ["queue"],
};

export function choiceOf(file: FlowFile, id: string): Choice {
  const { action, first = "" } = actionOf(file, id) ?? {};
  return isLookUp(file.tasks?.[id] ?? {}, file.steps?.[first] ?? {}) ? "lookUp" : (action ?? "custom");
}

interface Props {
  bot: Bot;
  id: string;
  task: Task;
  children: ReactNode;
}

export function TaskAction({ bot: { flow, file, change }, id, task, children }: Props): ReactElement {
  const { t, language } = useText();
  const { modal } = App.useApp();
  const [catalog, hasOrders] = [useCatalog(), useModule("orders")];
  const { action, first = "", reply, failure } = actionOf(file, id) ?? {};
  const step = file.steps?.[first] ?? {};
  const offered = (Object.keys(ACTIONS) as Choice[]).filter(
    (one) => one === (action ?? "custom") || (one !== "custom" && (one !== "order" || hasOrders)),
  );
  const details = (task.slots ?? [])
    .filter(({ type }) => type !== "secret")
    .map((slot) => ({ value: `{${slot.name}}`, label: slotLabel(language, slot) }));
  const results = action === "order" ? ["order_number", "order_due"] : saved(step);
  const variables = [
    ...details.map(({ value, label }) => `${value} = ${label}`),
    ...results.map((name) => `{${name}}`),
  ];

  async function choose(to: Action | "lookUp"): Promise<void> {
    const question = { title: t("botReplaceSteps"), okText: t("replace"), okButtonProps: { danger: true } };
    if (!action && !(await modal.confirm(question))) return;
    if (to === "http" || to === "lookUp") {
      const next = action === "http" ? file : withAction(file, id, "http");
      return change(withLookUp(next, id, to === "lookUp"));
    }
    change(withAction(file, id, to, catalog.all(to === "order" ? "order_type" : "queue")[0]?.id));
  }
  function form(kind: Action, name: string, of: string = kind): ReactElement {
    // Another type of work order has other fields.
    const edit = (to: Entry): void => change(withStep(file, name, patched(to, { fields: null })));
    return (
      <Fields
        key={of}
        of={`do:${of}`}
        schema={STEPS[kind] ?? {}}
        only={KEYS[kind]}
        value={file.steps?.[name] ?? {}}
        change={edit}
      />
    );
  }
  function orderField(field: Entry): ReactElement {
    const [key, fields] = [String(field["id"]), (step["fields"] ?? {}) as Record<string, string>];
    const label = t("rbField", { name: called("field", field) || key });
    return (
      <Row key={key} label={label} isNeeded={field["required"] === true}>
        <Select
          allowClear
          className="bot-wide"
          aria-label={label}
          placeholder={t("botFieldFrom")}
          value={fields[key] ?? null}
          options={details}
          onChange={(to) => change(withStep(file, first, { ...step, fields: patched(fields, { [key]: to }) }))}
        />
      </Row>
    );
  }
  return (
    <Sheet
      title={t("botAction")}
      extra={<a href={`#/admin/flow/${flow}?step=${task.step ?? ""}`}>{t("openInDesigner")}</a>}
      data-testid="action"
    >
      <div className="set-fields">
        <Row label={t("botDoes")} help={action === "http" ? t("botHttpHint") : ""}>
          <Select<Choice>
            className="bot-wide"
            aria-label={t("botDoes")}
            value={choiceOf(file, id)}
            options={offered.map((value) => ({
              value,
              label: t(ACTIONS[value]),
            }))}
            onChange={(to) => to !== "custom" && void choose(to)}
          />
        </Row>
        {action && action !== "reply" && form(action, first)}
        {action === "order" && catalog.all("order_type").length === 0 && (
          <a href="#/admin/order_type/new">{t("botAddOrderType")}</a>
        )}
        {listIn<Entry>(catalog.value("order_type", String(step["type"])), "field").map(orderField)}
        {reply && form("reply", reply)}
        {reply && variables.length > 0 && (
          <Row label={t("botVariables")}>
            <div className="bot-variables">
              {variables.map((one) => (
                <code key={one}>{one}</code>
              ))}
            </div>
          </Row>
        )}
        {failure && form("reply", failure, "failure")}
        {children}
      </div>
    </Sheet>
  );
}
