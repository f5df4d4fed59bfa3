// Asks for a password link by mail. The node answers alike for every name, and so does this page.

import { Alert, Button, Input } from "antd";
import { type FormEvent, type ReactElement, useState } from "react";

import type { Api } from "../api";
import { useText } from "../context";
import { sentence } from "../errors";
import { useWrite } from "../write";

export default function Forgot({ api, typed, back }: { api: Api; typed: string; back: () => void }): ReactElement {
  const { t, language } = useText();
  const [user, setUser] = useState(typed);
  const [sentFor, setSentFor] = useState<string>();
  const { run, isBusy, error } = useWrite({ isInline: true, api });
  function send(event: FormEvent): void {
    event.preventDefault();
    void run((call) =>
      call("POST /sign-in/forgot-password", { json: { user, language } }).then(() => setSentFor(user)),
    );
  }
  return (
    <form className="sheet stack" onSubmit={send}>
      <h1>{t("forgotAsk")}</h1>
      <div>
        <label htmlFor="user">{t("forgotUser")}</label>
        <Input id="user" required autoFocus value={user} onChange={({ target }) => setUser(target.value)} />
      </div>
      {error && <Alert type="error" showIcon title={sentence(error)} />}
      {sentFor === user && <Alert type="success" showIcon title={t("forgotSent")} />}
      <Button type="primary" htmlType="submit" block loading={isBusy} disabled={sentFor === user}>
        {t("forgotSend")}
      </Button>
      <Button onClick={back}>{t("linkToSignIn")}</Button>
    </form>
  );
}
