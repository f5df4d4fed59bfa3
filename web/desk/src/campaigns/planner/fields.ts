// The settings of a campaign as fields: their labels, and which of them a refusal concerns. Pure.
//
// A path names a value, as in `questions.2.text`. The server names a field without its row, as in `questions.text`.
// It alone knows the limits.

import type { ErrorReason } from "tandem-client";

import type { Key } from "../../text";

export type FieldKind =
  "text" | "long" | "lines" | "whole" | "decimal" | "switch" | "time" | "choice" | "yes-no" | "group";

export const FIELDS: Record<string, [kind: FieldKind, label: Key, help?: Key]> = {
  name: ["text", "planName"],
  mode: ["choice", "planMode"],
  ratio: ["decimal", "planRatio"],
  queue: ["choice", "queue", "planQueueHelp"],
  caller_id: ["choice", "planCallerId", "planCallerIdHelp"],
  caller_ids: ["group", "setCallerIds", "setCallerIdsHelp"],
  "caller_ids.caller_id": ["choice", "planCallerId"],
  "caller_ids.regions": ["lines", "setRegions", "setRegionsHelp"],
  purpose: ["choice", "setPurpose", "setPurposeHelp"],
  organisation: ["text", "setOrganisation", "setOrganisationHelp"],
  auto_answer: ["yes-no", "setAutoAnswer", "setAutoAnswerHelp"],
  transfer_key: ["choice", "setTransferKey", "setTransferKeyHelp"],
  time_zone: ["choice", "planZone", "planZoneHelp"],
  from_ms: ["time", "planFrom", "planScheduleHelp"],
  until_ms: ["time", "planTo"],
  ring_seconds: ["whole", "planRing"],
  wrap_up_seconds: ["whole", "planWrapUp"],
  lines: ["whole", "planLines", "planLinesHelp"],
  calls_per_second: ["whole", "planRate", "planNoLimit"],
  inbound_reserve: ["whole", "planReserve"],
  rules: ["group", "planRules"],
  "rules.name": ["text", "planRulesName"],
  "rules.hours": ["group", "callingHours", "planHoursHelp"],
  "rules.needs_consent": ["switch", "planNeedsConsent", "planNeedsConsentHelp"],
  "rules.attempts_max": ["whole", "planAttemptsMax", "planNoLimit"],
  "rules.attempts_per_day": ["whole", "planAttemptsPerDay", "planAttemptsPerDayHelp"],
  "rules.gap_minutes": ["whole", "planGap"],
  "rules.abandon_percent": ["decimal", "planAbandon", "planAbandonHelp"],
  "rules.connect_ms": ["whole", "planConnect", "planConnectHelp"],
  "rules.rest_hours": ["whole", "planRest", "planRestHelp"],
  "rules.ring_seconds_min": ["whole", "planRingMin"],
  "rules.callbacks_keep_limits": ["switch", "ruleCallbacksKeep"],
  "rules.recorded_needs_consent": ["group", "ruleRecorded", "ruleRecordedHelp"],
  "rules.caps": ["group", "ruleCaps", "ruleCapsHelp"],
  "rules.holidays": ["group", "ruleHolidays", "ruleHolidaysHelp"],
  "rules.regions": ["group", "ruleRegions", "ruleRegionsHelp"],
  retries: ["group", "planRetries", "planRetriesHelp"],
  "retries.after_minutes": ["whole", "planRetryAfter"],
  "retries.max": ["whole", "planRetryMax"],
  "retries.next_number": ["switch", "planRetryNext"],
  "retries.other_time_of_day": ["switch", "planRetryOtherTime"],
  script: ["long", "script", "setScriptHelp"],
  form: ["group", "planForm", "planFormHelp"],
  "form.label": ["text", "planLabel"],
  "form.name": ["text", "planStoredAs"],
  "form.choices": ["lines", "planChoices"],
  "form.required": ["switch", "planRequired"],
  results: ["group", "planResults", "planResultsHelp"],
  "results.label": ["text", "planLabel"],
  "results.code": ["text", "planStoredAs"],
  "results.kind": ["choice", "planResultKind"],
  "results.key": ["choice", "setResultKey"],
  language: ["choice", "planLanguage"],
  detects_machines: ["switch", "planDetects", "planDetectsHelp"],
  abandoned_text: ["long", "planAbandonedText", "planAbandonedTextHelp"],
  mailbox_text: ["long", "planMailboxText", "setMailboxHelp"],
  screening_text: ["long", "planScreeningText", "setScreeningHelp"],
  message: ["long", "planMessage", "planVariablesHelp"],
  flow: ["choice", "flow", "planFlowHelp"],
  questions: ["group", "planQuestions", "planQuestionsHelp"],
  "questions.text": ["long", "planQuestionText"],
  "questions.name": ["text", "planStoredAs"],
  "questions.digits": ["whole", "planDigits"],
  "questions.choices": ["group", "planKeys"],
  "questions.range.min": ["whole", "setMin"],
  "questions.range.max": ["whole", "setMax"],
  "questions.branches": ["group", "setBranches"],
  "questions.branches.answer": ["choice", "setIfAnswer"],
  "questions.branches.range.min": ["whole", "setIfFrom"],
  "questions.branches.range.max": ["whole", "setIfTo"],
  "questions.branches.to": ["choice", "setGoTo"],
  handover: ["group", "planHandover", "planHandoverHelp"],
  "handover.outcomes": ["choice", "planHandoverOutcomes"],
  "handover.answers": ["group", "planHandoverAnswers"],
  "handover.offer_seconds": ["whole", "planHandoverOffer", "planHandoverOfferHelp"],
  costs: ["group", "planCosts", "planCostsHelp"],
  "costs.per_attempt": ["decimal", "planPerAttempt"],
  "costs.per_minute": ["decimal", "planPerMinute"],
  "costs.per_agent_hour": ["decimal", "planPerAgentHour"],
};

