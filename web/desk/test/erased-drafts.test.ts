// The drafts of an erased conversation leave the browser's storage.

import { expect, test, vi } from "vitest";

import { dropDrafts } from "../src/inbox/erased-drafts";

test("only the drafts of the erased conversation are removed", () => {
  const place = (name: string) => `tandem.typed.lea.${name}`;
  const erased = ["answer.3", "forward.3.", "forward.3.17", "order.3", "verb.3"].map(place);
  const others = ["answer.30", "forward.4.3", "act.3", "mail-formatting"].map(place);
  const storage = Object.fromEntries([...erased, ...others].map((key) => [key, "Dear Mia"]));
  Object.defineProperty(storage, "removeItem", { value: (key: string) => delete storage[key] });
  vi.stubGlobal("sessionStorage", storage);
  dropDrafts("lea", 3);
  expect(Object.keys(storage)).toEqual(others);
});
