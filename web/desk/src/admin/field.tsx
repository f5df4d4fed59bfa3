// An entry of the configuration as a form: the usual fields, the others folded under a word, each with what it is for
// and what is wrong with it.
//
// Which control a value has follows from its schema; special.tsx has those for which people and file speak differently.

import "./admin.css";

import { Button, Input, InputNumber, Select, Switch } from "antd";
import { createContext, useContext, useRef, type ReactNode } from "react";

import { useText } from "../context";
import { Prompts } from "../designer/prompts";
import { WordingInput } from "../designer/wording";
import { Address, Callers, Given, Handed, Json, Labels, Lines, List, Pairs, Refusal, TabLeaves } from "./controls";
import { DestinationPicker } from "./destination-picker";
import { isDestination } from "./destinations";
import type { Entry } from "./types";
import { type Choice, idFrom } from "./entries";
import { help } from "./help";
import { LAYOUTS, NEEDED, ONLY_FOR, ONLY_WITH, TOGETHER } from "./layout";
import { SPECIAL } from "./special";
import { wordOf, word } from "./words";

/** As much of JSON Schema as the program gives out. */
export interface Schema {
  type?: string | string[];
  description?: string;
  properties?: Record<string, Schema>;
  patternProperties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  oneOf?: { const: string }[];
  /** An optional choice: the choice, and null. */
  anyOf?: Schema[];
  enum?: string[];
  default?: unknown;
  minimum?: number;
  maximum?: number;
  format?: string;
  required?: string[];
  "x-unit"?: string;
  /** What it is called, if not by its key. */
  word?: string;
}

/** What is there to be chosen for a key, such as the queues. */
export const Choices = createContext<(key: string) => Choice[] | undefined>(() => undefined);

/** Keys that are no part of a form: other nodes do not have the files, and hashes are made of passwords. */
export const isHidden = (key: string) => key.endsWith("_file") || key === "password_hash";

type Change = (value: unknown) => void;

interface Props {
  /** The section or kind of step that it is a part of. */
  of: string;
  name: string;
  schema: Schema;
  value: unknown;
  change: Change;
}

const is = (schema: Schema, type: string) => [schema.type].flat().includes(type);

/** Without what says nothing. An empty list says something where the usual one is not empty. */
function without(value: Entry, { properties }: Schema): Entry {
  const isEmpty = (of: unknown) => Array.isArray(of) && of.length === 0;
  return Object.fromEntries(Object.entries(value).filter(([key, of]) => !(of === undefined || of === "" || (isEmpty(of) && isEmpty(properties?.[key]?.default ?? [])))));
}

interface Form {
  /** The section, as it is in layout.ts. */
  of?: string;
  schema: Schema;
  value: Entry;
  change: (value: Entry) => void;
  /** What is wrong, by key; in a table, by `table.key`. */
  faults?: Record<string, string[]>;
  /** Empty fields that the node asks for, by the same keys. */
  missing?: string[];
  /** A key that is only shown. */
  fixed?: string;
  /** Shows these fields in place of the layout. */
  only?: string[];
}

