// The planner's form finds the input that the server has refused, and never turns an empty number into 0.

import { expect, test } from "vitest";

import { emptiedNumber, forForm, forNode, freeName, refusedPath, withValue } from "../src/campaigns/planner/fields";
import { merge } from "../src/merge";

const SETTINGS = {
  name: "Survey",
  from_ms: null,
  rules: { attempts_max: 6, hours: { mon: "09:00-20:00" } },
  retries: { busy: { after_minutes: 30, max: 4 }, "no-answer": { after_minutes: 0, max: 4 } },
  questions: [
    { name: "fixed", text: "Is it fixed?", choices: { 1: "yes", 2: "" }, digits: 1 },
    { name: "fixed", text: " ", choices: {}, digits: 2 },
  ],
};

test.each([
  ["campaign-setting-missing", { name: "questions.text" }, "questions.1.text"],
  ["campaign-setting-missing", { name: "questions.choices" }, "questions.0.choices"],
  ["campaign-setting-missing", { name: "queue" }, "queue"],
  ["campaign-text-too-long", { name: "questions.text", limit: "5" }, "questions.0.text"],
  [
    "campaign-number-out-of-range",
    { name: "retries.after_minutes", least: "1", most: "9999" },
    "retries.no-answer.after_minutes",
  ],
  ["campaign-name-invalid", { name: '"fixed"' }, "questions.1.name"],
  ["campaign-too-many-items", { name: "questions", limit: "1" }, "questions"],
  ["campaign-hours-invalid", { day: "mon", hours: "9" }, "rules.hours"],
  ["campaigns-too-many", { limit: "100" }, undefined],
])("%s with %o concerns %s", (code, params, path) => {
  expect(refusedPath(SETTINGS, { code, params })).toBe(path);
});

test("an emptied number is found, also in a row", () => {
  expect(emptiedNumber(SETTINGS)).toBeUndefined();
  for (const path of ["rules.attempts_max", "retries.busy.max", "questions.1.digits"])
    expect(emptiedNumber(withValue(SETTINGS, path, null))).toBe(path);
});

test("a change leaves the original alone", () => {
  const changed = withValue(withValue(SETTINGS, "rules.hours.mon", undefined), "questions.1.text", "How old?");
  expect(changed.rules).toStrictEqual({ attempts_max: 6, hours: {} });
  expect(SETTINGS.rules.hours.mon).toBe("09:00-20:00");
});

test("two planners' changes to different questions are merged, also a new name and two new rows of one name", () => {
  const saved = (...questions: object[]) => forForm({ questions, form: [], results: [] });
  const base = saved({ name: "q1", text: "Fixed?" });
  const mine = withValue(base, "questions", [
    { id: "q1", name: "fixed", text: "Fixed?" },
    { id: "new", name: "q2", text: "Mine?" },
  ]);
  const { value, conflicts } = merge(
    base,
    mine,
    saved({ name: "q1", text: "Works?" }, { name: "q2", text: "Theirs?" }),
  );
  expect(conflicts).toEqual([]);
  expect(forNode(value).questions).toStrictEqual([
    { name: "fixed", text: "Works?" },
    { name: "q2", text: "Theirs?" },
    { name: "q2", text: "Mine?" },
  ]);
});

test("a new row gets a name that no other has", () => {
  expect([freeName("q", []), freeName("q", ["q2"])]).toEqual(["q1", "q3"]);
});
