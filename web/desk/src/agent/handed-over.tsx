// The note that the previous agent left with a transferred call.

import type { ReactNode } from "react";

import { useDesk, useText } from "../context";
import type { Call } from "../floor";
import { nameIn } from "../house";
import { useShown } from "../shown";

export function HandedOver({ call }: { call: Call }): ReactNode {
  const { t } = useText();
  const house = useShown(useDesk().directory.house);
  const { handover_note: note, handover_by: by = "" } = call.variables;
  if (!note) return null;
  return (
    <p className="note-of">
      <b>{t("handedOver", { who: nameIn(house, by) })}</b> <bdi>{note}</bdi>
    </p>
  );
}
