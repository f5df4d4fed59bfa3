// Sets, replaces or removes a second factor, and shows the recovery codes once.

import { Alert, Button, Form, Input, QRCode } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import type { Api, Person } from "../api";
import { useText } from "../context";
import { useWrite } from "../write";

export type Action = "set" | "replace" | "remove";

interface Props {
  api: Api;
  action: Action;
  user: string;
  /** If it was just typed. */
  password?: string;
  done: (person: Person) => void;
  cancel: () => void;
}

const PATH = "/api/v1/second-factor";
const BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

function newSecret(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(32)), (byte) => BASE32[byte % 32]).join("");
}

export default function ChangeFactor({ api, action, user, password, done, cancel }: Props): ReactElement {
  const { t } = useText();
  const [secret] = useState(newSecret);
  const [changed, setChanged] = useState<Http.SecondFactorChanged>();
  const { run, isBusy, error } = useWrite({ isInline: true, api });

  const send = ({ newCode, ...typed }: Record<string, string>): Promise<boolean> =>
    run(async () => {
      const json = { user, password, ...typed, new: action === "remove" ? null : { secret, code: newCode } };
      const answer = await api.changeCredentials<Http.SecondFactorChanged>(PATH, json, (of) => of.session);
      if (action === "remove") done(answer.session);
      else setChanged(answer);
    });

  if (changed) return <RecoveryCodes codes={changed.recovery_codes} done={() => done(changed.session)} />;
  const code = <Input required autoComplete="one-time-code" maxLength={40} />;
  return (
    <Form name="factor" layout="vertical" onFinish={send} style={{ maxWidth: 360 }}>
      {password === undefined && (
        <Form.Item name="password" label={t("password")}>
          <Input.Password required autoComplete="current-password" />
        </Form.Item>
      )}
      {action !== "set" && (
        <Form.Item name="code" label={t("factorOldCode")}>
          {code}
        </Form.Item>
      )}
      {action !== "remove" && (
        <>
          <Key user={user} secret={secret} />
          <Form.Item name="newCode" label={t("factorNewCode")}>
            {code}
          </Form.Item>
        </>
      )}
      {error && <Alert type="error" title={error} showIcon style={{ marginBottom: 16 }} />}
      <div className="row">
        <Button type="primary" htmlType="submit" loading={isBusy}>
          {t(action === "remove" ? "factorTurnOff" : "factorTurnOn")}
        </Button>
        <Button onClick={cancel}>{t("cancel")}</Button>
      </div>
    </Form>
  );
}

function Key({ user, secret }: { user: string; secret: string }): ReactElement {
  const { t } = useText();
  const account = encodeURIComponent(`${user}@${location.hostname}`);
  const value = `otpauth://totp/Tandem:${account}?secret=${secret}&issuer=Tandem`;
  return (
    <div className="stack" style={{ marginBottom: 16 }}>
      <span>{t("factorScan")}</span>
      {/* Dark on white in both themes, because some apps cannot read an inverted code. */}
      <QRCode value={value} size={200} color="#000" bgColor="#fff" aria-label={t("factorQr")} />
      <code data-testid="factor-key">{secret.replace(/(.{4})(?=.)/g, "$1 ")}</code>
    </div>
  );
}

function RecoveryCodes({ codes, done }: { codes: string[]; done: () => void }): ReactElement {
  const { t } = useText();
  return (
    <div className="stack" style={{ maxWidth: 360 }}>
      <Alert type="warning" title={t("factorRecovery")} showIcon />
      <pre data-testid="recovery-codes" style={{ margin: 0, userSelect: "all" }}>
        {codes.join("\n")}
      </pre>
      <Button type="primary" onClick={done}>
        {t("factorSaved")}
      </Button>
    </div>
  );
}
