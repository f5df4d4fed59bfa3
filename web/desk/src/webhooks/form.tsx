// The dialog that adds or edits an endpoint.

import { Form, Input, Modal, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Hint } from "../parts";
import { useSendTo } from "../send";
import { type Endpoint, useEventOptions, WEBHOOKS } from "./api";

interface Props {
  endpoint?: Endpoint;
  onClose: (saved?: Http.WebhookResult) => void;
}

export function EndpointForm({ endpoint, onClose }: Props): ReactElement {
  const { t } = useText();
  const [form] = Form.useForm<Http.WebhookSettings>();
  const send = useSendTo(WEBHOOKS);
  const { does, error, isBusy } = useWork();
  const options = useEventOptions();
  async function save(values: Http.WebhookSettings): Promise<void> {
    const settings = { ...values, paused: endpoint?.paused };
    onClose(await send<Http.WebhookResult>(endpoint ? "PUT" : "POST", String(endpoint?.id ?? ""), settings));
  }
  return (
    <Modal
      open
      title={endpoint?.name ?? t("whAdd")}
      okText={t("whSave")}
      confirmLoading={isBusy}
      onOk={form.submit}
      onCancel={() => onClose()}
    >
      <Form
        form={form}
        name="endpoint"
        layout="vertical"
        initialValues={endpoint ?? { name: "", url: "", events: ["call.ended"] }}
        onFinish={(values) => does(() => save(values))}
      >
        <Form.Item name="name" label={t("whName")}>
          <Input maxLength={60} />
        </Form.Item>
        <Form.Item name="url" label={t("whUrl")}>
          <Input inputMode="url" placeholder="https://" onPressEnter={form.submit} />
        </Form.Item>
        <Form.Item name="events" label={t("whEvents")}>
          <Select
            mode="multiple"
            options={options}
            optionRender={({ data }) => (
              <>
                {data.value} <Hint>{data.title}</Hint>
              </>
            )}
          />
        </Form.Item>
      </Form>
      <Wrong error={error} />
    </Modal>
  );
}
