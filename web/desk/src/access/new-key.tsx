// The dialog that creates an API key and shows its secret.

import { Checkbox, Form, Input, Modal, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import type { Schema } from "../admin/field";
import { word } from "../admin/words";
import { useDesk, useText } from "../context";
import { Wrong } from "../orders/parts";
import { useRead } from "../read";
import { useWrite } from "../write";
import { usePeople } from "./people";
import { SecretDialog } from "./secret";

const DAYS = [7, 30, 90, 365, 730];
const BY_LABEL = { optionFilterProp: "label" };

type Values = Http.NewApiKey & { days: number };

export function NewKey({ close }: { close: () => void }): ReactElement {
  const { t, language } = useText();
  const { person } = useDesk();
  const people = usePeople();
  const [form] = Form.useForm<Values>();
  const [secret, setSecret] = useState<string>();
  // A second attempt has to send the same request.
  const [now] = useState(Date.now);
  const { run, isBusy, error } = useWrite({ isInline: true });
  const schema = useRead("GET /configuration/schema", {});
  const role = (schema.answer as Schema | undefined)?.properties?.["custom_role"]?.items;
  const permissions = role?.properties?.["permissions"]?.items?.oneOf ?? [];
  const scopes = permissions.map(({ const: value }) => ({ value, label: word(language, `=${value}`) }));

  const create = ({ days, ...key }: Values): Promise<boolean> =>
    run(async (call) => {
      setSecret((await call("POST /api-keys", { json: { ...key, expires: now + days * 86_400_000 } })).secret);
    });

  if (secret)
    return <SecretDialog title="apiKeyNew" hint="apiKeyCopy" done="apiKeyCopied" secret={secret} close={close} />;
  return (
    <Modal
      open
      title={t("apiKeyNew")}
      okText={t("apiKeyCreate")}
      confirmLoading={isBusy}
      onOk={form.submit}
      onCancel={close}
    >
      <Form<Values>
        form={form}
        name="key"
        layout="vertical"
        initialValues={{ name: "", scopes: [], owner: person.agent, days: 365 }}
        onFinish={create}
      >
        <Form.Item name="name" label={t("apiKeyName")}>
          <Input maxLength={64} />
        </Form.Item>
        <Form.Item name="scopes" label={t("apiKeyScopes")} extra={t("apiKeyScopesHint")}>
          <Select mode="multiple" showSearch={{ optionFilterProp: ["label", "value"] }} options={scopes} />
        </Form.Item>
        <Form.Item name="read_only" valuePropName="checked">
          <Checkbox>{t("apiKeyReadOnly")}</Checkbox>
        </Form.Item>
        <Form.Item name="owner" label={t("apiKeyOwner")} extra={t("apiKeyOwnerHint")}>
          <Select showSearch={BY_LABEL} options={people} />
        </Form.Item>
        <Form.Item name="acts_for" label={t("apiKeyActsFor")} extra={t("apiKeyActsForHint")}>
          <Select
            mode="multiple"
            showSearch={BY_LABEL}
            options={[{ value: "*", label: t("apiKeyAnybody") }, ...people]}
          />
        </Form.Item>
        <Form.Item name="days" label={t("apiKeyExpires")}>
          <Select options={DAYS.map((days) => ({ value: days, label: t("apiKeyInDays", { days }) }))} />
        </Form.Item>
        <Wrong error={error ?? schema.error} />
      </Form>
    </Modal>
  );
}
