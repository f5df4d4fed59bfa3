// An answer or a whisper while it is written: kept over a reload, and sent once.
//
// An answer names the last message that was there when it was begun. So whoever answers second is stopped once, and
// sees the first.

import { Button, Checkbox, Segmented, Select } from "antd";
import { useEffect, useImperativeHandle, useRef, useState, type MouseEvent, type Ref } from "react";
import type { Http } from "tandem-client";

import { useColleagues } from "../colleagues";
import { useDesk, useNow, useText } from "../context";
import { useForm } from "../form";
import { useNames } from "../names";
import { Form, Pick, useUpload, Wrong } from "../orders/parts";
import { Mark } from "../parts";
import { isTemporary } from "../refused";
import { isMail, parseAddresses, replyAll } from "./addresses";
import { act, isUnseen, useKeys } from "./asking";
import { Box, Parts } from "./box";
import { Copies } from "./copies";
import { FormattingSwitch, Preview } from "./formatting";
import { Recipient } from "./recipient";
import { allowed, PARTS_MAX, partsOf, unfilled } from "./writing";

/** The node counts somebody as typing for six seconds. */
const TYPING_EVERY_MS = 4_000;

interface Draft {
  text: string;
  files: Http.Attachment[];
  seen?: number | undefined;
  article?: number | undefined;
  /** Whom a whisper calls. */
  agent?: string | undefined;
  /** Of a mail, as typed. Until Cc is typed in, the reply goes to all. */
  cc?: string | undefined;
  bcc?: string | undefined;
}

type Verb = "say" | "whisper";
type Changes = Partial<Draft>;

const EMPTY: Draft = { text: "", files: [] };
const isEmpty = ({ text, files }: Draft) => !text.trim() && files.length === 0;

/** Who clicks to send goes on typing. */
const keepsFocus = (event: MouseEvent) => event.preventDefault();

export interface Composing {
  /** Adds the words of an article to the answer. */
  quote: (text: string, article: number) => void;
}

interface Props {
  ref: Ref<Composing>;
  it: Http.Conversation;
  messages: Http.Said[];
  seen: number;
  setup: Http.InboxSetup;
  mayAct: boolean;
  bySms: ((text: string) => void) | undefined;
}

