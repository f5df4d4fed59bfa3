// Shows where an answer by mail, SMS or fax goes, and lets the agent send it elsewhere.

import { Button, Input } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Form, Wrong } from "../orders/parts";
import { Mark } from "../parts";
import { useWrite } from "../write";
import { act } from "./asking";

interface Props {
  conversation: Http.Conversation;
  mayChange: boolean;
}

export function Recipient({ conversation, mayChange }: Props): ReactElement | null {
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [typed, setTyped] = useState<string>();
  const { number, kind, address, who } = conversation;
  if (kind !== "mail" && kind !== "form" && kind !== "sms" && kind !== "fax") return null;

  const recipient = conversation.recipient ?? address;
  const ofCustomer = kind === "sms" ? who.phone : kind === "fax" ? null : who.email;
  const isIdentified = kind !== "fax" && Boolean(who.customer || who.phone || who.email);
  const others = [...new Set([ofCustomer, address])].filter(
    (other): other is string => Boolean(other) && other !== recipient,
  );

  function redirect(to: string): void {
    void run((call) => act(call, number, { verb: "redirect", to }).then(() => setTyped(undefined)));
  }

  if (typed !== undefined) {
    return (
      <div className="inbox-recipient" data-testid="recipient">
        <Form send={() => redirect(typed)}>
          <div className="row">
            <Input
              autoFocus
              required
              size="small"
              type={kind === "sms" || kind === "fax" ? "tel" : "email"}
              aria-label={t("inboxRecipient")}
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
            <Button size="small" type="primary" htmlType="submit" loading={isBusy}>
              {t("save")}
            </Button>
            <Button size="small" onClick={() => setTyped(undefined)}>
              {t("cancel")}
            </Button>
          </div>
          <Wrong error={error} />
        </Form>
      </div>
    );
  }
  return (
    <div className="inbox-recipient" data-testid="recipient">
      <div className="row small">
        <span role="status">
          {t("inboxTo")}
          {t("colon")}
          <b>{recipient}</b>
        </span>
        {conversation.alias && <span className="soft">{t("mailReplyFrom", { address: conversation.alias })}</span>}
        {isIdentified && recipient !== ofCustomer && <Mark tone="held">{t("inboxNotCustomers")}</Mark>}
        {mayChange && (
          <Button size="small" onClick={() => setTyped(recipient)}>
            {t("inboxChangeRecipient")}
          </Button>
        )}
        {mayChange &&
          others.map((other) => (
            <Button key={other} size="small" type="link" disabled={isBusy} onClick={() => redirect(other)}>
              {t(other === address ? "inboxToSender" : "inboxToCustomer", { address: other })}
            </Button>
          ))}
      </div>
      <Wrong error={error} />
    </div>
  );
}
