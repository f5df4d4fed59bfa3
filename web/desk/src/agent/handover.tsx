// What an agent tells the colleague who gets the call next, and what the one before has told them. Not the call's result.

import { Input } from "antd";

import { useCommand, useDesk, useText } from "../context";
import { useShown } from "../desk";
import type { Call } from "../floor";
import { nameIn } from "../house";
import { useKept } from "../kept";

/** A note has 1,024 bytes, and a Chinese character three. */
const LETTERS_MAX = 340;

/** It is sent when the box is left, and so before the transfer that is clicked next. */
export function Handover({ call }: { call: string }) {
  const { t } = useText();
  const does = useCommand();
  const [note, setNote] = useKept(`handover.${call}`);
  const [sent, setSent] = useKept(`handover.${call}.sent`);
  const send = () => {
    if (note !== sent) void does({ do: "leave-note", call, note }).then((isDone) => isDone && setSent(note));
  };
  return <Input aria-label={t("handover")} placeholder={t("handover")} maxLength={LETTERS_MAX} value={note} onChange={(event) => setNote(event.target.value)} onBlur={send} onPressEnter={send} />;
}

export function HandedOver({ call }: { call: Call }) {
  const { t } = useText();
  const house = useShown(useDesk().directory.house);
  const { handover_note: note, handover_by: by = "" } = call.variables;
  return note ? <p className="note-of"><b>{t("handedOver", { who: nameIn(house, by) })}</b> <bdi>{note}</bdi></p> : null;
}
