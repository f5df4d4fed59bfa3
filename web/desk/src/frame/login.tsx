import { Alert, Button, Input } from "antd";
import { lazy, useEffect, useState } from "react";

import { Refused, type Api, type Person } from "../api";
import { useText } from "../context";
import { wrong } from "../desk";
import { Providers, useSignInOptions } from "../sign-in/providers";
import { Brand } from "./brand";
import { Guarded } from "./guarded";

const People = lazy(() => import("../demo/people"));
const ChangeFactor = lazy(() => import("../sign-in/change"));
const Forgot = lazy(() => import("../sign-in/forgot"));

/** A sign-in that takes longer is waiting for its turn. */
const USUAL_MS = 5_000;

export function Login({ api, enter, choices }: { api: Api; enter: (person: Person) => void; choices: React.ReactNode }) {
  const { t } = useText();
  const [error, setError] = useState<string>();
  const [typed, setTyped] = useState({ user: "", password: "" });
  const [code, setCode] = useState<string>();
  const [needsFactor, setNeedsFactor] = useState(false);
  const [hasForgotten, setForgotten] = useState(false);
  const options = useSignInOptions(api);
  const [isBusy, setBusy] = useState(false);
  const [waits, setWaits] = useState(false);
  useEffect(() => {
    setWaits(false);
    const timer = isBusy ? setTimeout(() => setWaits(true), USUAL_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isBusy]);

  async function logIn({ user, password }: { user: string; password: string }) {
    setBusy(true);
    setTyped({ user, password });
    setError(undefined);
    try {
      const person = await api.logIn(user.trim(), password, code);
      if ("Notification" in window) void Notification.requestPermission();
      enter(person);
    } catch (error) {
      const reason = error instanceof Refused && error.body.reason?.code;
      if (reason === "second-factor-needed") setCode("");
      else if (reason === "second-factor-not-set-up") setNeedsFactor(true);
      else setError(reason === "login-wrong" ? t("loginWrong") : wrong(error));
      setBusy(false);
    }
  }

  if (hasForgotten) return <main className="login"><Guarded><Forgot api={api} typed={typed.user} back={() => setForgotten(false)} /></Guarded></main>;
  if (needsFactor) {
    return (
      <main className="login">
        <div className="sheet stack">
          <h1>{t("factorTitle")}</h1>
          <span>{t("factorRequired")}</span>
          <Guarded><ChangeFactor api={api} action="set" user={typed.user.trim()} password={typed.password} done={enter} cancel={() => setNeedsFactor(false)} /></Guarded>
        </div>
      </main>
    );
  }
  return (
    <main className="login">
      <div className="sheet stack">
        <h1 className="row"><Brand /></h1>
        <Guarded><People api={api} logIn={(who) => void logIn(who)} /></Guarded>
        <Providers options={options} />
        <form className="stack" onSubmit={(event) => (event.preventDefault(), void logIn(typed))}>
          <div>
            <label htmlFor="user">{t("user")}</label>
            <Input id="user" required autoFocus autoComplete="username" value={typed.user} onChange={(event) => (setCode(undefined), setTyped({ ...typed, user: event.target.value }))} />
          </div>
          <div>
            <label htmlFor="password">{t("password")}</label>
            <Input.Password id="password" required autoComplete="current-password" value={typed.password} onChange={(event) => setTyped({ ...typed, password: event.target.value })} />
          </div>
          {code !== undefined && (
            <div>
              <label htmlFor="code">{t("factorCode")}</label>
              <Input id="code" required autoFocus autoComplete="one-time-code" value={code} onChange={(event) => setCode(event.target.value)} />
              <span className="soft small">{t("factorCodeHint")}</span>
            </div>
          )}
          {waits && <Alert type="info" title={t("loginWaits")} showIcon />}
          {error && <Alert type="error" title={error} showIcon />}
          <Button type="primary" htmlType="submit" block loading={isBusy}>{t("login")}</Button>
          {options?.mails_password_links && <Button type="link" block onClick={() => setForgotten(true)}>{t("forgotAsk")}</Button>}
        </form>
        <div className="row">{choices}</div>
      </div>
    </main>
  );
}
