// Saves a report, puts it on the dashboard, and has it mailed on a schedule.

import { App, Checkbox } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useDesk, useText } from "../../context";
import { useForm } from "../../form";
import { ManyOf, NameField, NumberField, OneOf, type Option } from "../../inbox/settings/fields";
import { Hint } from "../../parts";
import { roleIn } from "../../rights";
import type { Call } from "../../routes";
import { SaveDialog } from "../../sales/parts";
import type { Key } from "../../text";
import { zone } from "../../workforce/week";
import { PERIODS, type PeriodName } from "../figures";
import type { Definition } from "./api";

export const FREQUENCIES: Record<Http.ReportFrequency, Key> = {
  daily: "everyDay",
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
  mailboxes: Option[];
  close: () => void;
  saved: (id: number) => void;
}

export function SaveReport({ report, period, stored, mailboxes, close, saved }: Props): ReactElement {
  const { t, language } = useText();
  const { person } = useDesk();
  const { message } = App.useApp();
  const own = stored?.owner === person.agent || roleIn(person, "reports") === "administrator" ? stored : undefined;
  const [isCopy, setCopy] = useState(false);
  const form = useForm<Http.SavedReport>({
    name: `report.${stored?.id ?? "new"}`,
    saved: {
      name: stored?.saved.name ?? "",
      on_dashboard: true,
      ...own?.saved,
      report,
      period: periodWord(PERIODS.find((name) => name === period) ?? "lastWeek"),
    },
  });
  const { value: json, change: edit } = form;
  const { schedule } = json;
  const plan = (changes: Partial<Http.ReportSchedule>): void => {
    const blank = {
      frequency: "daily" as const,
      hour: 8,
      zone: zone(),
      channel: mailboxes[0]?.value ?? "",
      to: [],
      is_chinese: language === "zh",
    };
    edit({ schedule: { ...blank, ...schedule, ...changes } });
  };

  async function save(call: Call): Promise<void> {
    const { id } = await (own && !isCopy
      ? call("PUT /reports/saved/{report}", { path: { report: own.id }, json })
      : call("POST /reports/saved", { json }));
    saved(id);
    void message.success(t("rbSaved"));
  }
  const checkbox = (label: Key, checked: boolean | undefined, change: (checked: boolean) => void): ReactElement => (
    <Checkbox checked={checked ?? false} onChange={(event) => change(event.target.checked)}>
      {t(label)}
    </Checkbox>
  );
  return (
    <SaveDialog title={t("rbSave")} form={form} close={close} save={save}>
      <div className="staff-form">
        <NameField label={t("qaName")} value={json.name} change={(name) => edit({ name })} />
        <OneOf
          label={t("period")}
          value={json.period}
          options={PERIODS.map((name) => ({ value: periodWord(name), label: t(name) }))}
          change={(word) => edit({ period: word as Http.ReportPeriod })}
        />
        {checkbox("rbOnDashboard", json.on_dashboard, (on_dashboard) => edit({ on_dashboard }))}
        {checkbox("rbShared", json.is_shared, (is_shared) => edit({ is_shared }))}
        {own && checkbox("rbAsCopy", isCopy, setCopy)}
        {mailboxes.length === 0 && !schedule ? (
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
              label={t("howOften")}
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
              options={mailboxes}
              change={(channel) => plan({ channel: channel ?? "" })}
            />
            {checkbox("rbInChinese", schedule.is_chinese, (is_chinese) => plan({ is_chinese }))}
          </>
        )}
      </div>
    </SaveDialog>
  );
}
