// Ids are made from names.

import { expect, test } from "vitest";

import { idFrom } from "../src/admin/entries";

test("people's names become names of the configuration", () => {
  expect(idFrom("Öffnungszeiten Süd", [], "x")).toBe("offnungszeiten-sud");
  expect(idFrom("Sales", ["sales", "sales-2"], "x")).toBe("sales-3");
  expect(idFrom("退货", ["queue"], "queue")).toBe("queue-2");
});
