// What a person sets for themselves: the password, which the cluster keeps, and how this browser looks and rings.

import { Alert, Button, Form, Input, Segmented, Slider } from "antd";
import { useState } from "react";

import { useDesk, useText } from "../context";
import { Head, Sheet } from "../parts";
import { OwnSignIn } from "../sign-in/own";
import { ringing, ringsOnce, setRinging, type Tone } from "../sound";
import { useWrite } from "../write";

interface Typed {
  old: string;
  new: string;
  again: string;
}

export default function MePage() {
  const { t, choices } = useText();
  const { person } = useDesk();
  return (
    <>
      <Head title={t("settings")}><span className="soft">{person.name} (<span translate="no">{person.login ?? person.agent}</span>)</span></Head>
      <div className="columns">
        <OwnSignIn password={<Password />} />
        <div className="stack">
          <Ring />
          <Sheet title={t("appearance")}><div className="row">{choices}</div></Sheet>
        </div>
      </div>
    </>
  );
}

function Password() {
  const { api } = useDesk();
  const { t } = useText();
  const [form] = Form.useForm<Typed>();
  const [isDone, setDone] = useState(false);
  const { run, isBusy, error } = useWrite({ isInline: true });

  const change = (typed: Typed) => run(async () => {
    await api.changePassword(typed.old, typed.new);
    form.resetFields();
  }).then(setDone);

  const needed = { required: true, message: "" };
  return (
    <Sheet title={t("ownPassword")}>
      <Form form={form} layout="vertical" requiredMark={false} onFinish={change} style={{ maxWidth: 360 }}>
        <Form.Item name="old" label={t("passwordOld")} rules={[needed]}><Input.Password autoComplete="current-password" /></Form.Item>
        <Form.Item name="new" label={t("passwordNew")} extra={t("passwordRule")} rules={[needed, { min: 8, message: "" }]}><Input.Password autoComplete="new-password" maxLength={256} /></Form.Item>
        <Form.Item
          name="again" label={t("passwordAgain")} dependencies={["new"]}
          rules={[needed, ({ getFieldValue }) => ({ validator: (_, again) => (again === getFieldValue("new") ? Promise.resolve() : Promise.reject(new Error(t("passwordDiffers")))) })]}
        >
          <Input.Password autoComplete="new-password" />
        </Form.Item>
        {(error || isDone) && <Alert type={error ? "error" : "success"} title={error ?? t("passwordChanged")} style={{ marginBottom: 16 }} />}
        <Button type="primary" htmlType="submit" loading={isBusy}>{t("passwordChange")}</Button>
      </Form>
    </Sheet>
  );
}

function Ring() {
  const { t } = useText();
  const [now, setNow] = useState(ringing);
  const set = (change: Partial<typeof now>) => {
    const next = { ...now, ...change };
    setRinging(next);
    setNow(next);
  };
  return (
    <Sheet title={t("ring")}>
      <div className="stack" style={{ alignItems: "flex-start" }}>
        <Segmented<Tone>
          value={now.tone} aria-label={t("ring")} onChange={(tone) => set({ tone })}
          options={[{ value: "two", label: t("ringTwo") }, { value: "soft", label: t("ringSoft") }, { value: "bell", label: t("ringBell") }]}
        />
        <div className="row">
          <span>{t("loudness")}</span>
          <Slider min={10} max={100} step={10} value={now.percent} style={{ width: 180 }} ariaLabelForHandle={t("loudness")} onChange={(percent: number) => set({ percent })} />
          <Button onClick={ringsOnce}>{t("listenOnce")}</Button>
        </div>
      </div>
    </Sheet>
  );
}
