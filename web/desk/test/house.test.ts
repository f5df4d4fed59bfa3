// Names that people type, and what is dialled for them.

import { expect, test } from "vitest";

import { meant, nameIn, type House } from "../src/house";

const house: House = {
  team: [{ agent: "ben", name: "Ben", state: "ready" }, { agent: "jo1", name: "Jo", state: "ready" }, { agent: "jo2", name: "Jo", state: "ready" }],
  numbers: [{ number: "2000", name: "Support", queue: "support" }, { number: "support", name: "Support", queue: "support" }, { number: "1000", name: "menu" }],
};

test("a name that is on the screen works in any case, and what is a number stays one", () => {
  expect(["Ben", "BEN ", "ben"].map((typed) => meant(house, typed))).toEqual(["ben", "ben", "ben"]);
  expect(meant(house, "SUPPORT")).toBe("support");
  expect(meant(house, "2000"), "it is a number as it stands").toBe("2000");
  expect(meant({ ...house, numbers: [{ number: "echo", name: "" }] }, " "), "nothing is nobody").toBe("");
  expect(meant(house, "Jo"), "two have this name: the box offers both").toBe("Jo");
  expect(meant(house, " 030 555 16 01 ")).toBe("030 555 16 01");
  expect([nameIn(house, "ben"), nameIn(house, "2000"), nameIn(house, "0301")]).toEqual(["Ben", "Support", "0301"]);
});
