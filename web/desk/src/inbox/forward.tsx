// The dialog that forwards a mail, or a whole conversation, to a third party.

import { Button, Checkbox, Input, Modal } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { Attach, Form } from "../orders/parts";
import { Hint } from "../parts";
import type { Call } from "../routes";
import { parseAddresses } from "./addresses";
import { act } from "./asking";
import { Copies, type TypedCopies } from "./copies";
import { FormattingSwitch, Preview } from "./formatting";

interface Draft extends TypedCopies {
  to: string;
  text: string;
  markdown: boolean;
  /** The hashes of the conversation's files that are left out. */
  without: string[];
  added: Http.Attachment[];
}

const EMPTY: Draft = { to: "", cc: "", bcc: "", text: "", markdown: false, without: [], added: [] };

interface Props {
  detail: Http.ConversationDetail;
  /** Without it, the whole conversation is forwarded. */
  only: Http.Said | undefined;
  close: () => void;
}

export function Forward({ detail: { conversation, messages }, only, close }: Props): ReactElement {
  const { t } = useText();
  const form = useForm({
    name: `conversation.${conversation.number}.forward.${only?.number ?? "all"}`,
    saved: EMPTY,
    save,
  });
  const { value: draft, change: edit } = form;
  const forwarded = only
    ? [only]
    : messages.filter(({ by, from, is_forward }) => (by === "customer" && !from) || (by === "agent" && !is_forward));
  const offered = [...new Map(forwarded.flatMap(({ files }) => files).map((file) => [file.hash, file])).values()];

  async function save(_: Draft, call: Call): Promise<void> {
    const [to = "", ...others] = parseAddresses(draft.to);
    const { text, markdown } = draft;
    const chosen = [...offered.filter(({ hash }) => !draft.without.includes(hash)), ...draft.added];
    const files = chosen.map(({ hash, name }) => ({ hash, name }));
    const copies = { cc: [...others, ...parseAddresses(draft.cc)], bcc: parseAddresses(draft.bcc) };
    const message = only?.number ?? null;
    await act(call, conversation.number, { verb: "forward", to, text, files, markdown, message, ...copies });
    close();
  }

  function toggle(hash: string, isSent: boolean): void {
    edit({ without: isSent ? draft.without.filter((other) => other !== hash) : [...draft.without, hash] });
  }
  return (
    <Modal open title={t(only ? "mailForward" : "mailForwardAll")} footer={null} width={640} onCancel={close}>
      <Form send={form.submit}>
        <Hint>{t("mailForwardHint")}</Hint>
        <Input
          autoFocus
          required
          inputMode="email"
          aria-label={t("inboxTo")}
          prefix={<span className="soft">{t("inboxTo")}</span>}
          value={draft.to}
          onChange={(event) => edit({ to: event.target.value })}
        />
        <Copies cc={draft.cc} bcc={draft.bcc} change={edit} />
        <Input.TextArea
          required
          dir="auto"
          aria-label={t("inboxText")}
          placeholder={t("inboxText")}
          autoSize={{ minRows: 4, maxRows: 12 }}
          value={draft.text}
          onChange={(event) => edit({ text: event.target.value })}
        />
        {draft.markdown && <Preview text={draft.text} />}
        <div className="row">
          <FormattingSwitch isOn={draft.markdown} change={(markdown) => edit({ markdown })} />
          {offered.map(({ hash, name }) => (
            <Checkbox
              key={hash}
              checked={!draft.without.includes(hash)}
              onChange={(event) => toggle(hash, event.target.checked)}
            >
              {name}
            </Checkbox>
          ))}
        </div>
        <Attach
          files={draft.added}
          add={(file) => edit({ added: [...draft.added, file] })}
          remove={(gone) => edit({ added: draft.added.filter(({ hash }) => hash !== gone) })}
        />
        <FormNotice form={form} />
        <div className="row">
          <Button type="primary" htmlType="submit" title="Ctrl+Enter" loading={form.isBusy}>
            {t("inboxSend")}
          </Button>
          <Button onClick={close}>{t("cancel")}</Button>
        </div>
      </Form>
    </Modal>
  );
}
