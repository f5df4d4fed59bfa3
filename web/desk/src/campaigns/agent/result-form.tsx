// The campaign's form and results for one call. What is typed is kept in this tab until the server has it.

import { App, Button, Input } from "antd";
import { type KeyboardEvent, type ReactNode, useId, useRef, useState } from "react";
import { flushSync } from "react-dom";
import type { Http } from "tandem-client";
import { useNoteKey } from "../../agent/note-key";
import { Summary } from "../../agent/wrap-up";
import { useModule } from "../../branding";
import { useDesk, useFloor, useText } from "../../context";
import { ownCall } from "../../floor";
import { FormNotice, useForm } from "../../form";
import { Guarded } from "../../frame/guarded";
import { refreshed } from "../../freshness";
import { useRead } from "../../read";
import { typedMoney } from "../../sales/money";
import { NewSalesOrder } from "../../sales/new-order";
import { useLeadActions } from "./actions";
import { AnswerFields, type DraftProps } from "./answer-fields";
import { Callback, useBookedNotice } from "./callback";
import { ignoreKeys, useKeys } from "./keys";
import { draftOf, keysOf, type ResultDraft, resultOf } from "./result";
import { campaignWork, endedCall, type Item, isDialledByAgents } from "./work";

/** The server's limit. */
const NOTE_CHARACTERS_MAX = 2_000;

/** Their key does not save them: they take more input, or cannot be undone. */
const CONFIRMED_KINDS: Http.CampaignResult["kind"][] = ["sale", "callback", "do-not-call"];

interface Props {
  item: Item;
  call: string;
  /** The customer has not answered yet. */
  isRinging: boolean;
  /** Called when the result is saved, or its correction is cancelled. */
  close: () => void;
}

