// Holidays and days with other hours, in the calendar of a year.

import { App, Button, Checkbox, Select, Upload } from "antd";
import { useState, type KeyboardEvent } from "react";

import { useText } from "../context";
import { holidays, readDays, readWeek, spans, writeDays, type Days, type Span } from "./hours";
import { Times, weekdays } from "./week";

const two = (number: number) => String(number).padStart(2, "0");
const KEYS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

export function Year({ label, hours, closed, special, change }: { label: string; hours: unknown; closed: unknown; special: unknown; change: (value: { closed: string[]; special: Record<string, string[]> }) => void }) {
  const { language, t } = useText();
  const { message, modal } = App.useApp();
  const [year, setYear] = useState(() => new Date().getFullYear());
  const [from, setFrom] = useState<string>();
  const days = readDays(closed, special);
  const said = (date: string) => days[date] ?? days[date.slice(5)];
  const put = (days: Days) => change(writeDays(days));
  const locale = language === "zh" ? "zh-CN" : "en-GB";
  const named = (date: string, isLong: boolean) => new Date(`${date.length === 5 ? `2000-${date}` : date}T00:00:00Z`).toLocaleDateString(locale, { timeZone: "UTC", month: isLong ? "long" : "short", day: "numeric", ...(date.length === 5 ? {} : { year: "numeric" }) });

  async function take(file: File) {
    const workday = readWeek(hours as Record<string, unknown> | undefined).find((day) => day.length > 0) ?? [[540, 1_020] as const];
    if (!/\.json$/i.test(file.name)) return takeCalendar(file, workday).catch(() => void message.error(t("holidaysWrong")));
    const read = holidays(await file.text(), workday);
    if (!read) return void message.error(t("holidaysWrong"));
    put({ ...days, ...read });
    setYear(Number(Object.keys(read).sort().at(-1)!.slice(0, 4)));
  }
  async function takeCalendar(file: File, workday: Days[string]): Promise<void> {
    const { holidaysFrom } = await import("../ical");
    const { closed, working, skipped } = holidaysFrom(await file.arrayBuffer(), new Date().toLocaleDateString("sv"));
    put({ ...readDays(closed, {}), ...Object.fromEntries(working.map((date) => [date, workday])), ...days });
    const title = t("holidaysTaken", { closed: closed.length, working: working.length });
    if (skipped.length === 0) void message.success(title);
    else modal.warning({ title, content: t("holidaysSkipped", { titles: skipped.join(", ") }) });
  }
  function toggle(date: string) {
    const { [date]: _this, [date.slice(5)]: _yearly, ...others } = days;
    put(said(date) ? others : { ...days, [date]: [] });
  }
  function move(event: KeyboardEvent, date: string) {
    const by = KEYS[event.key];
    if (!by) return;
    event.preventDefault();
    const to = new Date(Date.parse(`${date}T00:00:00Z`) + by * 86_400_000).toISOString().slice(0, 10);
    event.currentTarget.closest(".set-year")!.querySelector<HTMLElement>(`[data-date="${to}"]`)?.focus();
  }

  return (
    <div role="group" aria-label={label}>
      <div className="row">
        <Button size="small" aria-label={`${year - 1}`} onClick={() => setYear(year - 1)}>‹</Button>
        <strong>{year}</strong>
        <Button size="small" aria-label={`${year + 1}`} onClick={() => setYear(year + 1)}>›</Button>
        <Upload accept=".ics,.ical,.json" showUploadList={false} beforeUpload={(file) => (void take(file), false)}><Button size="small">{t("holidaysImport")}</Button></Upload>
      </div>
      <div className="set-year" data-testid="year">
        {Array.from({ length: 12 }, (_, month) => {
          const first = new Date(Date.UTC(year, month, 1));
          const length = new Date(Date.UTC(year, month + 1, 0)).getUTCDate();
          return (
            <div key={month} className="set-month">
              <b>{first.toLocaleDateString(locale, { month: "long", timeZone: "UTC" })}</b>
              {weekdays(language, "narrow").map((name, day) => <span key={`w${day}`} aria-hidden>{name}</span>)}
              {Array.from({ length }, (_, number) => {
                const date = `${year}-${two(month + 1)}-${two(number + 1)}`;
                const hours = said(date);
                return (
                  <button
                    key={date} type="button" data-date={date} aria-pressed={hours !== undefined} aria-label={named(date, true)} tabIndex={number === 0 && month === 0 ? 0 : -1}
                    className={hours ? (hours.length > 0 ? "set-other" : "set-shut") : ""} style={number === 0 ? { gridColumnStart: ((first.getUTCDay() + 6) % 7) + 1 } : undefined}
                    onClick={() => toggle(date)} onKeyDown={(event) => move(event, date)}
                    onPointerDown={(event) => setFrom(event.pointerType === "mouse" && !hours ? date : undefined)}
                    onPointerEnter={(event) => event.buttons === 1 && from && put({ ...days, [from]: [], [date]: [] })}
                  >
                    {number + 1}
                  </button>
                );
              })}
            </div>
          );
        })}
      </div>
      <div className="set-rows">
        {spans(days).map((span) => (
          <Said
            key={span.days[0]} span={span} name={span.days.length > 1 ? `${named(span.days[0]!, false)} – ${named(span.days.at(-1)!, false)}` : named(span.days[0]!, false)}
            change={(to) => put(Object.fromEntries([...Object.entries(days).filter(([date]) => !span.days.includes(date)), ...(to?.days ?? []).map((date) => [date, to!.hours] as const)]))}
            year={year}
          />
        ))}
      </div>
      {Object.keys(days).length === 0 && <span className="soft small">{t("noHolidays")}</span>}
    </div>
  );
}

/** What is said of some days in a row. */
function Said({ span, name, year, change }: { span: Span; name: string; year: number; change: (span: Span | undefined) => void }) {
  const { t } = useText();
  const isYearly = span.days[0]!.length === 5;
  const isShut = span.hours.length === 0;
  return (
    <div className="set-line set-wraps">
      <strong className="set-dates">{name}</strong>
      <Select size="small" aria-label={name} style={{ width: 130 }} value={isShut} onChange={(isShut: boolean) => change({ ...span, hours: isShut ? [] : [[540, 720]] })} options={[{ value: true, label: t("closedDay") }, { value: false, label: t("otherHours") }]} />
      {!isShut && <Times name={name} ranges={span.hours} change={(hours) => change({ ...span, hours })} />}
      <Checkbox checked={isYearly} onChange={() => change({ ...span, days: span.days.map((date) => (isYearly ? `${year}-${date}` : date.slice(5))) })}>{t("everyYear")}</Checkbox>
      <Button type="text" size="small" aria-label={`${t("remove")} ${name}`} onClick={() => change(undefined)}>✕</Button>
    </div>
  );
}
