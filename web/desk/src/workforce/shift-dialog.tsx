// Adds, changes or removes one person's shift, on one or more days of a week.

import { Button, Checkbox, Input, Select } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useWork } from "../orders/asking";
import { Wrong } from "../orders/parts";
import { Field, SaveDialog } from "../sales/parts";
import { useSendTo } from "../send";
import { dayName, timeOf, timesOn } from "./week";

export const SHIFTS = "/api/v1/shifts";

export interface Edited {
  person: Http.StaffMember;
  day: number;
  shift?: Http.Shift;
}

export function ShiftDialog({
  edited: { person, day, shift },
  days,
  codes,
  close,
}: {
  edited: Edited;
  days: number[];
  codes: Http.ShiftCode[];
  close: () => void;
}): ReactElement {
  const { t, language } = useText();
  const send = useSendTo(SHIFTS);
  const removal = useWork();
  const [form, setForm] = useState({
    start: shift ? timeOf(shift.from) : "09:00",
    end: shift ? timeOf(shift.to) : "17:00",
    note: shift?.note ?? "",
    on: [day],
  });
  const remove = shift ? [shift] : [];
  const named = codes.flatMap(({ name, start, end }) => (start && end ? [{ note: name, start, end }] : []));

  async function save(): Promise<void> {
    if (!form.start || !form.end || form.on.length === 0) throw new Error(t("shiftIncomplete"));
    const add = form.on.map((day) => ({ person: person.id, note: form.note, ...timesOn(day, form.start, form.end) }));
    await send("POST", "", { remove, add });
  }
  return (
    <SaveDialog title={t("shiftOf", { name: person.name })} close={close} save={save}>
      {named.length > 0 && (
        <Field label={t("shiftCode")}>
          <Select
            value={named.find(({ note }) => note === form.note)?.note ?? null}
            options={named.map(({ note, start, end }) => ({ value: note, label: `${note} ${start}–${end}` }))}
            onChange={(name) => setForm({ ...form, ...named.find(({ note }) => note === name) })}
          />
        </Field>
      )}
      <Field label={t("shiftStart")}>
        <Input type="time" value={form.start} onChange={(event) => setForm({ ...form, start: event.target.value })} />
      </Field>
      <Field label={t("shiftEnd")}>
        <Input type="time" value={form.end} onChange={(event) => setForm({ ...form, end: event.target.value })} />
      </Field>
      <Field label={t("note")}>
        <Input maxLength={60} value={form.note} onChange={(event) => setForm({ ...form, note: event.target.value })} />
      </Field>
      <Checkbox.Group
        value={form.on}
        options={days.map((value) => ({ value, label: dayName(value, language) }))}
        onChange={(on) => setForm({ ...form, on })}
      />
      <div className="soft small">{t("shiftHint")}</div>
      {shift && (
        <div>
          <Button danger onClick={() => removal.does(() => send("POST", "", { remove }).then(close))}>
            {t("shiftRemove")}
          </Button>
        </div>
      )}
      <Wrong error={removal.error} />
    </SaveDialog>
  );
}
