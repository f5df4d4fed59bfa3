// A table that scrolls sideways on a narrow screen.

import { Table, type TableProps } from "antd";
import type { ReactElement } from "react";

type Props<Row> = TableProps<Row> & { label: string; minWidth: number; pageSize?: number };

/** Without a `pageSize` it shows all rows. */
export function WideTable<Row extends object>({ label, minWidth, pageSize, ...table }: Props<Row>): ReactElement {
  const pagination = pageSize ? { pageSize, hideOnSinglePage: true, showSizeChanger: false } : false;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a table that scrolls must be reachable by keyboard.
    <section className="wide" tabIndex={0} aria-label={label}>
      <Table<Row> size="small" pagination={pagination} {...table} style={{ minWidth, ...table.style }} />
    </section>
  );
}
