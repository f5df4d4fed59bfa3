// What somebody can do with an order, as the node has offered it, and the form of the verb that they chose.
//
// A form names the version at which it was begun. So whoever answers second is stopped once, and sees the first.

import { App, Button, Dropdown, Input, InputNumber, Radio, Select } from "antd";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useModule } from "../branding";
import { useDesk } from "../context";
import { isAtLeast, roleIn } from "../rights";
import { codeOf, newId, ORDERS, useDraft, useWork } from "./asking";
import { worksOn } from "./bulk-rules";
import { fitted, OrderFields, useCheck } from "./form";
import { Attach, Form, Lines, Wrong } from "./parts";
import { rebase } from "./rebase";
import { ERASED, useWords, VERBS } from "./words";

/** Done by one click. */
const AT_ONCE: Http.Verb[] = ["review", "approve", "grant", "sign", "unmerge"];
/** Buttons; the other verbs are behind a word. */
const SEEN = 4;

export function Verbs({ detail, setup, done, show }: { detail: Http.OrderDetail; setup: Http.OrderSetup; done: (verb?: Http.Verb) => void; show: (number: number) => void }) {
  const hasQuality = useModule("quality");
  const { api, person } = useDesk();
  const { modal } = App.useApp();
  const check = useCheck();
  const { t, say, name, among } = useWords();
  const { order } = detail;
  const verbs: Http.Verb[] = detail.can_reopen ? ["reopen", ...detail.verbs] : detail.verbs;
  // `base` is the order's content when the edit was last typed in, so a colleague's changes since then are kept.
  const [draft, setDraft] = useDraft<Http.OrderAct & { base?: Http.NewOrder }>(`act.${order.number}`);
  const content: Http.NewOrder = { type: order.type, text: order.text, fields: order.fields, reporter: order.reporter, major: order.major, files: order.files };
  const { base = content, ...typed } = draft ?? { verb: "edit" as const };
  const act: Http.OrderAct | undefined = draft && (typed.edited ? { ...typed, edited: rebase(base, typed.edited, content) } : typed);
  const setAct = (next: Http.OrderAct | undefined) => setDraft(next?.edited ? { ...next, base: content } : next);
  const { isBusy, error, does } = useWork();
  const types = [detail.type, ...setup.types.filter(({ id }) => id !== order.type && !order.unit)];

  function choose(verb: Http.Verb, into?: number) {
    const { version } = order;
    if (AT_ONCE.includes(verb)) return send({ verb, version });
    const edited = verb === "edit" ? content : null;
    const words = act?.text || (verb === "accept" && order.reply) || "";
    setAct({ verb, version, text: words, files: act?.files ?? [], unit: detail.on_duty ?? null, stage: detail.stages[0] ?? null, into: into ?? null, edited });
  }
  const needsText = ({ verb, files }: Http.OrderAct) => [...detail.need_words, "reopen", "split"].includes(verb) || (verb === "note" && !files?.length);
  function checkAct(sent: Http.OrderAct) {
    const missing = (sent.verb === "assign" && !sent.unit && t("orderUnit")) || (sent.verb === "merge" && !sent.into && t("orderInto"))
      || (sent.verb === "rate" && !sent.score && t("orderRating")) || (needsText(sent) && !sent.text?.trim() && words);
    if (missing) throw new Error(t("orderRequired", { field: missing }));
    if (sent.edited) check(sent.edited, types);
  }
  const remove = () => modal.confirm({
    title: t("orderDeleteAsk", { number: order.number }), content: t("orderDeleteHint"), okText: t("orderDelete"), okButtonProps: { danger: true }, cancelText: t("cancel"),
    onOk: () => does(async () => {
      await api.ask(`${ORDERS}/${order.number}?command=${newId()}`, { method: "DELETE" });
      setAct(undefined);
      done();
    }),
  });
  const send = (sent: Http.OrderAct) => does(async () => {
    checkAct(sent);
    const parts = sent.verb === "split" ? { parts: sent.text?.split("\n").filter((line) => line.trim()), text: "" } : {};
    const json = { ...sent, version: sent.version ?? order.version, ...parts, edited: sent.edited && fitted(sent.edited, types) };
    try {
      await api.ask(`${ORDERS}/${order.number}?command=${newId()}`, { method: "POST", json });
    } catch (error) {
      if (codeOf(error) !== "conflict") throw error;
      setAct(act && { ...act, version: null });
      done();
      throw new Error(t("orderChanged"));
    }
    if (sent === act) setAct(undefined);
    done(sent.verb);
  });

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
      {act && (
        <Form key={act.verb} send={() => send(act)}>
          <h3>{say(VERBS[act.verb])}</h3>
          {act.verb === "assign" && (
            <Select
              aria-label={t("orderUnit")} placeholder={t("orderUnit")} showSearch={{ optionFilterProp: "label" }} value={act.unit ?? null} onChange={(unit: string) => setAct({ ...act, unit })}
              options={units.map((unit) => ({ value: unit.id, label: unit.id === detail.on_duty ? t("orderOnDuty", { unit: name(unit) }) : name(unit) }))}
            />
          )}
          {act.verb === "advance" && <Radio.Group aria-label={t("orderStage")} value={act.stage} options={detail.stages.map((value) => ({ value, label: among(detail.type.stage, value) }))} onChange={(event) => setAct({ ...act, stage: event.target.value as string })} />}
          {act.verb === "rate" && <div className="order-field">{t("orderScore")}<Radio.Group aria-label={t("orderScore")} value={act.score} options={[1, 2, 3, 4, 5]} onChange={(event) => setAct({ ...act, score: event.target.value as number })} /></div>}
          {act.verb === "merge" && <label className="order-field">{t("orderInto")}<InputNumber aria-required style={{ width: 180 }} precision={0} value={act.into ?? null} onChange={(into) => setAct({ ...act, into })} /></label>}
          {act.edited ? <OrderFields types={types} order={act.edited} change={(edited) => setAct({ ...act, edited })} /> : (
            <div className="order-field">
              {words}{needsText(act) && " *"}
              <Input.TextArea aria-label={words} autoFocus aria-required={needsText(act)} rows={3} value={act.text} onChange={(event) => setAct({ ...act, text: event.target.value })} />
            </div>
          )}
          <Attach files={act.files ?? []} add={(file) => setAct({ ...act, files: [...(act.files ?? []), file] })} remove={(gone) => setAct({ ...act, files: (act.files ?? []).filter(({ hash }) => hash !== gone) })} />
          <div className="row">
            <Button type="primary" htmlType="submit" danger={["refuse", "close"].includes(act.verb)} loading={isBusy}>{t("orderSend")}</Button>
            <Button onClick={() => setAct(undefined)}>{t("cancel")}</Button>
          </div>
        </Form>
      )}
      {detail.duplicates.length > 0 && (
        <details>
          <summary>{t("orderDuplicates")} ({detail.duplicates.length})</summary>
          <Lines orders={detail.duplicates} setup={setup} show={show} more={({ number }) => <Button size="small" onClick={() => choose("merge", number)}>{say(VERBS.merge)} → {number}</Button>} />
        </details>
      )}
    </>
  );
}
