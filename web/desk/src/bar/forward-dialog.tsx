// Asks where the person's direct calls should go.

import { Button, Modal } from "antd";
import type { ReactNode } from "react";

import { Whom } from "../agent/whom";
import { useCommand, useText } from "../context";

export default function ForwardDialog({ close }: { close: () => void }): ReactNode {
  const { t } = useText();
  const run = useCommand();

  async function send(to: string, clear: () => void): Promise<void> {
    if (!(await run({ do: "forward", to }))) return;
    clear();
    close();
  }

  const forward = (to: string, clear: () => void): void => void send(to, clear);
  return (
    <Modal open title={t("forwardMyCalls")} footer={null} onCancel={close}>
      <p className="soft">{t("forwardHint")}</p>
      <Whom name="forward" act={forward} findsAbsent>
        {(submit, isEmpty) => (
          <Button type="primary" disabled={isEmpty} onClick={() => submit(forward)}>
            {t("forwardCalls")}
          </Button>
        )}
      </Whom>
    </Modal>
  );
}
