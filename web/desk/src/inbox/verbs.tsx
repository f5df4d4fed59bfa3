// What can be done with a conversation, and the form of the verb that was chosen. Who may is for the node to say.

import { App, Button, Dropdown, Input, InputNumber, Select } from "antd";
import { useState } from "react";
import type { Http } from "tandem-client";

import { linkTo, rememberPath } from "../address";
import { useModule } from "../branding";
import { useColleagues } from "../colleagues";
import { useDesk, useText } from "../context";
import { useHistory } from "../customers/history";
import { useForm } from "../form";
import { Form, Wrong } from "../orders/parts";
import { useWords } from "../orders/words";
import { isAtLeast, roleIn } from "../rights";
import { keyOf, type Key } from "../text";
import { useWrite } from "../write";
import { isMail } from "./addresses";
import { act, ERASED, isUnseen, show, useKeys, useQueues, useTitles } from "./asking";
import { Forward } from "./forward";
import { KINDS } from "./words";

type Act = Http.ConversationAct;
const FORMS = { hand: "inboxHand", move: "inboxMove", snooze: "inboxSnooze", merge: "inboxMerge" } as const satisfies Partial<Record<Http.ConversationVerb, Key>>;
type WithForm = keyof typeof FORMS;

const HOUR_MS = 3_600_000;

/** A long conversation is deleted in several steps. */
const DELETE_WITHIN_MS = 60_000;

export function Verbs({ detail, seen, mayAct }: { detail: Http.ConversationDetail; seen: number; mayAct: boolean }) {
  const hasQuality = useModule("quality");
  const it = detail.conversation;
  const [forwards, setForwards] = useState(false);
  const { person } = useDesk();
  const { t } = useText();
  const { message, modal } = App.useApp();
  const titles = useTitles();
  const { isBusy, error, run } = useWrite({ isInline: true });
  const { value: form, set: setForm } = useForm<(Act & { verb: WithForm }) | undefined>({ name: `conversation.${it.number}.verb`, saved: undefined });
  const isClosed = it.state === "closed";
  const isOwn = it.agent === person.agent && !["waiting", "flow", "closed"].includes(it.state);
  const isGoing = mayAct && !isClosed;
  const mayChange = mayAct && it.address !== ERASED;

  const isStillHere = rememberPath();
  const send = (sent: Act) => run(async (call) => {
    try {
      await act(call, it.number, sent);
    } catch (error) {
      throw sent.verb === "close" && isUnseen(error) ? new Error(t("inboxWroteAgain")) : error;
    }
    if (sent === form) setForm(undefined);
    if (!isStillHere()) return;
    // An agent may not be allowed to read it in another queue.
    if (sent.verb === "merge" || (sent.verb === "move" && roleIn(person, "conversations") === "agent")) show(sent.into ?? undefined);
  });
  const close = () => send({ verb: "close", seen });
  const choose = (verb: WithForm) => setForm(verb === "snooze" ? { verb, until: Date.now() + HOUR_MS } : { verb, ...(verb === "merge" ? {} : { text: form?.text ?? "" }) });
  useKeys({ KeyC: isGoing && close });

  const askToDelete = () => void modal.confirm({
    title: t("inboxDeleteAsk", { number: it.number, who: titles.customer(it) }), content: t("inboxDeleteHint"),
    okText: t("inboxDelete"), okButtonProps: { danger: true }, cancelText: t("cancel"), focusable: { autoFocusButton: "cancel" },
    onOk: () => run(async (call) => {
      await call("DELETE /conversations/{conversation}", { path: { conversation: it.number } }, { timeoutMs: DELETE_WITHIN_MS });
      void message.success(t("inboxDeleted", { number: it.number }));
      // Without the search, whose index finds the deleted words for another second.
      if (isStillHere()) location.hash = "#/inbox";
    }),
  });
  const menu = [
    ...(isGoing ? (Object.keys(FORMS) as WithForm[]).slice(isOwn ? 1 : 0).map((verb) => ({ key: verb, label: t(FORMS[verb]), onClick: () => choose(verb) })) : []),
    ...(mayChange && isMail(it) && !it.merged_into ? [{ key: "forward", label: t("mailForwardAll"), onClick: () => setForwards(true) }] : []),
    ...(mayChange && !it.merged_into && !it.is_spam ? [{ key: "spam", label: t("inboxSpam"), onClick: () => send({ verb: "spam" }) }] : []),
    ...(mayChange && !it.merged_into && !it.is_blocked ? [{ key: "block", label: t("inboxBlock"), onClick: () => send({ verb: "spam", blocks: true }) }] : []),
    ...(it.first_answered && hasQuality && isAtLeast(person, "supervisor", "quality") ? [{ key: "quality", label: t("qaOpen"), onClick: () => location.assign(linkTo.inspected("conversation", String(it.number))) }] : []),
    ...(roleIn(person, "conversations") === "administrator" ? [{ key: "delete", label: t("inboxDelete"), danger: true, onClick: askToDelete }] : []),
  ];

  const change = (changes: Partial<Omit<Act, "verb">>) => form && setForm({ ...form, ...changes });
  const isWhole = form && Boolean({ hand: form.agent, move: form.queue, snooze: form.until, merge: form.into }[form.verb]);
  return (
    <>
      <div className="row">
        {mayAct && it.is_spam && <Button disabled={isBusy} onClick={() => send({ verb: "not-spam" })}>{t("inboxNotSpam")}</Button>}
        {!isOwn && mayChange && !it.is_spam && <Button disabled={isBusy} onClick={() => send({ verb: "take" })}>{t(isClosed ? "inboxReopen" : "inboxTake")}</Button>}
        {!isOwn && !isClosed && !it.colleagues.includes(person.agent) && <Button disabled={isBusy} onClick={() => send({ verb: "join" })}>{t("inboxJoin")}</Button>}
        {isGoing && isOwn && <Button onClick={() => choose("hand")}>{t("inboxHand")}</Button>}
        {menu.length > 0 && <Dropdown autoFocus trigger={["click"]} menu={{ items: menu }}><Button aria-label={t("next")}>•••</Button></Dropdown>}
        {isGoing && <Button title="Alt+C" disabled={isBusy} onClick={close}>{t("inboxClose")}</Button>}
      </div>
      {forwards && <Forward detail={detail} only={undefined} close={() => setForwards(false)} />}
      {Boolean(error || (form && isGoing)) && (
        <div className="inbox-verb" data-testid="verb" onKeyDown={(event) => event.key === "Escape" && !form?.text && setForm(undefined)}>
          {form && isGoing && (
            <Form key={form.verb} send={() => isWhole && send(form)}>
              <h3>{t(FORMS[form.verb])}</h3>
              {form.verb === "hand" ? <Colleague it={it} form={form} change={change} /> : form.verb === "move" ? <Queue it={it} form={form} change={change} />
                : form.verb === "snooze" ? <Until it={it} form={form} change={change} /> : <Other it={it} form={form} change={change} />}
              {form.text !== undefined && <label className="order-field">{t("inboxNote")}<Input value={form.text} onChange={(event) => change({ text: event.target.value })} /></label>}
              <div className="row">
                <Button type="primary" htmlType="submit" disabled={!isWhole} loading={isBusy}>{t(FORMS[form.verb])}</Button>
                <Button onClick={() => setForm(undefined)}>{t("cancel")}</Button>
              </div>
            </Form>
          )}
          <Wrong error={error} />
        </div>
      )}
    </>
  );
}

