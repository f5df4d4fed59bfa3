// What somebody can do with an order, as the node has offered it, and the form of the verb that they chose.
//
// A form names the version at which it was begun. So whoever answers second is stopped once, and sees the first.
// Each verb has its own draft, so that words for a colleague never become the requester's answer.

import { App, Button, Dropdown, Input, InputNumber, Radio, Select } from "antd";
import { useRef } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { Refused } from "../api";
import { useModule } from "../branding";
import { useDesk } from "../context";
import { EARLIER_ARRIVED } from "../errors";
import { FormNotice, useDrafts, useForm } from "../form";
import { useNames } from "../names";
import { isAtLeast, roleIn } from "../rights";
import type { Call } from "../routes";
import { useWrite } from "../write";
import { worksOn } from "./bulk-rules";
import { fitted, OrderFields, useCheck } from "./form";
import { Attach, Form, Lines, Wrong } from "./parts";
import { ERASED, useWords, VERBS } from "./words";

/** Done by one click. */
const AT_ONCE: Http.Verb[] = ["review", "approve", "grant", "sign", "unmerge"];
/** Buttons; the other verbs are behind a word. */
const SEEN = 4;

const isConflict = (error: unknown) => error instanceof Refused && error.body.code === "conflict" && error.body.reason?.code !== EARLIER_ARRIVED;

