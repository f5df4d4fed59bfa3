// The dialog that adds or edits an endpoint.

import { Button, Flex, Form, Input, type InputProps, Modal, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { FormNotice, useForm } from "../form";
import { Hint } from "../parts";
import { type Endpoint, useEventOptions } from "./api";

interface Props {
  endpoint?: Endpoint;
  onClose: (saved?: Http.WebhookResult) => void;
}

/** A header without a value keeps the stored one. */
interface Header {
  name?: string;
  value?: string;
}

/** Headers hold secrets, so they are not part of the draft. */
interface Values {
  headers: Header[];
}

export function EndpointForm({ endpoint, onClose }: Props): ReactElement {
  const { t } = useText();
  const [secrets] = Form.useForm<Values>();
  const options = useEventOptions();
  const stored = Object.keys(endpoint?.headers ?? {});
  const { id, name = "", url = "", events = ["call.ended"], paused = false } = endpoint ?? {};
  const form = useForm({ name: `webhook.${id ?? "new"}`, saved: { name, url, events } });
  const save = (values: Values): Promise<boolean> =>
    form.submit(async (settings, call) => {
      const filled = values.headers.filter(({ name, value }) => name || value);
      const headers = Object.fromEntries(filled.map(({ name = "", value }) => [name.trim(), value?.trim() || null]));
      const json = { ...settings, headers, paused };
      onClose(await (id ? call("PUT /webhooks/{id}", { path: { id }, json }) : call("POST /webhooks", { json })));
    });
  function cancel(): void {
    form.discard();
    onClose();
  }
  const text = (key: "name" | "url"): InputProps => ({
    id: `endpoint-${key}`,
    value: form.value[key],
    onChange: ({ target }) => form.change({ [key]: target.value }),
  });
  return (
    <Modal
      open
      title={name || t("whAdd")}
      okText={t("keep")}
      confirmLoading={form.isBusy}
      onOk={secrets.submit}
      onCancel={cancel}
    >
      <Form
        form={secrets}
        layout="vertical"
        initialValues={{ headers: stored.map((name) => ({ name })) }}
        onFinish={save}
      >
        <Form.Item label={t("whName")} htmlFor="endpoint-name">
          <Input {...text("name")} maxLength={60} />
        </Form.Item>
        <Form.Item label={t("whUrl")} htmlFor="endpoint-url">
          <Input {...text("url")} inputMode="url" placeholder="https://" onPressEnter={secrets.submit} />
        </Form.Item>
        <Form.Item label={t("whEvents")} htmlFor="endpoint-events">
          <Select
            id="endpoint-events"
            mode="multiple"
            options={options}
            value={form.value.events}
            onChange={(events) => form.change({ events })}
            optionRender={({ data }) => (
              <>
                {data.value} <Hint>{data.title}</Hint>
              </>
            )}
          />
        </Form.Item>
        <Form.Item label={t("whHeaders")} extra={t("whHeadersHint")}>
          <Headers stored={stored} />
        </Form.Item>
      </Form>
      <FormNotice form={form} />
    </Modal>
  );
}

function Headers({ stored }: { stored: string[] }): ReactElement {
  const { t } = useText();
  const form = Form.useFormInstance<Values>();
  const headers = Form.useWatch("headers", form) ?? [];
  // The request is an object, so the node would get only the last of two.
  async function isUnique(_: unknown, name?: string): Promise<void> {
    const all: Header[] = form.getFieldValue("headers");
    if (name && all.filter((one) => one.name?.trim() === name.trim()).length > 1) throw new Error(t("whHeaderTwice"));
  }
  return (
    <Form.List name="headers">
      {(rows, { add, remove }) => (
        <>
          {rows.map(({ key, name: row }) => (
            <Flex key={key} wrap gap="0 8px">
              <Form.Item name={[row, "name"]} rules={[{ validator: isUnique }]} style={{ flex: "1 1 120px" }}>
                <Input aria-label={t("whHeaderName")} placeholder="Authorization" autoComplete="off" />
              </Form.Item>
              <Form.Item name={[row, "value"]} style={{ flex: "1 1 120px" }}>
                <Input.Password
                  aria-label={t("whHeaderValue")}
                  placeholder={t(stored.includes(headers[row]?.name ?? "") ? "whHeaderKept" : "whHeaderValue")}
                  autoComplete="new-password"
                />
              </Form.Item>
              <Button onClick={() => remove(row)}>{t("whRemoveHeader")}</Button>
            </Flex>
          ))}
          <Button onClick={() => add({})}>{t("whAddHeader")}</Button>
        </>
      )}
    </Form.List>
  );
}
