// Whom to consult or transfer the call to, and a note for them.

import { Button } from "antd";
import type { ReactNode } from "react";

import { Handover } from "../agent/handover";
import { Whom } from "../agent/whom";
import { useCommand, useText } from "../context";
import { type Call, can } from "../floor";

export default function TransferPanel({ call, close }: { call: Call; close: () => void }): ReactNode {
  const { t } = useText();
  const run = useCommand();

  async function send(action: "consult" | "transfer", to: string, clear: () => void): Promise<void> {
    if (!(await run({ do: action, call: call.id, to }))) return;
    clear();
    close();
  }

  const consult = (to: string, clear: () => void): void => void send("consult", to, clear);
  const transfer = (to: string, clear: () => void): void => void send("transfer", to, clear);
  const toVoicemail = (to: string, clear: () => void): void => transfer(`mailbox:${to}`, clear);
  return (
    <>
      <Handover call={call.id} />
      <Whom name="transfer" act={consult} findsAbsent>
        {(submit, isEmpty, isColleague) => (
          <>
            <Button type="primary" disabled={isEmpty || !can(call, "consult")} onClick={() => submit(consult)}>
              {t("ask")}
            </Button>
            <Button disabled={isEmpty || !can(call, "transfer")} onClick={() => submit(transfer)}>
              {t("transfer")}
            </Button>
            <Button
              className="bar-to-voicemail"
              disabled={!isColleague || !can(call, "transfer")}
              onClick={() => submit(toVoicemail)}
            >
              {t("toVoicemail")}
            </Button>
          </>
        )}
      </Whom>
    </>
  );
}