const WITH_ROWS = /^(retries|form|results|questions|caller_ids|questions\.\d+\.branches)\.(\D.*)$/;

/** The server's name for the value at a path. */
export function fieldOf(path: string): string {
  return path
    .replace(/^(retries|form|results|questions|caller_ids)\.[^.]+\./, "$1.")
    .replace(/\.branches\.\d+/, ".branches");
}

export function valueAt(values: unknown, path: string): unknown {
  return path.split(".").reduce((inner, key) => (inner as Record<string, unknown> | undefined)?.[key], values);
}

/** A copy with another value at this path. `undefined` removes a key. */
export function withValue<T>(values: T, path: string, value: unknown): T {
  const [key = "", ...rest] = path.split(".");
  const inner = rest.length > 0 ? withValue(valueAt(values, key) ?? {}, rest.join("."), value) : value;
  if (Array.isArray(values)) return values.with(Number(key), inner) as T;
  const entries = Object.entries({ ...values, [key]: inner });
  return Object.fromEntries(entries.filter(([, kept]) => kept !== undefined)) as T;
}

/** The paths of a field, one for each row if it has rows. */
function pathsOf(values: object, field: string): string[] {
  const [, group, key] = WITH_ROWS.exec(field) ?? [];
  if (!group) return [field];
  const paths = Object.keys(valueAt(values, group) ?? {}).map((row) => `${group}.${row}.${key}`);
  return group === "questions" ? paths.flatMap((path) => pathsOf(values, path)) : paths;
}

/** The path of a number that was emptied. It must not become 0, which often means "no limit". */
export function emptiedNumber(values: object): string | undefined {
  const numbers = Object.entries(FIELDS).filter(([, [kind]]) => kind === "whole" || kind === "decimal");
  return numbers.flatMap(([field]) => pathsOf(values, field)).find((path) => valueAt(values, path) === null);
}

