// The dialog in which a person keeps their own canned responses.

import { Button, Input, Modal } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Form, Wrong } from "../orders/parts";
import { Hint } from "../parts";
import { usePreferences } from "./preferences";

export function OwnResponses({ close }: { close: () => void }): ReactElement {
  const { t } = useText();
  const { answers, put } = usePreferences();
  const { isBusy, error, does } = useWork();
  const [[name, text], setTyped] = useState(["", ""]);
  // It is typed behind a slash, and ends at a space.
  const shortcut = name
    .trim()
    .replace(/^\/+/, "")
    .replace(/[\s/]+/g, "-");

  async function save(): Promise<void> {
    await put("answers", shortcut, text);
    setTyped(["", ""]);
  }
  return (
    <Modal open title={t("inboxOwnResponses")} footer={null} width={640} onCancel={close}>
      <ul className="inbox-saved">
        {Object.entries(answers).map(([key, value]) => (
          <li key={key}>
            <span className="order-short">
              <b>/{key}</b> {value}
            </span>
            <Button size="small" aria-label={`${t("change")} ${key}`} onClick={() => setTyped([key, value])}>
              {t("change")}
            </Button>
            <Button size="small" aria-label={`${t("remove")} ${key}`} onClick={() => does(() => put("answers", key))}>
              {t("remove")}
            </Button>
          </li>
        ))}
      </ul>
      <Form send={() => does(save)}>
        <Input
          autoFocus
          required
          prefix="/"
          maxLength={60}
          aria-label={t("inboxShortcut")}
          placeholder={t("inboxShortcut")}
          value={name}
          onChange={(event) => setTyped([event.target.value, text])}
        />
        <Input.TextArea
          required
          dir="auto"
          aria-label={t("inboxText")}
          placeholder={t("inboxText")}
          autoSize={{ minRows: 3, maxRows: 10 }}
          value={text}
          onChange={(event) => setTyped([name, event.target.value])}
        />
        <Hint>{t("inboxOwnResponsesHint")}</Hint>
        <Wrong error={error} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={isBusy}>
            {t(Object.hasOwn(answers, shortcut) ? "inboxReplace" : "inboxSave")}
          </Button>
        </div>
      </Form>
    </Modal>
  );
}
