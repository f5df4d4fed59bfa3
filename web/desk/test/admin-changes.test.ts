// What a form sends when it is saved.

import { expect, test } from "vitest";

import { creating, editing, Gone, removing, restoring, Taken, undoingFlow, withMembers } from "../src/admin/changes";
import { changeLine } from "../src/admin/describe";
import { findSettings } from "../src/admin/find";
import { firstRun } from "../src/admin/first-run";
import { Catalog } from "../src/admin/objects";
import { flowOf, formOf } from "../src/admin/simple-flows";
import { summary } from "../src/admin/summary";
import "../src/admin/texts";
import type { Entry } from "../src/admin/types";
import { withoutSecrets } from "../src/drafts";
import { contrast, readableOn } from "../src/frame/accent";

const object = (id: string, value: Entry, archived = false) => ({ id, version: 7, archived, secrets: [], value });
const catalog = new Catalog({
  queue: [object("sales", { id: "sales", name: "销售", ring_seconds: 30 })],
  agent: [object("ana", { id: "ana", queues: ["sales", "help"] }), object("bo", { id: "bo" })],
  number: [object("1", { number: "1", queue: "sales" }), object("2", { number: "2", echo: true }, true)],
  retention: [object("all", { entries: [{ keep_days: 90 }] })],
});

test("only edited keys are sent, and overwriting another's edit is named", () => {
  const opened = { id: "sales", name: "销售", ring_seconds: 15 };
  const plan = (keys: Entry) => editing(catalog, "queue", "sales", opened, { ...opened, ...keys });
  expect(plan({ name: undefined }).changes).toEqual([
    { action: "set", kind: "queue", id: "sales", version: 7, value: { name: null } },
  ]);
  expect([plan({ record: true }), plan({ ring_seconds: 20 })].map(({ overwrites }) => overwrites?.keys)).toEqual([
    [],
    ["ring_seconds"],
  ]);
  expect(() => editing(catalog, "number", "2", {}, { echo: false })).toThrow(Gone);
});

test("a queue's agents are saved in the people, who keep their other queues", () => {
  const before = withMembers(catalog, "queue", "sales", {});
  const { changes } = editing(catalog, "queue", "sales", before, { "+crew": ["bo"] });
  expect(changes.map(({ id, value }) => [id, value])).toEqual([
    ["sales", {}],
    ["ana", { queues: ["help"] }],
    ["bo", { queues: ["sales"] }],
  ]);
});

test("two administrators' holidays and hours are merged day by day", () => {
  const opened = { name: "office", hours: { "mon-fri": ["09:00-17:00"] }, closed: ["2027-10-01..2027-10-03"] };
  const theirs = {
    name: "office",
    hours: { mon: ["10:00-17:00"], "tue-fri": ["09:00-17:00"] },
    closed: ["2027-10-01..2027-10-02", "2027-12-25"],
  };
  const mine = {
    name: "office",
    hours: { "mon-thu": ["09:00-17:00"], fri: ["09:00-12:00"] },
    closed: ["2027-05-01", "2027-09-30..2027-10-03"],
  };
  const plan = editing(new Catalog({ calendar: [object("office", theirs)] }), "calendar", "office", opened, mine);
  expect(plan.changes[0]?.value).toEqual({
    hours: { mon: ["10:00-17:00"], "tue-thu": ["09:00-17:00"], fri: ["09:00-12:00"] },
    closed: ["2027-05-01", "2027-09-30..2027-10-02", "2027-12-25"],
  });
  expect(plan.overwrites?.keys).toEqual([]);
});

test("undoing one save of a flow keeps the later ones", () => {
  const version = (a: string, b: string) => ({
    ...object("main", { text: a + b }),
    flow: { steps: { a: { prompts: a }, b: { prompts: b } } },
  });
  const plan = undoingFlow(new Catalog({ flow: [version("2", "2")] }), version("2", "1"), version("1", "1"));
  expect(plan.changes[0]?.value).toEqual({ flow: version("1", "2").flow });
});

test("a restored queue gets its agents back, except those who have left", () => {
  const left = ["ana", "bo", "gone"].map((id) => ({ kind: "agent", id, key: "queues" }));
  expect(restoring(catalog, "queue", "old", {}, left).changes.map(({ id, value }) => [id, value])).toEqual([
    ["old", {}],
    ["ana", { queues: ["sales", "help", "old"] }],
    ["bo", { queues: ["old"] }],
  ]);
});

