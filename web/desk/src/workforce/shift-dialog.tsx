// Adds, changes or removes one person's shift, on one or more days of a week.

import { Button, Checkbox, Input, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import type { Call } from "../routes";
import { Field, SaveDialog } from "../sales/parts";
import { dayName, timeOf, timesOn } from "./week";

export interface Edited {
  person: Http.StaffMember;
  day: number;
  shift?: Http.Shift;
}

interface Props {
  edited: Edited;
  days: number[];
  codes: Http.ShiftCode[];
  close: () => void;
}

export function ShiftDialog({ edited: { person, day, shift }, days, codes, close }: Props): ReactElement {
  const { t, language } = useText();
  const saved = {
    start: shift ? timeOf(shift.from) : "09:00",
    end: shift ? timeOf(shift.to) : "17:00",
    note: shift?.note ?? "",
    on: [day],
  };
  const draft = useForm({ name: `shift.${person.id}.${shift?.from ?? day}`, saved });
  const { value: form, change } = draft;
  const remove = shift ? [shift] : [];
  const named = codes.flatMap(({ name, start, end }) => (start && end ? [{ note: name, start, end }] : []));

  async function save(call: Call): Promise<void> {
    if (!form.start || !form.end || form.on.length === 0) throw new Error(t("shiftIncomplete"));
    const add = form.on.map((day) => ({ person: person.id, note: form.note, ...timesOn(day, form.start, form.end) }));
    await call("POST /shifts", { json: { remove, add } });
  }
  return (
    <SaveDialog title={t("shiftOf", { name: person.name })} form={draft} close={close} save={save}>
      {named.length > 0 && (
        <Field label={t("shiftCode")}>
          <Select
            value={named.find(({ note }) => note === form.note)?.note ?? null}
            options={named.map(({ note, start, end }) => ({ value: note, label: `${note} ${start}–${end}` }))}
            onChange={(name) => change({ ...named.find(({ note }) => note === name) })}
          />
        </Field>
      )}
      <Field label={t("shiftStart")}>
        <Input type="time" value={form.start} onChange={(event) => change({ start: event.target.value })} />
      </Field>
      <Field label={t("shiftEnd")}>
        <Input type="time" value={form.end} onChange={(event) => change({ end: event.target.value })} />
      </Field>
      <Field label={t("note")}>
        <Input maxLength={60} value={form.note} onChange={(event) => change({ note: event.target.value })} />
      </Field>
      <Checkbox.Group
        value={form.on}
        options={days.map((value) => ({ value, label: dayName(value, language) }))}
        onChange={(on) => change({ on })}
      />
      <div className="soft small">{t("shiftHint")}</div>
      {shift && (
        <div>
          <Button
            danger
            onClick={() => draft.submit((_, call) => call("POST /shifts", { json: { remove } }).then(close))}
          >
            {t("shiftRemove")}
          </Button>
        </div>
      )}
    </SaveDialog>
  );
}