/** A form of all keys of an object. */
export function Fields({ of = "", schema, value, change, faults = {}, missing = [], fixed, only }: Form) {
  const { language } = useText();
  const all = Object.keys(schema.properties ?? {}).filter((key) => !isHidden(key));
  const { usual, more } = (only ? undefined : LAYOUTS[of]) ?? { usual: only ?? all, more: {} };
  const needed = NEEDED[of] ?? schema.required ?? [];

  function set(changes: Entry) {
    const next = { ...value, ...changes };
    // A new password takes the place of the hash.
    if ("password" in changes) delete next["password_hash"];
    // People with single sign-on have no password.
    if (of === "agent" && changes["identity"]) for (const key of ["password", "password_hash"]) delete next[key];
    change(without(next, schema));
  }
  const within = (table: string, paths: string[]) => paths.flatMap((path) => (path.startsWith(`${table}.`) ? [path.slice(table.length + 1)] : []));
  const table = (key: string) => (
    <Fields
      key={key} of={key} schema={schema.properties![key]!} value={value[key] as Entry} change={(to) => set({ [key]: to })} missing={within(key, missing)}
      faults={Object.fromEntries(within(key, Object.keys(faults)).map((inner) => [inner, faults[`${key}.${inner}`]!]))}
    />
  );
  const row = (key: string) => {
    if (value[key] === undefined && ONLY_WITH[`${of}.${key}`]?.every((table) => !value[table])) return null;
    if (value[key] === undefined && (ONLY_FOR[`${of}.${key}`] ?? value["kind"]) !== value["kind"]) return null;
    const inner = schema.properties?.[key];
    const Special = of.startsWith("do:") ? undefined : (SPECIAL[`${of}.${key}`] ?? SPECIAL[key]);
    const label = inner?.word ? word(language, inner.word) : wordOf(language, of, key);
    const wrong = [key, ...(TOGETHER[key] ?? [])].flatMap((key) => faults[key] ?? []);
    return (
      <Row key={key} name={key} label={label} isNeeded={needed.includes(key) || missing.includes(key)} help={help(language, `${of}.${key}`, inner?.description)} faults={wrong}>
        {key === fixed ? <Input readOnly variant="borderless" aria-label={label} value={String(value[key] ?? "")} /> : Special ? <Special of={of} label={label} entry={value} set={set} table={table} /> : inner && <Field of={of} name={key} schema={inner} value={value[key]} change={(to) => set({ [key]: to })} />}
      </Row>
    );
  };
  return (
    <div className="set-fields">
      {usual.map(row)}
      {Object.entries(more).map(([group, keys]) => {
        const said = keys.filter((key) => value[key] !== undefined && key !== fixed);
        const isWrong = keys.some((key) => faults[key] || missing.includes(key));
        return (
          <details key={group} {...(isWrong ? { open: true } : {})}>
            <summary>{word(language, `group:${group}`)}{said.length > 0 && <span className="soft small"> · {said.map((key) => wordOf(language, of, key)).join(", ")}</span>}</summary>
            <div className="set-fields">{keys.map(row)}</div>
          </details>
        );
      })}
    </div>
  );
}

/** A field with its name, what it is for, and what is wrong with it. */
export function Row({ name, label, help, isNeeded, faults = [], children }: { name?: string; label: string; help?: string; isNeeded?: boolean; faults?: string[]; children: ReactNode }) {
  return (
    <div className="set-field" data-field={name}>
      <div className="set-label">{label}{isNeeded && <span aria-hidden> *</span>}</div>
      <div>
        {children}
        {help && <div className="soft small">{help}</div>}
        {faults.map((fault) => <div key={fault} role="alert" className="set-fault">{fault}</div>)}
      </div>
    </div>
  );
}

/** Where the configuration wants SIP addresses. */
const ADDRESSES: Record<string, string[]> = { address: ["trunk"], proxy: ["trunk"], device: ["agent", "phone"] };

/** Texts of several lines, and lists whose values have spaces and commas. */
const LONG = ["template.text", "chat.greeting", "channel.signature", "channel.acknowledgement", "mail.ca_pem", "identity_provider.ca_pem", "smpp.trusted_certificates", "sms.json", "sms.template_json", "do:ask.text", "do:database.query", "do:notify.text", "do:order.text", "customer.address", "customer.note"];
const BY_LINE = ["sms.form", "sms.template_form", "sms.headers", "trunk.headers", "do:database.parameters", "do:task.examples"];

/** People type 0 to mean "no limit". That must be an error, and not become the shortest retention. */
const NEVER_RAISED: string[] = ["keep_days", "disk_mb_max"];

