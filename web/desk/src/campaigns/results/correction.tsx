// The dialog in which a manager replaces or supplies an agent's result.

import { App, Button, Checkbox, Input, Modal, Select } from "antd";
import { type ReactNode, useState } from "react";
import type { Http } from "tandem-client";
import { FormNotice, useForm } from "../../form";
import { useWords } from "../../orders/words";
import type { Call } from "../../routes";
import { AnswerFields, type DraftProps } from "../agent/answer-fields";
import { draftOf, type ResultDraft, resultOf } from "../agent/result";
import type { Campaign, Settings } from "../api";
import { Labelled } from "../parts";
import { resultLabel } from "./retired";

interface Props {
  title: string;
  call: Http.CampaignLeadCall;
  former: Pick<Http.CampaignSavedResult, "agent" | "saved"> & { kind?: Http.CampaignResultKind };
  campaign: Campaign;
}

export function CorrectionButton({ label, ...props }: Props & { label: string }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button size="small" aria-label={props.title} onClick={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && <Correction {...props} close={() => setOpen(false)} />}
    </>
  );
}

function Correction({ title, call, former, campaign, close }: Props & { close: () => void }): ReactNode {
  const { t, say, shortTime } = useWords();
  const { notification } = App.useApp();
  const form = useForm({ name: `campaign-result.${call.call}.${former.agent}`, saved: draftOf(former.saved), save });
  const settings = { ...campaign.settings };
  const code = former.saved.result;
  // A correction may keep a result that the campaign no longer offers.
  if (former.kind && settings.results.every((result) => result.code !== code)) {
    const label = t("resultsRetired", { label: resultLabel(campaign, code) });
    settings.results = [...settings.results, { code, label, kind: former.kind }];
  }

  async function save(draft: ResultDraft, send: Call): Promise<void> {
    // An unchanged callback keeps its exact time, which may have passed.
    const kept = draft.callback === draftOf(former.saved).callback ? former.saved.callback_ms : undefined;
    const result = resultOf(draft, settings, kept ? kept - 1 : Date.now());
    if ("problem" in result) throw new Error(t(result.problem, { label: result.label ?? "" }));
    if (kept && result.callback_ms) result.callback_ms = kept;
    const input = { path: { id: call.call }, query: { agent: former.agent }, json: result };
    const { booked } = await send("PUT /campaigns/calls/{id}/result", input);
    if (booked?.rule) {
      const values = { who: call.phone, time: shortTime(booked.due_ms ?? 0) };
      const title = t(booked.due_ms ? "leadCallbackMoved" : "leadCallbackNever", values);
      notification.warning({ title, description: say([booked.text ?? "", booked.text_zh ?? ""]), duration: 0 });
    }
    close();
  }

  function change(part: Partial<ResultDraft>): void {
    form.change(part);
    form.clearError();
  }

  function cancel(): void {
    form.discard();
    close();
  }

  return (
    <Modal
      open
      title={title}
      okText={t("leadSave")}
      confirmLoading={form.isBusy}
      onOk={() => form.submit()}
      onCancel={cancel}
    >
      <div className="stack">
        <Fields settings={settings} draft={form.value} change={change} />
        {former.kind === "do-not-call" && <p>{t("leadCallsOptOutStays")}</p>}
        {former.kind === "sale" && <p>{t("leadCallsOrderStays")}</p>}
        <FormNotice form={form} />
      </div>
    </Modal>
  );
}

function Fields({ settings: { results, form }, draft, change }: DraftProps & { settings: Settings }): ReactNode {
  const { t } = useWords();
  const kind = results.find(({ code }) => code === draft.result)?.kind;
  const options = results.map(({ code, label }) => ({ value: code, label }));
  return (
    <>
      <Labelled label={t("result")} help={kind === "do-not-call" && t("leadDoNotCallHint")}>
        <Select value={draft.result} options={options} onChange={(result) => change({ result })} />
      </Labelled>
      {kind === "sale" && (
        <Labelled label={t("amount")}>
          <Input inputMode="decimal" value={draft.amount} onChange={({ target }) => change({ amount: target.value })} />
        </Labelled>
      )}
      {kind === "callback" && (
        <>
          <Labelled label={t("leadCallbackAt")}>
            <Input
              type="datetime-local"
              value={draft.callback}
              onChange={({ target }) => change({ callback: target.value })}
            />
          </Labelled>
          <Checkbox checked={draft.isPersonal} onChange={({ target }) => change({ isPersonal: target.checked })}>
            {t("leadCallsPersonal")}
          </Checkbox>
        </>
      )}
      <AnswerFields form={form} draft={draft} change={change} />
      <Labelled label={t("note")}>
        <Input.TextArea value={draft.note} onChange={({ target }) => change({ note: target.value })} />
      </Labelled>
    </>
  );
}
