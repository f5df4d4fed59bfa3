// People of a file are merged into the configuration.

import { expect, test } from "vitest";

import { idFrom } from "../src/admin/entries";
import { merge, questionsOf, repeatedExtension, screen } from "../src/admin/people";

const NIGHT = idFrom("夜班", [], "team");
const entries = {
  agent: [{ id: "ana", name: "Ana", password_hash: "(unchanged)", custom_role: "qa", queues: ["sales"] }],
  queue: [{ id: "sales" }, { id: "support", name: "售后" }],
  custom_role: [{ id: "qa", name: "质检员" }],
};
const blank = { line: 2, id: "ana", name: "", password: "", role: "", team: "", queues: [] };

test("an empty cell changes nothing, names find their ids, and a team is made once, with its lead", () => {
  const rows = [
    { ...blank, id: "Ana", role: "班长", team: "夜班" },
    { ...blank, id: "bo", role: "质检员", team: "夜班", queues: ["售后", "Support"] },
  ];
  expect(merge(entries, rows)).toEqual({
    edits: [
      { key: "team", entry: 0, value: { id: NIGHT, name: "夜班", lead: "ana" } },
      {
        key: "agent",
        entry: 0,
        value: { ...entries.agent[0], custom_role: undefined, role: "supervisor", team: NIGHT },
      },
      {
        key: "agent",
        entry: 1,
        value: { id: "bo", custom_role: "qa", scope: "limited", queues: ["support"], team: NIGHT },
      },
    ],
    added: 1,
    changed: 1,
    teams: 1,
    withoutPassword: 1,
  });
});

test("an unknown role is asked about once, and the answer holds for all its rows", () => {
  const rows = [
    { ...blank, id: "bo", role: "Rep", email: "bo@example.org" },
    { ...blank, id: "cy", role: "rep", suspended: true },
  ];
  expect(questionsOf(entries, rows)).toMatchObject([{ words: [{ key: "role:rep" }] }]);
  expect(merge(entries, rows, {}, { "role:rep": "agent" })).toMatchObject({
    edits: [{ value: { role: "agent", email: "bo@example.org" } }, { value: { role: "agent", suspended: true } }],
  });
});

test("queues are offered by name, and an extension that is taken is named with its line", () => {
  expect(questionsOf(entries, [{ ...blank, queues: ["x"] }])[0]?.choices).toEqual(["sales", "售后"]);
  const rows = [
    { ...blank, extension: "801" },
    { ...blank, line: 3, id: "bo", extension: "801" },
  ];
  expect(repeatedExtension(entries, rows)).toEqual({ line: 3, extension: "801", name: "ana" });
  expect(repeatedExtension({ agent: [{ id: "ana", extension: "801" }] }, rows.slice(0, 1))).toBeUndefined();
});

test("an unknown role is named with its line", () => {
  expect(merge(entries, [{ ...blank, role: "boss" }])).toEqual({ line: 2, name: "boss" });
});

test("importing the list again lets no leaver in, under any of their names", () => {
  const now = {
    agent: [
      { id: "cy", suspended: true },
      { id: "di", login: "di.wu", suspended: true },
      { id: "ed-2", login: "ed" },
    ],
  };
  const archived = [{ id: "bo" }, { id: "007" }, { id: "fay", email: "Fay@example.org" }, { id: "ed" }];
  const rows = [
    ...["Bo", "7", "fay@example.org", "cy", "di", "ed", "gus"].map((id) => ({ ...blank, id, password: "first" })),
    { ...blank, id: "E100", name: "Fay", email: "fay@example.org" },
  ];
  const { rows: passed, ...notes } = screen(now, archived, rows);
  expect(passed.map(({ id }) => id)).toEqual(["ed", "gus"]);
  expect(notes).toEqual({
    left: ["Bo", "7", "fay@example.org", "Fay (E100)"],
    staySuspended: ["cy", "di"],
    keepPassword: ["ed"],
    becomeSuspended: [],
  });
});

test("only a new person gets the file's password, and an inactive row suspends", () => {
  const rows = [
    { ...blank, password: "first", suspended: true },
    { ...blank, id: "bo", password: "first" },
  ];
  expect(screen(entries, [], rows)).toMatchObject({ keepPassword: ["ana"], becomeSuspended: ["ana"] });
  expect(merge(entries, rows)).toHaveProperty("edits", [
    { key: "agent", entry: 0, value: { ...entries.agent[0], suspended: true } },
    { key: "agent", entry: 1, value: { id: "bo", password: "first" } },
  ]);
});

test("a list without logins finds people by their address", () => {
  const now = { ...entries, agent: [{ id: "uwe", email: "uwe@kites.example" }] };
  const rows = [{ ...blank, id: "Uwe@kites.example", suspended: true }];
  expect(merge(now, rows)).toHaveProperty("edits", [
    { key: "agent", entry: 0, value: { ...now.agent[0], suspended: true } },
  ]);
});

test("a row with another login finds its person by address, unless they have a row of their own", () => {
  const nora = { id: "nora", login: "nholm", email: "nora@kites.example", extension: "801" };
  const now = { ...entries, agent: [nora] };
  const row = { ...blank, id: "nora", email: "nora@kites.example", extension: "801", suspended: true };
  expect(merge(now, [row])).toHaveProperty("edits", [{ key: "agent", entry: 0, value: { ...nora, suspended: true } }]);
  expect(repeatedExtension(now, [row])).toBeUndefined();
  expect(merge(now, [{ ...blank, id: "nholm" }, row])).toMatchObject({ changed: 1, added: 1 });
});
