// The details of a work order: who asked and through which call or conversation, its fields, its unit and deadlines.

import { Button } from "antd";
import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { Callable } from "../agent/callable";
import { Recording } from "../calls/recording";
import { useDesk } from "../context";
import { useNames } from "../names";
import { COUNTED, useWords } from "./words";

interface Props {
  detail: Http.OrderDetail;
  show: (number: number) => void;
}

type Fact = [label: string, value: ReactNode];

export function Details({ detail, show }: Props): ReactNode {
  const { t, say, choice, time, content } = useWords();
  const name = useNames();
  const { order, type } = detail;
  const requester = useRequester(detail);
  const link = (number?: number | null): ReactNode =>
    number && (
      <Button type="link" size="small" onClick={() => show(number)}>
        {number}
      </Button>
    );

  function deadline(due?: Http.Due | null): ReactNode {
    if (!due) return null;
    const reasons = [
      t("orderCounted", { count: due.count, counted: say(COUNTED[type.counted_in ?? "days"]), from: time(due.from) }),
      due.holidays && t("orderHolidays", { days: due.holidays.join(", ") }),
      due.make_up_days && t("orderMakeUp", { days: due.make_up_days.join(", ") }),
      due.provisional && t("orderProvisional"),
    ];
    return (
      <>
        {time(due.at)}
        <div className="soft small">{reasons.filter(Boolean).join(" ")}</div>
      </>
    );
  }
  const fields = (type.field ?? []).filter(({ holds }) => holds !== "file");
  const facts: Fact[] = [
    [t("orderAnswer"), order.answer && <b key="answer">{content(order.answer)}</b>],
    [t("orderReply"), order.state === "replied" && <b key="reply">{order.reply}</b>],
    ...requester,
    ...fields.map((field): Fact => [name.of(field), choice(field, order.fields[field.id] ?? "")]),
    [
      t("orderPartner"),
      order.source.startsWith("partner:") && `${name("partner", order.source.split(":")[1])} ${order.reference ?? ""}`,
    ],
    [t("orderUnit"), name("unit", order.unit)],
    [t("orderAssignee"), name("person", order.handler)],
    [t("orderStage"), order.stage && name.of(type.stage?.find(({ id }) => id === order.stage) ?? { id: order.stage })],
    [t("orderCreated"), time(order.opened)],
    [t("orderDue"), deadline(order.due)],
    [t("orderUnitDue"), !order.answered && deadline(order.unit_due)],
    [t("orderPartOf"), link(order.parent)],
    [t("orderMergedInto"), link(order.merged_into)],
  ];
  return (
    <dl className="order-facts">
      {facts.map(([label, value], index) =>
        value ? (
          // biome-ignore lint/suspicious/noArrayIndexKey: the list is fixed, and labels may repeat.
          <div key={index}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ) : null,
      )}
    </dl>
  );
}

function useRequester({ order: { reporter, concealed }, customer }: Http.OrderDetail): Fact[] {
  const { t } = useWords();
  // Handlers have no phone, and no pages of customers, calls or conversations.
  const isAgent = useDesk().person.role !== "handler";
  const { name, phone, email, call, conversation, context = {} } = reporter;
  const who = customer ? <a href={linkTo.customer(customer)}>{name || t("orderViewCustomer")}</a> : name;
  return [
    [
      t("orderRequester"),
      (who || concealed) && (
        <>
          {who || (!phone && !email && t("orderNoRequester"))}
          {concealed && <div className="soft small">{t("orderConcealed")}</div>}
        </>
      ),
    ],
    [t("orderPhone"), phone && (isAgent ? <Callable key="phone" number={phone} /> : phone)],
    [t("orderEmail"), email],
    [
      t("orderSource"),
      isAgent && conversation && (
        <a key="conversation" href={linkTo.conversation(conversation)}>
          {t("orderConversation", { number: conversation })}
        </a>
      ),
    ],
    [
      t("orderSource"),
      isAgent && call && (
        <div key="call">
          <a href={linkTo.call(call)}>{t("orderViewCall")}</a>
          <div className="no-print">
            <Recording key={call} id={call} />
          </div>
        </div>
      ),
    ],
    [
      t("orderContext"),
      Object.entries(context)
        .map((pair) => pair.join(t("colon")))
        .join(" · "),
    ],
  ];
}
