// Small pieces of the sales pages: labelled fields, a dialog that saves, and the names of states and segments.

import "./text";
import "./sales.css";

import { Button, Modal } from "antd";
import { type ReactElement, type ReactNode, useRef } from "react";
import type { Http } from "tandem-client";

import { type Text, useText } from "../context";
import { FormNotice, type FormState } from "../form";
import type { Colour } from "../frame/theme";
import { readAgain } from "../freshness";
import { Wrong } from "../orders/parts";
import { Mark } from "../parts";
import { Cancelled } from "../refused";
import type { Call, Route } from "../routes";
import type { Key } from "../text";
import { useWrite } from "../write";
import { hundredthsOf, money } from "./money";

export const STATES: Record<Http.SalesState, [Key, Colour]> = {
  open: ["salesOpen", "rings"],
  shipped: ["salesShipped", "writes"],
  delivered: ["delivered", "free"],
  returned: ["salesReturned", "away"],
  cancelled: ["o_cancelled", "away"],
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

export type Fact = [label: string, value: ReactNode];

/** Leaves out those without a value. */
export function Facts({ of }: { of: Fact[] }): ReactElement {
  const row = ([place, [label, value]]: [number, Fact]): ReactNode =>
    value ? (
      <div key={place}>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    ) : null;
  return <dl className="sales-facts">{[...of.entries()].map(row)}</dl>;
}

/** The headings of a table: those of texts, then those of figures. */
export function Headings(props: { texts: Key[]; figures?: Key[]; children?: ReactNode }): ReactElement {
  const { texts, figures = [], children } = props;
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

export function EditCell({ name, edit }: { name: string; edit: () => void }): ReactElement {
  const label = useText().t("edit");
  return (
    <td className="number">
      <Button size="small" aria-label={`${label} ${name}`} onClick={edit}>
        {label}
      </Button>
    </td>
  );
}

interface DialogProps<T> {
  /** For a save that has no version: this is read again just before, so that a colleague's last change is merged. */
  reads?: Route;
  title: string;
  /** Without it, the form's own `save` is used. */
  save?: (call: Call) => Promise<unknown>;
  /** What is typed in the dialog. Closing the dialog discards it. */
  form?: FormState<T>;
  close: () => void;
  /** What the two buttons say, if not "Save" and "Cancel". */
  buttons?: [save: string, close: string];
  isDangerous?: boolean;
  width?: number;
  children?: ReactNode;
}

/** Closes once saving has succeeded, and otherwise shows why not. */
export function SaveDialog<T>(props: DialogProps<T>): ReactElement {
  const { title, save, form, close, buttons, isDangerous = false, width = 520, children } = props;
  const { t } = useText();
  const { run, isBusy, error } = useWrite({ isInline: true });
  const latest = useRef(props);
  latest.current = props;
  async function saveLatest(call: Call): Promise<unknown> {
    if (props.reads) await readAgain(props.reads);
    if ((latest.current.form?.conflicts.length ?? 0) > (form?.conflicts.length ?? 0)) throw new Cancelled();
    return latest.current.save?.(call);
  }
  const submit = (): Promise<boolean> =>
    form ? form.submit(save && ((_, call) => saveLatest(call))) : run(saveLatest);
  return (
    <Modal
      open
      title={title}
      width={width}
      maskClosable={false}
      okText={buttons?.[0] ?? t("keep")}
      cancelText={buttons?.[1] ?? t("cancel")}
      okButtonProps={{ danger: isDangerous }}
      confirmLoading={form?.isBusy ?? isBusy}
      onOk={async () => (await submit()) && close()}
      onCancel={() => {
        form?.discard();
        close();
      }}
    >
      <div className="sales-form">
        {children}
        {form ? <FormNotice form={form} /> : <Wrong error={error} />}
      </div>
    </Modal>
  );
}
