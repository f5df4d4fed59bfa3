// Suggested orders for a call, from what the caller says and what the agent notes.

import type { ComponentProps, ReactNode } from "react";

import { useDesk } from "../context";
import { useShown } from "../shown";
import { OrderOffers } from "./suggestions";

/** Only this part is drawn again with each key of the note. */
export function CallOffers({ call, ...others }: { call: string } & ComponentProps<typeof OrderOffers>): ReactNode {
  const note = useShown(useDesk().notes.all)[call];
  return <OrderOffers {...others} typed={note?.text ?? ""} />;
}
