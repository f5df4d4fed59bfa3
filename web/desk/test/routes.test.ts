// The client of the API's routes.

import { expect, test } from "vitest";

import { Refused } from "../src/api";
import { callsOf, urlOf } from "../src/routes";

test("parameters stay text in the address", () => {
  const input = { path: { kind: "number", id: "+1/#" }, query: { limit: 5, after: null } };
  expect(urlOf("GET /configuration/objects/{kind}/{id}/versions", input)).toBe(
    "/api/v1/configuration/objects/number/%2B1%2F%23/versions?limit=5",
  );
});

test("a change keeps its idempotency key only until a node has answered", async () => {
  const codes = ["unavailable", "unknown", "conflict", "conflict"] as const;
  const keys: unknown[] = [];
  const call = callsOf({
    ask: (_url, request) =>
      Promise.reject(new Refused({ code: codes[keys.push(request?.idempotencyKey) - 1]!, message: "" })),
  });
  for (const _code of codes) await expect(call("DELETE /webhooks/{id}", { path: { id: 1 } })).rejects.toThrow(Refused);
  expect(keys.map((key) => key === keys[0])).toEqual([true, true, true, false]);
});
