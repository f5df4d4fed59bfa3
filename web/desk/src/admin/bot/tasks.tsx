// A bot's tasks, and the form of one.

import { Button, Popconfirm, Select } from "antd";
import type { ReactElement } from "react";

import { useFilters } from "../../address";
import { useText } from "../../context";
import { PHRASES, WORDING } from "../../designer/steps";
import { Hint, Sheet } from "../../parts";
import { Fields, Row, type Schema } from "../field";
import { patched } from "../values";
import { ACTIONS, choiceOf, TaskAction } from "./action";
import { Adder } from "./adder";
import type { Bot } from "./bot";
import { newTaskId, withNewTask, withoutTask, withTask } from "./edits";
import { type Task, taskChoices, taskTitle } from "./model";
import { Slots } from "./slots";

const TASK: Schema = {
  properties: {
    title: WORDING,
    examples: { type: "array" },
    keywords: PHRASES,
    key: { type: "integer", minimum: 1, maximum: 9 },
    urgent: { type: "boolean" },
  },
};

export function Tasks({ bot }: { bot: Bot }): ReactElement {
  const { t, language } = useText();
  const [{ task: open = "" }, filter] = useFilters();
  const { flow, file, change } = bot;
  const task = file.tasks?.[open];
  if (task) return <TaskForm key={open} bot={bot} id={open} task={task} />;

  function add(title: string): void {
    const id = newTaskId(file, title);
    change(withNewTask(file, id, title));
    filter({ task: id });
  }
  return (
    <Sheet title={t("botTasks")} extra={<a href="#/reports/bot">{t("botReport")}</a>} data-testid="tasks">
      <Hint>{t("botTasksHint")}</Hint>
      <ul className="bot-list">
        {taskChoices(language, file).map(({ value, label }) => (
          <li key={value}>
            <a href={`#/admin/bot/${flow}?task=${value}`}>{label}</a>
            <div className="soft small">
              {t(ACTIONS[choiceOf(file, value)])}
              {" · "}
              {t("botExampleCount", { count: file.tasks?.[value]?.examples?.length ?? 0 })}
            </div>
          </li>
        ))}
      </ul>
      <Adder label={t("botTaskTitle")} verb={t("botAddTask")} add={add} />
    </Sheet>
  );
}

function TaskForm({ bot, id, task }: { bot: Bot; id: string; task: Task }): ReactElement {
  const { t, language } = useText();
  const { flow, file, change } = bot;
  const name = taskTitle(language, file, id);
  const edit = (next: Task): void => change(withTask(file, id, next));
  const actions = (
    <>
      <a href={`#/admin/bot/${flow}`}>{t("botAllTasks")}</a>
      <Popconfirm
        title={t("adminRemoveAsk", { name })}
        description={t("botRemoveTaskHint")}
        okText={t("remove")}
        okButtonProps={{ danger: true }}
        onConfirm={() => change(withoutTask(file, id))}
      >
        <Button danger type="text">
          {t("botRemoveTask")}
        </Button>
      </Popconfirm>
    </>
  );
  return (
    <>
      <Sheet title={name} extra={actions} data-testid="task">
        <div className="set-fields">
          <Fields of="do:task" schema={TASK} only={["title", "examples"]} value={task} change={edit} />
          <details>
            <summary>{t("botOtherStarts")}</summary>
            <Fields of="do:task" schema={TASK} only={["keywords", "key", "urgent"]} value={task} change={edit} />
          </details>
        </div>
      </Sheet>
      <Slots file={file} task={task} edit={edit} />
      <TaskAction bot={bot} id={id} task={task}>
        <Row label={t("botConfirm")}>
          <Select
            className="bot-wide"
            aria-label={t("botConfirm")}
            value={String(task["confirm"] ?? "auto")}
            options={[
              { value: "auto", label: t("botConfirmAuto") },
              { value: "true", label: t("botConfirmAlways") },
              { value: "false", label: t("botConfirmNever") },
            ]}
            onChange={(to) => edit(patched(task, { confirm: to === "auto" ? null : to === "true" }))}
          />
        </Row>
      </TaskAction>
    </>
  );
}
