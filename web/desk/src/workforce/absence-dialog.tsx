// Adds, changes or removes one person's leave or excused absence, on one day or several in a row.

import { Button, Checkbox, Input, Radio, Select } from "antd";
import type { ReactElement } from "react";
import type { Http } from "tandem-client";

import { useText } from "../context";
import { useForm } from "../form";
import { dayOf, daysIn } from "../reports/period-address";
import type { Call } from "../routes";
import { Field, SaveDialog } from "../sales/parts";
import { daysLater, isWholeDay, KINDS, timeOf, timesOn } from "./week";

const DAYS_MAX = 366;

interface Props {
  people: Http.StaffMember[];
  /** What the form begins with. One with a kind is stored, and is replaced. */
  absence: Http.Absence | Pick<Http.Absence, "person" | "from" | "to">;
  close: () => void;
}

export function AbsenceDialog({ people, absence, close }: Props): ReactElement {
  const { t } = useText();
  const remove = "kind" in absence ? [absence] : [];
  const isWhole = isWholeDay(absence);
  const saved = {
    person: absence.person,
    kind: remove[0]?.kind ?? (isWhole ? "leave" : "excused"),
    first: dayOf(absence.from),
    last: dayOf(absence.from),
    isWhole,
    start: isWhole ? "09:00" : timeOf(absence.from),
    end: isWhole ? "13:00" : timeOf(absence.to),
    note: remove[0]?.note ?? "",
  };
  const draft = useForm({ name: `absence.${absence.person}.${absence.from}`, saved });
  const { value: form, change } = draft;

  async function save(call: Call): Promise<void> {
    const { person, kind, note } = form;
    const [start, end] = form.isWhole ? ["00:00", "00:00"] : [form.start, form.end];
    const period = daysIn({ from: form.first, to: form.last });
    if (!person || !start || !end || !period || period.to > daysLater(period.from, DAYS_MAX))
      throw new Error(t("absenceIncomplete", { days: DAYS_MAX }));
    const add: Http.Absence[] = [];
    for (let day = period.from; day < period.to; day = daysLater(day, 1))
      add.push({ person, kind, note, ...timesOn(day, start, end) });
    await call("POST /shifts/absences", { json: { remove, add } });
  }
  const field = (name: "first" | "last" | "start" | "end" | "note", type: string, label: string): ReactElement => (
    <Field label={label}>
      <Input
        type={type}
        maxLength={60}
        value={form[name]}
        onChange={(event) => change({ [name]: event.target.value })}
      />
    </Field>
  );
  return (
    <SaveDialog title={t("absence")} form={draft} close={close} save={save}>
      <Field label={t("name")}>
        <Select
          showSearch={{ optionFilterProp: "label" }}
          value={form.person}
          options={people.map(({ id, name }) => ({ value: id, label: name }))}
          onChange={(person) => change({ person })}
        />
      </Field>
      <Radio.Group
        value={form.kind}
        options={(["leave", "excused"] as const).map((value) => ({ value, label: t(KINDS[value]) }))}
        onChange={(event) => change({ kind: event.target.value })}
      />
      {field("first", "date", t("absenceFirst"))}
      {field("last", "date", t("absenceLast"))}
      <Checkbox checked={form.isWhole} onChange={(event) => change({ isWhole: event.target.checked })}>
        {t("absenceWholeDays")}
      </Checkbox>
      {!form.isWhole && field("start", "time", t("shiftStart"))}
      {!form.isWhole && field("end", "time", t("shiftEnd"))}
      {field("note", "text", t("note"))}
      <div className="soft small">{t("absenceHint")}</div>
      {remove.length > 0 && (
        <div>
          <Button
            danger
            onClick={() => draft.submit((_, call) => call("POST /shifts/absences", { json: { remove } }).then(close))}
          >
            {t("absenceRemove")}
          </Button>
        </div>
      )}
    </SaveDialog>
  );
}
