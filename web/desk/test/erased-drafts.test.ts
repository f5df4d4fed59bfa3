// The drafts about something erased leave the browser's storage.

import { expect, test, vi } from "vitest";

import type { Desk } from "../src/desk";
import { draftsOf } from "../src/drafts";
import { dropErasedDrafts } from "../src/erased-drafts";
import { Refused } from "../src/refused";
import { Shown } from "../src/shown";

test("only the drafts of what was erased are removed, and signing out removes the others", async () => {
  const place = (name: string) => `tandem.draft.lea/${name}`;
  const forms = ["say", "forward.all", "forward.17", "order", "verb"].map((form) => `conversation.3.${form}`);
  const erased = [...forms, "order.5.edit", "customer.erased"].map(place);
  const others = ["conversation.30.say", "conversation.4.forward.3", "order.3.note", "customer.merged"].map(place);
  const draft = (key: string) =>
    JSON.stringify({ mine: "Dear Mia", about: key.replace(/.*customer\./, "/customers/") });
  const storage = Object.fromEntries([...erased, ...others].map((key) => [key, draft(key)]));
  Object.defineProperty(storage, "removeItem", { value: (key: string) => delete storage[key] });
  vi.stubGlobal("sessionStorage", storage);
  vi.stubGlobal("localStorage", Object.create({ removeItem: () => undefined }));
  const call = (_: string, { path }: { path: { id: string } }) =>
    Promise.reject(
      new Refused({ code: "not-found", message: "", reason: { code: `customer-${path.id}`, params: {} } }),
    );
  const [changes, written] = [new Shown<unknown[]>([]), new Shown<string[]>([])];
  dropErasedDrafts({ api: { call }, changes, written, person: { agent: "lea" } } as unknown as Desk);

  changes.set([
    { subject: "conversation", what: "erased", about: 3 },
    { subject: "orders", what: "erased", about: 5 },
    { subject: "orders", what: "note", about: 3 },
  ]);
  written.set(["customer-data"]);
  await expect.poll(() => Object.keys(storage)).toEqual(others);
  draftsOf("lea").dropThoseOfTab();
  expect(storage).toEqual({});
});
