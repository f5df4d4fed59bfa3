import { Alert, Button, Card, Form, Input, Space } from "antd";
import { useState } from "react";

import { Refused, type Api, type Person } from "../api";
import { useText } from "../context";
import { People } from "../demo/people";
import { wrong } from "../desk";

export function Login({ api, enter, choices }: { api: Api; enter: (person: Person) => void; choices: React.ReactNode }) {
  const { t } = useText();
  const [error, setError] = useState<string>();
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
    <main style={{ display: "grid", placeItems: "center", minHeight: "100vh" }}>
      <Card style={{ width: 360 }}>
        <h1 style={{ marginTop: 0 }}>Tandem</h1>
        <People api={api} logIn={(who) => void logIn(who)} />
        <Form layout="vertical" onFinish={logIn} requiredMark={false}>
          <Form.Item label={t("user")} name="user" rules={[{ required: true, message: t("user") }]}>
            <Input autoFocus autoComplete="username" />
          </Form.Item>
          <Form.Item label={t("password")} name="password" rules={[{ required: true, message: t("password") }]}>
            <Input.Password autoComplete="current-password" />
          </Form.Item>
          {error && <Alert type="error" title={error} showIcon style={{ marginBottom: 16 }} />}
          <Button type="primary" htmlType="submit" block loading={isBusy}>{t("login")}</Button>
        </Form>
        <Space style={{ marginTop: 24 }}>{choices}</Space>
      </Card>
    </main>
  );
}
