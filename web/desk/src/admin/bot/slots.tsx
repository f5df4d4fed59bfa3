// The details that a task asks for. A slot's variable keeps its first name, so a new label breaks no step.

import { Button, Select } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../../context";
import { PHRASES, WORDING } from "../../designer/steps";
import { Hint, Mark, Sheet } from "../../parts";
import { Fields, type Schema } from "../field";
import type { Entry, FlowFile } from "../types";
import { patched } from "../values";
import { wordOf } from "../words";
import { Adder } from "./adder";
import { newSlot } from "./edits";
import { byLanguage, type Slot, slotLabel, type Task } from "./model";

/** Each type, and the keys that it has besides those of all. */
const TYPES: Record<string, string[]> = {
  text: ["optional", "default"],
  number: ["digits_min", "digits_max", "optional", "default"],
  amount: ["optional", "default"],
  date: ["future", "optional", "default"],
  phone: ["optional", "default"],
  place: ["choices", "optional", "default"],
  choice: ["choices", "optional", "default"],
  secret: ["digits_min", "digits_max"],
};

const DIGITS: Schema = { type: "integer", minimum: 1, maximum: 30 };

const SLOT: Schema = {
  properties: {
    label: WORDING,
    type: { enum: Object.keys(TYPES) },
    ask: WORDING,
    cues: PHRASES,
    default: { type: "string" },
    optional: { type: "boolean" },
    future: { type: "boolean" },
    digits_min: DIGITS,
    digits_max: DIGITS,
    choices: {
      type: "array",
      items: { required: ["value"], properties: { value: { type: "string" }, label: WORDING, phrases: PHRASES } },
    },
  },
};

const keysOf = (slot: Entry): string[] => ["label", "type", "ask", ...(TYPES[String(slot["type"])] ?? []), "cues"];

/** Without the keys of its former type. */
const tidied = (slot: Entry): Slot =>
  Object.fromEntries(Object.entries(slot).filter(([key]) => key === "name" || keysOf(slot).includes(key))) as Slot;

export function Slots({ file, task, edit }: { file: FlowFile; task: Task; edit: (task: Task) => void }): ReactElement {
  const { t, language } = useText();
  const [type, setType] = useState("text");
  const [added, setAdded] = useState<string>();
  const { slots = [] } = task;
  const put = (next: Slot[]): void => edit(patched(task, { slots: next.length > 0 ? next : null }));
  const typeName = (value: string): string => wordOf(language, "type", `=${value}`);

  function add(label: string): void {
    const slot = newSlot(file, task, label, type);
    put([...slots, slot]);
    setAdded(slot.name);
  }
  function row(slot: Slot, place: number): ReactElement {
    const label = slotLabel(language, slot);
    const { en, zh } = byLanguage(slot.label);
    const others = slots.filter((other) => other !== slot);
    const moveUp = (): void => put([...others.slice(0, place - 1), slot, ...others.slice(place - 1)]);
    return (
      <li key={slot.name} className="bot-slot">
        <details open={slot.name === added} aria-label={label}>
          <summary>
            <b>{label}</b> <span className="soft">{typeName(slot.type)}</span>{" "}
            {!(en && zh) && <Mark tone="held">{t(en ? "botNoChinese" : "botNoEnglish")}</Mark>}
          </summary>
          <Fields
            of="do:slot"
            schema={SLOT}
            only={keysOf(slot)}
            value={slot}
            change={(to) => put(slots.map((old) => (old === slot ? tidied(to) : old)))}
          />
        </details>
        <span>
          <Button type="text" icon="↑" aria-label={`${t("moveUp")} ${label}`} disabled={place === 0} onClick={moveUp} />
          <Button type="text" icon="✕" aria-label={`${t("remove")} ${label}`} onClick={() => put(others)} />
        </span>
      </li>
    );
  }
  return (
    <Sheet title={t("botSlots")} data-testid="slots">
      <Hint>{t("botSlotsHint")}</Hint>
      <ul className="bot-list">{slots.map(row)}</ul>
      <Adder label={t("botSlotName")} verb={t("botAddSlot")} add={add}>
        <Select
          aria-label={t("botSlotType")}
          value={type}
          options={Object.keys(TYPES).map((value) => ({ value, label: typeName(value) }))}
          onChange={setType}
        />
      </Adder>
    </Sheet>
  );
}
