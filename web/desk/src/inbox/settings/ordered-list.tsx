// A list whose order matters. Each entry is one line, and unfolds into its form.

import { Button } from "antd";
import { type ReactElement, type ReactNode, useState } from "react";

import { useText } from "../../context";

interface Props<T> {
  entries: T[];
  change: (entries: T[]) => void;
  add: { label: string; blank: T };
  summary: (entry: T) => string;
  form: (entry: T, edit: (changes: Partial<T>) => void) => ReactNode;
}

interface Opened<T> {
  place: number;
  entry: T;
}

/** A colleague's save can move the open entry, and the form must stay with it. -1 if it is gone. */
export function placeOf<T extends { name: string }>({ place, entry }: Opened<T>, entries: T[]): number {
  if (entries[place]?.name === entry.name) return place;
  return entries.findLastIndex(({ name }) => name === entry.name);
}

export function OrderedList<T extends { name: string }>(props: Props<T>): ReactElement {
  const { entries, change, add, summary, form } = props;
  const { t } = useText();
  const [opened, setOpened] = useState<Opened<T>>();
  const unfolded = opened && placeOf(opened, entries);
  const unfold = (place: number | undefined, entry = entries[place ?? -1]): void =>
    setOpened(place === undefined || !entry ? undefined : { place, entry });

  function moveUp(place: number): void {
    change([
      ...entries.slice(0, place - 1),
      ...entries.slice(place - 1, place + 1).reverse(),
      ...entries.slice(place + 1),
    ]);
    unfold(undefined);
  }
  function remove(place: number): void {
    change(entries.filter((_, at) => at !== place));
    unfold(undefined);
  }
  function replace(place: number, entry: T): void {
    change(entries.with(place, entry));
    unfold(place, entry);
  }
  function append(): void {
    change([...entries, add.blank]);
    unfold(entries.length, add.blank);
  }
  return (
    <>
      <ol className="inbox-saved">
        {entries.map((entry, place) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the name changes while it is typed, and a move folds the form.
          <li key={place}>
            <span className="order-short">
              <b>{entry.name}</b> <span className="soft">{summary(entry)}</span>
            </span>
            <Button
              size="small"
              aria-label={`${t("change")} ${entry.name}`}
              aria-expanded={place === unfolded}
              onClick={() => unfold(place === unfolded ? undefined : place)}
            >
              {t("change")}
            </Button>
            <Button
              size="small"
              aria-label={`${t("moveUp")} ${entry.name}`}
              disabled={place === 0}
              onClick={() => moveUp(place)}
            >
              ↑
            </Button>
            <Button size="small" aria-label={`${t("remove")} ${entry.name}`} onClick={() => remove(place)}>
              {t("remove")}
            </Button>
            {place === unfolded && (
              <div className="order-form inbox-entry">
                {form(entry, (changes) => replace(place, { ...entry, ...changes }))}
              </div>
            )}
          </li>
        ))}
      </ol>
      <Button onClick={append}>{add.label}</Button>
    </>
  );
}
