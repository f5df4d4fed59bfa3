// Shows a secret that cannot be read again. Only its button closes it.

import { Button, Modal, Typography } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import type { Key } from "../text";

type Props = Record<"title" | "hint" | "done", Key> & { secret: string; close: () => void };

export function SecretDialog({ title, hint, done, secret, close }: Props): ReactElement {
  const { t } = useText();
  const footer = (
    <Button type="primary" onClick={close}>
      {t(done)}
    </Button>
  );
  return (
    <Modal open title={t(title)} closable={false} footer={footer}>
      <p>{t(hint)}</p>
      <Typography.Text code copyable data-testid="secret">
        {secret}
      </Typography.Text>
    </Modal>
  );
}
