// Chooses where the certificate comes from. It keeps no draft in the browser, because an upload has a private key.

import { App, Button, Form, Input, Radio, Upload, type UploadFile } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../../context";
import { Wrong } from "../../orders/parts";
import type { Call } from "../../routes";
import { useWrite } from "../../write";

const LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";
const FILES_BYTES_MAX = 64_000;
const METHODS = [
  ["authority", "tlsAuthority", "tlsAuthorityHint"],
  ["acme", "tlsAcme", "tlsAcmeHint"],
  ["upload", "tlsUpload", "tlsUploadHint"],
] as const;

type Method = Http.HttpsChoice["method"];
type Values = Record<"names" | "domains" | "email" | "directory" | "root", string>;

function split(names: string): string[] {
  return names.split(/[\s,;，；、]+/).filter(Boolean);
}

function initialValues({ order, authority_names }: Http.HttpsStatus): Values {
  return {
    names: authority_names.join(", ") || location.hostname,
    domains: order?.names.join(", ") ?? (/\.[a-z]/.test(location.hostname) ? location.hostname : ""),
    email: order?.email ?? "",
    directory: order?.directory ?? LETS_ENCRYPT,
    root: order?.root ?? "",
  };
}

export function CertificateForm({ status, onSaved }: { status: Http.HttpsStatus; onSaved: () => void }): ReactElement {
  const { t } = useText();
  const { modal } = App.useApp();
  const { run, error, isBusy } = useWrite({ isInline: true });
  const current = status.method === "upload" ? "upload" : "authority";
  const [method, setMethod] = useState<Method>(status.order ? "acme" : current);
  const [files, setFiles] = useState<UploadFile[]>([]);
  async function choice({ names, domains, email, directory, root }: Values): Promise<Http.HttpsChoice> {
    if (method === "authority") return { method, names: split(names) };
    if (method === "acme") return { method, order: { names: split(domains), email, directory, root } };
    const joined = new Blob(files.flatMap((file) => [file.originFileObj ?? "", "\n"]));
    if (joined.size > FILES_BYTES_MAX) throw new Error(t("tlsTooLarge"));
    return { method, pem: new TextDecoder().decode(await joined.arrayBuffer()) };
  }
  async function save(call: Call, values: Values): Promise<void> {
    const added = split(values.names ?? "").filter((name) => !status.root_names.includes(name.toLowerCase()));
    if (method === "authority" && status.root_names.length > 0 && added.length > 0) {
      const content = t("tlsNewRootAsk", { names: added.join(", ") });
      if (!(await modal.confirm({ title: t("tlsNewRoot"), content, okText: t("tlsApply") }))) return;
    }
    const saved = await call("PUT /https", { json: await choice(values) });
    // The browser may not trust the new certificate, and only a page load lets it say so.
    if (location.protocol === "https:" && !saved.ordering) return location.reload();
    onSaved();
  }
  return (
    <Form<Values>
      name="https"
      layout="vertical"
      className="stack"
      initialValues={initialValues(status)}
      onFinish={(values) => run((call) => save(call, values))}
    >
      <Radio.Group aria-label={t("tlsSource")} value={method} onChange={({ target }) => setMethod(target.value)}>
        <div className="stack">
          {METHODS.map(([value, label, hint]) => (
            <Radio key={value} value={value}>
              {t(label)}
              <div className="soft small">{t(hint)}</div>
            </Radio>
          ))}
        </div>
      </Radio.Group>
      {method === "authority" && (
        <Form.Item name="names" label={t("tlsNames")} extra={t("tlsNamesHint")} style={{ margin: 0 }}>
          <Input />
        </Form.Item>
      )}
      {method === "acme" && <AcmeFields />}
      {method === "upload" && (
        <div>
          <p className="soft">{t("tlsFilesHint")}</p>
          <Upload multiple fileList={files} beforeUpload={() => false} onChange={({ fileList }) => setFiles(fileList)}>
            <Button>{t("tlsFiles")}</Button>
          </Upload>
        </div>
      )}
      <Wrong error={error} />
      <div>
        <Button type="primary" htmlType="submit" loading={isBusy}>
          {t(status.method === "off" ? "turnOnHttps" : "tlsApply")}
        </Button>
      </div>
    </Form>
  );
}

function AcmeFields(): ReactElement {
  const { t } = useText();
  return (
    <div>
      <Form.Item name="domains" label={t("tlsDomains")}>
        <Input placeholder="calls.example.com" />
      </Form.Item>
      <Form.Item name="email" label={t("tlsEmail")} extra={t("tlsTerms")}>
        <Input inputMode="email" />
      </Form.Item>
      <details>
        <summary>{t("tlsOtherAcme")}</summary>
        <Form.Item name="directory" label={t("tlsDirectory")}>
          <Input inputMode="url" />
        </Form.Item>
        <Form.Item name="root" label={t("tlsAcmeRoot")}>
          <Input.TextArea rows={3} />
        </Form.Item>
      </details>
    </div>
  );
}
