// What is written about a call reaches the cluster, whatever happens meanwhile.

import { NotDone, type Do } from "tandem-client";
import { beforeEach, expect, test, vi } from "vitest";

import type { Call } from "../src/floor";
import { Notes } from "../src/notes";

const call = (id: string) => ({ id, caller: { number: "4711" } }) as Call;
let kept: Map<string, string>;

beforeEach(() => {
  kept = new Map();
  vi.stubGlobal("localStorage", { getItem: (key: string) => kept.get(key) ?? null, setItem: (key: string, value: string) => kept.set(key, value) });
  vi.stubGlobal("window", { addEventListener: () => undefined });
});

/** A desk whose cluster takes words about these calls. */
function desk(takes: string[]) {
  const given: Do[] = [];
  const state = { isWrappingUp: true };
  const give = (command: Do) => {
    if (!("call" in command) || !takes.includes(command.call)) return Promise.reject(new NotDone({ code: "not-your-call", message: "it is not yours" }));
    given.push(command);
    return Promise.resolve();
  };
  return { given, state, notes: new Notes("ana", give, () => state.isWrappingUp) };
}

test("a note without a result is kept, and a result that is chosen is given when the wrap-up ends", async () => {
  const { given, state, notes } = desk(["1"]);
  notes.write(call("1"), { text: "in blue" });
  await notes.save();
  notes.write(call("1"), { result: "sold" });
  await notes.save();
  expect(given).toEqual([{ do: "dispose", call: "1", disposition: "", note: "in blue" }]);
  state.isWrappingUp = false;
  await notes.save();
  expect(given.at(-1)).toEqual({ do: "dispose", call: "1", disposition: "sold", note: "in blue" });
});

test("what is typed outlives the page, and stays where the cluster takes it no more", async () => {
  desk([]).notes.write(call("1"), { text: "half a sent" });
  const { notes } = desk([]);
  expect(notes.about(call("1")).text).toBe("half a sent");
  await notes.save();
  notes.tidy("2");
  expect(notes.about(call("1"))).toMatchObject({ text: "half a sent", isLate: true });
  notes.forget("1");
  expect(notes.about(call("1")).text).toBe("");
});

test("a note that the cluster refuses stays open, and the result is saved without it", async () => {
  const given: Do[] = [];
  const give = (command: Do) => ("note" in command ? Promise.reject(new NotDone({ code: "too-large", message: "too long" })) : Promise.resolve(given.push(command)));
  const notes = new Notes("ana", give, () => false);
  notes.write(call("1"), { result: "sold", text: "长".repeat(420) });
  expect(await notes.save()).toBeInstanceOf(NotDone);
  expect(given).toEqual([{ do: "dispose", call: "1", disposition: "sold" }]);
  expect(notes.about(call("1"))).toMatchObject({ text: "长".repeat(420), kept: { result: "sold", text: "" } });
});
