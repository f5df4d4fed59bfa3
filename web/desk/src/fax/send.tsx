// The dialog that sends a fax, with its preview, and the button that opens it.

import { App, Button, Checkbox, Input, Modal, Radio } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../context";
import { FormNotice, useForm } from "../form";
import { useInboxSetup } from "../inbox/asking";
import { Attach, Form, Wrong } from "../orders/parts";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { Pager, Paper } from "./paper";
import { type FaxPage, readPdf } from "./pdf";

interface Props {
  /** The name under which what is typed is kept. */
  draft: string;
  initial: Partial<Http.NewFax>;
  sent?: (conversation: number) => void;
}

export function useFaxChannels(): Http.InboxChannel[] {
  return useInboxSetup()?.channels.filter(({ kind }) => kind === "fax") ?? [];
}

export function FaxButton(props: Props): ReactNode {
  const { t } = useText();
  const [isOpen, setOpen] = useState(false);
  if (useFaxChannels().length === 0) return null;
  return (
    <>
      <Button onClick={() => setOpen(true)}>{t("faxSend")}</Button>
      {isOpen && <SendFax {...props} close={() => setOpen(false)} />}
    </>
  );
}

export function SendFax({ draft: name, initial, sent, close }: Props & { close: () => void }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { message } = App.useApp();
  const channels = useFaxChannels();
  const previewing = useWrite({ isInline: true });
  const form = useForm<Partial<Http.NewFax>>({ name: `${name}.fax`, saved: {}, save });
  const [preview, setPreview] = useState<{ of: string; pages: FaxPage[]; index: number }>();
  const fax = { channel: channels[0]?.id ?? "", to: "", text: "", files: [], ...initial, ...form.value };
  const edit = form.change;
  const isComplete = fax.to.trim() !== "" && (fax.text.trim() !== "" || fax.files.length > 0);

  async function showPreview(): Promise<void> {
    const pages = await readPdf(await api.download("POST /faxes/preview", { json: fax }));
    setPreview({ of: JSON.stringify(fax), pages, index: 0 });
  }

  function discard(): void {
    form.discard();
    close();
  }

  async function save(_: unknown, call: Call): Promise<void> {
    const { number } = await call("POST /faxes", { json: fax });
    message.success(<a href={`#/inbox/${number}`}>{t("faxQueued", { number })}</a>);
    close();
    sent?.(number);
  }

  const labelled = (label: string): object => ({ "aria-label": label, prefix: <span className="soft">{label}</span> });
  const title = t(fax.forward ? "faxForward" : fax.conversation ? "faxReply" : "faxSend");
  return (
    <Modal open centered title={title} width={720} footer={null} onCancel={close}>
      <Form send={() => isComplete && form.submit()}>
        {!fax.conversation && channels.length > 1 && (
          <Radio.Group
            aria-label={t("inboxChannel")}
            value={fax.channel}
            options={channels.map(({ id, name }) => ({ value: id, label: name }))}
            onChange={(event) => edit({ channel: event.target.value as string })}
          />
        )}
        <Input
          autoFocus
          required
          type="tel"
          {...labelled(t("faxNumber"))}
          value={fax.to}
          onChange={(event) => edit({ to: event.target.value })}
        />
        <Input
          {...labelled(t("inboxSubject"))}
          value={fax.subject ?? ""}
          onChange={(event) => edit({ subject: event.target.value })}
        />
        <Input
          {...labelled(t("faxHeader"))}
          placeholder={t("faxHeaderHint")}
          value={fax.header ?? ""}
          onChange={(event) => edit({ header: event.target.value || null })}
        />
        <Input.TextArea
          dir="auto"
          aria-label={t("inboxText")}
          placeholder={t("faxMessageHint")}
          autoSize={{ minRows: 3, maxRows: 10 }}
          value={fax.text}
          onChange={(event) => edit({ text: event.target.value })}
        />
        <Attach
          files={fax.files}
          add={(file) => edit({ files: [...fax.files, file] })}
          remove={(gone) => edit({ files: fax.files.filter(({ hash }) => hash !== gone) })}
        />
        <Checkbox checked={fax.cover ?? false} onChange={(event) => edit({ cover: event.target.checked })}>
          {t("faxCover")}
        </Checkbox>
        <Wrong error={previewing.error} />
        <FormNotice form={form} />
        <div className="row">
          <Button type="primary" htmlType="submit" title="Ctrl+Enter" disabled={!isComplete} loading={form.isBusy}>
            {t("inboxSend")}
          </Button>
          <Button disabled={!isComplete} loading={previewing.isBusy} onClick={() => previewing.run(showPreview)}>
            {t("preview")}
          </Button>
          <Button onClick={discard}>{t("throwAway")}</Button>
        </div>
        {preview?.of === JSON.stringify(fax) && (
          <>
            <Pager
              index={preview.index}
              count={preview.pages.length}
              show={(index) => setPreview({ ...preview, index })}
            />
            <div className="fax-tray">
              <Paper pages={preview.pages} index={preview.index} tabIndex={0} />
            </div>
          </>
        )}
      </Form>
    </Modal>
  );
}