export function Field({ of, name, schema, value, change }: Props) {
  const { language } = useText();
  const choices = useContext(Choices)(name);
  const inside = useContext(Choices)(`${name}:`);
  const label = schema.word ? word(language, schema.word) : wordOf(language, of, name);
  const full = { width: "100%" };
  const options = (values: string[]) => values.map((value) => ({ value, label: wordOf(language, name, `=${value}`) }));
  const text = value as string | undefined;

  if (isDestination(of, name)) return <DestinationPicker label={label} value={text} change={change} />;
  if (schema.format === "prompts") return <Prompts label={label} name={name} value={value} change={change} />;
  if (schema.format === "wording") return <WordingInput label={label} value={value} change={change} />;
  if (schema.format === "json") return <Json label={label} value={value} change={change} />;
  const oneOf = schema.oneOf ?? schema.anyOf?.[0]?.oneOf;
  if (oneOf ?? schema.enum) {
    const known = schema.enum ?? oneOf!.map((choice) => choice.const);
    return <Select aria-label={label} allowClear={schema.default === null || !!schema.anyOf} style={full} value={(value ?? schema.default ?? null) as string} onChange={change} options={options(known)} />;
  }
  if (schema.format === "password") {
    const isOurs = ["agent", "phone"].includes(of);
    return isOurs ? <Handed label={label} value={text} change={change} /> : <Given label={label} value={text} change={change} />;
  }
  if (ADDRESSES[name]?.includes(of)) return <Address label={label} value={text} change={change} />;
  if (name === "pattern") return <Callers label={label} value={text} change={change} />;
  if (name === "status") return <Refusal label={label} value={(value ?? schema.default) as number | undefined} change={change} />;
  if (is(schema, "boolean")) {
    return <Switch aria-label={label} checked={(value ?? schema.default ?? false) as boolean} onChange={change} />;
  }
  if (is(schema, "integer") || is(schema, "number")) {
    const unit = schema["x-unit"] && word(language, `unit:${schema["x-unit"]}`);
    return (
      <span className="set-line">
        <InputNumber
          aria-label={label} value={(value ?? null) as number | null} placeholder={schema.default == null ? "" : String(schema.default)}
          {...(schema.minimum === undefined || NEVER_RAISED.includes(name) ? {} : { min: schema.minimum })} {...(schema.maximum === undefined ? {} : { max: schema.maximum })}
          onChange={(to) => change(to ?? undefined)}
        />
        {unit}
      </span>
    );
  }
  if (schema.items?.properties) return <Entries name={name} label={label} schema={schema.items} value={(value ?? []) as Entry[]} change={change} />;
  if (BY_LINE.includes(`${of}.${name}`)) return <Lines label={label} value={(value ?? []) as string[]} change={change} />;
  if (LONG.includes(`${of}.${name}`)) return <Input.TextArea autoSize={{ minRows: 2, maxRows: 12 }} aria-label={label} value={text ?? ""} onChange={(event) => change(event.target.value)} />;
  if (is(schema, "array")) {
    const known = schema.items?.oneOf?.map((choice) => choice.const);
    const toNumber = schema.items && is(schema.items, "integer");
    const list = ((value ?? schema.default ?? []) as unknown[]).map(String);
    return (
      <List
        label={label} value={list} choices={known ? options(known) : (choices ?? [])} isFree={!known && !choices} hasSpaces={name.startsWith("values") || name === "heard_as" || schema.format === "phrases"}
        change={(to) => change(toNumber ? to.map(Number).filter(Number.isInteger) : to)}
      />
    );
  }
  const values = Object.values(schema.patternProperties ?? {})[0] ?? schema.additionalProperties;
  if (typeof values === "object") {
    const held = (value ?? {}) as Record<string, unknown>;
    const put = (to: Record<string, unknown>) => change(Object.keys(to).length > 0 ? to : undefined);
    if (["dispositions", "reasons"].includes(name)) return <Labels label={label} value={held as Record<string, string>} change={put} />;
    const { minimum = 0, maximum = 1e9 } = values;
    return <Pairs label={label} value={held} change={put} known={inside} values={{ isNumber: is(values, "integer"), isList: values.items !== undefined, minimum, maximum }} />;
  }
  if (choices) {
    return (
      <TabLeaves>
        <Select
          showSearch={{ optionFilterProp: "label" }} allowClear aria-label={label} style={full} value={text ?? null} onChange={(to) => change(to ?? undefined)}
          options={choices}
        />
      </TabLeaves>
    );
  }
  return <Input aria-label={label} placeholder={typeof schema.default === "string" ? schema.default : ""} value={text ?? ""} onChange={(event) => change(event.target.value)} />;
}

/** A list of objects. */
function Entries({ name, label, schema, value, change }: { name: string; label: string; schema: Schema; value: Entry[]; change: Change }) {
  const { t } = useText();
  /** The id of one that is added here follows its name, until somebody writes another. */
  const follow = useRef(new Set<unknown>([undefined])).current;
  function put(place: number, to: Entry) {
    const others = value.filter((_, number) => number !== place).map((other) => String(other["id"]));
    if (schema.properties?.["id"] && to["name"] !== value[place]!["name"] && follow.has(to["id"])) {
      follow.delete(to["id"] ?? null);
      follow.add((to = { ...to, id: idFrom(String(to["name"] ?? ""), others, name) })["id"]);
    }
    change(value.map((old, number) => (number === place ? to : old)));
  }
  return (
    <div className="set-rows">
      {value.map((entry, place) => (
        <div key={place} className="set-inner">
          <Button type="text" size="small" className="set-away" aria-label={`${t("remove")} ${label} ${place + 1}`} onClick={() => change(value.filter((_, number) => number !== place))}>✕</Button>
          <Fields of={name} schema={schema} value={entry} change={(to) => put(place, to)} />
        </div>
      ))}
      <Button size="small" aria-label={`${t("add")}: ${label}`} onClick={() => change([...value, {}])}>{t("add")}</Button>
    </div>
  );
}
