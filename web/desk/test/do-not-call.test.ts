import { expect, test, vi } from "vitest";

import { type Api, Refused } from "../src/api";
import { mayDial } from "../src/campaigns/agent/do-not-call";

const refusal = (code: string) => () => Promise.reject(new Refused({ code, message: "" } as Refused["body"]));

test.each([
  ["is listed for marketing", () => Promise.resolve({ purpose: "marketing" }), false, []],
  ["is listed for all calls, which the node refuses", () => Promise.resolve({}), true, []],
  ["is not listed", refusal("not-found"), true, []],
  ["has no country code", refusal("bad-request"), true, []],
  ["cannot be looked up", refusal("unavailable"), true, [["leadUnchecked"]]],
  ["is looked up too slowly", () => new Promise(() => undefined), true, [["leadUnchecked"]]],
])("dialling a number that %s", async (_, call, dials, warnings) => {
  const warning = vi.fn();
  const dialogs = { message: { warning }, modal: { confirm: () => Promise.resolve(false) } };
  const api = { call } as unknown as Api;
  expect(await mayDial(api, dialogs as never, (key) => key, "+12125550141")).toBe(dials);
  expect(warning.mock.calls).toEqual(warnings);
});