interface Field {
  it: Http.Conversation;
  form: Act;
  change: (changes: Partial<Omit<Act, "verb">>) => void;
}

function Colleague({ it, form, change }: Field) {
  const { t } = useText();
  const colleagues = useColleagues({
    chosen: [form.agent],
    signedIn: it.kind === "chat" && !it.visitor_left,
    except: it.state === "waiting" ? undefined : it.agent,
    label: ({ name, state }) => `${name} · ${t(keyOf("s", state))}`,
  });
  return (
    <Select
      autoFocus aria-label={t("inboxColleague")} placeholder={t("inboxColleague")} notFoundContent={t("nobody")} value={form.agent ?? null}
      {...colleagues} onChange={(agent: string) => change({ agent })}
    />
  );
}

function Queue({ form, change }: Field) {
  const { person } = useDesk();
  const { t } = useText();
  const queues = useQueues();
  return (
    <div className="order-fields">
      <Select
        autoFocus showSearch={{ optionFilterProp: "label" }} aria-label={t("queue")} placeholder={t("queue")} value={form.queue ?? null}
        options={queues} onChange={(queue: string) => change({ queue })}
      />
      {roleIn(person, "conversations") !== "agent" && <InputNumber aria-label={t("inboxPriority")} placeholder={t("inboxPriority")} style={{ width: "100%" }} min={0} max={9} precision={0} value={form.priority ?? null} onChange={(priority) => change({ priority })} />}
    </div>
  );
}

function Until({ form, change }: Field) {
  const { t } = useText();
  const now = new Date();
  const atNine = (days: number) => new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, 9).getTime();
  const usual: [Key, number][] = [["inboxInHour", +now + HOUR_MS], ["inboxInHours", +now + 4 * HOUR_MS], ["inboxTomorrow", atNine(1)], ["inboxNextWeek", atNine((8 - now.getDay()) % 7 || 7)]];
  const local = (at: number) => new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  return (
    <>
      <div className="row">{usual.map(([key, until], place) => <Button key={key} size="small" autoFocus={place === 0} onClick={() => change({ until })}>{t(key)}</Button>)}</div>
      <label className="order-field">
        {t("inboxWakes")}
        <Input type="datetime-local" required min={local(+now)} max={local(atNine(364))} value={form.until ? local(form.until) : ""} onChange={(event) => change({ until: new Date(event.target.value).getTime() || null })} />
      </label>
    </>
  );
}

/** One of the customer's own, or any by its number. */
function Other({ it, form, change }: Field) {
  const { t, say } = useWords();
  const theirs = useHistory({ conversation: String(it.number) }).answer?.contacts.filter(({ kind, id, state }) => kind in KINDS && state !== "closed" && Number(id) !== it.number) ?? [];
  return (
    <>
      <Input
        autoFocus inputMode="numeric" aria-label={t("inboxInto")} placeholder={t("inboxInto")} value={String(form.into ?? "")}
        onChange={({ target }) => change({ into: Number(target.value.replace(/\D/g, "").slice(0, 15)) || null })}
      />
      {theirs.map(({ kind, id, text }) => (
        <Button key={id} aria-pressed={form.into === Number(id)} onClick={() => change({ into: Number(id) })}>
          <span className="order-short">{say(KINDS[kind as Http.ChannelKind])} {id} · {text}</span>
        </Button>
      ))}
    </>
  );
}
