// Whom to consult or transfer the call to, and a note for them.

import { Button } from "antd";
import type { ReactNode } from "react";

import { Handover } from "../agent/handover";
import { Whom } from "../agent/whom";
import { useCommand, useText } from "../context";

export default function TransferPanel({ call, close }: { call: string; close: () => void }): ReactNode {
  const { t } = useText();
  const run = useCommand();

  async function send(action: "consult" | "transfer", to: string, clear: () => void): Promise<void> {
    if (!(await run({ do: action, call, to }))) return;
    clear();
    close();
  }

  return (
    <>
      <Handover call={call} />
      <Whom name="transfer" act={(to, clear) => void send("consult", to, clear)}>
        {(to, clear) => (
          <>
            <Button type="primary" disabled={!to} onClick={() => void send("consult", to, clear)}>
              {t("ask")}
            </Button>
            <Button disabled={!to} onClick={() => void send("transfer", to, clear)}>
              {t("transfer")}
            </Button>
          </>
        )}
      </Whom>
    </>
  );
}
