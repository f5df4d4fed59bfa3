// What a caller hears: texts that are spoken, numbers read out, and recordings.

import { AutoComplete, Button, Input, Select } from "antd";
import { useState } from "react";

import { Sound } from "../admin/sounds";
import { isSame } from "../merge";
import { word } from "../admin/words";
import { useText } from "../context";

type Kind = "text" | "file" | "spell";
type Prompt = string | ({ language?: string } & Partial<Record<Kind, string>>);

/** Both are kept while somebody changes their mind. */
interface Row {
  kind: Kind;
  text: string;
  file: string;
  language: string;
}

const EMPTY: Row = { kind: "text", text: "", file: "", language: "" };

const KINDS: Kind[] = ["text", "file", "spell"];
const LANGUAGES = ["en", "zh"];

function rowOf(prompt: Prompt): Row {
  if (typeof prompt === "string") return { ...EMPTY, text: prompt };
  const kind = KINDS.find((kind) => prompt[kind] !== undefined) ?? "text";
  return { ...EMPTY, kind, [kind === "file" ? "file" : "text"]: prompt[kind] ?? "", language: prompt.language ?? "" };
}

function promptOf({ kind, text, file, language }: Row): Prompt {
  if (kind === "file") return { file };
  return kind === "text" && !language ? text : { [kind]: text, ...(language ? { language } : {}) };
}

/** An empty one is there from the beginning; it is a prompt once something is in it. */
export function Prompts({ label, name, value, change }: { label: string; name: string; value: unknown; change: (value: unknown) => void }) {
  const { language, t } = useText();
  const isFirst = name === "prompts";
  const held = [value ?? []].flat() as Prompt[];
  const [typed, setTyped] = useState<{ rows: Row[]; value: unknown }>();
  // The form may replace the value, as with a menu's suggested greeting.
  const rows = typed && isSame(typed.value, value) ? typed.rows : held.length > 0 ? held.map(rowOf) : isFirst ? [EMPTY] : [];
  function put(rows: Row[]) {
    const said = rows.filter((row) => row[row.kind === "file" ? "file" : "text"] !== "").map(promptOf);
    // One prompt stands by itself, as somebody would write it.
    const next = said.length === 1 ? said[0] : said.length === 0 ? undefined : said;
    setTyped({ rows, value: next });
    change(next);
  }
  const at = (place: number, changes: Partial<Row>) => put(rows.map((row, number) => (number === place ? { ...row, ...changes } : row)));
  return (
    <div className="set-rows">
      {rows.map(({ kind, text, file, language: spoken }, place) => {
        const which = `${label} ${place + 1}`;
        return (
          <div key={place} className="set-rows">
            <div className="set-line">
              <Select<Kind> size="small" aria-label={`${which}: ${t("promptKind")}`} value={kind} onChange={(kind) => at(place, { kind })} options={KINDS.map((value) => ({ value, label: word(language, `prompt:${value}`) }))} style={{ flex: 1 }} />
              {kind !== "file" && <AutoComplete size="small" aria-label={`${which}: ${word(language, "language")}`} placeholder={word(language, "language")} value={spoken} onChange={(language: string) => at(place, { language })} options={LANGUAGES.map((value) => ({ value }))} style={{ width: 110 }} />}
              <Button type="text" size="small" aria-label={`${t("remove")} ${which}`} onClick={() => put(rows.filter((_, number) => number !== place))}>✕</Button>
            </div>
            {kind === "file" ? (
              <Sound label={which} value={file} change={(file) => at(place, { file })} />
            ) : (
              <Input.TextArea autoSize={{ minRows: 2 }} aria-label={which} value={text} onChange={(event) => at(place, { text: event.target.value })} />
            )}
          </div>
        );
      })}
      <Button size="small" aria-label={`${t("add")}: ${label}`} onClick={() => setTyped({ rows: [...rows, EMPTY], value })}>{t("add")}</Button>
    </div>
  );
}
