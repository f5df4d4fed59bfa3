// The page behind an invitation or a password link.

import { Alert, Button, Input } from "antd";
import { type FormEvent, type ReactElement, useEffect, useState } from "react";
import type { Http } from "tandem-client";

import { type Api, codeOf } from "../api";
import { useText } from "../context";
import { wrong } from "../desk";
import { HOME } from "../home";
import { useWrite } from "../write";

export default function SetPassword({ api, token }: { api: Api; token: string }): ReactElement {
  const { t, choices } = useText();
  const [owner, setOwner] = useState<Http.PasswordLinkOwner>();
  const [password, setPassword] = useState("");
  const [isSaved, setSaved] = useState(false);
  const [refusal, setRefusal] = useState<unknown>();
  const { run, isBusy, failure = refusal } = useWrite({ isInline: true, api });
  useEffect(() => {
    api.call("POST /sign-in/link", { json: { token } }).then(setOwner, setRefusal);
  }, [api, token]);
  function save(event: FormEvent): void {
    event.preventDefault();
    void run((call) => call("POST /sign-in/link", { json: { token, password } }).then(() => setSaved(true)));
  }
  // If an answer was lost, the link is used up although this page has not heard of it.
  const isOpen = owner && !isSaved && codeOf(failure) !== "not-found";
  return (
    <main className="login">
      <form className="sheet stack" onSubmit={save}>
        <h1>{t("linkChoose")}</h1>
        {owner && (
          <div>
            <label htmlFor="user">{t("user")}</label>
            <Input id="user" readOnly autoComplete="username" value={owner.login} />
          </div>
        )}
        {isOpen && (
          <div>
            <label htmlFor="password">{t("password")}</label>
            <Input.Password
              id="password"
              required
              autoFocus
              autoComplete="new-password"
              value={password}
              onChange={({ target }) => setPassword(target.value)}
            />
            <span className="soft small">{t("passwordRule")}</span>
          </div>
        )}
        {failure !== undefined && <Alert type="error" showIcon title={wrong(failure)} />}
        {isSaved && <Alert type="success" showIcon title={t("linkSaved")} />}
        {isOpen ? (
          <Button type="primary" htmlType="submit" block loading={isBusy}>
            {t("linkSave")}
          </Button>
        ) : (
          <Button block href={`${HOME}/`}>
            {t("linkToSignIn")}
          </Button>
        )}
        <div className="row">{choices}</div>
      </form>
    </main>
  );
}
