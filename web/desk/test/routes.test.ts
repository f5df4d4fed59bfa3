// The client of the API's routes.

import { expect, test } from "vitest";

import { urlOf } from "../src/routes";
import { affects, dependsOn } from "../src/topics";

test("parameters stay text in the address", () => {
  const input = { path: { kind: "number", id: "+1/#" }, query: { limit: 5, after: null } };
  expect(urlOf("GET /configuration/objects/{kind}/{id}/versions", input)).toBe(
    "/api/v1/configuration/objects/number/%2B1%2F%23/versions?limit=5",
  );
});

test("a read depends on its own kind of data, on merges, and on everything if it is not listed", () => {
  const topics = ["article", "campaign-leads", "customer-data", "orders"];
  const of = (route: Parameters<typeof dependsOn>[0]) => topics.filter((topic) => dependsOn(route, topic));
  expect(of("GET /articles/{article}")).toEqual(["article", "customer-data"]);
  expect(of("GET /campaigns/{campaign}/leads")).toEqual(["campaign-leads", "customer-data"]);
  expect(of("GET /search")).toEqual(topics);
  expect(of("GET /customers/{id}/timeline")).toEqual(topics);
  expect([affects("POST /orders", "GET /sales/orders"), affects("POST /orders", "GET /shifts")]).toEqual([true, false]);
});
