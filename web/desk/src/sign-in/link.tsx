// For administrators: creates an invitation or a password link, and shows it once.

import { Alert, App, Button, Modal, Typography } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { When } from "../parts";
import { refresh } from "../query";

export const ACCOUNTS = "/api/v1/sign-in/accounts";

/** The node waits for the mail server. */
const ANSWER_WITHIN_MS = 30_000;

export function NewLink({ account }: { account: Http.SignInAccount }): ReactElement {
  const { t, language } = useText();
  const { api } = useDesk();
  const { message } = App.useApp();
  const [link, setLink] = useState<Http.PasswordLink>();
  const [isBusy, setBusy] = useState(false);
  const title = t(account.has_password ? "linkReset" : "linkInvite");
  async function create(): Promise<void> {
    setBusy(true);
    await api
      .ask<Http.PasswordLink>(`${ACCOUNTS}/${account.id}/link`, {
        method: "POST",
        json: { language },
        within: ANSWER_WITHIN_MS,
      })
      .then(setLink, (error: unknown) => void message.error(wrong(error)));
    setBusy(false);
    await refresh(ACCOUNTS);
  }
  return (
    <>
      <Button size="small" loading={isBusy} onClick={create}>
        {title}
      </Button>
      {link && (
        <Modal open title={title} footer={null} onCancel={() => setLink(undefined)}>
          <div className="stack">
            {link.mail_problem && (
              <Alert type="warning" showIcon title={t("linkNotMailed", { problem: link.mail_problem })} />
            )}
            <span>
              {link.mailed_to ? t("linkMailed", { address: link.mailed_to }) : t("linkCopy", { name: account.name })}
            </span>
            <Typography.Text code copyable data-testid="link">
              {link.url}
            </Typography.Text>
            <span>
              {t("linkValid")} <When at={link.expires} />
            </span>
          </div>
        </Modal>
      )}
    </>
  );
}
