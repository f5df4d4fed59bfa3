// The small controls of forms: choices to be clicked, lists, passwords, and values that are written otherwise in
// the configuration than people say them.

import { Button, Input, InputNumber, Select } from "antd";
import { useRef, useState, type KeyboardEvent } from "react";

import { useText } from "../context";
import { copy } from "../plain-http";
import { idFrom, type Choice } from "./entries";
import { UNCHANGED } from "../drafts";
import { word } from "./words";

/** So many choices can be seen at a glance. */
const GLANCE = 12;

interface Of<T> {
  label: string;
  value: T;
  change: (value: T) => void;
}

/** Several of a few: each is a click. */
export function Chips({ label, value, change, choices }: Of<string[]> & { choices: Choice[] }) {
  const all = [...choices, ...value.filter((one) => !choices.some((choice) => choice.value === one)).map((one) => ({ value: one, label: one }))];
  return (
    <div role="group" aria-label={label} className="set-chips">
      {all.map(({ value: one, label }) => {
        const isOn = value.includes(one);
        return <button key={one} type="button" aria-pressed={isOn} onClick={() => change(isOn ? value.filter((other) => other !== one) : [...value, one])}>{label}</button>;
      })}
    </div>
  );
}

/** In an open list Tab would take the choice out again that was just made: it is to lead to the next field. */
export function TabLeaves({ children }: { children: React.ReactNode }) {
  const leave = (event: KeyboardEvent) => event.key === "Tab" && event.stopPropagation();
  return <div onKeyDownCapture={leave}>{children}</div>;
}

export function List({ label, value, change, choices, isFree, hasSpaces }: Of<string[]> & { choices: Choice[]; isFree: boolean; hasSpaces?: boolean }) {
  if (!isFree && choices.length <= GLANCE) return <Chips label={label} value={value} change={change} choices={choices} />;
  return (
    <TabLeaves>
      <Select
        mode={isFree ? "tags" : "multiple"} aria-label={label} style={{ width: "100%" }} value={value} onChange={change} options={choices}
        optionFilterProp="label" {...(isFree ? { tokenSeparators: [",", "，", hasSpaces ? "\n" : " "] } : {})} {...(choices.length === 0 ? { open: false, suffixIcon: null } : {})}
      />
    </TabLeaves>
  );
}

/** Values that may have any letter in them, one on each line. */
export function Lines({ label, value, change }: Of<string[]>) {
  const [text, setText] = useState(value.join("\n"));
  const write = (text: string) => (setText(text), change(text.split("\n").map((line) => line.trim()).filter(Boolean)));
  return <Input.TextArea autoSize={{ minRows: 2 }} spellCheck={false} aria-label={label} value={text} onChange={(event) => write(event.target.value)} />;
}

/** Codes with their names: people write the names only. */
export function Labels({ label, value, change }: Of<Record<string, string>>) {
  const { t } = useText();
  const [rows, setRows] = useState(() => Object.entries(value));
  function put(rows: [string, string][]) {
    setRows(rows);
    const named = rows.filter(([, name]) => name.trim());
    const taken: string[] = named.flatMap(([code]) => (code ? [code] : []));
    const coded = named.map(([code, name]) => {
      const own = code || idFrom(name, taken, "other");
      taken.push(own);
      return [own, name] as const;
    });
    change(Object.fromEntries(coded));
  }
  return (
    <div className="set-rows">
      {rows.map(([code, name], place) => (
        <div key={place} className="set-line">
          <Input aria-label={`${label} ${place + 1}`} value={name} autoFocus={name === "" && code === ""} onChange={(event) => put(rows.map((row, at) => (at === place ? [row[0], event.target.value] : row)))} />
          <Button type="text" aria-label={`${t("remove")} ${name}`} onClick={() => put(rows.filter((_, at) => at !== place))}>✕</Button>
        </div>
      ))}
      <Button size="small" aria-label={`${t("add")}: ${label}`} onClick={() => setRows([...rows, ["", ""]])}>{t("add")}</Button>
    </div>
  );
}

const SYLLABLES = "ba be bi bo da de di do fa fe fi fo ga ge gi go ka ke ki ko la le li lo ma me mi mo na ne ni no pa pe pi po ra re ri ro sa se si so ta te ti to wa we wi wo".split(" ");

/** A password that can be read out: seven syllables and four digits are 52 bits. */
export function readable(): string {
  const drawn = crypto.getRandomValues(new Uint32Array(8));
  const syllables = [...drawn.slice(0, 7)].map((number) => SYLLABLES[number % SYLLABLES.length]);
  return `${syllables.slice(0, 3).join("")}-${syllables.slice(3).join("")}-${String(drawn[7]! % 10_000).padStart(4, "0")}`;
}

/** A password that is handed over: it is seen until it is saved. */
export function Handed({ label, value, change }: Of<string | undefined>) {
  const { t } = useText();
  const isKept = value === UNCHANGED;
  const field = useRef<HTMLInputElement>(null);
  return (
    <div className="set-line">
      <Input
        ref={(input) => void (field.current = input?.input ?? null)} aria-label={label} autoComplete="off" spellCheck={false} placeholder={isKept ? t("kept") : ""} value={isKept ? "" : (value ?? "")}
        onFocus={(event) => event.target.select()} onChange={(event) => change(event.target.value || undefined)}
      />
      {value && !isKept ? (
        <Button onClick={() => void copy(value)}>{t("copy")}</Button>
      ) : (
        <Button aria-label={`${t("makeOne")}: ${label}`} onClick={() => change(readable())}>{t("makeOne")}</Button>
      )}
    </div>
  );
}

