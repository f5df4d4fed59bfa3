// What becomes of a draft: what is wrong with it, what it changes, and its publication.

import { Alert, App, Button, Input, Modal, Popconfirm } from "antd";
import { useEffect, useState } from "react";

import { useDesk, useText } from "../context";
import { useShown, wrong } from "../desk";
import { errorText, sentence } from "../errors";
import { Mark } from "../parts";
import type { Language } from "../text";
import { fieldFault } from "./channel-faults";
import { shortenedRetention } from "./deletions";
import { difference } from "./difference";
import { changed, draftsOf, type Draft, type Drafts, type Fault, type Texts } from "./drafts";
import { called, listOf, placeOf, touched } from "./entries";
import { word, wordOf } from "./words";

/** The draft of whoever is signed in, loaded when it is first asked for. */
export function useDraft(): { drafts: Drafts; draft: Draft | undefined; tries: (work: Promise<unknown>) => Promise<boolean> } {
  const drafts = draftsOf(useDesk());
  const draft = useShown(drafts.draft);
  const { message } = App.useApp();
  async function tries(work: Promise<unknown>): Promise<boolean> {
    try {
      await work;
      return true;
    } catch (error) {
      void message.error(sentence(wrong(error)), 8);
      return false;
    }
  }
  useEffect(() => {
    if (!drafts.draft.get()) void tries(drafts.load());
  }, [drafts]);
  return { drafts, draft, tries };
}

const NOTE_MAX = 120;

/** What was changed, in words: also what the history says where nobody gives a reason. */
function summary(language: Language, draft: Draft): string {
  const [colon, comma, end] = language === "zh" ? ["：", "、", "；"] : [": ", ", ", "; "];
  const flows = changed(draft, draft.held).flatMap(([flow]) => (flow ? [draft.steps[flow]?.title || flow] : []));
  const all = [...touched(draft.heldEntries, draft.entries).map(([section, names]) => [`section:${section}`, names] as const), ...(flows.length > 0 ? [["answer:flow", flows] as const] : [])];
  return all.map(([key, names]) => word(language, key) + (names.length > 0 ? colon + names.join(comma) : "")).join(end);
}

/** Publishes or throws away: for the head of a page. `unfilled` are faults that only say that the open form is not filled in yet. */
export function Publish({ draft, unfilled }: { draft: Draft; unfilled: Fault[] }) {
  const { t, language } = useText();
  const { drafts, tries } = useDraft();
  const [isOpen, setOpen] = useState(false);
  const [note, setNote] = useState("");
  const [isPublishing, setPublishing] = useState(false);
  const count = changed(draft, draft.held).length;
  const errors = draft.faults.filter((fault) => !unfilled.includes(fault)).length;
  const said = summary(language, draft);
  useEffect(() => void drafts.refresh().catch(() => undefined), [drafts]);

  // It waits for a check that is under way, so the button stays open to clicks during that.
  async function publish() {
    if (isPublishing) return;
    setPublishing(true);
    if (await tries(drafts.publish(note || said.slice(0, NOTE_MAX)))) {
      setOpen(false);
      setNote("");
    }
    setPublishing(false);
  }

  return (
    <div className="row" data-testid="draft" data-changed={count}>
      {errors > 0 ? (
        <Button type="text" onClick={() => (document.querySelector(".set-faults") ?? document.querySelector(".set-fault") ?? document.querySelector(".set-inner"))?.scrollIntoView({ behavior: "smooth", block: "center" })}><Mark tone="talks">{t("toMend", { count: errors })}</Mark></Button>
      ) : (
        <Mark tone={count > 0 ? "writes" : "free"}>{unfilled.length > 0 ? t("draftIncomplete") : count > 0 ? t("changedTexts") : draft.over === 0 ? t("filesHold") : t("holds", { revision: draft.over })}</Mark>
      )}
      {count > 0 && (
        <Popconfirm title={t("discardAsk")} okText={t("discard")} cancelText={t("cancel")} onConfirm={() => void tries(drafts.discard())}>
          <Button type="text">{t("discard")}</Button>
        </Popconfirm>
      )}
      <Button type="primary" disabled={count === 0 || draft.faults.length > 0} onClick={() => setOpen(true)}>{t("publish")}</Button>
      <Modal open={isOpen} width={900} title={t("publish")} okText={t("publish")} cancelText={t("cancel")} confirmLoading={isPublishing} onOk={() => void publish()} onCancel={() => setOpen(false)}>
        <div className="stack">
          {!!draft.clashes?.length && <Alert type="warning" showIcon title={t("clash", { what: draft.clashes.map((name) => name || t("theText")).join(", ") })} />}
          {shortenedRetention(draft.heldEntries, draft.entries).map((section) => <Alert key={section} type="warning" showIcon title={t("retentionShortened", { what: word(language, `section:${section}`) })} />)}
          <Input aria-label={t("why")} placeholder={t("why")} maxLength={NOTE_MAX} value={note} onChange={(event) => setNote(event.target.value)} onPressEnter={() => void publish()} />
          <div>{said}</div>
          <Difference before={draft.held} after={draft} />
        </div>
      </Modal>
    </div>
  );
}

