// One order: what is wanted, by when and why then, what can be done, and what happened so far.

import { Button, Spin } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { Callable } from "../agent/callable";
import { useDesk } from "../context";
import { Sheet, When } from "../parts";
import { ORDERS, useAsked } from "./asking";
import { Attached, Lines, Marks, Wrong } from "./parts";
import { Verbs } from "./verbs";
import { CLOCKS, COUNTED, LETTERS, STEPS, useWords } from "./words";

interface Props {
  number: number;
  setup: Http.OrderSetup;
  /** Shows another one, or none. */
  show: (number?: number) => void;
  changed: () => void;
}

export function Order({ number, setup, show, changed }: Props) {
  const { t, say, name } = useWords();
  const { answer: detail, error, again } = useAsked<Http.OrderDetail>(`${ORDERS}/${number}`, number);
  const back = <Button type="text" aria-label={t("orderBack")} onClick={() => show()}>✕</Button>;
  if (!detail) return <Sheet title={number} extra={back}>{error ? <Wrong error={error} /> : <Spin />}</Sheet>;
  const { order, family, letters } = detail;
  const files = new Map([order, ...family.filter((other) => other.merged_into)].flatMap(({ files }) => files.map(({ hash, name }) => [hash, name])));
  return (
    <Sheet data-testid="order" title={`${number} · ${name(detail.type)}`} extra={<><Marks order={order} />{back}</>}>
      <div className="stack">
        <p className="order-text">{order.text}</p>
        <Facts detail={detail} setup={setup} show={show} />
        {[...files].map(([hash, name]) => <Attached key={hash} path={`${ORDERS}/${number}/files/${hash}`} name={name} />)}
        <Verbs detail={detail} setup={setup} show={show} done={(verb) => (changed(), verb === "return" ? show() : again())} />
        {family.length > 0 && <div><h3>{t("orderFamily")}</h3><Lines orders={family} setup={setup} show={show} /></div>}
        <Steps detail={detail} setup={setup} />
        {letters.length > 0 && (
          <div className="small">
            <h3>{t("orderLetters")}</h3>
            {letters.map((letter, place) => <div key={place}><When at={letter.at} /> {letter.partner}{t("colon")}{say(LETTERS[letter.state])} <span className="soft">{letter.detail}</span></div>)}
          </div>
        )}
      </div>
    </Sheet>
  );
}

function Facts({ detail: { order, type }, setup, show }: { detail: Http.OrderDetail } & Pick<Props, "setup" | "show">) {
  const { t, say, name, among, choice, time } = useWords();
  const takesCalls = useDesk().person.role !== "handler";
  const { reporter } = order;
  const link = (number?: number | null) => number && <Button type="link" size="small" onClick={() => show(number)}>{number}</Button>;
  const counted = (due?: Http.Due | null) => due && (
    <>
      {time(due.at)}
      <div className="soft small">
        {[
          t("orderCounted", { count: due.count, counted: say(COUNTED[type.counted_in ?? "days"]), from: time(due.from) }),
          due.holidays && t("orderHolidays", { days: due.holidays.join(", ") }),
          due.make_up_days && t("orderMakeUp", { days: due.make_up_days.join(", ") }),
          due.provisional && t("orderProvisional"),
        ].filter(Boolean).join(" ")}
      </div>
    </>
  );
  const facts: (readonly [string, ReactNode])[] = [
    [t("orderAnswer"), order.answer && <b>{order.answer}</b>],
    [t("orderReply"), order.state === "replied" && <b>{order.reply}</b>],
    ...(type.field ?? []).filter(({ holds }) => holds !== "file").map((field) => [name(field), choice(field, order.fields[field.id] ?? "")] as const),
    [t("caller"), [reporter.name, reporter.email, order.concealed && t("orderConcealed")].filter(Boolean).join(" · ")],
    [t("number"), reporter.phone && (takesCalls ? <Callable number={reporter.phone} /> : reporter.phone)],
    [t("call"), Object.entries(reporter.context ?? {}).map((pair) => pair.join(t("colon"))).join(" · ")],
    [t("recording"), takesCalls && reporter.call && <Attached path={`/api/v1/recordings/${encodeURIComponent(reporter.call)}`} name={t("play")} />],
    [t("orderPartner"), order.source.startsWith("partner:") && `${order.source.split(":")[1]} ${order.reference ?? ""}`],
    [t("orderUnit"), order.unit && among(setup.units, order.unit)],
    [t("orderStage"), order.stage && among(type.stage, order.stage)],
    [t("orderDue"), counted(order.due)],
    [t("orderUnitDue"), !order.answered && counted(order.unit_due)],
    [t("orderPartOf"), link(order.parent)],
    [t("orderMergedInto"), link(order.merged_into)],
  ];
  return <dl className="order-facts">{facts.map(([label, value], place) => value && <div key={place}><dt>{label}</dt><dd>{value}</dd></div>)}</dl>;
}

function Steps({ detail: { steps, type }, setup }: { detail: Http.OrderDetail; setup: Http.OrderSetup }) {
  const { t, say, among, time } = useWords();
  function about({ what, detail }: Http.OrderStep): string {
    if (["warning", "overdue", "escalation"].includes(what)) return say(CLOCKS[detail.split(" ")[0]!]);
    if (what === "recounted") return time(Number(detail));
    return ["open", "urge", "undelivered"].includes(what) ? "" : among(what === "advance" ? type.stage : setup.units, detail);
  }
  return (
    <div>
      <h3>{t("orderSteps")}</h3>
      <ol className="order-steps">
        {steps.map((step, place) => (
          <li key={place}>
            <b>{say(STEPS[step.what]) || step.what}</b> {about(step)} <span className="soft small">{step.by} <When at={step.at} /></span>
            {step.text && <p>{step.text}</p>}
          </li>
        )).reverse()}
      </ol>
    </div>
  );
}
