// The dialog in which a person keeps their own canned responses.

import { Button, Input, Modal } from "antd";
import type { ReactElement } from "react";

import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { Form } from "../orders/parts";
import { Hint } from "../parts";
import { useWrite } from "../write";
import { usePreferences } from "./preferences";

export function OwnResponses({ close }: { close: () => void }): ReactElement {
  const { t } = useText();
  const { answers, put } = usePreferences();
  const removal = useWrite();
  const form = useForm({ name: "own-response", saved: { name: "", text: "" } });
  const { name, text } = form.value;
  // It is typed behind a slash, and ends at a space.
  const shortcut = name
    .trim()
    .replace(/^\/+/, "")
    .replace(/[\s/]+/g, "-");
  const remove = (key: string): unknown => removal.run(() => put("answers", key));
  return (
    <Modal open title={t("inboxOwnResponses")} footer={null} width={640} onCancel={close}>
      <ul className="inbox-saved">
        {Object.entries(answers).map(([key, value]) => (
          <li key={key}>
            <span className="order-short">
              <b>/{key}</b> {value}
            </span>
            <Button
              size="small"
              aria-label={`${t("change")} ${key}`}
              onClick={() => form.set({ name: key, text: value })}
            >
              {t("change")}
            </Button>
            <Button size="small" aria-label={`${t("remove")} ${key}`} onClick={() => remove(key)}>
              {t("remove")}
            </Button>
          </li>
        ))}
      </ul>
      <Form send={() => form.submit(() => put("answers", shortcut, text))}>
        <Input
          autoFocus
          required
          prefix="/"
          maxLength={60}
          aria-label={t("inboxShortcut")}
          placeholder={t("inboxShortcut")}
          value={name}
          onChange={(event) => form.change({ name: event.target.value })}
        />
        <Input.TextArea
          required
          dir="auto"
          aria-label={t("inboxText")}
          placeholder={t("inboxText")}
          autoSize={{ minRows: 3, maxRows: 10 }}
          value={text}
          onChange={(event) => form.change({ text: event.target.value })}
        />
        <Hint>{t("inboxOwnResponsesHint")}</Hint>
        <FormNotice form={form} />
        <div className="row">
          <Button type="primary" htmlType="submit" loading={form.isBusy}>
            {t(Object.hasOwn(answers, shortcut) ? "replace" : "keep")}
          </Button>
        </div>
      </Form>
    </Modal>
  );
}