export function ResultForm({ item, call, isRinging, close }: Props): ReactNode {
  const hasSales = useModule("sales");
  const desk = useDesk();
  const { t } = useText();
  const floor = useFloor();
  const hasNoteKey = ((ownCall(floor) ?? floor.last?.call)?.id ?? call) === call;
  const hasJustEnded = endedCall(floor) === call && !ownCall(floor) && !item.has_result;
  const { take } = useLeadActions();
  const choices = useRef<HTMLFieldSetElement>(null);
  const amountId = useId();
  const noteField = useNoteKey(hasNoteKey ? "on-key" : "never");
  const { message } = App.useApp();
  const tellBooked = useBookedNotice(item.lead);
  const form = useForm({ name: `campaign-result.${call}`, saved: draftOf(item.saved) });
  const { isBusy: isSaving } = form;
  const orders = useRead("GET /sales/orders", hasSales ? { query: { call } } : undefined).answer?.items ?? [];
  // The node counts the orders of a call, whatever amount its result has.
  const ordered = orders.length > 0 ? orders.reduce((sum, { net }) => sum + net, 0) : undefined;
  const draft = ordered === undefined ? form.value : { ...form.value, amount: typedMoney(ordered) };
  const [isOrderPending, setOrderPending] = useState(false);
  const kind = item.results.find(({ code }) => code === draft.result)?.kind;

  function change(part: Partial<ResultDraft>): void {
    form.change(part);
    form.clearError();
  }

  function addOrder(amount: number): void {
    const sale = { ...draft, amount: typedMoney((ordered ?? 0) + amount) };
    // Nobody is asked for a returned call's result, and without one the buyer would be dialled again.
    if (item.is_returned && !item.has_result) void save(sale, false);
  }

  /** Resolves to the agent's work if the result is saved. */
  async function save(
    typed: ResultDraft,
    lacksOrder: boolean = isOrderPending,
  ): Promise<Http.CampaignWork | undefined> {
    if (isRinging) return;
    let work: Http.CampaignWork | undefined;
    await form.submit(async (_, send) => {
      if (typed.result === draft.result && kind === "sale" && lacksOrder) throw new Error(t("leadOrderPending"));
      const json = resultOf(typed, item, Date.now() + desk.floor.get().clockOff);
      if ("problem" in json) throw new Error(t(json.problem, { label: json.label ?? "" }));
      work = await send(`${item.has_result ? "PUT" : "POST"} /campaigns/calls/{id}/result`, {
        path: { id: call },
        json,
      });
      tellBooked(work.booked);
      const result = item.results.find(({ code }) => code === typed.result)?.label ?? "";
      void message.success(t("leadSavedAs", { result }));
      await refreshed();
      close();
    });
    return work;
  }

  /** Where agents dial, this also opens the next lead, so that one more key calls it. */
  async function saveByKey(typed: ResultDraft): Promise<void> {
    if (item.is_returned) ignoreKeys();
    const work = await save(typed);
    if (!work || !hasJustEnded || item.is_returned) return;
    const campaign = work.campaigns.find(({ number }) => number === item.lead.campaign);
    // The page may not have drawn the new answer yet.
    const current = campaignWork.get().answer?.current;
    const isIdle = (!current || current.call === call) && !ownCall(desk.floor.get());
    if (isIdle && campaign && isDialledByAgents(campaign)) await take(campaign.number);
  }

  function chooseByKey({ code, kind }: Http.CampaignResult): void {
    flushSync(() => change({ result: code }));
    // The digits that follow a sale are its amount, not the keys of other results.
    (document.getElementById(amountId) ?? choices.current)?.focus();
    const needsEnter = Boolean(draft.result) || CONFIRMED_KINDS.includes(kind);
    if (hasJustEnded && !needsEnter) void saveByKey({ ...draft, result: code });
  }

  function onKeyDown({ key, ctrlKey, metaKey, nativeEvent }: KeyboardEvent): void {
    if (nativeEvent.isComposing) return;
    if (key === "Escape") choices.current?.focus();
    if (key === "Enter" && (ctrlKey || metaKey || document.activeElement?.id === amountId)) void saveByKey(draft);
  }

  const keys = keysOf(item.results);
  const actions = Object.fromEntries([...keys].map(([result, key]) => [key, () => chooseByKey(result)]));
  useKeys(isRinging || isSaving ? {} : { ...actions, enter: () => saveByKey(draft) });

  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys come from the fields inside.
    <div className="stack" onKeyDown={onKeyDown}>
      <fieldset ref={choices} className="desk-results" tabIndex={-1}>
        <legend>{t("result")}</legend>
        {item.results.map((result) => (
          <label key={result.code}>
            <input
              type="radio"
              name={`result-${call}`}
              aria-keyshortcuts={keys.get(result)}
              checked={draft.result === result.code}
              onChange={() => change({ result: result.code })}
            />
            {result.label}
            {keys.has(result) && <kbd aria-hidden data-key={keys.get(result)} />}
          </label>
        ))}
      </fieldset>
      {kind === "callback" && <Callback draft={draft} change={change} lead={item.lead} />}
      {kind === "do-not-call" && <div>{t("leadDoNotCallHint")}</div>}
      {item.form.length > 0 && (
        <div className="lead-fields">
          <AnswerFields form={item.form} draft={draft} change={change} />
        </div>
      )}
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
          <Amount id={amountId} isFixed={ordered !== undefined} draft={draft} change={change} />
        </>
      )}
      <Input.TextArea
        aria-label={t("note")}
        ref={noteField}
        placeholder={t(hasNoteKey ? "noteWithKey" : "note")}
        autoSize={{ minRows: 2, maxRows: 12 }}
        maxLength={NOTE_CHARACTERS_MAX}
        value={draft.note}
        onChange={(event) => change({ note: event.target.value })}
      />
      <Guarded key={call}>
        <Summary call={call} note={draft.note} setNote={(note) => change({ note })} />
      </Guarded>
      {!isSaving && <FormNotice form={{ ...form, error: undefined }} />}
      <div className="row lead-save">
        <Button
          type="primary"
          disabled={isRinging}
          loading={isSaving}
          aria-keyshortcuts="Enter"
          onClick={() => save(draft)}
        >
          {t("leadSave")}
          <kbd aria-hidden data-key="↵" />
        </Button>
        {item.has_result && (
          <Button
            onClick={() => {
              form.discard();
              close();
            }}
          >
            {t("cancel")}
          </Button>
        )}
        <span role="alert" className="lead-error">
          {form.error}
        </span>
      </div>
    </div>
  );
}

/** `isFixed`: the call has sales orders, and their sum is its amount. */
function Amount({ id, isFixed, draft, change }: DraftProps & { id: string; isFixed: boolean }): ReactNode {
  const { t } = useText();
  return (
    <div className="lead-fields">
      <div>
        <label htmlFor={id}>{t("amount")}</label>
        <Input
          id={id}
          inputMode="decimal"
          readOnly={isFixed}
          value={draft.amount}
          onChange={({ target }) => change({ amount: target.value })}
        />
      </div>
    </div>
  );
}
