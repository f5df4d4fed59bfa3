// Ids are made from names.

import { expect, test } from "vitest";

import { idFrom } from "../src/admin/entries";

test("people's names become names of the configuration", () => {
  expect(idFrom("Öffnungszeiten Süd", [], "x")).toBe("offnungszeiten-sud");
  expect(idFrom("Sales", ["sales", "sales-2"], "x")).toBe("sales-3");
});

test("names in other scripts get different ids, even where neither administrator sees the other's", () => {
  const ids = ["退货", "售后", "货退", "VIP退货", "VIP售后", "1号线", "1号楼", "Возврат"].map((name) => idFrom(name, [], "flow"));
  expect(new Set(ids).size).toBe(8);
  for (const id of ids) expect(id).toMatch(/^flow-[a-z0-9]{6}$/);
  expect(idFrom("退货", ids, "flow")).toBe(`${ids[0]}-2`);
});
