// Small pieces of the sales pages: labelled fields, a dialog that saves, and the names of states and segments.

import "./sales.css";

import { Modal } from "antd";
import type { ReactElement, ReactNode } from "react";
import type { Http } from "tandem-client";

import { type Text, useText } from "../context";
import type { Colour } from "../frame/theme";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Mark } from "../parts";
import type { Key } from "../text";
import { hundredthsOf, money } from "./money";

export const STATES: Record<Http.SalesState, [Key, Colour]> = {
  open: ["salesOpen", "rings"],
  shipped: ["salesShipped", "writes"],
  delivered: ["salesDelivered", "free"],
  returned: ["salesReturned", "away"],
  cancelled: ["salesCancelled", "away"],
};

const STANDARD_SEGMENTS: Record<string, Key> = {
  champions: "salesChampions",
  loyal: "salesLoyal",
  new: "salesNew",
  promising: "salesPromising",
  needs_attention: "salesNeedsAttention",
  cannot_lose: "salesCannotLose",
  at_risk: "salesAtRisk",
  hibernating: "salesHibernating",
  lost: "salesLost",
};

export function segmentName(t: Text["t"], { id, rule }: { id: string; rule?: { name: string } | null }): string {
  const key = STANDARD_SEGMENTS[id];
  return rule?.name ?? (key ? t(key) : id);
}

export function day(at: number, language: string): string {
  return new Date(at).toLocaleDateString(language === "zh" ? "zh-CN" : "en-GB", { dateStyle: "medium" });
}

/** The hundredths of a typed amount. Throws what the person is to read if it is none. */
export function amountOf(t: Text["t"], text: string): number {
  const amount = hundredthsOf(text);
  if (amount === undefined) throw new Error(t("salesAmountInvalid"));
  return amount;
}

/** An id to offer for a new product or segment. */
export function unusedId(prefix: string, all: { id: string }[]): string {
  const used = new Set(all.map(({ id }) => id));
  let number = 1;
  while (used.has(prefix + number)) number += 1;
  return prefix + number;
}

/** The id of a new product or segment, which becomes part of a path. Throws if it cannot be used. */
export function checkedId(t: Text["t"], typed: string, all: { id: string }[]): string {
  const id = typed.trim();
  if (!/^[a-z\d][\w.-]*$/i.test(id)) throw new Error(t("salesIdHint"));
  if (all.some((other) => other.id === id)) throw new Error(t("salesIdTaken", { id }));
  return id;
}

export function StateMark({ order }: { order: Http.SalesOrder }): ReactElement {
  const [key, tone] = STATES[order.state];
  return <Mark tone={tone}>{useText().t(key)}</Mark>;
}

export function BalanceMark({ order: { balance } }: { order: Http.SalesOrder }): ReactElement {
  const { t } = useText();
  if (balance === 0) return <Mark tone="free">{t("salesSettled")}</Mark>;
  const words = t(balance > 0 ? "salesUnpaid" : "salesRefundDue");
  return <Mark tone={balance > 0 ? "held" : "talks"}>{`${words} ${money(Math.abs(balance))}`}</Mark>;
}

export function Field({ label, children }: { label: string; children: ReactNode }): ReactElement {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the child is the control.
    <label className="sales-field">
      <span className="soft small">{label}</span>
      {children}
    </label>
  );
}

/** The headings of a table: those of texts, then those of figures. */
export function Headings({
  texts,
  figures = [],
  children,
}: {
  texts: Key[];
  figures?: Key[];
  children?: ReactNode;
}): ReactElement {
  const { t } = useText();
  return (
    <thead>
      <tr>
        {[...texts, ...figures].map((key) => (
          <th key={key} className={figures.includes(key) ? "number" : undefined}>
            {t(key)}
          </th>
        ))}
        {children}
      </tr>
    </thead>
  );
}

interface DialogProps {
  title: string;
  save: () => Promise<unknown>;
  close: () => void;
  /** What the two buttons say, if not "Save" and "Cancel". */
  buttons?: [save: string, close: string];
  isDangerous?: boolean;
  width?: number;
  children?: ReactNode;
}

/** Closes once `save` has succeeded, and otherwise shows why not. */
export function SaveDialog({
  title,
  save,
  close,
  buttons,
  isDangerous = false,
  width = 520,
  children,
}: DialogProps): ReactElement {
  const { t } = useText();
  const work = useWork();
  return (
    <Modal
      open
      title={title}
      width={width}
      maskClosable={false}
      okText={buttons?.[0] ?? t("salesSave")}
      cancelText={buttons?.[1] ?? t("cancel")}
      okButtonProps={{ danger: isDangerous }}
      confirmLoading={work.isBusy}
      onOk={() => work.does(() => save().then(close))}
      onCancel={close}
    >
      <div className="sales-form">
        {children}
        <Wrong error={work.error} />
      </div>
    </Modal>
  );
}
