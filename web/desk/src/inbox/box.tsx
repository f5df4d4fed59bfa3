// The box that a message is written in, with canned answers behind `/`, and what is said of its length as an SMS.

import { Input, type GetRef } from "antd";
import { useId, useLayoutEffect, useRef, useState, type KeyboardEvent } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { Mark } from "../parts";
import { canned, filled, PARTS_MAX, partsOf, unfilled } from "./writing";

/** Of a message, as the node has it. */
const LETTERS_MAX = 20_000;

interface Props {
  text: string;
  change: (text: string) => void;
  templates: Http.InboxTemplate[];
  /** Of the places in canned answers. */
  values: Record<string, string | null | undefined>;
  /** Enter alone sends, and not only with Ctrl. */
  enterSends: boolean;
  hint?: string | undefined;
  takesFocus?: boolean;
  minRows?: number;
}

/** Stands in a form, which it sends. */
export function Box({ text, change, templates, values, enterSends, hint, takesFocus = false, minRows = 2 }: Props) {
  const { t } = useText();
  const id = useId();
  const box = useRef<GetRef<typeof Input.TextArea>>(null);
  const [caret, setCaret] = useState<number>();
  const [place, setPlace] = useState(0);
  const selects = useRef<[number, number]>(takesFocus ? [text.length, text.length] : undefined);
  const { from, found } = canned(text.slice(0, caret ?? 0), templates);

  useLayoutEffect(() => {
    if (!selects.current) return;
    box.current?.focus({ preventScroll: true });
    box.current?.resizableTextArea?.textArea.setSelectionRange(...selects.current);
    selects.current = undefined;
  });
  useLayoutEffect(() => void document.getElementById(`${id}-${place}`)?.scrollIntoView({ block: "nearest" }), [place]);

  function choose(template: Http.InboxTemplate) {
    const words = filled(template.text, values);
    const open = unfilled(words, templates) ?? "";
    const at = from + (open ? words.indexOf(open) : words.length);
    selects.current = [at, at + open.length];
    change(text.slice(0, from) + words + text.slice(caret));
    setCaret(undefined);
  }

  function pressed(event: KeyboardEvent<HTMLTextAreaElement>) {
    // Safari ends a composition before the key that ends it, which then has this code.
    if (event.nativeEvent.isComposing || event.keyCode === 229 || event.altKey || event.shiftKey) return;
    const keys: Record<string, () => void> = found.length > 0 ? {
      ArrowDown: () => setPlace((place + 1) % found.length), ArrowUp: () => setPlace((place + found.length - 1) % found.length),
      Enter: () => choose(found[place] ?? found[0]!), Tab: () => choose(found[place] ?? found[0]!), Escape: () => setCaret(undefined),
    } : enterSends ? { Enter: () => event.currentTarget.form?.requestSubmit() } : {};
    const does = keys[event.key];
    if (!does) return;
    event.preventDefault();
    event.stopPropagation();
    does();
  }
  return (
    <div className="inbox-box">
      {found.length > 0 && (
        <ul id={id} role="listbox" aria-label={t("inboxCanned")} tabIndex={-1} onMouseDown={(event) => event.preventDefault()}>
          {found.map((template, at) => (
            <li key={template.id} id={`${id}-${at}`} role="option" className="order-short" aria-selected={at === place} onClick={() => choose(template)}>
              <b>/{template.id}</b> {filled(template.text, values)}
            </li>
          ))}
        </ul>
      )}
      <Input.TextArea
        ref={box} dir="auto" aria-label={t("inboxText")} placeholder={hint ?? t(enterSends ? "inboxEnterSends" : "inboxEnterBreaks")} maxLength={LETTERS_MAX} autoSize={{ minRows, maxRows: 10 }}
        aria-autocomplete="list" {...(found.length > 0 ? { "aria-controls": id, "aria-activedescendant": `${id}-${place}` } : {})}
        value={text} onKeyDown={pressed} onBlur={() => setCaret(undefined)} onClick={() => setCaret(undefined)}
        onChange={(event) => (change(event.target.value), setCaret(event.target.selectionStart), setPlace(0))}
      />
    </div>
  );
}

/** `text` has the channel's signature. */
export function Parts({ text }: { text: string }) {
  const { t } = useText();
  const { parts, room } = partsOf(text);
  return <span className="soft small number" data-testid="parts">{PARTS_MAX < parts ? <Mark tone="talks">{t("inboxPartsOver", { parts, most: PARTS_MAX })}</Mark> : t("inboxParts", { parts, room })}</span>;
}
