// Edits a campaign's settings: keeps what is typed, says what saving will do, and survives a colleague's change.

import { Alert, App, Button, ConfigProvider, Popconfirm } from "antd";
import { type ReactElement, type ReactNode, useRef, useState } from "react";

import { useDesk, useText } from "../../context";
import { wrong } from "../../desk";
import { codeOf, useDraft, useWork } from "../../orders/asking";
import { rebase } from "../../orders/rebase";
import { CAMPAIGNS, type Campaign, type Settings, send, start } from "../api";
import { changedFields, emptiedNumber, withValue } from "./fields";
import { type Fault, FormContext, faultOf, labelOf, useFocus } from "./inputs";

interface Draft {
  revision: number;
  /** The settings of that revision. */
  base: Settings;
  settings: Settings;
}

export function Editor({ campaign, children }: { campaign: Campaign; children: ReactNode }): ReactElement {
  const { api } = useDesk();
  const text = useText();
  const { t } = text;
  const { message } = App.useApp();
  const { number, state } = campaign;
  const [draft, keep] = useDraft<Draft>(`campaign.${number}`);
  const [fault, setFault] = useState<Fault>();
  const { isBusy, does } = useWork();
  const form = useRef<HTMLFormElement>(null);
  const { revision, base, settings } = draft ?? { ...campaign, base: campaign.settings };
  useFocus(fault);

  function change(path: string, value: unknown): void {
    const next = withValue(settings, path, value);
    keep(JSON.stringify(next) === JSON.stringify(base) ? undefined : { revision, base, settings: next });
    setFault(undefined);
  }

  async function takeTheirChanges(): Promise<void> {
    const theirs = await api.ask<Campaign>(`${CAMPAIGNS}/${number}`);
    keep({ revision: theirs.revision, base: theirs.settings, settings: rebase(base, settings, theirs.settings) });
    const fields = changedFields(base, theirs.settings).map((field) => labelOf(t, field));
    setFault({ path: undefined, text: t("planConflict", { fields: fields.join(", ") }) });
  }

  async function save(restarts: boolean): Promise<void> {
    const path = emptiedNumber(settings);
    if (path) return setFault({ path, text: t("planMissing", { field: labelOf(t, path) }) });
    // A date that is half typed would be saved as none.
    if (!form.current?.reportValidity()) return;
    let saved: Campaign;
    try {
      saved = await send<Campaign>(api, "PUT", `/${number}`, { revision, settings });
    } catch (error) {
      return codeOf(error) === "conflict" ? takeTheirChanges() : setFault(faultOf(text, settings, error));
    }
    discard();
    if (restarts) await start(api, saved);
    void message.success(t(restarts ? "planSavedAndStarted" : "planSaved"));
  }

  function discard(): void {
    keep(undefined);
    setFault(undefined);
  }

  const saving = (restarts: boolean) => (): void =>
    does(() => save(restarts).catch((error: unknown) => void message.error(wrong(error))));
  const isRunning = state === "running";
  return (
    <form ref={form} className="stack plan-form" onSubmit={(event) => event.preventDefault()}>
      {state === "finished" && <Alert type="info" showIcon title={t("planReadOnly")} />}
      <ConfigProvider componentDisabled={state === "finished" || isBusy}>
        <FormContext value={{ values: settings, change, fault }}>{children}</FormContext>
      </ConfigProvider>
      {draft && (
        <div className="sheet stack plan-save" data-testid="save-bar">
          {fault && <Alert type="error" showIcon title={fault.text} />}
          <div className="row">
            <span>{t(isRunning ? "planSavingStops" : state === "draft" ? "planUnsaved" : "planSavingUnapproves")}</span>
            <Popconfirm
              title={t("customerLeave")}
              okText={t("discard")}
              okButtonProps={{ danger: true }}
              onConfirm={discard}
            >
              <Button disabled={isBusy}>{t("discard")}</Button>
            </Popconfirm>
            {isRunning && (
              <Button disabled={isBusy} onClick={saving(false)}>
                {t("planSaveAsDraft")}
              </Button>
            )}
            <Button type="primary" loading={isBusy} onClick={saving(isRunning)}>
              {t(isRunning ? "planSaveAndStart" : "keep")}
            </Button>
          </div>
        </div>
      )}
    </form>
  );
}