/** What stands in the way of publishing, with the way to where it can be mended. The form of `openChannel` shows its own. */
export function Faults({ draft, unfilled, openChannel }: { draft: Draft; unfilled: Fault[]; openChannel?: number | undefined }) {
  const { t } = useText();
  const faults = draft.faults.filter((fault) => !unfilled.includes(fault) && (openChannel === undefined || fieldFault(draft, fault)?.entry !== openChannel));
  const clashes = (draft.clashes ?? []).map((name) => name || t("theText")).join(", ");
  if (faults.length === 0 && !draft.isUnheard && !draft.refused && !clashes) return null;
  return (
    <div className="set-faults">
      {draft.isUnheard && <Alert type="warning" showIcon title={t("unheard")} />}
      {draft.refused && <Alert type="error" showIcon title={sentence(draft.refused)} />}
      {clashes && <Alert type="warning" showIcon title={t("clash", { what: clashes })} />}
      {faults.map((fault, number) => <FaultLine key={number} draft={draft} fault={fault} />)}
    </div>
  );
}

function FaultLine({ draft, fault }: { draft: Draft; fault: Fault }) {
  const { language, t } = useText();
  const place = fault.flow ? undefined : placeOf(draft.text, fault.line);
  const entry = place?.entry === undefined ? undefined : listOf(draft.entries, place.section)[place.entry];
  const to = fault.flow ? `#/flows/${encodeURIComponent(fault.flow)}` : entry ? `#/configuration/${place!.section}/${place!.entry}` : "#/configuration/text";
  const named = entry && (called(place!.section, entry) || String(place!.entry! + 1));
  const who = fault.flow ?? (entry ? `${word(language, `section:${place!.section}`)}: ${named}` : fault.line ? t("line", { line: fault.line }) : "");
  const field = fieldFault(draft, fault);
  const message = field ? wordOf(language, field.of, field.key) + t("colon") + (field.isMissing ? t("isNeeded") : field.reason) : sentence(errorText(language, fault, (key) => (place ? wordOf(language, place.section, key) : key)));
  return <Alert type="error" showIcon title={who ? `${who} · ${message}` : message} action={(who || fault.line) && <Button size="small" href={to}>{t("show")}</Button>} />;
}

/** Lines that came and went, with some around them. */
export function Difference({ before, after }: { before: Texts; after: Texts }) {
  const { t } = useText();
  const files = changed(after, before);
  if (files.length === 0) return <span className="soft">{t("vacant")}</span>;
  return (
    <div className="set-difference" role="region" aria-label={t("compareVersions")} tabIndex={0}>
      {files.map(([name, old, text]) => (
        <section key={name}>
          <strong>{name ? `${t("flow")} ${name}` : t("configuration")}</strong>
          <pre>
            {difference(old, text).map((part, place, all) => {
              const { lines } = part;
              const isSame = !part.added && !part.removed;
              const around = [...(place > 0 ? lines.slice(0, 3) : []), "…", ...(place < all.length - 1 ? lines.slice(-3) : [])];
              const shown = isSame && lines.length > 6 ? around : lines;
              const sign = part.added ? "+" : part.removed ? "-" : " ";
              return <div key={place} className={part.added ? "set-came" : part.removed ? "set-went" : ""}>{shown.map((line) => `${sign} ${line}`).join("\n")}</div>;
            })}
          </pre>
        </section>
      ))}
    </div>
  );
}
