// The fields of a trunk's rewrite rules, and the switch for China's 0 before mobiles of other towns.

import { Input, Switch } from "antd";
import { type ClipboardEvent, type ReactElement, useRef, useState } from "react";

import { useText } from "../context";
import { isSame } from "../merge";
import { beginningsIn, localSegments, withLocalSegments } from "./rewrite-rules";
import type { Special } from "./special";
import type { Entry } from "./types";
import { listIn } from "./values";

/** Chromium takes seconds to insert or replace thousands of lines, so a longer paste is joined into one. */
const NATIVE_PASTE_CHARACTERS_MAX = 2000;

interface BeginningsProps {
  label: string;
  value: string[];
  change: (value: string[]) => void;
}

/** Takes thousands of pasted beginnings. The text stays as it was typed until another field changes the list. */
function Beginnings({ label, value, change }: BeginningsProps): ReactElement {
  const { t } = useText();
  const [typed, setTyped] = useState<{ text: string; list: string[] }>();
  function write(text: string): void {
    const list = beginningsIn(text);
    setTyped({ text, list });
    change(list);
  }
  function paste(event: ClipboardEvent<HTMLTextAreaElement>): void {
    const pasted = event.clipboardData.getData("text/plain");
    if (pasted.length <= NATIVE_PASTE_CHARACTERS_MAX) return;
    event.preventDefault();
    const { value: text, selectionStart, selectionEnd } = event.currentTarget;
    write(beginningsIn(`${text.slice(0, selectionStart)} ${pasted} ${text.slice(selectionEnd)}`).join(" "));
  }
  return (
    <div>
      <Input.TextArea
        rows={value.length > 0 ? 4 : 1}
        spellCheck={false}
        aria-label={label}
        value={typed && isSame(typed.list, value) ? typed.text : value.join(" ")}
        onChange={(event) => write(event.target.value)}
        onPaste={paste}
      />
      {value.length > 0 && <div className="small">{t("rewriteListed", { count: value.length })}</div>}
    </div>
  );
}

export function Pattern({ label, entry, set }: Special): ReactElement {
  return (
    <Input
      spellCheck={false}
      aria-label={label}
      value={String(entry["pattern"] ?? "")}
      onChange={(event) => set({ pattern: event.target.value.normalize("NFKC").replaceAll("。", ".").trim() })}
    />
  );
}

export function Exceptions({ label, entry, set }: Special): ReactElement {
  return <Beginnings label={label} value={listIn(entry, "except")} change={(except) => set({ except })} />;
}

export function OtherTowns({ label, entry, set }: Special): ReactElement {
  const { t } = useText();
  const rules = listIn<Entry>(entry, "rewrite");
  const segments = localSegments(rules);
  // A stray click on the switch must not lose the pasted list.
  const kept = useRef<string[]>([]);
  function put(to: string[] | undefined): void {
    kept.current = to ?? segments ?? [];
    set({ rewrite: withLocalSegments(rules, to) });
  }
  return (
    <div className="set-rows">
      <Switch aria-label={label} checked={!!segments} onChange={(isOn) => put(isOn ? kept.current : undefined)} />
      {segments && (
        <>
          <span>{t("rewriteLocalSegmentsHint")}</span>
          <Beginnings label={t("rewriteLocalSegments")} value={segments} change={put} />
        </>
      )}
    </div>
  );
}
