// What the Bot page does to a flow. Each function returns the changed file. Pure.

import { links } from "../../designer/graph";
import { saved } from "../../designer/steps";
import { isSame } from "../../merge";
import { idFrom } from "../entries";
import type { Edit, Entry, FlowFile } from "../types";
import { changedKeys, listIn, patched } from "../values";
import { botStep, type Slot, slotLabel, slotsOf, type Task, textIn } from "./model";

/** What a task can do without the designer, by the kind of its first step. */
export type Action = "reply" | "order" | "http" | "enqueue";

/** The variables that Tandem sets or reads itself. */
const RESERVED =
  /^(\d|(caller|called|customer|order|queue|bot)_|(queue|agent|channel|message|skills|dialogue|heard|announced|answer|written_in|signed_in_as)$)/;

const THANKS = { en: "Thank you.", zh: "谢谢。" };
const FAILED = { en: "Sorry, that did not work.", zh: "抱歉，这次没有办理成功。" };
const ORDER_OPENED = {
  en: "We have opened work order {order_number} for you.",
  zh: "已为您登记，工单号是 {order_number}。",
};

export function newBot(title: string, language: string, queue: string): string {
  return `title = ${JSON.stringify(title)}
language = "${language}"
start = "answer"

[steps.answer]
do = "answer"
next = "bot"

[steps.bot]
do = "bot"
text = { en = "How can I help?", zh = "请问有什么可以帮您？" }
next = "end"
on_failure = "person"

[steps.person]
do = "enqueue"
queue = ${JSON.stringify(queue)}

[steps.end]
do = "hang_up"
`;
}

/** Only the changed steps and tasks are written, so that the others keep their comments. */
export function editsBetween(before: FlowFile, after: FlowFile): Edit[] {
  return changedKeys({ ...before }, { ...after }).flatMap((key): Edit[] => {
    if (key !== "steps" && key !== "tasks") return [{ key, value: (after as Entry)[key] ?? null }];
    const entries = after[key] ?? {};
    return changedKeys(before[key] ?? {}, entries).map((entry) => ({ key, entry, value: entries[entry] ?? null }));
  });
}

/** The file as it will be when the node has made these edits. */
export function withEdits(file: FlowFile, edits: Edit[]): FlowFile {
  let next: Entry = { ...file };
  for (const { key, entry, value } of edits) {
    const table = (name: string): Entry => patched((next[key] ?? {}) as Entry, { [name]: value });
    if (typeof entry !== "number") next = patched(next, { [key]: entry === undefined ? value : table(entry) });
  }
  return next;
}

export const withStep = (file: FlowFile, entry: string, value: Entry | null): FlowFile =>
  withEdits(file, [{ key: "steps", entry, value }]);

/** A name for a step, a task or a variable. */
function freeName(text: string, taken: string[], otherwise: string): string {
  const dashed = taken.map((name) => name.replaceAll("_", "-"));
  return idFrom(text.slice(0, 28), dashed, otherwise).replaceAll("-", "_");
}

export const newTaskId = (file: FlowFile, title: string): string =>
  freeName(title.replace(/^\P{L}+/u, ""), Object.keys(file.tasks ?? {}), "task");

/** Tasks share a variable only if it has the same meaning in both. */
export function newSlot(file: FlowFile, task: Task, label: string, type: string): Slot {
  const isAlike = (slot: Slot): boolean =>
    slot.type === type && [slotLabel("en", slot), slotLabel("zh", slot)].includes(label);
  const taken = [...(task.slots ?? []), ...slotsOf(file).filter((slot) => !isAlike(slot))].map(({ name }) => name);
  // A running dialogue may still hold the value of a removed slot, so another label must give another name.
  const digest = [...label].reduce((sum, letter) => (sum * 131 + letter.charCodeAt(0)) % 1_679_609, 0).toString(36);
  const plain = /^[ -~]{1,22}$/.test(label) ? label : `${type} ${digest}`;
  const text = RESERVED.test(freeName(plain, [], type)) ? `given ${plain}` : plain;
  return { name: freeName(text, [...taken, ...Object.values(file.steps ?? {}).flatMap(saved)], type), type, label };
}

function reached({ steps = {}, tasks }: FlowFile, from: (string | undefined)[]): Set<string> {
  const names = new Set(from.filter((name) => name !== undefined));
  for (const name of names) for (const { to } of links(steps[name] ?? {}, tasks)) if (steps[to]) names.add(to);
  return names;
}

/** The steps that only this task leads to. */
function ownSteps(file: FlowFile, id: string): string[] {
  const { [id]: task, ...tasks } = file.tasks ?? {};
  const roots = [
    file.start,
    file.person,
    file.do_not_call,
    botStep(file),
    ...Object.values(tasks).map(({ step }) => step),
  ];
  const shared = reached({ ...file, tasks }, roots);
  return [...reached(file, [task?.step])].filter((name) => !shared.has(name));
}

