// Tables as an Excel workbook with which Excel computes: dates are dates, durations durations, figures figures.
//
// Times are those of this computer's clock.

import type { Measure } from "./figures";

/** What a column holds. */
export type Kind = Measure<never>["kind"] | "text" | "date" | "time";

export interface Table {
  name: string;
  columns: { title: string; kind: Kind }[];
  rows: (string | number | undefined)[][];
}

const FORMATS: Partial<Record<Kind, string>> = {
  count: "#,##0", percent: "0.0%", seconds: "[h]:mm:ss", score: "0.0", money: "#,##0.00", date: "yyyy-mm-dd", time: "yyyy-mm-dd hh:mm",
};

/** Excel's day 0 is 30 December 1899; it knows no zones. */
function serial(at: number): number {
  return (at - new Date(at).getTimezoneOffset() * 60_000) / 86_400_000 + 25_569;
}

/** What stands in a cell. */
export function cell(value: string | number | undefined, kind: Kind) {
  if (value === undefined) return null;
  if (typeof value === "string") return { value, type: String, format: "@" };
  const shown = kind === "date" || kind === "time" ? serial(value) : kind === "seconds" ? value / 86_400 : value;
  return { value: shown, type: Number, format: FORMATS[kind]! };
}

export async function workbook(tables: Table[]): Promise<Blob> {
  const { default: write } = await import("write-excel-file/universal");
  const sheets = tables.map(({ name, columns, rows }) => ({
    sheet: name,
    data: [
      columns.map(({ title }) => ({ value: title, type: String, fontWeight: "bold" as const, wrap: true })),
      ...rows.map((row) => row.map((value, column) => cell(value, columns[column]!.kind))),
    ],
    columns: columns.map(({ kind }) => ({ width: kind === "text" ? 24 : 15 })),
    stickyRowsCount: 1,
  }));
  return write(sheets).toBlob();
}

/** Gives a file to who asked for it. */
export function save(file: Blob, name: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
