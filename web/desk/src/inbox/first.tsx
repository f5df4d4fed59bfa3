// A person's first message, by mail or SMS.

import { Button, Input, Radio } from "antd";
import type { CustomerView, Http } from "tandem-client";

import { rememberPath } from "../address";
import { useDesk, useText } from "../context";
import { FormNotice, useForm } from "../form";
import { useNames } from "../names";
import { Attach, Form } from "../orders/parts";
import { Sheet } from "../parts";
import { parseAddresses } from "./addresses";
import { show } from "./asking";
import { Box, Parts } from "./box";
import { Copies, type TypedCopies } from "./copies";
import { FormattingSwitch, Preview } from "./formatting";
import { PARTS_MAX, partsOf, unfilled } from "./writing";

export type Begun = Http.NewConversation & { copies?: TypedCopies };

interface Props {
  setup: Http.InboxSetup;
  /** Those by which one can write first: one at least. */
  channels: Http.InboxChannel[];
  /** The conversation in whose place it is written, if any: each has a draft of its own. */
  from: string;
  offered: Begun | undefined;
  /** Whom it is for, when it was begun on their page. */
  customer?: CustomerView | undefined;
}

export function First({ setup, channels, from, offered, customer }: Props) {
  const { person } = useDesk();
  const { t } = useText();
  const name = useNames();
  const contact = (wanted: string) => customer?.contacts.find(({ channel }) => channel === wanted)?.address;
  const addressIn = (id: string) => contact(channels.find((one) => one.id === id)?.kind === "mail" ? "email" : "phone") ?? "";
  const first = channels.find(({ id }) => addressIn(id))?.id ?? "";
  const known = customer && { who: { customer: customer.id, name: customer.name, phone: contact("phone") ?? null, email: contact("email") ?? null } };
  const form = useForm<Begun | undefined>({ name: customer ? `message.${customer.id}` : `conversation.${from}.message`, saved: undefined });
  const begun: Begun = form.value ?? offered ?? { channel: first, to: first && addressIn(first), text: "", ...known };
  const channel = channels.find(({ id }) => id === begun.channel) ?? channels[0]!;
  const isMail = channel.kind === "mail";
  const { text, files = [], subject = "", who = {}, markdown = false, copies = { cc: "", bcc: "" } } = begun;
  const edit = (changes: Partial<Begun>) => form.set({ ...begun, ...changes });
  const isWhole = text.trim() !== "" && (isMail || partsOf(text.trim() + channel.signature).parts <= PARTS_MAX);

  const send = () => isWhole && form.submit(async (_, call) => {
    const place = unfilled(text, setup.templates);
    if (place) throw new Error(t("inboxUnfilled", { place }));
    const json: Http.NewConversation = { channel: channel.id, to: begun.to.trim(), text: text.trim(), who, ...(isMail ? { subject, files, markdown, cc: parseAddresses(copies.cc), bcc: parseAddresses(copies.bcc) } : {}) };
    const isStillHere = rememberPath();
    const { number } = await call("POST /conversations", { json });
    if (isStillHere()) show(number);
  });
  return (
    <Sheet title={who.name ? `${t("inboxNew")}${t("colon")}${who.name}` : t("inboxNew")} data-testid="first">
      <Form send={send}>
        <Radio.Group aria-label={t("inboxChannel")} value={channel.id} options={channels.map((one) => ({ value: one.id, label: name.of(one) }))} onChange={({ target: { value } }) => edit({ channel: value as string, ...(begun.to === addressIn(channel.id) ? { to: addressIn(value as string) } : {}) })} />
        <label className="order-field">{t("inboxTo")}<Input autoFocus required inputMode={isMail ? "email" : "tel"} value={begun.to} onChange={(event) => edit({ to: event.target.value })} /></label>
        {isMail && <Copies {...copies} change={(changes) => edit({ copies: { ...copies, ...changes } })} />}
        {isMail && <label className="order-field">{t("inboxSubject")}<Input required value={subject} onChange={(event) => edit({ subject: event.target.value })} /></label>}
        <Box text={text} change={(text) => edit({ text })} templates={setup.templates} values={{ name: who.name, agent: person.name }} enterSends={false} />
        {isMail && <FormattingSwitch isOn={markdown} change={(markdown) => edit({ markdown })} />}
        {isMail && markdown && <Preview text={text} />}
        {isMail ? <Attach files={files} add={(file) => edit({ files: [...files, file] })} remove={(gone) => edit({ files: files.filter(({ hash }) => hash !== gone) })} /> : <Parts text={text.trim() + channel.signature} />}
        <FormNotice form={form} />
        <div className="row">
          <Button type="primary" htmlType="submit" title="Ctrl+Enter" disabled={!isWhole} loading={form.isBusy}>{t("inboxSend")}</Button>
          <Button onClick={() => (form.discard(), show(from))}>{t("throwAway")}</Button>
        </div>
      </Form>
    </Sheet>
  );
}
