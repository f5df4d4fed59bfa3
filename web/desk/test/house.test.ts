// Names that people type and what is dialled for them, and how the desk learns names.

import { expect, test, vi } from "vitest";

import { errorText, errorTextsLoaded } from "../src/errors";
import { Directory, meant, namesOf, type Found } from "../src/house";
import { urlOf, type Call } from "../src/routes";

const house: Found = {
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
});

/** With a node that gives these answers by route, and the paths that it was asked for. */
function directoryWith(answers: Record<string, unknown>): [Directory, string[]] {
  const asked: string[] = [];
  const call: Call = async (route, input) => (asked.push(decodeURIComponent(urlOf(route, input))), answers[route.slice("GET /".length)] as never);
  return [new Directory({ call }), asked];
}

test("names are looked up together and once, and again only when some have changed", async () => {
  const names = { people: { ben: "Ben" }, queues: {}, numbers: { 2000: "Support" }, objects: { number: { 2000: { name: "2000" } } } };
  const [directory, asked] = directoryWith({ names });
  const shown = () => ["ben", "2000", "+4930", "constructor"].map((id) => namesOf(directory.house.get(), "en")("number", id));
  directory.hear({ names: "first" });
  await vi.waitFor(() => expect(shown()).toEqual(["Ben", "Support", "+4930", "constructor"]), { timeout: 30_000 });
  directory.hear({ names: "first", colleagues: [] });
  shown();
  await Promise.resolve();
  expect(asked).toEqual(["/api/v1/names?ids=ben,2000,+4930,constructor"]);

  names.people.ben = "Benjamin";
  directory.hear({ names: "second" });
  expect(shown()[0], "the old name stays meanwhile").toBe("Ben");
  await vi.waitFor(() => expect(shown()[0]).toBe("Benjamin"), { timeout: 30_000 });
  expect(asked.length).toBe(2);
});

const NAMES = {
  people: {}, queues: {}, numbers: {}, results: { "call-back": { sales: "Call again", support: "Call back" } },
  objects: { agent: { ben: { name: "Ben" } }, queue: { "queue-nzzcgf": { name: "售后" } }, unit: { roads: { name: "Roads", name_zh: "公路处" } } },
};

test("no id is shown, neither while its name loads nor if it is unknown", async () => {
  const [directory] = directoryWith({ names: NAMES });
  const [en, zh] = [namesOf(directory.house.get(), "en"), namesOf(directory.house.get(), "zh")];
  const shown = () => [en("queue", "queue-nzzcgf"), en("unit", "roads"), zh("unit", "roads"), en("team", "roads"), zh("person", "gone"), en("person", "+4930"), en.result("call-back", "support"), en.result("He will write")];
  expect(shown()).toEqual(["…", "…", "…", "…", "…", "+4930", "…", "…"]);
  await en.load(["roads"]);
  expect(shown()).toEqual(["售后", "Roads", "公路处", "(unknown)", "（未知）", "+4930", "Call back", "He will write"]);
});

test("an error says names, but keeps an id that nothing has", async () => {
  const [directory] = directoryWith({ names: NAMES });
  await errorTextsLoaded;
  const text = async (code: string, params: Record<string, string>) => {
    const error = { message: "", reason: { code, params } };
    await directory.explain(error);
    return errorText("en", error);
  };
  expect(await text("nobody-ready", { queue: "queue-nzzcgf" })).toBe("no agent of queue 售后 is ready");
  expect(await text("conversation-taken", { holder: "ben" })).toBe("Ben has this conversation");
  expect(await text("queue-not-found", { queue: "slaes" })).toBe("there is no queue slaes");
});

test("a name that the page has not loaded is found at the node, and a telephone number waits for nothing", async () => {
  const [directory, asked] = directoryWith({ team: { items: [{ agent: "wei", name: "张伟" }] }, numbers: { items: [] } });
  expect([await directory.resolve(" 112 ", house), asked]).toEqual(["112", []]);
  expect(await directory.resolve("张伟", house)).toBe("wei");
});
