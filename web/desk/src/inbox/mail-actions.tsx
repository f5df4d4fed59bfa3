// What can be done with one mail: forward it, move it to a conversation of its own, or answer its sender.

import { Button, Dropdown, Input, Modal } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Form, Wrong } from "../orders/parts";
import { Hint } from "../parts";
import { show, useAct } from "./asking";
import { Forward } from "./forward";

interface Props {
  detail: Http.ConversationDetail;
  said: Http.Said;
  done: () => void;
}

export function MailActions({ detail, said, done }: Props): ReactElement {
  const { t } = useText();
  const act = useAct();
  const { error, does } = useWork();
  const [dialog, setDialog] = useState<"forward" | "split">();
  const { number, recipient, address } = detail.conversation;
  const items = [{ key: "forward", label: t("mailForward"), onClick: () => setDialog("forward") }];
  if (said.by === "customer" && said.conversation === number) {
    items.push({ key: "split", label: t("mailSplit"), onClick: () => setDialog("split") });
  }
  const to = said.from;
  if (said.by === "customer" && to && to !== (recipient ?? address)) {
    const redirect = (): void => does(() => act(number, { verb: "redirect", to }).then(done));
    items.push({ key: "reply", label: t("inboxToSender", { address: to }), onClick: redirect });
  }

  function close(): void {
    setDialog(undefined);
    done();
  }
  return (
    <>
      <Dropdown autoFocus trigger={["click"]} menu={{ items }}>
        <Button size="small" type="text" aria-label={t("mailActions")}>
          •••
        </Button>
      </Dropdown>
      <Wrong error={error} />
      {dialog === "forward" && <Forward detail={detail} only={said} close={close} />}
      {dialog === "split" && <Split detail={detail} said={said} done={close} />}
    </>
  );
}

function Split({ detail: { conversation }, said, done }: Props): ReactElement {
  const { t } = useText();
  const act = useAct();
  const { isBusy, error, does } = useWork();
  const [text, setText] = useState(conversation.subject);

  async function split(): Promise<void> {
    show((await act(conversation.number, { verb: "split", message: said.number, text })).number);
  }
  return (
    <Modal open title={t("mailSplit")} footer={null} onCancel={done}>
      <Form send={() => does(split)}>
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
          <Button onClick={done}>{t("cancel")}</Button>
        </div>
      </Form>
    </Modal>
  );
}
