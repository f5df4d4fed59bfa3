// Saves a report, puts it on the dashboard, and has it mailed on a schedule.

import { App, Checkbox } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../../context";
import { ManyOf, NameField, NumberField, OneOf } from "../../inbox/settings/fields";
import { Hint } from "../../parts";
import { roleIn } from "../../rights";
import { SaveDialog } from "../../sales/parts";
import { useSendTo } from "../../send";
import type { Key } from "../../text";
import { zone } from "../../workforce/week";
import { PERIODS, type PeriodName } from "../figures";
import { type Definition, type Names, REPORTS } from "./api";

export const FREQUENCIES: Record<Http.ReportFrequency, Key> = {
  daily: "rbDaily",
  weekly: "rbWeekly",
  monthly: "rbMonthly",
};

/** The API writes `last-week` for `lastWeek`. */
function periodWord(name: string): Http.ReportPeriod {
  return name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`) as Http.ReportPeriod;
}

export function periodNameOf(word: Http.ReportPeriod): PeriodName {
  return PERIODS.find((name) => periodWord(name) === word) ?? "thisWeek";
}

interface Props {
  report: Definition;
  period: string;
  stored: Http.StoredReport | undefined;
  names: Names;
  close: () => void;
  saved: (id: number) => void;
}

export function SaveReport({ report, period, stored, names, close, saved }: Props): ReactElement {
  const { t, language } = useText();
  const { person } = useDesk();
  const { message } = App.useApp();
  const send = useSendTo(`${REPORTS}/saved`);
  const own = stored?.owner === person.agent || roleIn(person, "reports") === "administrator" ? stored : undefined;
  const [isCopy, setCopy] = useState(false);
  const [form, setForm] = useState<Http.SavedReport>({
    name: stored?.saved.name ?? "",
    on_dashboard: true,
    ...own?.saved,
    report,
    period: periodWord(PERIODS.find((name) => name === period) ?? "lastWeek"),
  });
  const { schedule } = form;
  const edit = (changes: Partial<Http.SavedReport>): void => setForm({ ...form, ...changes });
  const plan = (changes: Partial<Http.ReportSchedule>): void => {
    const blank = {
      frequency: "daily" as const,
      hour: 8,
      zone: zone(),
      channel: names.mailboxes[0]?.value ?? "",
      to: [],
      is_chinese: language === "zh",
    };
    edit({ schedule: { ...blank, ...schedule, ...changes } });
  };

  async function save(): Promise<void> {
    const { id } = await (own && !isCopy
      ? send<Http.SavedReportId>("PUT", String(own.id), form)
      : send<Http.SavedReportId>("POST", "", form));
    saved(id);
    void message.success(t("rbSaved"));
  }
  const checkbox = (label: Key, checked: boolean | undefined, change: (checked: boolean) => void): ReactElement => (
    <Checkbox checked={checked ?? false} onChange={(event) => change(event.target.checked)}>
      {t(label)}
    </Checkbox>
  );
  return (
    <SaveDialog title={t("rbSave")} close={close} save={save}>
      <div className="staff-form">
        <NameField label={t("qaName")} value={form.name} change={(name) => edit({ name })} />
        <OneOf
          label={t("period")}
          value={form.period}
          options={PERIODS.map((name) => ({ value: periodWord(name), label: t(name) }))}
          change={(word) => edit({ period: word as Http.ReportPeriod })}
        />
        {checkbox("rbOnDashboard", form.on_dashboard, (on_dashboard) => edit({ on_dashboard }))}
        {checkbox("rbShared", form.is_shared, (is_shared) => edit({ is_shared }))}
        {own && checkbox("rbAsCopy", isCopy, setCopy)}
        {names.mailboxes.length === 0 && !schedule ? (
          <Hint>{t("rbNoMailbox")}</Hint>
        ) : (
          checkbox("rbMail", Boolean(schedule), (mails) => (mails ? plan({}) : edit({ schedule: null })))
        )}
        {schedule && (
          <>
            <ManyOf
              label={t("rbRecipients")}
              hint={t("rbRecipientsHint")}
              value={schedule.to}
              change={(to) => plan({ to: to.flatMap((text) => text.split(/[\s,;，；]+/)).filter(Boolean) })}
            />
            <OneOf
              label={t("rbFrequency")}
              value={schedule.frequency}
              options={Object.entries(FREQUENCIES).map(([value, key]) => ({ value, label: t(key) }))}
              change={(frequency) => plan({ frequency: frequency as Http.ReportFrequency })}
            />
            <NumberField
              label={t("rbHour", { zone: schedule.zone })}
              min={0}
              max={23}
              value={schedule.hour}
              change={(hour) => plan({ hour: hour ?? 0 })}
            />
            <OneOf
              label={t("rbMailbox")}
              value={schedule.channel}
              options={names.mailboxes}
              change={(channel) => plan({ channel: channel ?? "" })}
            />
            {checkbox("rbInChinese", schedule.is_chinese, (is_chinese) => plan({ is_chinese }))}
          </>
        )}
      </div>
    </SaveDialog>
  );
}