const FIELD_OF_REASON: Record<string, string> = {
  "campaign-flow-invalid": "questions",
  "campaign-flow-unknown": "flow",
  "campaign-holiday-hours-invalid": "rules.holidays",
  "campaign-holiday-invalid": "rules.holidays",
  "campaign-hours-invalid": "rules.hours",
  "campaign-key-invalid": "questions",
  "campaign-not-yours": "queue",
  "campaign-queue-unknown": "queue",
  "campaign-region-never-open": "rules.regions",
  "campaign-schedule-empty": "until_ms",
  "campaign-zone-unknown": "time_zone",
  "survey-transfer-key-invalid": "transfer_key",
  "survey-transfer-key-taken": "transfer_key",
};

/** The texts within a value, which may be a list or a map of them. */
function textsIn(value: unknown): string[] {
  return (typeof value === "object" && value !== null ? Object.values(value) : [value]).map(String);
}

/** The path of the value that the server has refused, if the reason tells. */
export function refusedPath(values: object, { code, params }: ErrorReason): string | undefined {
  const name = params["name"] ?? "";
  const find = (fields: string[], isWrong: (text: string) => boolean): string[] =>
    fields.flatMap((field) => pathsOf(values, field)).filter((path) => textsIn(valueAt(values, path)).some(isWrong));
  const first = (isWrong: (text: string) => boolean): string => find([name], isWrong)[0] ?? name;
  const ofQuestion = (key: string): string | undefined =>
    find(["questions.name"], (text) => text === params["question"])[0]?.replace(/name$/, key);
  switch (code) {
    case "campaign-setting-missing":
      return (
        pathsOf(values, name).find((path) => String(valueAt(values, path)) === "") ?? first((text) => !text.trim())
      );
    case "campaign-text-too-long":
      return first((text) => [...text].length > Number(params["limit"]));
    case "campaign-number-out-of-range":
      return first((text) => Number(text) < Number(params["least"]) || Number(text) > Number(params["most"]));
    case "campaign-brace-unmatched":
      return first((text) => /[{}]/.test(text.replace(/\{\{|\}\}|\{[^{}]+\}/g, "")));
    case "campaign-name-invalid":
      return find(["form.name", "questions.name"], (text) => `"${text.slice(0, 64)}"` === name).at(-1);
    case "campaign-result-repeated":
      return find(["results.code"], (text) => text === params["code"]).at(-1);
    case "campaign-result-key-invalid":
      return find(["results.key"], (text) => text === params["key"]).at(-1);
    case "campaign-caller-id-not-allowed":
      return find(["caller_ids.caller_id"], (text) => text === params["number"])[0] ?? "caller_id";
    case "survey-range-invalid":
      return ofQuestion("range.max");
    case "survey-question-never-asked":
      return ofQuestion("text");
    case "survey-branch-loops":
    case "survey-branch-never-taken":
    case "survey-branch-target-unknown":
      return ofQuestion("branches");
    default:
      return FIELD_OF_REASON[code] ?? (Object.hasOwn(FIELDS, name) ? name : undefined);
  }
}

/** The lists whose rows have a name that the planner can change, and that two planners may give to different new rows. */
const NAMED_ROWS = { questions: "name", form: "name", results: "code" };

function withRowIds<T>(settings: T, idOf: (name: unknown) => unknown): T {
  return Object.entries(NAMED_ROWS).reduce((all, [list, key]) => {
    const rows = (valueAt(all, list) ?? []) as object[];
    return withValue(
      all,
      list,
      rows.map((row) => withValue(row, "id", idOf(valueAt(row, key)))),
    );
  }, settings);
}

/** In a form, a merge knows these rows by an `id`: the name that a row was saved with, or a random one if it is new. */
export const forForm = <T>(settings: T): T => withRowIds(settings, (name) => name);
export const forNode = <T>(settings: T): T => withRowIds(settings, () => undefined);

/** A name for a new row that no other row has: `q1`, `q2` and so on. */
export function freeName(prefix: string, taken: string[]): string {
  let count = taken.length + 1;
  while (taken.includes(`${prefix}${count}`)) count += 1;
  return `${prefix}${count}`;
}
