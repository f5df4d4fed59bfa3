// Edits a campaign's settings, and says what saving will do.

import { Alert, App, Button, ConfigProvider, Popconfirm } from "antd";
import { type ReactElement, type ReactNode, useRef } from "react";

import { useText } from "../../context";
import { FormNotice, type Save, useForm } from "../../form";
import { refreshed } from "../../freshness";
import { Cancelled } from "../../refused";
import { advance, type Campaign, type Settings } from "../api";
import { emptiedNumber, forForm, forNode } from "./fields";
import { Fault, FormContext, labelOf, useFields } from "./inputs";

export function Editor({ campaign, children }: { campaign: Campaign; children: ReactNode }): ReactElement {
  const { t } = useText();
  const { message } = App.useApp();
  const { number, state, revision } = campaign;
  const isRunning = state === "running";
  const element = useRef<HTMLFormElement>(null);
  const form = useForm({
    name: `campaign.${number}.settings`,
    saved: forForm(campaign.settings),
    about: `/campaigns/${number}`,
    save: saving(isRunning),
  });
  const fields = useFields(form);

  function saving(restarts: boolean): Save<Settings> {
    return async (value, call) => {
      const emptied = emptiedNumber(value);
      if (emptied) throw new Fault(emptied, t("planMissing", { field: labelOf(t, emptied) }));
      // A date that is half typed would be saved as none.
      if (!element.current?.reportValidity()) throw new Cancelled();
      const json = { revision, settings: forNode(value) };
      const saved = await call("PUT /campaigns/{campaign}", { path: { campaign: number }, json });
      // The settings are saved even if the start is refused.
      await refreshed();
      form.discard();
      if (restarts) await advance(call, saved, "running");
      void message.success(t(restarts ? "planSavedAndStarted" : "saved"));
    };
  }

  const notice = <FormNotice form={{ ...form, error: fields.fault?.text }} />;
  return (
    <form ref={element} className="stack plan-form" onSubmit={(event) => event.preventDefault()}>
      {state === "finished" && <Alert type="info" showIcon title={t("planReadOnly")} />}
      {!form.isDirty && form.error && notice}
      <ConfigProvider componentDisabled={state === "finished" || form.isBusy}>
        <FormContext value={fields}>{children}</FormContext>
      </ConfigProvider>
      {form.isDirty && (
        <div className="sheet stack plan-save" data-testid="save-bar">
          {notice}
          <div className="row">
            <span>{t(isRunning ? "planSavingStops" : state === "draft" ? "planUnsaved" : "planSavingUnapproves")}</span>
            <Popconfirm
              title={t("customerLeave")}
              okText={t("discard")}
              okButtonProps={{ danger: true }}
              onConfirm={form.discard}
            >
              <Button disabled={form.isBusy}>{t("discard")}</Button>
            </Popconfirm>
            {isRunning && (
              <Button disabled={form.isBusy} onClick={() => form.submit(saving(false))}>
                {t("planSaveAsDraft")}
              </Button>
            )}
            <Button type="primary" loading={form.isBusy} onClick={() => form.submit()}>
              {t(isRunning ? "planSaveAndStart" : "keep")}
            </Button>
          </div>
        </div>
      )}
    </form>
  );
}
