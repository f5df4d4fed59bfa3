// What can be done with one mail: forward it, move it to a conversation of its own, or answer its sender.

import { Button, Dropdown, Input, Modal } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Form, Wrong } from "../orders/parts";
import { Hint } from "../parts";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { act, show } from "./asking";
import { Forward } from "./forward";

interface Props {
  detail: Http.ConversationDetail;
  said: Http.Said;
}

export function MailActions({ detail, said }: Props): ReactElement {
  const { t } = useText();
  const { run } = useWrite();
  const [dialog, setDialog] = useState<"forward" | "split">();
  const { number, recipient, address } = detail.conversation;
  const items = [{ key: "forward", label: t("mailForward"), onClick: () => setDialog("forward") }];
  if (said.by === "customer" && said.conversation === number) {
    items.push({ key: "split", label: t("mailSplit"), onClick: () => setDialog("split") });
  }
  const to = said.from;
  if (said.by === "customer" && to && to !== (recipient ?? address)) {
    const redirect = (): void => void run((call) => act(call, number, { verb: "redirect", to }));
    items.push({ key: "reply", label: t("inboxToSender", { address: to }), onClick: redirect });
  }
  const close = (): void => setDialog(undefined);
  return (
    <>
      <Dropdown autoFocus trigger={["click"]} menu={{ items }}>
        <Button size="small" type="text" aria-label={t("mailActions")}>
          •••
        </Button>
      </Dropdown>
      {dialog === "forward" && <Forward detail={detail} only={said} close={close} />}
      {dialog === "split" && <Split detail={detail} said={said} close={close} />}
    </>
  );
}

function Split({ detail: { conversation }, said, close }: Props & { close: () => void }): ReactElement {
  const { t } = useText();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const [text, setText] = useState(conversation.subject);

  async function split(call: Call): Promise<void> {
    show((await act(call, conversation.number, { verb: "split", message: said.number, text })).number);
  }
  return (
    <Modal open title={t("mailSplit")} footer={null} onCancel={close}>
      <Form send={() => run(split)}>
        <Hint>{t("mailSplitHint")}</Hint>
        <Input
          autoFocus
          required
          aria-label={t("inboxSubject")}
          prefix={<span className="soft">{t("inboxSubject")}</span>}
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        <Wrong error={error} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={isBusy}>
            {t("mailSplit")}
          </Button>
          <Button onClick={close}>{t("cancel")}</Button>
        </div>
      </Form>
    </Modal>
  );
}
