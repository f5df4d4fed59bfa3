// The campaign's form and results for one call. What is typed is kept in this tab until the server has it.

import { App, Button, Checkbox, Input, Select } from "antd";
import { type ReactNode, useId, useState } from "react";
import type { Http } from "tandem-client";

import { useNoteKey } from "../../agent/note-key";
import { Summary } from "../../agent/wrap-up";
import { useModule } from "../../branding";
import { useDesk, useFloor, useText } from "../../context";
import { wrong } from "../../desk";
import { ownCall } from "../../floor";
import { Guarded } from "../../frame/guarded";
import { newId, useDraft } from "../../orders/asking";
import { useWords } from "../../orders/words";
import { refresh } from "../../query";
import { typedMoney } from "../../sales/money";
import { NewSalesOrder } from "../../sales/new-order";
import type { Language } from "../../text";
import { CAMPAIGNS } from "../api";
import { outcomeWords } from "../timeline";
import { WORK } from "./actions";
import { answerOf, BLANK, type ResultDraft, resultOf, timeIn } from "./result";
import { type Item, leadName } from "./work";

/** The server's limits. */
const [ANSWER_CHARACTERS_MAX, NOTE_CHARACTERS_MAX] = [500, 2_000];

interface Props {
  item: Item;
  call: string;
  /** The customer has not answered yet. */
  isRinging: boolean;
}

export function ResultForm({ item, call, isRinging }: Props): ReactNode {
  const hasSales = useModule("sales");
  const desk = useDesk();
  const { t } = useText();
  const floor = useFloor();
  const isCurrent = ((ownCall(floor) ?? floor.last?.call)?.id ?? call) === call;
  const noteField = useNoteKey(isCurrent ? "on-key" : "never");
  const { message } = App.useApp();
  const tellBooked = useBookedNotice(item.lead);
  const [draft = BLANK, setDraft] = useDraft<ResultDraft>(`campaign-result.${call}`);
  const [error, setError] = useState<string>();
  const [isSaving, setSaving] = useState(false);
  const [isOrderPending, setOrderPending] = useState(false);
  const kind = item.results.find(({ code }) => code === draft.result)?.kind;

  function change(part: Partial<ResultDraft>): void {
    setDraft({ ...draft, ...part });
    setError(undefined);
  }

  function addOrder(amount: number): void {
    const ordered = (draft.ordered ?? 0) + amount;
    change({ ordered, amount: typedMoney(ordered) });
  }

  async function save(): Promise<void> {
    if (kind === "sale" && isOrderPending) return setError(t("leadOrderPending"));
    const json = resultOf(draft, item, Date.now() + desk.floor.get().clockOff);
    if ("problem" in json) return setError(t(json.problem, { label: json.label ?? "" }));
    setSaving(true);
    try {
      const path = `${CAMPAIGNS}/calls/${encodeURIComponent(call)}/result?command=${newId()}`;
      tellBooked((await desk.api.ask<Http.CampaignWork>(path, { method: "POST", json })).booked);
      void message.success(t("leadSaved"));
      await refresh(WORK);
      setDraft(undefined);
    } catch (error) {
      setError(wrong(error));
      // The campaign may have another form by now.
      await refresh(WORK);
    }
    setSaving(false);
  }

  return (
    <div className="stack">
      {item.form.length > 0 && (
        <div className="lead-fields">
          {item.form.map((field) => (
            <FormField
              key={field.name}
              field={field}
              value={answerOf(draft, field.name)}
              change={(value) => change({ answers: { ...draft.answers, [field.name]: value } })}
            />
          ))}
        </div>
      )}
      <fieldset className="desk-results">
        <legend>{t("leadResult")}</legend>
        {item.results.map(({ code, label }) => (
          <label key={code}>
            <input
              type="radio"
              name={`result-${call}`}
              checked={draft.result === code}
              onChange={() => change({ result: code })}
            />
            {label}
          </label>
        ))}
      </fieldset>
      {kind === "sale" && (
        <>
          <Guarded>
            {hasSales && (
              <NewSalesOrder
                phone={item.lead.phone}
                name={item.lead.name}
                call={call}
                onSaved={addOrder}
                onPending={setOrderPending}
              />
            )}
          </Guarded>
          <Amount draft={draft} change={change} />
        </>
      )}
      {kind === "callback" && <Callback draft={draft} change={change} item={item} />}
      {kind === "do-not-call" && <div>{t("leadDoNotCallHint")}</div>}
      <Input.TextArea
        aria-label={t("note")}
        ref={noteField}
        placeholder={t(isCurrent ? "noteWithKey" : "note")}
        autoSize={{ minRows: 2, maxRows: 12 }}
        maxLength={NOTE_CHARACTERS_MAX}
        value={draft.note}
        onChange={(event) => change({ note: event.target.value })}
      />
      <Guarded key={call}>
        <Summary call={call} note={draft.note} setNote={(note) => change({ note })} />
      </Guarded>
      <div className="row lead-save">
        {" "}
        <Button type="primary" disabled={isRinging} loading={isSaving} onClick={save}>
          {t("leadSave")}
        </Button>
        <span role="alert" className="lead-error">
          {error}
        </span>
      </div>
    </div>
  );
}