const withoutSteps = (file: FlowFile, id: string): FlowFile =>
  ownSteps(file, id).reduce((next, name) => withStep(next, name, null), file);

/** The task to which alone this step belongs. */
export const taskOfStep = (file: FlowFile, step: string): string | undefined =>
  Object.keys(file.tasks ?? {}).find((id) => ownSteps(file, id).includes(step));

/** Whether the task calls a web service that changes nothing, so that the customer is not asked first. */
export const isLookUp = (task: Task, step: Entry): boolean =>
  step["do"] === "http" && !(task["confirm"] ?? (step["method"] ?? "GET") !== "GET");

/** The names of a task's steps. */
interface Shape {
  action: Action;
  first: string;
  reply?: string;
  failure?: string | undefined;
}

/** Nothing if the task has more steps than the form shows, or shares them. */
export function actionOf(file: FlowFile, id: string): Shape | undefined {
  const [first = "", ...rest] = ownSteps(file, id);
  const step = file.steps?.[first] ?? {};
  const action = step["do"];
  if (action === "enqueue") return { action, first };
  if (rest.length === 0) return action === "reply" ? { action, first, reply: first } : undefined;
  const [reply, failure] = [step["on_ok"] ?? step["next"], step["on_error"] ?? step["on_failure"]].map((to) =>
    rest.find((name) => name === to && file.steps?.[name]?.["do"] === "reply"),
  );
  if (!reply || rest.some((name) => name !== reply && name !== failure)) return undefined;
  const isKnown = action === "http" || (action === "order" && step["verb"] === "open");
  return isKnown ? { action, first, reply, failure } : undefined;
}

/** What may have been mistyped when a look-up fails. */
function retrying(task: Task, first: Entry): Entry {
  const slots = isLookUp(task, first) ? (task.slots ?? []) : [];
  const wanted = slots.some(({ type }) => type === "secret") ? "secret" : "number";
  const names = slots.filter(({ type }) => type === wanted).map(({ name }) => name);
  return { ask_again: names.length > 0 ? names : null };
}

/** The keys of a first step that pass the slots on. A secret never goes into a work order. */
function passing(file: FlowFile, { title, slots = [] }: Task, step: Entry): Entry {
  if (step["do"] === "http") {
    const hasBody = (step["method"] ?? "GET") !== "GET" && slots.length > 0;
    return { json: hasBody ? Object.fromEntries(slots.map(({ name }) => [name, `{${name}}`])) : null };
  }
  if (step["do"] !== "order") return {};
  const language = file.language === "zh" ? "zh" : "en";
  const lines = slots
    .filter(({ type }) => type !== "secret")
    .map((slot) => `${slotLabel(language, slot)}: {${slot.name}}`);
  const phone = slots.find(({ type }) => type === "phone");
  return { text: [textIn(language, title), ...lines].join("\n"), phone: phone && `{${phone.name}}` };
}

/** A hand-written work order loses the lines and fields of a removed slot, and gets a line for each slot that it lacks. */
function keptComplete(file: FlowFile, before: Task, task: Task, step: Entry): Entry {
  const marks = ({ slots = [] }: Task): string[] =>
    slots.filter(({ type }) => type !== "secret").map(({ name }) => `{${name}}`);
  if (step["verb"] !== "open" || isSame(marks(before), marks(task))) return step;
  const removed = marks(before).filter((mark) => !marks(task).includes(mark));
  const stays = (text: unknown): boolean => !removed.some((mark) => String(text).includes(mark));
  const fields = Object.entries((step["fields"] ?? {}) as Entry).filter(([, value]) => stays(value));
  const lines = String(step["text"] ?? "")
    .split("\n")
    .filter(stays);
  const used = JSON.stringify([lines, fields, step["phone"]]);
  const [title, ...details] = String(passing(file, task, step)["text"]).split("\n");
  const missing = details.filter((line) => !used.includes(line.slice(line.lastIndexOf("{"))));
  return patched(step, {
    text: [lines.join("\n") || title, ...missing].join("\n"),
    fields: fields.length > 0 ? Object.fromEntries(fields) : null,
  });
}

