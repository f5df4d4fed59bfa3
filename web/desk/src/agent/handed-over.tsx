// What came before a call reached this agent: the note of a transfer, or a lost connection.

import type { ReactNode } from "react";

import { useDesk, useText } from "../context";
import type { Call } from "../floor";
import { useNames } from "../names";

export function HandedOver({ call }: { call: Call }): ReactNode {
  const { t } = useText();
  const { person } = useDesk();
  const name = useNames();
  const { handover_note: note, handover_by: by = "", cut_off_from: lost } = call.variables;
  return (
    <>
      {lost && (
        <p className="note-of">
          <b>{lost === person.agent ? t("cutOffFromYou") : t("cutOffFrom", { who: name("person", lost) })}</b>
        </p>
      )}
      {note && (
        <p className="note-of">
          <b>{t("handedOver", { who: name("person", by) })}</b> <bdi>{note}</bdi>
        </p>
      )}
    </>
  );
}
