// Customer forms that were opened for a call. When the next call is answered, an open form is hidden with its input.

import { Activity, type ReactNode, useEffect } from "react";
import type { CustomerView } from "tandem-client";

import { useFloor, useText } from "../context";
import type { Customer } from "../customers/form";
import { type Call, customerOf, ownCall } from "../floor";
import { Guarded, preloaded } from "../frame/guarded";
import { Sheet } from "../parts";
import { Shown, useShown } from "../shown";
import { DraftList } from "./draft-list";

const CustomerForm = preloaded(() => import("../customers/form"));

interface CustomerDraft {
  call: Call;
  customer: Customer;
  onSaved: (customer: CustomerView) => void;
}

const drafts = new Shown<CustomerDraft[]>([]);

/** The call whose form is on the screen. */
const visible = new Shown<string | undefined>(undefined);

export function editCustomer(call: Call, customer: Customer, onSaved: CustomerDraft["onSaved"]): void {
  const exists = drafts.get().some((draft) => draft.call.id === call.id);
  if (!exists) drafts.set([...drafts.get(), { call, customer, onSaved }]);
  visible.set(call.id);
}

/** The frame renders the forms, so that they survive a visit to another page. */
export function CustomerDrafts(): ReactNode {
  const floor = useFloor();
  const all = useShown(drafts);
  const shown = useShown(visible);
  const answered = floor.offer ? undefined : ownCall(floor)?.id;
  useEffect(() => {
    if (answered && answered !== visible.get()) visible.set(undefined);
  }, [answered]);
  // The next person to sign in must not find them.
  useEffect(() => () => drafts.set([]), []);

  function close(draft: CustomerDraft, saved: CustomerView | undefined): void {
    if (saved) draft.onSaved(saved);
    drafts.set(drafts.get().filter((other) => other !== draft));
  }

  return all.map((draft) => (
    <Activity key={draft.call.id} mode={draft.call.id === shown ? "visible" : "hidden"}>
      <Guarded>
        <CustomerForm customer={draft.customer} draftKey={draft.call.id} close={(saved) => close(draft, saved)} />
      </Guarded>
    </Activity>
  ));
}

export function ParkedCustomers(): ReactNode {
  const { t } = useText();
  const shown = useShown(visible);
  const parked = useShown(drafts)
    .filter(({ call }) => call.id !== shown)
    .map(({ call, customer }) => ({
      key: call.id,
      title: t("customerDraftFor", { who: customer.name ?? customerOf(call).number }),
      open: () => visible.set(call.id),
    }));
  if (parked.length === 0) return null;
  return (
    <Sheet title={t("unsavedDrafts")}>
      <DraftList drafts={parked} />
    </Sheet>
  );
}
