// The dialog that creates an API key and shows its secret.

import { Button, Checkbox, Form, Input, Modal, Select, Typography } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import type { Schema } from "../admin/field";
import { word } from "../admin/words";
import { useDesk, useText } from "../context";
import { wrong } from "../desk";
import { Wrong } from "../orders/parts";
import { refresh, useGet } from "../query";
import type { People } from "./people";

export const KEYS = "/api/v1/api-keys";
const DAYS = [7, 30, 90, 365, 730];
const BY_LABEL = { optionFilterProp: "label" };

type Values = Http.NewApiKey & { days: number };

export function NewKey({ people, close }: { people: People; close: () => void }): ReactElement {
  const { t, language } = useText();
  const { api, person } = useDesk();
  const [form] = Form.useForm<Values>();
  const [{ secret, error, isBusy = false }, setState] = useState<{ secret?: string; error?: string; isBusy?: boolean }>(
    {},
  );
  const schema = useGet<Schema>("/api/v1/configuration/schema");
  const permissions =
    schema.answer?.properties?.["custom_role"]?.items?.properties?.["permissions"]?.items?.oneOf ?? [];
  const scopes = permissions.map(({ const: value }) => ({ value, label: word(language, `=${value}`) }));

  async function create({ days, ...key }: Values): Promise<void> {
    setState({ isBusy: true });
    const json = { ...key, expires: Date.now() + days * 86_400_000 };
    setState(
      await api
        .ask<Http.CreatedApiKey>(KEYS, { method: "POST", json })
        .catch((error: unknown) => ({ error: wrong(error) })),
    );
    await refresh(KEYS);
  }

  if (secret)
    return (
      <Modal
        open
        title={t("apiKeyNew")}
        closable={false}
        footer={
          <Button type="primary" onClick={close}>
            {t("apiKeyCopied")}
          </Button>
        }
      >
        <p>{t("apiKeyCopy")}</p>
        <Typography.Text code copyable data-testid="secret">
          {secret}
        </Typography.Text>
      </Modal>
    );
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
          <Select showSearch={BY_LABEL} options={people.options} />
        </Form.Item>
        <Form.Item name="acts_for" label={t("apiKeyActsFor")} extra={t("apiKeyActsForHint")}>
          <Select
            mode="multiple"
            showSearch={BY_LABEL}
            options={[{ value: "*", label: t("apiKeyAnybody") }, ...people.options]}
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