export function Verbs({ detail, setup, show }: { detail: Http.OrderDetail; setup: Http.OrderSetup; show: (number?: number) => void }) {
  const hasQuality = useModule("quality");
  const { api, person } = useDesk();
  const { modal } = App.useApp();
  const check = useCheck();
  const { t, say } = useWords();
  const name = useNames();
  const { order } = detail;
  const verbs: Http.Verb[] = detail.can_reopen ? ["reopen", ...detail.verbs] : detail.verbs;
  const [path, about] = [{ order: order.number }, `/orders/${order.number}`];
  const drafts = useDrafts();
  const chosen = useForm<Http.OrderAct | undefined>({ name: `order.${order.number}.chosen`, saved: undefined });
  const content: Http.NewOrder = { type: order.type, text: order.text, fields: order.fields, reporter: order.reporter, major: order.major, files: order.files };
  const edit = useForm({ name: `order.${order.number}.edit`, saved: content, about, save: (edited, call) => send({ verb: "edit", version: chosen.value?.version ?? null, edited }, call) });
  const verb = edit.isDirty ? "edit" : chosen.value?.verb;
  const usual: Partial<Http.OrderAct> = { text: (verb === "accept" && order.reply) || "", files: [], unit: detail.on_duty ?? null, stage: detail.stages[0] ?? null, into: chosen.value?.into ?? null };
  const typed = useForm({ name: `order.${order.number}.act.${verb}`, saved: usual });
  const act = verb && { ...typed.value, ...(verb === "edit" && { edited: edit.value, files: edit.value.files ?? [] }), verb, version: chosen.value?.version ?? null };
  const form = verb === "edit" ? edit : typed;
  const { isBusy: isActing, error, run } = useWrite({ isInline: true });
  const isBusy = isActing || form.isBusy;
  const written = useRef(0);
  const types = [detail.type, ...setup.types.filter(({ id }) => id !== order.type && !order.unit)];

  const choose = (next: Http.Verb, into?: number) => run(async (call) => {
    if (next !== "edit") await api.settle(about);
    // The edit that has just been saved is no colleague's change.
    const begun = { verb: next, version: Math.max(order.version, written.current), into: into ?? null };
    form.clearError();
    if (!AT_ONCE.includes(next)) return chosen.set(begun);
    if (verb === "edit") chosen.discard();
    await send(begun, call);
  });
  const needsText = ({ verb, files }: Http.OrderAct) => [...detail.need_words, "reopen", "split"].includes(verb) || (verb === "note" && !files?.length);
  function checkAct(sent: Http.OrderAct) {
    const missing = (sent.verb === "assign" && !sent.unit && t("orderUnit")) || (sent.verb === "merge" && !sent.into && t("orderInto"))
      || (sent.verb === "rate" && !sent.score && t("orderRating")) || (needsText(sent) && !sent.text?.trim() && words);
    if (missing) throw new Error(t("orderRequired", { field: missing }));
    if (sent.edited) check(sent.edited, types);
  }
  const remove = () => modal.confirm({
    title: t("orderDeleteAsk", { number: order.number }), content: t("orderDeleteHint"), okText: t("orderDelete"), okButtonProps: { danger: true }, cancelText: t("cancel"),
    onOk: () => run(async (call) => {
      edit.discard();
      await call("DELETE /orders/{order}", { path });
      drafts.drop(`order.${order.number}`);
    }),
  });
  async function send(sent: Http.OrderAct, call: Call) {
    checkAct(sent);
    const parts = sent.verb === "split" ? { parts: sent.text?.split("\n").filter((line) => line.trim()) ?? [], text: "" } : {};
    const json = { ...sent, version: sent.version ?? order.version, ...parts, edited: sent.edited ? fitted(sent.edited, types) : null };
    written.current = await call("POST /orders/{order}", { path, json }).then(({ version }) => version, (error: unknown) => {
      if (!isConflict(error)) throw error;
      chosen.set((now) => now && { ...now, version: null });
      throw new Error(t("orderChanged"));
    });
    if (!AT_ONCE.includes(sent.verb)) chosen.discard();
    // A unit no longer sees an order that it has returned.
    if (sent.verb === "return") show();
  }

  const units = setup.units.filter((unit) => worksOn(unit, order.type));
  const words = t(act?.verb === "split" ? "orderParts" : act?.verb === "accept" ? "orderAnswer" : act?.verb === "close" ? "orderClosingAnswer" : "orderWords");
  const rest = [
    ...verbs.slice(SEEN).map((verb) => ({ key: verb, label: say(VERBS[verb]), onClick: () => choose(verb) })),
    ...((order.opened_by || order.handler) && hasQuality && isAtLeast(person, "supervisor", "quality") ? [{ key: "quality", label: t("qaOpen"), onClick: () => location.assign(linkTo.inspected("order", String(order.number))) }] : []),
    ...(roleIn(person, "work-orders") === "administrator" && order.text !== ERASED ? [{ key: "delete", label: t("orderDelete"), danger: true, onClick: remove }] : []),
  ];
  return (
    <>
      <div className="row">
        {verbs.slice(0, SEEN).map((verb, place) => <Button key={verb} type={place === 0 && !act && !order.closed && order.source !== "sales" ? "primary" : "default"} disabled={isBusy} onClick={() => choose(verb)}>{say(VERBS[verb])}</Button>)}
        {rest.length > 0 && <Dropdown trigger={["click"]} autoFocus menu={{ items: rest }}><Button>{t("orderMoreVerbs")}</Button></Dropdown>}
      </div>
      <Wrong error={error} />
      {verb === "edit" ? <FormNotice form={edit} /> : <FormNotice form={typed} />}
      {act && (
        <Form key={act.verb} send={() => void (act.edited ? edit.submit() : typed.submit((_, call) => send(act, call)))}>
          <h3>{say(VERBS[act.verb])}</h3>
          {act.verb === "assign" && (
            <Select
              aria-label={t("orderUnit")} placeholder={t("orderUnit")} showSearch={{ optionFilterProp: "label" }} value={act.unit ?? null} onChange={(unit: string) => typed.change({ unit })}
              options={units.map((unit) => ({ value: unit.id, label: unit.id === detail.on_duty ? t("orderOnDuty", { unit: name.of(unit) }) : name.of(unit) }))}
            />
          )}
          {act.verb === "advance" && <Radio.Group aria-label={t("orderStage")} value={act.stage} options={detail.stages.map((value) => ({ value, label: name.of(detail.type.stage?.find(({ id }) => id === value) ?? { id: value }) }))} onChange={(event) => typed.change({ stage: event.target.value as string })} />}
          {act.verb === "rate" && <div className="order-field">{t("orderScore")}<Radio.Group aria-label={t("orderScore")} value={act.score} options={[1, 2, 3, 4, 5]} onChange={(event) => typed.change({ score: event.target.value as number })} /></div>}
          {act.verb === "merge" && <label className="order-field">{t("orderInto")}<InputNumber aria-required style={{ width: 180 }} precision={0} value={act.into ?? null} onChange={(into) => typed.change({ into })} /></label>}
          {act.edited ? <OrderFields types={types} order={act.edited} change={edit.set} /> : (
            <div className="order-field">
              {words}{needsText(act) && " *"}
              <Input.TextArea aria-label={words} autoFocus aria-required={needsText(act)} rows={3} value={act.text} onChange={(event) => typed.change({ text: event.target.value })} />
            </div>
          )}
          <Attach
            files={(act.files ?? []).filter(({ hash }) => !act.edited || order.files.every((stored) => stored.hash !== hash))} add={(file) => form.change({ files: [...(act.files ?? []), file] })}
            remove={(gone) => form.change({ files: (act.files ?? []).filter(({ hash }) => hash !== gone) })}
          />
          <div className="row">
            <Button type="primary" htmlType="submit" danger={["refuse", "close"].includes(act.verb)} loading={isBusy}>{t("orderSend")}</Button>
            <Button onClick={() => (form.discard(), chosen.discard())}>{t("cancel")}</Button>
          </div>
        </Form>
      )}
      {detail.duplicates.length > 0 && (
        <details>
          <summary>{t("orderDuplicates")} ({detail.duplicates.length})</summary>
          <Lines orders={detail.duplicates} show={show} more={({ number }) => <Button size="small" onClick={() => choose("merge", number)}>{say(VERBS.merge)} → {number}</Button>} />
        </details>
      )}
    </>
  );
}
