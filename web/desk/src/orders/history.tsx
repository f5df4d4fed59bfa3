// The history of a work order, newest first, with the names of people, units and fields in place of their ids.

import type { ReactNode } from "react";
import type { Http } from "tandem-client";

import { linkTo } from "../address";
import { useDesk } from "../context";
import type { Named } from "../house";
import { useNames } from "../names";
import { CLOCKS, STEPS, useWords } from "./words";

export function History({ detail, setup }: { detail: Http.OrderDetail; setup: Http.OrderSetup }): ReactNode {
  const { t, say, choice, time, content } = useWords();
  const name = useNames();
  const { role } = useDesk().person;
  const { steps, type } = detail;
  const among = (all: Named[] = [], id: string): string => name.of(all.find((of) => of.id === id) ?? { id });

  function about({ what, detail }: Http.OrderStep): ReactNode {
    if (!detail || ["open", "undelivered"].includes(what)) return null;
    if (["warning", "overdue", "escalation"].includes(what)) return say(CLOCKS[detail.split(" ")[0] ?? ""]);
    if (["urge", "call", "note"].includes(what)) {
      return role !== "handler" && <a href={linkTo.call(detail)}>{t("orderViewCall")}</a>;
    }
    if (["merge", "joined", "left"].includes(what)) return <a href={linkTo.order(detail)}>{detail}</a>;
    if (what === "recounted") return time(Number(detail));
    if (what === "rate") return `${detail} / 5`;
    if (what === "released") return name("person", detail);
    if (["assign", "return", "retract", "reveal", "orphaned"].includes(what)) return name("unit", detail);
    return among(what === "advance" ? type.stage : setup.units, detail);
  }
  /** An edit records the former type by its id, and each former field as `id: value`. */
  function formerValue(line: string): string {
    const field = [type, ...setup.types]
      .flatMap(({ field = [] }) => field)
      .find(({ id }) => line.startsWith(`${id}: `));
    return field
      ? name.of(field) + t("colon") + choice(field, line.slice(field.id.length + 2))
      : among(setup.types, line);
  }
  const items = steps.map((step, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: steps have no id, and are only appended.
    <li key={index}>
      <b>{say(STEPS[step.what]) || step.what}</b> {about(step)}{" "}
      <span className="soft small">
        {step.by && `${name("person", step.by)} · `}
        {time(step.at)}
      </span>
      {step.text && (
        <p>{content(step.what === "edit" ? step.text.split("\n").map(formerValue).join("\n") : step.text)}</p>
      )}
    </li>
  ));
  return (
    <div>
      <h3>{t("orderSteps")}</h3>
      <ol className="order-steps">{items.reverse()}</ol>
    </div>
  );
}