/** Generated keys follow their tasks, until somebody has changed them in the designer. */
export function followed(before: FlowFile, after: FlowFile): FlowFile {
  let next = after;
  function follow(name: string, was: Entry, is: Entry): void {
    const [old, step] = [before.steps?.[name], after.steps?.[name]];
    const keys = Object.entries(is).filter(([key]) => isSame(old?.[key], was[key]));
    if (old && step) next = withStep(next, name, patched(step, Object.fromEntries(keys)));
  }
  for (const [id, task] of Object.entries(after.tasks ?? {})) {
    const [old, name = ""] = [before.tasks?.[id], task.step];
    const [was, is] = [before.steps?.[name], after.steps?.[name]];
    if (!old || !was || !is || (old === task && was === is && before.language === after.language)) continue;
    follow(name, passing(before, old, was), passing(after, task, is));
    next = withStep(next, name, keptComplete(after, old, task, next.steps?.[name] ?? is));
    follow(actionOf(after, id)?.failure ?? "", retrying(old, was), retrying(task, is));
  }
  return next;
}

export const withTask = (file: FlowFile, entry: string, value: Task | null): FlowFile =>
  withEdits(file, [{ key: "tasks", entry, value }]);

/** Replaces the task's steps. `target` is the queue or the type of work order. */
export function withAction(old: FlowFile, id: string, action: Action, target?: string): FlowFile {
  // The new action may need the confirmation that the old one did without.
  const [file, task] = [
    withoutSteps(old, id),
    patched(old.tasks?.[id] ?? {}, { confirm: old.tasks?.[id]?.["confirm"] || null }),
  ];
  const steps = file.steps ?? {};
  const bot = Object.keys(steps).find((name) => listIn(steps[name], "tasks").includes(id)) ?? botStep(file) ?? "";
  const first = freeName(id, Object.keys(steps), "task");
  const told = freeName(`reply_${id}`, [...Object.keys(steps), first], "reply");
  const failure = freeName(`failed_${id}`, [...Object.keys(steps), first], "failed");
  const reply = { do: "reply", text: action === "order" ? ORDER_OPENED : THANKS, next: bot };
  const step: Entry = {
    reply,
    order: {
      do: "order",
      verb: "open",
      type: target,
      next: told,
      on_failure: failure,
      on_unavailable: steps[bot]?.["on_failure"],
    },
    http: { do: "http", method: "POST", on_ok: told, on_error: steps[bot]?.["on_failure"] },
    enqueue: { do: "enqueue", queue: target },
  }[action];
  const next = withStep(withTask(file, id, { ...task, step: first }), first, patched(step, passing(file, task, step)));
  if (action === "order") return withStep(withStep(next, told, reply), failure, apology(bot));
  return action === "http" ? withStep(next, told, reply) : next;
}

const apology = (bot: unknown): Entry => ({ do: "reply", text: FAILED, next: bot, failed: true });

/**
 * Makes a web service's task a look-up or a change. A failed look-up is tried again. A change that has timed out may have been
 * made, so its failure goes to a person.
 */
export function withLookUp(old: FlowFile, id: string, looksUp: boolean): FlowFile {
  const task = { ...old.tasks?.[id], confirm: !looksUp };
  const { first = "", reply = "", failure } = actionOf(old, id) ?? {};
  const [steps, file] = [old.steps ?? {}, withTask(old, id, task)];
  const [step, bot] = [steps[first] ?? {}, String(steps[reply]?.["next"])];
  const name = failure ?? freeName(`failed_${id}`, Object.keys(steps), "failed");
  const next = withStep(file, first, { ...step, on_error: looksUp ? name : steps[bot]?.["on_failure"] });
  return withStep(next, name, looksUp ? patched(steps[name] ?? apology(bot), retrying(task, step)) : null);
}

/** Until it is told otherwise, a new task goes where a customer goes who asks for a person. */
export function withNewTask(file: FlowFile, id: string, title: string): FlowFile {
  const name = botStep(file) ?? "";
  const bot = file.steps?.[name];
  const ahead = [...reached(file, [String(bot?.["on_failure"])])].map((step) => file.steps?.[step]);
  const queue = ahead.find((step) => step?.["do"] === "enqueue")?.["queue"] as string | undefined;
  const listed = withStep(file, name, { ...bot, tasks: [...listIn(bot, "tasks"), id] });
  return withAction(withTask(listed, id, { title, examples: [title] }), id, queue ? "enqueue" : "reply", queue);
}

/** Its own steps and the dialogues that expect it go with it. */
export function withoutTask(file: FlowFile, id: string): FlowFile {
  let next = withTask(withoutSteps(file, id), id, null);
  for (const [name, step] of Object.entries(next.steps ?? {})) {
    const tasks = listIn(step, "tasks").filter((other) => other !== id);
    next = withStep(next, name, patched(step, { tasks: tasks.length > 0 ? tasks : null }));
  }
  const kept = file.dialogues?.filter(({ turns = [] }) => turns.every(({ task }) => task !== id));
  return patched({ ...next }, { dialogues: kept?.length ? kept : null });
}
