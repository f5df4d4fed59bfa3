// What the Bot page and the designer do to a flow with tasks.

import "../src/admin/texts";

import type { Http } from "tandem-client";
import { expect, test } from "vitest";

import {
  actionOf,
  editsBetween,
  followed,
  newSlot,
  newTaskId,
  withAction,
  withLookUp,
  withNewTask,
  withoutTask,
  withStep,
  withTask,
} from "../src/admin/bot/edits";
import { withText } from "../src/admin/bot/model";
import { botChanges, botFault } from "../src/admin/bot/names";
import { dialogueOf } from "../src/admin/bot/script";
import type { FlowFile } from "../src/admin/types";
import { connecting, links, places, renamed } from "../src/designer/graph";
import { errorTextsLoaded } from "../src/errors";

const EMPTY: FlowFile = {
  start: "bot",
  steps: {
    bot: { do: "bot", next: "end", on_failure: "person" },
    person: { do: "enqueue", queue: "service" },
    end: { do: "hang_up" },
  },
};
const SLOTS = [
  { name: "card", type: "number", label: "Card" },
  { name: "pin", type: "secret", label: "PIN" },
  { name: "day", type: "date", label: "Day" },
];
const LOST = withAction(withNewTask(EMPTY, "lost", "Lost card"), "lost", "order", "loss");

const withSlots = (file: FlowFile): FlowFile =>
  followed(file, withTask(file, "lost", { ...file.tasks?.["lost"], slots: SLOTS }));

test("each action is read back, and removing the task leaves nothing of it", () => {
  for (const action of ["reply", "order", "http", "enqueue"] as const) {
    const file = withAction(LOST, "lost", action, "other");
    expect(actionOf(file, "lost")?.action).toBe(action);
    const dialogues = [{ name: "Lost", turns: [{ say: "lost", task: "lost" }] }];
    expect(editsBetween(EMPTY, withoutTask({ ...file, dialogues }, "lost"))).toEqual([]);
  }
});

test("shared steps are neither edited nor removed with a task", () => {
  const file = withTask(LOST, "stolen", { step: "lost" });
  expect(actionOf(file, "stolen")).toBeUndefined();
  expect(withoutTask(file, "stolen")).toEqual(LOST);
});

test("generated steps follow the slots, and a secret goes to a web service only", () => {
  expect(withSlots(LOST).steps?.["lost"]?.["text"]).toBe("Lost card\nCard: {card}\nDay: {day}");
  const own = withStep(LOST, "lost", { ...LOST.steps?.["lost"], text: "Mine" });
  expect(withSlots(own).steps?.["lost"]?.["text"]).toBe("Mine\nCard: {card}\nDay: {day}");
  const post = withSlots(withAction(LOST, "lost", "http"));
  expect(post.steps?.["lost"]?.["json"]).toEqual({ card: "{card}", pin: "{pin}", day: "{day}" });
  const get = followed(post, withStep(post, "lost", { ...post.steps?.["lost"], method: "GET" }));
  expect(get.steps?.["lost"]).not.toHaveProperty("json");
});

test("a removed slot leaves a hand-written order, and the others stay in it", () => {
  const own = withStep(withSlots(LOST), "lost", {
    ...LOST.steps?.["lost"],
    text: "{card} on {day}",
    fields: { day: "{day}" },
  });
  const { steps } = followed(own, withTask(own, "lost", { ...own.tasks?.["lost"], slots: SLOTS.slice(0, 2) }));
  expect(steps?.["lost"]).toEqual({ ...LOST.steps?.["lost"], text: "Lost card\nCard: {card}" });
});

test("new names are valid and free", () => {
  const names = ["Card", "PIN", "卡号", "Order number", "2nd card"].map(
    (label) => newSlot(withSlots(LOST), {}, label, "number").name,
  );
  expect(names).toEqual([
    "card",
    "pin_2",
    expect.stringMatching(/^number_\w+$/),
    "given_order_number",
    "given_2nd_card",
  ]);
  expect(["Lost", "24h help", "挂失"].map((title) => newTaskId(LOST, title))).toEqual([
    "lost_2",
    "h_help",
    expect.stringMatching(/^task_[a-z0-9]{6}$/),
  ]);
});