/** A password that somebody else gave us. */
export function Given({ label, value, change }: Of<string | undefined>) {
  const { t } = useText();
  const isKept = value === UNCHANGED;
  return (
    <Input.Password
      aria-label={label} autoComplete="new-password" placeholder={isKept ? t("kept") : ""} value={isKept ? "" : (value ?? "")}
      onChange={(event) => change(event.target.value || undefined)}
    />
  );
}

/** An address without what every one begins with. */
export function Address({ label, value, change }: Of<string | undefined>) {
  const full = (text: string) => (text === "" ? undefined : /^sips?:/.test(text) ? text : `sip:${text}`);
  return <Input aria-label={label} value={(value ?? "").replace(/^sip:/, "")} onChange={(event) => change(full(event.target.value.normalize("NFKC").replaceAll("。", ".").trim()))} />;
}

/** Why a call is refused, as its caller is told. */
const REFUSALS = [603, 486, 404, 403, 480, 503];

export function Refusal({ label, value, change }: Of<number | undefined>) {
  const { language } = useText();
  const all = value === undefined || REFUSALS.includes(value) ? REFUSALS : [...REFUSALS, value];
  return <Select aria-label={label} style={{ width: "100%" }} value={value ?? null} onChange={(to: number | null) => change(to ?? undefined)} options={all.map((value) => ({ value, label: word(language, `refuse:${value}`) }))} />;
}

type Whom = "one" | "beginning" | "hidden" | "all";

/** Callers, without their notation: a number, all that begin like it, whoever hides theirs, or everybody. */
export function Callers({ label, value, change }: Of<string | undefined>) {
  const { language } = useText();
  const held: Whom = value === "anonymous" ? "hidden" : value === "*" ? "all" : value?.endsWith("*") ? "beginning" : "one";
  // Who chooses first has not written the number yet.
  const [whom, setWhom] = useState<Whom>(held);
  const number = held === "one" || held === "beginning" ? (value ?? "").replace(/\*$/, "") : "";
  const put = (whom: Whom, number: string) => {
    setWhom(whom);
    change({ one: number, beginning: number && `${number}*`, hidden: "anonymous", all: "*" }[whom] || undefined);
  };
  return (
    <div className="set-line">
      <Select<Whom> aria-label={label} style={{ minWidth: 190 }} value={whom} onChange={(to) => put(to, number)} options={(["one", "beginning", "hidden", "all"] as const).map((value) => ({ value, label: word(language, `whom:${value}`) }))} />
      {(whom === "one" || whom === "beginning") && <Input autoFocus={value === undefined} aria-label={word(language, "number")} inputMode="tel" value={number} onChange={(event) => put(whom, event.target.value)} />}
    </div>
  );
}

/** Names with what belongs to each. Rows stay as they are typed, also while two have the same name. */
export function Pairs({ label, value, change, values, known }: Of<Record<string, unknown>> & { values: { isNumber: boolean; isList: boolean; minimum: number; maximum: number }; known: Choice[] | undefined }) {
  const { t } = useText();
  const [rows, setRows] = useState(() => Object.entries(value).map(([key, held]): [string, unknown] => [key, values.isList ? [held].flat().map(String) : held]));
  function put(rows: [string, unknown][]) {
    setRows(rows);
    // A separator that was just typed is not followed by a value yet.
    const filled = (held: unknown) => (values.isList ? (held as string[]).filter((item) => item.trim()) : held);
    change(Object.fromEntries(rows.filter(([key]) => key).map(([key, held]) => [key, filled(held)])));
  }
  const at = (place: number, row: [string, unknown]) => put(rows.map((old, number) => (number === place ? row : old)));
  return (
    <div className="set-rows">
      {rows.map(([key, held], place) => (
        <div key={place} className="set-line">
          <Input style={{ width: values.isList ? "24%" : "38%" }} aria-label={`${label} ${place + 1}`} value={key} onChange={(event) => at(place, [event.target.value, held])} />
          {known ? (
            <Select aria-label={`${label} ${key}`} style={{ flex: 1 }} value={(held as string) || null} onChange={(to) => at(place, [key, to])} options={known} />
          ) : values.isNumber ? (
            <InputNumber aria-label={`${label} ${key}`} value={held as number} min={values.minimum} max={values.maximum} onChange={(to) => at(place, [key, to ?? values.minimum])} />
          ) : (
            <Input
              style={{ flex: 1 }} aria-label={`${label} ${key}`} value={values.isList ? (held as string[]).join(", ") : String(held)}
              onChange={(event) => at(place, [key, values.isList ? event.target.value.split(/[,，、] */) : event.target.value])}
            />
          )}
          <Button type="text" aria-label={`${t("remove")} ${key}`} onClick={() => put(rows.filter((_, number) => number !== place))}>✕</Button>
        </div>
      ))}
      <Button size="small" aria-label={`${t("add")}: ${label}`} onClick={() => setRows([...rows, [known ? String(rows.length + 1) : "", values.isNumber ? values.minimum : values.isList ? [] : ""]])}>{t("add")}</Button>
    </div>
  );
}

/** Whatever JSON; what is none yet is kept here until it is. */
export function Json({ label, value, change }: Of<unknown>) {
  const [text, setText] = useState(value === undefined ? "" : JSON.stringify(value, null, 2));
  const [isWrong, setWrong] = useState(false);
  function write(text: string) {
    setText(text);
    try {
      change(text === "" ? undefined : JSON.parse(text));
      setWrong(false);
    } catch {
      setWrong(true);
    }
  }
  return <Input.TextArea autoSize aria-label={label} value={text} status={isWrong ? "error" : ""} onChange={(event) => write(event.target.value)} />;
}
