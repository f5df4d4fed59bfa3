// The ids of newcomers, and what a returning person loses.

import { expect, test } from "vitest";
import { idForLogin, lostSettings } from "../src/admin/identity";
import { nameIn } from "../src/house";

test("a newcomer never gets a former id, or one that another draft would choose", () => {
  expect(["ben", "ana", "ana@example.com"].map((login) => idForLogin(login, ["ana"]))).toEqual([
    "ben",
    "ana-2",
    "ana-2",
  ]);
  expect(idForLogin("李娜", [])).not.toBe(idForLogin("张伟", []));
});

test("a returning person loses only what is gone or taken", () => {
  const entries = { agent: [{ id: "tom", extension: "801" }], queue: [{ id: "sales" }], team: [{ id: "day" }] };
  expect(lostSettings({ extension: "802", team: "day", queues: ["sales"] }, entries)).toEqual({});
  expect(lostSettings({ extension: "801", team: "old", queues: ["old", "sales"] }, entries)).toEqual({
    extension: null,
    team: null,
    queues: ["sales"],
  });
});

test("old records show the name of somebody who has left", () => {
  const house = { team: [], numbers: [], former: { people: { ana: "Ana Berg" }, queues: {}, flows: {} } };
  expect(["ana", "constructor"].map((id) => nameIn(house, id))).toEqual(["Ana Berg", "constructor"]);
});
