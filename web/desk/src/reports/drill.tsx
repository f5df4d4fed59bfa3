// A figure in a tab that opens the calls or conversations behind it.

import { type ReactNode, useState } from "react";
import type { Http } from "tandem-client";

import { Contacts, type Drilled } from "./builder/contacts";
import type { Period } from "./figures";

export type Filters = Drilled["filters"];

/** The builder's measure that a column shows, and the outcomes that it is limited to. */
export type Source = [measure: Http.ReportMeasure, ...outcomes: string[]];

interface Props {
  title: string;
  /** Figures that count no contacts have none. */
  source: Source | undefined;
  filters: Filters;
  period: Period;
  text: string;
}

export function Drill({ title, source, filters, period, text }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  if (!source || text === "0" || text === "–") return text;
  const [measure, ...outcome] = source;
  const drilled = { title, measure, filters: { ...filters, outcome }, ...period };
  return (
    <>
      <button type="button" className="staff-link" onClick={() => setOpen(true)}>
        {text}
      </button>
      {isOpen && <Contacts drilled={drilled} close={() => setOpen(false)} />}
    </>
  );
}