test("ids and result codes are shown as names, also of removed things", () => {
  const named = new Catalog({
    queue: [object("queue-nzzcgf", { name: "售后" }, true), object("q", { dispositions: { "other-1": "成交" } })],
  });
  const rule = { queue: "queue-nzzcgf", disposition: "other-1" };
  expect(changeLine("en", named, "retention", "entries", {}, { entries: [rule] })).toMatch(
    /^— → Queue: 售后; [\w ]+: 成交; Retention period: Keep for ever$/,
  );
  expect(named.anyTitle("queue:queue-nzzcgf")).toBe("售后");
});

test("a removed number can be used again without its old route, and a live one is never overwritten", () => {
  expect(editing(catalog, "number", "1", { number: "1" }, { number: "2" }).changes).toMatchObject([
    { action: "archive", id: "1" },
    { action: "restore", id: "2", value: { echo: null, queue: "sales" } },
  ]);
  expect(() => creating(catalog, "number", { number: "1", echo: true })).toThrow(Taken);
});

test("an exception goes before the general retention rule, and a stale position removes nothing", () => {
  const exception = { queue: "sales", keep_days: 7 };
  expect(creating(catalog, "retention", exception).changes[0]?.value).toEqual({
    entries: [exception, { keep_days: 90 }],
  });
  expect(() => removing(catalog, "retention", "0", exception)).toThrow(Gone);
});

test("a menu is a form until the designer adds to it", () => {
  const options = [
    { key: "1", to: "queue:sales" },
    { key: "#", to: "voicemail:sales" },
  ];
  const form = { name: "Main", language: "en", prompts: "Hello", options, otherwise: "person:ana" };
  const flow = flowOf("menu", form);
  expect([formOf("menu", flow), formOf("announcement", flow)]).toEqual([form, undefined]);
  flow.steps!["key_1"]!["priority"] = 5;
  expect(formOf("menu", flow)).toBeUndefined();
});

test("a renamed queue is renamed in generated greetings only, and two queues cannot share a name", () => {
  const menu = (id: string, prompts: string) => ({
    ...object(id, {}),
    flow: flowOf("menu", { language: "zh", prompts, options: [{ key: "1", to: "queue:sales" }] }) as Entry,
  });
  const withMenus = new Catalog({
    ...catalog.kinds,
    flow: [menu("made", "销售请按1。"), menu("own", "您好，销售请按1。")],
  });
  expect(editing(withMenus, "queue", "sales", { name: "销售" }, { name: "售前" }).changes).toMatchObject([
    { id: "sales" },
    { id: "made", value: { flow: { steps: { menu: { prompts: "售前请按1。" } } } } },
  ]);
  expect(() => creating(catalog, "queue", { id: "other", name: "销售 " })).toThrow(Taken);
});

test("an older configuration names the people that it removes, an empty queue and a lost backup schedule", () => {
  const held = { steps: {}, entries: { agent: [{ id: "cy", name: "Cy" }], centre: { backups: { every_hours: 24 } } } };
  expect(summary("en", catalog, held, { steps: {}, entries: { queue: [{ id: "old", name: "Care" }] } })).toEqual([
    "People: Cy will be removed",
    "Centre settings will change\nBackup schedule: Hours between backups: 24 → —",
    "Queues: Care will be added without agents. Nobody answers it until you choose some.",
  ]);
});

test("the first run removes nothing from a centre that has more than the samples", () => {
  expect(firstRun(catalog, { name: "Acme" }, false).changes.map(({ kind }) => kind)).toEqual(["centre"]);
});

test("passwords are not written to the browser's disk", () => {
  const kept = withoutSecrets({
    after: { user: "acme", phone_password: "hush", aes_key: "hush" },
    toml: 'id = "a"\nsecret = "hush"',
  });
  expect(kept).toContain("acme");
  expect(kept).not.toContain("hush");
});

test.each([
  ["IVR", "menu"],
  ["黑名单", "screen"],
  ["2fa", "second_factor"],
  ["SSL", "https"],
  ["ACW", "queue?field=wrap_up_seconds"],
  ["时区", "calendar?field=zone"],
  ["销售", "queue/sales"],
])("%s finds %s", (text, page) => {
  expect(findSettings("en", catalog.kinds, text, 5).hits[0]?.id).toBe(`#/admin/${page}`);
});

test("any colour of a centre stays readable", () => {
  expect(contrast("#000000", "#ffffff")).toBeCloseTo(21);
  for (const ground of ["#ffffff", "#1a2223"]) {
    for (const own of ["#ffff00", "#ffffff", "#000080"])
      expect(contrast(readableOn(ground, own), ground)).toBeGreaterThanOrEqual(6);
  }
  expect(readableOn("#ffffff", "#000080")).toBe("#000080");
});
