// Removes what was typed about a customer, an order or a conversation from this browser, once that is erased.

import type { Desk } from "./desk";
import { draftsOf } from "./drafts";
import { codeOf, Refused } from "./refused";

/** The start of the drafts' names, by the subject of a change event. */
const FORMS: Record<string, string> = { conversation: "conversation", orders: "order" };

/** Starts following this desk, and returns the function that stops it. */
export function dropErasedDrafts({ api, changes, written, person }: Desk): () => void {
  const drafts = draftsOf(person.agent);
  /** Customers have no change events. */
  async function checkCustomer(name: string, id: string): Promise<void> {
    const error = await api.call("GET /customers/{id}", { path: { id } }).catch((error: unknown) => error);
    const isMerged = error instanceof Refused && error.body.reason?.code === "customer-merged";
    if (codeOf(error) === "not-found" && !isMerged) drafts.drop(name);
  }
  const stops = [
    changes.listen(() => {
      for (const { subject, what, about } of changes.get())
        if (what === "erased" && FORMS[subject]) drafts.drop(`${FORMS[subject]}.${about}`);
    }),
    written.listen(() => {
      if (!written.get().some((topic) => topic === "customer-data" || topic === "jobs")) return;
      for (const [name, { about = "" }] of Object.entries(drafts.all.get()))
        if (about.startsWith("/customers/")) void checkCustomer(name, about.slice("/customers/".length));
    }),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}