test("a new slot does not get the name of a removed one", () => {
  expect(newSlot(LOST, {}, "地址", "text").name).not.toBe(newSlot(LOST, {}, "姓名", "text").name);
});

test("a failed look-up asks again, and an order is confirmed and gets the phone number", () => {
  const http = withSlots(withAction(LOST, "lost", "http"));
  const secret = withLookUp(http, "lost", true);
  expect(secret.steps?.["failed_lost"]).toMatchObject({ failed: true, ask_again: ["pin"] });
  const slots = [...SLOTS.slice(0, 1), { name: "mobile", type: "phone" }];
  const lookUp = followed(secret, withTask(secret, "lost", { step: "lost", confirm: false, slots }));
  expect(lookUp.steps?.["failed_lost"]?.["ask_again"]).toEqual(["card"]);
  const { steps, tasks } = followed(lookUp, withAction(lookUp, "lost", "order", "loss"));
  expect(steps?.["lost"]).toMatchObject({ phone: "{mobile}", on_failure: "failed_lost" });
  expect([tasks?.["lost"]?.["confirm"], steps?.["failed_lost"]?.["ask_again"]]).toEqual([undefined, undefined]);
});

test("a change that fails goes to a person, because it may have been made", () => {
  const http = withSlots(withAction(LOST, "lost", "http"));
  for (const { steps = {} } of [http, withLookUp(withLookUp(http, "lost", true), "lost", false)]) {
    expect([steps["lost"]?.["on_error"], steps["failed_lost"]]).toEqual(["person", undefined]);
  }
});

test("faults and the history name tasks by their titles", async () => {
  await errorTextsLoaded;
  const reason = { code: "step-key-missing", params: { step: "lost", key: "url" } };
  expect(botFault("en", LOST, { message: "", reason })).toBe("Step “Lost card” lacks: URL");
  expect(botChanges("en", LOST, EMPTY)).toBe("Changed: Settings, Lost card");
});

test("a text stays in the field in which it is typed", () => {
  expect(withText(undefined, "zh", "ETC")).toEqual({ zh: "ETC" });
  expect(withText("挂失", "en", "Lost")).toEqual({ en: "Lost", zh: "挂失" });
  expect(withText({ en: "Lost", zh: "挂失" }, "zh", "")).toBe("Lost");
});

test("the designer draws a task's edge, moves it, and follows a renamed step", () => {
  expect(links(LOST.steps?.["bot"] ?? {}, LOST.tasks)[0]).toEqual({ handle: "tasks:lost", to: "lost" });
  expect(places(LOST)["lost"]?.x).toBe(300);
  const moved = { key: "tasks", entry: "lost", value: { ...LOST.tasks?.["lost"], step: "open" } };
  expect(connecting(LOST, "bot", "tasks:lost", "open")).toEqual(moved);
  const dialogues = [{ name: "Down", variables: { failing_steps: "lost, other" } }];
  expect(renamed({ ...LOST, dialogues }, "lost", "open").slice(-2)).toEqual([
    moved,
    { key: "dialogues", entry: 0, value: { name: "Down", variables: { failing_steps: "open, other" } } },
  ]);
});

test("a saved dialogue holds no secret, and still passes on another day", () => {
  const lines = ["lost 4701", "8642", "yesterday"];
  const found = [{ card: "4701" }, { pin: "••••" }, { day: "2027-01-01" }];
  const played = lines.map((say, at) => ({
    say,
    replies: ["Next?"],
    is_secret: at === 0,
    why: { task: "lost", slots: found[at] },
  }));
  const script = { name: "Lost", voice: false, variables: {}, lines };
  expect(dialogueOf(withSlots(LOST), script, played as unknown as Http.TestTurn[], true).turns).toEqual([
    { say: "lost 4701", task: "lost", slots: { card: "4701" }, reply: "Next?" },
    { say: "1111", task: "lost", reply: "Next?" },
    { say: "yesterday", task: "lost" },
  ]);
});