function dayAndTime(at: number, language: Language): string {
  return new Date(at).toLocaleString(language === "zh" ? "zh-CN" : "en-GB", {
    dateStyle: "medium",
    timeStyle: "short",
  });
}

/** The agent has promised a time, so they have to learn when the calling rules do not allow it. */
function useBookedNotice(lead: Http.CampaignLead): (booked: Http.CampaignWork["booked"]) => void {
  const { t, say } = useWords();
  const { language } = useText();
  const { notification } = App.useApp();
  return (booked) => {
    if (!booked?.rule) return;
    const who = leadName(lead);
    const time = booked.due_ms && dayAndTime(booked.due_ms, language);
    const title = time ? t("leadCallbackMoved", { who, time }) : t("leadCallbackNever", { who });
    notification.warning({ title, description: say(outcomeWords(booked.rule)), placement: "bottomLeft", duration: 0 });
  };
}

interface FieldProps {
  field: Http.CampaignField;
  value: string;
  change: (value: string) => void;
}

function FormField({ field: { label, choices = [], required }, value, change }: FieldProps): ReactNode {
  const { t } = useText();
  const id = useId();
  return (
    <div>
      <label htmlFor={id}>
        {label} {required && <span className="small">({t("leadNeededForSale")})</span>}
      </label>
      {choices.length > 0 ? (
        <Select<string | null>
          id={id}
          allowClear
          showSearch
          value={value || null}
          onChange={(choice) => change(choice ?? "")}
          options={choices.map((choice) => ({ value: choice }))}
        />
      ) : (
        <Input
          id={id}
          maxLength={ANSWER_CHARACTERS_MAX}
          value={value}
          onChange={({ target }) => change(target.value)}
        />
      )}
    </div>
  );
}

interface PartProps {
  draft: ResultDraft;
  change: (part: Partial<ResultDraft>) => void;
}

function Amount({ draft, change }: PartProps): ReactNode {
  const { t } = useText();
  const id = useId();
  return (
    <div className="lead-fields">
      <div>
        <label htmlFor={id}>{t("leadAmount")}</label>
        <Input
          id={id}
          inputMode="decimal"
          value={draft.amount}
          onChange={({ target }) => change({ amount: target.value })}
        />
      </div>
    </div>
  );
}

function Callback({ draft, change, item }: PartProps & { item: Item }): ReactNode {
  const {
    callback_from_ms: from,
    lead: { zones },
  } = item;
  const { t, language } = useText();
  const id = useId();
  const due = new Date(draft.callback).getTime();
  return (
    <div className="lead-fields">
      <div>
        <label htmlFor={id}>{t("leadCallbackAt")}</label>
        <Input
          id={id}
          type="datetime-local"
          max="2999-12-31T23:59"
          value={draft.callback}
          onChange={({ target }) => change({ callback: target.value })}
        />
        {due > 0 && <div className="soft small">{t("leadCallbackLocal", { time: timeIn(zones, due, language) })}</div>}
        {from && !(due >= from) && (
          <div role="status">{t("leadCallbackFrom", { time: dayAndTime(from, language) })}</div>
        )}
      </div>
      <Checkbox checked={draft.isPersonal} onChange={({ target }) => change({ isPersonal: target.checked })}>
        {t("leadForMe")}
      </Checkbox>
    </div>
  );
}
