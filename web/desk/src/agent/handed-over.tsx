// What came before a call reached this agent: the note of a transfer, or a lost connection.

import type { ReactNode } from "react";

import { useDesk, useText } from "../context";
import type { Call } from "../floor";
import { nameIn } from "../house";
import { useShown } from "../shown";

export function HandedOver({ call }: { call: Call }): ReactNode {
  const { t } = useText();
  const { directory, person } = useDesk();
  const house = useShown(directory.house);
  const { handover_note: note, handover_by: by = "", cut_off_from: lost } = call.variables;
  return (
    <>
      {lost && (
        <p className="note-of">
          <b>{lost === person.agent ? t("cutOffFromYou") : t("cutOffFrom", { who: nameIn(house, lost) })}</b>
        </p>
      )}
      {note && (
        <p className="note-of">
          <b>{t("handedOver", { who: nameIn(house, by) })}</b> <bdi>{note}</bdi>
        </p>
      )}
    </>
  );
}