export function Composer({ ref, it, messages: written, seen, setup, mayAct, bySms }: Props) {
  const { api, person } = useDesk();
  const { t, language } = useText();
  const name = useNames();
  const upload = useUpload();
  const now = useNow();
  // Each has its own words, so that none that were meant for colleagues reach the customer.
  const forms = { say: useForm({ name: `conversation.${it.number}.say`, saved: EMPTY }), whisper: useForm({ name: `conversation.${it.number}.whisper`, saved: EMPTY }) };
  const { value: verb, set: setVerb } = useForm({ name: `conversation.${it.number}.box`, saved: useState<Verb>(mayAct ? "say" : "whisper")[0] });
  const { value: formats, set: setFormats } = useForm({ name: "mail-formatting", saved: false });
  const { value: quotes, set: setQuotes } = useForm({ name: "mail-quote", saved: true });
  const [uploads, setUploads] = useState(0);
  const [fileError, setFileError] = useState<unknown>();
  const lastSend = useRef<{ draft: Draft; seen: number; json: Http.ConversationAct }>(undefined);
  const typedAt = useRef(0);
  const [focused, focus] = useState(0);
  const form = forms[verb];
  const { value: draft, isBusy } = form;

  const edit = (verb: Verb, change: (draft: Draft) => Changes) => forms[verb].set((before) => {
    const after = { ...before, seen: before.seen ?? seen, ...change(before) };
    return isEmpty(after) ? { ...EMPTY, text: after.text, agent: after.agent, cc: after.cc, bcc: after.bcc } : after;
  });
  function choose(verb: Verb) {
    setVerb(verb);
    focus(focused + 1);
  }
  function typed(text: string) {
    edit(verb, () => ({ text }));
    if (verb !== "say" || !mayAct || !text || Date.now() < typedAt.current + TYPING_EVERY_MS) return;
    typedAt.current = Date.now();
    act(api.call, it.number, { verb: "type" }, { isQuiet: true }).catch(() => undefined);
  }
  function attach(file: File) {
    setFileError(undefined);
    setUploads((count) => count + 1);
    upload(file)
      .then((file) => edit(verb, ({ files }) => ({ files: [...files.filter(({ hash }) => hash !== file.hash), file] })), setFileError)
      .finally(() => setUploads((count) => count - 1));
  }
  useImperativeHandle(ref, () => ({ quote: (words, article) => (edit("say", ({ text }) => ({ text: text ? `${text}\n${words}` : words, article })), choose("say")) }));
  useKeys({ KeyW: () => choose(verb === "say" ? "whisper" : "say") });

  const says = verb === "say";
  const isSms = says && it.kind === "sms";
  const byMail = says && isMail(it);
  // Until a reply is begun, the mail has the room. The options open above the box, which therefore stays in place.
  const showsOptions = byMail && !isEmpty(draft);
  const everybody = replyAll(it, written);
  const { cc = everybody.join(", "), bcc = "" } = draft;
  const mail = byMail && { cc: parseAddresses(cc), bcc: parseAddresses(bcc), markdown: formats, quote: quotes };
  const mailbox = it.who.email && setup.channels.some(({ kind }) => kind === "mail");
  const signed = draft.text.trim() + (setup.channels.find(({ id }) => id === it.channel)?.signature ?? "");
  const messages = Math.max(1, (draft.text.trim() ? 1 : 0) + draft.files.length);
  const budget = says ? allowed(it.budget, messages, now) : "yes";
  const isStopped = isEmpty(draft) || uploads > 0 || (says && !mayAct) || (isSms && partsOf(signed).parts > PARTS_MAX);
  const maySend = (closes: boolean) => !isStopped && (budget === "yes" || (closes && budget === "to-close"));

  // People go on typing while the node answers.
  const clear = (verb: Verb, { text, files }: Draft) => edit(verb, (later) => ({
    text: later.text.startsWith(text) ? later.text.slice(text.length) : later.text, files: later.files.filter(({ hash }) => files.every((sent) => sent.hash !== hash)),
    article: undefined, agent: undefined, cc: undefined, bcc: undefined,
  }));
  const send = (closes: boolean) => maySend(closes) && form.submit(async (_, call) => {
    const place = says && unfilled(draft.text, setup.templates);
    if (place) throw new Error(t("inboxUnfilled", { place }));
    const { text, files, article, agent } = draft;
    const json = { verb, text: text.trim(), files, ...(says ? { seen: draft.seen ?? seen, closes, article, ...mail } : { agent }) };
    lastSend.current = { draft, seen, json };
    try {
      await act(call, it.number, json);
    } catch (error) {
      // What a service does not take is a conflict, too, and is told in the node's words.
      if (!isUnseen(error)) throw error;
      edit(verb, () => ({ seen: undefined }));
      throw new Error(t("inboxConflict"));
    }
    clear(verb, draft);
    typedAt.current = 0;
  });
  useEffect(() => {
    const last = lastSend.current;
    if (last?.json.verb !== verb || !isTemporary(form.failure)) return;
    if (!written.some(({ number, by, agent, text }) => number > last.seen && by !== "event" && agent === person.agent && text === last.json.text)) return;
    // Its answer was lost, but here it is. Repeating the request only settles its key, so that the next message is a new one.
    act(api.call, it.number, last.json).catch(() => undefined);
    form.clearError();
    clear(verb, last.draft);
  }, [seen, form.failure]);

  const until = it.budget && new Date(it.budget.until);
  const time = until?.toLocaleString(language === "zh" ? "zh-CN" : "en-GB", { hour: "2-digit", minute: "2-digit", ...(until.toDateString() === new Date(now).toDateString() ? {} : { weekday: "short" }) });
  return (
    <div
      className="inbox-composer" data-verb={verb} data-testid="composer"
      onKeyDownCapture={(event) => event.key === "Enter" && event.shiftKey && (event.ctrlKey || event.metaKey) && (event.preventDefault(), event.stopPropagation(), send(says))}
      onPaste={({ clipboardData }) => isSms || clipboardData.types.includes("text/plain") || [...clipboardData.files].forEach(attach)}
      onDragOver={(event) => event.dataTransfer.types.includes("Files") && event.preventDefault()}
      onDrop={(event) => event.dataTransfer.files.length > 0 && (event.preventDefault(), isSms || [...event.dataTransfer.files].forEach(attach))}
    >
      <div className="row inbox-addresses">
        {says && <Recipient conversation={it} mayChange={mayAct} />}
        {byMail && <Copies cc={cc} bcc={bcc} everybody={everybody} change={(changes) => edit(verb, () => changes)} />}
      </div>
      {says && it.visitor_left && <p className="small" data-testid="left">{mailbox ? t("inboxLeftByMail", { address: it.who.email! }) : t("inboxLeftUnreachable")}</p>}
      <Form send={() => send(false)}>
        <div className="row">
          {showsOptions && <FormattingSwitch isOn={formats} change={setFormats} />}
          {showsOptions && <Checkbox checked={quotes} onChange={(event) => setQuotes(event.target.checked)}>{t("mailQuote")}</Checkbox>}
          {!says && (
            <Mention agent={draft.agent} choose={(agent) => edit(verb, () => ({ agent }))} />
          )}
          {says && !mayAct && <span className="soft small">{t("inboxHeld", { who: name("person", it.agent) })}</span>}
          {says && it.budget && (
            <span className="row small" role="status" data-testid="budget">
              {budget !== "none" && <Mark tone={budget === "yes" ? "free" : "held"}>{t("inboxBudget", { left: it.budget.left, time: time! })}</Mark>}
              {budget === "none" ? t("inboxBudgetGone") : budget === "to-close" ? t("inboxBudgetLast") : budget === "fewer" && t("inboxBudgetShort", { count: messages })}
              {budget !== "yes" && bySms && <Button size="small" onClick={() => bySms(draft.text)}>{t("inboxBySms")}</Button>}
            </span>
          )}
        </div>
        {showsOptions && formats && <Preview text={draft.text} />}
        <Box
          key={focused} takesFocus={focused > 0 || matchMedia("(pointer: fine)").matches} text={draft.text} change={typed} templates={setup.templates} values={{ ...it.data, name: it.who.name, agent: person.name, conversation: String(it.number) }}
          minRows={isMail(it) ? 1 : 2} enterSends={!says || it.kind === "chat" || it.kind === "hook"} hint={says ? undefined : t("inboxWhisperHint")}
        />
        <Wrong error={form.error ?? fileError} />
        <div className="row">
          <Segmented size="small" aria-label={t("inboxText")} title="Alt+W" value={verb} onChange={setVerb} options={[{ value: "say", label: t("inboxReply") }, { value: "whisper", label: t("inboxWhisper") }] as const satisfies unknown[]} />
          {!isSms && <Pick takesMany label={t("orderAttach")} isBusy={uploads > 0} take={attach} />}
          {draft.files.map(({ hash, name }) => (
            <Button key={hash} size="small" type="text" aria-label={`${t("remove")} ${name}`} onClick={() => edit(verb, ({ files }) => ({ files: files.filter((file) => file.hash !== hash) }))}>{name} ✕</Button>
          ))}
          {isSms && <Parts text={signed} />}
          <span className="row inbox-sends">
            {says && <Button type={budget === "to-close" ? "primary" : "default"} title="Ctrl+Shift+Enter" disabled={!maySend(true) || isBusy} onMouseDown={keepsFocus} onClick={() => send(true)}>{t("inboxSendCloses")}</Button>}
            <Button type={budget === "to-close" ? "default" : "primary"} htmlType="submit" disabled={!maySend(false)} loading={isBusy && { delay: 300 }} onMouseDown={keepsFocus}>{t(says ? "inboxSend" : "inboxWhisper")}</Button>
          </span>
        </div>
      </Form>
    </div>
  );
}

/** Whom a note calls in. */
function Mention({ agent, choose }: { agent: string | undefined; choose: (agent: string | undefined) => void }) {
  const { t } = useText();
  const colleagues = useColleagues({ chosen: [agent], except: useDesk().person.agent });
  return (
    <Select
      allowClear size="small" aria-label={t("inboxCallsColleague")} placeholder={t("inboxCallsColleague")} style={{ width: 180 }} value={agent ?? null}
      {...colleagues} onChange={(chosen?: string | null) => choose(chosen ?? undefined)}
    />
  );
}
