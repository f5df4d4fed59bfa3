// What an agent tells the colleague who gets the call next. Not the call's result.

import { Input } from "antd";

import { useCommand, useText } from "../context";
import { useForm } from "../form";
import { isTooLong } from "../notes";

/** It is sent when the box is left, and so before the transfer that is clicked next. */
export function Handover({ call }: { call: string }) {
  const { t } = useText();
  const does = useCommand();
  const { value: note, set: setNote } = useForm({ name: `handover.${call}`, saved: "" });
  const { value: sent, set: setSent } = useForm({ name: `handover.${call}.sent`, saved: "" });
  const send = () => {
    if (note !== sent) void does({ do: "leave-note", call, note }).then((isDone) => isDone && setSent(note));
  };
  return <Input aria-label={t("handover")} placeholder={t("handover")} status={isTooLong(note) ? "error" : ""} value={note} onChange={(event) => setNote(event.target.value)} onBlur={send} onPressEnter={send} />;
}
