// What the campaigns' pages share: an input under its label, a table, and lists of facts and notes.

import { cloneElement, type ReactElement, type ReactNode, useId } from "react";

import { useText } from "../context";
import type { Key } from "../text";

interface LabelledProps {
  label: ReactNode;
  help?: ReactNode;
  /** It takes the whole row. */
  isLong?: boolean;
  children: ReactElement<{ id?: string }>;
}

export function Labelled({ label, help, isLong = false, children }: LabelledProps): ReactElement {
  const id = useId();
  return (
    <div className={isLong ? "plan-field plan-long" : "plan-field"}>
      <label htmlFor={id}>{label}</label>
      {cloneElement(children, { id })}
      {help && <div className="soft small">{help}</div>}
    </div>
  );
}

interface TableProps {
  title: Key;
  /** An element is a whole cell. */
  headings: readonly (Key | ReactElement)[];
  /** The headings that stand above figures. */
  figures?: readonly Key[];
  className?: string;
  children: ReactNode;
}

export function Table({ title, headings, figures = [], className = "", children }: TableProps): ReactElement {
  const { t } = useText();
  const heading = (key: Key): ReactElement => (
    <th key={key} className={figures.includes(key) ? "number" : undefined}>
      {t(key)}
    </th>
  );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard.
    <section className={`wide ${className}`} tabIndex={0} aria-label={t(title)}>
      <table className="list plan-table">
        <thead>
          <tr>{headings.map((one) => (typeof one === "string" ? heading(one) : one))}</tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </section>
  );
}

/** Leaves out the facts without a value. */
export function Facts({ of, className }: { of: [label: string, ReactNode][]; className: string }): ReactElement {
  const fact = ([label, value]: [string, ReactNode]): ReactElement => (
    <div key={label}>
      <dt>{label}</dt>
      <dd>{value}</dd>
    </div>
  );
  return <dl className={className}>{of.filter(([, value]) => value || value === 0).map(fact)}</dl>;
}

/** What the node says about the rows that it has read. */
export function Notes({ of }: { of: { notes: string[]; notes_zh: string[] } }): ReactElement {
  const { language } = useText();
  return (
    <ul className="plan-notes">
      {(language === "zh" ? of.notes_zh : of.notes).map((note) => (
        <li key={note}>{note}</li>
      ))}
    </ul>
  );
}
