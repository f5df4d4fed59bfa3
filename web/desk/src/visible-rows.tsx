// The body of a long table that scrolls with the page. It draws only the rows near the screen, whatever their heights.

import { type ReactElement, type ReactNode, useEffect, useRef, useState } from "react";
import { flushSync } from "react-dom";

/** Rows are drawn and dropped in groups of this many. */
const GROUP_ROWS = 20;
/** The height of a row that was never drawn. */
const ROW_PX = 44;

interface Props<T> {
  items: T[];
  /** Gives a `tr` with a key. */
  row: (item: T) => ReactNode;
}

function Group<T>({ items, row, isFirst }: Props<T> & { isFirst: boolean }): ReactElement {
  const body = useRef<HTMLTableSectionElement>(null);
  const rowPx = useRef(ROW_PX);
  const [isDrawn, setDrawn] = useState(false);
  useEffect(() => {
    const element = body.current;
    if (!element) return;
    function follow(entries: IntersectionObserverEntry[]): void {
      if (element?.querySelector("td, th")) rowPx.current = element.offsetHeight / element.rows.length;
      // Dropping the row with the focus would send the keyboard back to the top.
      setDrawn(Boolean(entries.at(-1)?.isIntersecting || element?.contains(document.activeElement)));
    }
    const observer = new IntersectionObserver(follow, { rootMargin: "300px" });
    const print = (): void => flushSync(() => setDrawn(true));
    observer.observe(element);
    addEventListener("beforeprint", print);
    return () => {
      observer.disconnect();
      removeEventListener("beforeprint", print);
    };
  }, []);
  return (
    <tbody ref={body}>
      {isDrawn || isFirst ? items.map(row) : <tr style={{ height: items.length * rowPx.current }} />}
    </tbody>
  );
}

export function VisibleRows<T>({ items, row }: Props<T>): ReactElement[] {
  const starts = Array.from({ length: Math.ceil(items.length / GROUP_ROWS) }, (_, group) => group * GROUP_ROWS);
  return starts.map((start) => (
    <Group key={start} items={items.slice(start, start + GROUP_ROWS)} row={row} isFirst={start === 0} />
  ));
}
