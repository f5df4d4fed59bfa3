import { Alert, Button, Input } from "antd";
import { useState } from "react";

import { Refused, type Api, type Person } from "../api";
import { useText } from "../context";
import { People } from "../demo/people";
import { wrong } from "../desk";

export function Login({ api, enter, choices }: { api: Api; enter: (person: Person) => void; choices: React.ReactNode }) {
  const { t } = useText();
  const [error, setError] = useState<string>();
  const [typed, setTyped] = useState({ user: "", password: "" });
  const [isBusy, setBusy] = useState(false);

  async function logIn({ user, password }: { user: string; password: string }) {
    setBusy(true);
    try {
      const person = await api.logIn(user.trim(), password);
      if ("Notification" in window) void Notification.requestPermission();
      enter(person);
    } catch (error) {
      const isWrong = error instanceof Refused && error.body.code === "wrong-password";
      setError(isWrong ? t("loginWrong") : wrong(error));
      setBusy(false);
    }
  }

  return (
    <main className="login">
      <div className="sheet stack">
        <h1>Tandem</h1>
        <People api={api} logIn={(who) => void logIn(who)} />
        <form className="stack" onSubmit={(event) => (event.preventDefault(), void logIn(typed))}>
          <div>
            <label htmlFor="user">{t("user")}</label>
            <Input id="user" required autoFocus autoComplete="username" value={typed.user} onChange={(event) => setTyped({ ...typed, user: event.target.value })} />
          </div>
          <div>
            <label htmlFor="password">{t("password")}</label>
            <Input.Password id="password" required autoComplete="current-password" value={typed.password} onChange={(event) => setTyped({ ...typed, password: event.target.value })} />
          </div>
          {error && <Alert type="error" title={error} showIcon />}
          <Button type="primary" htmlType="submit" block loading={isBusy}>{t("login")}</Button>
        </form>
        <div className="row">{choices}</div>
      </div>
    </main>
  );
}
