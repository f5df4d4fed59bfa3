// A week of the shift plan as a calendar of people and days, with its coverage of the forecast.

import { App, Button, Select, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Change, Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { ImportButton } from "../imports/button";
import { useWork } from "../orders/asking";
import { UPLOAD_WITHIN_MS, Wrong } from "../orders/parts";
import { Hint, Sheet } from "../parts";
import { optionsOf } from "../quality/api";
import { refresh, useGet } from "../query";
import { periodOf } from "../reports/figures";
import { dayOf, daysIn } from "../reports/period-address";
import { useSendTo } from "../send";
import { AbsenceDialog } from "./absence-dialog";
import { CodesDialog, UnknownWords } from "./codes";
import { Coverage } from "./coverage";
import { type Edited, SHIFTS, ShiftDialog } from "./shift-dialog";
import { absenceName, dayName, daysLater, hoursOf, zone } from "./week";

/** Shifts that one request can change. */
const CHANGES_MAX = 2_000;

const after = ({ subject }: Change): boolean => subject === "workforce";

/** By person and day. */
function cellsOf<T extends Http.Shift | Http.Absence>(entries: T[] = []): Map<string, T[]> {
  const cells = new Map<string, T[]>();
  for (const entry of entries) {
    const key = `${entry.person} ${dayOf(entry.from)}`;
    cells.set(key, [...(cells.get(key) ?? []), entry]);
  }
  return cells;
}

export function Plan({ plans }: { plans: boolean }): ReactElement {
  const { t, language } = useText();
  const { api } = useDesk();
  const { message } = App.useApp();
  const send = useSendTo(SHIFTS);
  const work = useWork();
  const [{ week, queue, team }, setFilters] = useFilters();
  const [edited, edit] = useState<Edited>();
  const [absence, editAbsence] = useState<Pick<Http.Absence, "person" | "from" | "to">>();
  const [editsCodes, setEditsCodes] = useState(false);
  const { from, to } = periodOf("thisWeek", daysIn({ from: week, to: week })?.from);
  const query = (from: number, to: number): string =>
    String(new URLSearchParams({ from: String(from), to: String(to), zone: zone(), ...(queue && { queue }) }));
  const { answer: plan, error } = useGet<Http.ShiftPlan>(`${SHIFTS}?${query(from, to)}`, {
    after,
    keepsPrevious: true,
  });
  const coverage = useGet<Http.ShiftCoverage[]>(plans ? `${SHIFTS}/coverage?${query(from, to)}` : undefined, { after });
  const days = Array.from({ length: 7 }, (_, day) => daysLater(from, day));
  const people = (plan?.staff.people ?? []).filter((person) => !team || person.team === team);
  const byCell = cellsOf(plan?.shifts);
  const absences = cellsOf(plan?.absences);

  /** Days that have a shift already keep it. */
  async function copyLastWeek(): Promise<void> {
    const first = daysLater(from, -7);
    const { shifts } = await api.ask<Http.ShiftPlan>(`${SHIFTS}?${query(first, from)}`);
    const moved = shifts
      .filter((shift) => shift.from >= first)
      .map((shift) => ({ ...shift, from: daysLater(shift.from, 7), to: daysLater(shift.to, 7) }));
    const add = moved.filter(
      ({ person, from }) => people.some(({ id }) => id === person) && !byCell.has(`${person} ${dayOf(from)}`),
    );
    for (let at = 0; at < add.length; at += CHANGES_MAX)
      await send("POST", "", { add: add.slice(at, at + CHANGES_MAX) });
    void message.success(t("shiftsCopied", { count: add.length }));
  }
  async function take(path: string, body: File): Promise<void> {
    const { added, replaced, absences } = await api.ask<Http.ShiftsImported>(path, {
      method: "POST",
      body,
      within: UPLOAD_WITHIN_MS,
    });
    await refresh(SHIFTS);
    void message.success(t("shiftsImported", { added, replaced, absences }));
  }
  function cell(person: Http.StaffMember, day: number): ReactElement {
    const key = `${person.id} ${dayOf(day)}`;
    const where = `${person.name}, ${dayName(day, language)}`;
    const entry = (
      label: string,
      note: string | undefined,
      open: () => void,
      type: "default" | "dashed",
    ): ReactElement => (
      <div key={label}>
        {plans ? (
          <Button size="small" type={type} aria-label={`${label}, ${where}`} onClick={open}>
            {label}
          </Button>
        ) : (
          <b>{label}</b>
        )}
        <div className="soft small">{note}</div>
      </div>
    );
    return (
      <td key={day}>
        <div className="shift-cell">
          {byCell
            .get(key)
            ?.map((shift) => entry(hoursOf(shift), shift.note, () => edit({ person, day, shift }), "default"))}
          {absences.get(key)?.map((away) => entry(absenceName(away, t), away.note, () => editAbsence(away), "dashed"))}
          {plans && (
            <Button
              size="small"
              type="text"
              aria-label={`${t("shiftAdd")}, ${where}`}
              onClick={() => edit({ person, day })}
            >
              +
            </Button>
          )}
        </div>
      </td>
    );
  }
  const select = (
    name: "queue" | "team",
    value: string | undefined,
    names: Record<string, string> = {},
  ): ReactElement => (
    <Select
      allowClear
      className="staff-choice"
      aria-label={t(name)}
      placeholder={t(name)}
      value={value ?? null}
      options={optionsOf(names)}
      onChange={(chosen?: string | null) => setFilters({ [name]: chosen ?? "" })}
    />
  );
  return (
    <div className="stack">
      <div className="row">
        <Button onClick={() => setFilters({ week: dayOf(daysLater(from, -7)) })}>{t("shiftWeekBefore")}</Button>
        <Button onClick={() => setFilters({ week: "" })}>{t("thisWeek")}</Button>
        <Button onClick={() => setFilters({ week: dayOf(to) })}>{t("shiftWeekAfter")}</Button>
        {plans && (
          <>
            {select("queue", queue, plan?.staff.queues)}
            {select("team", team, plan?.staff.teams)}
            <Button disabled={work.isBusy} onClick={() => work.does(copyLastWeek)}>
              {t("shiftsCopy")}
            </Button>
            <Button onClick={() => editAbsence({ person: "", from, to: daysLater(from, 1) })}>{t("absenceAdd")}</Button>
            <Button onClick={() => setEditsCodes(true)}>{t("shiftCodes")}</Button>
            <ImportButton<Http.ShiftsImported>
              label={t("shiftsImport")}
              route={`${SHIFTS}/import?${new URLSearchParams({ zone: zone() })}`}
              limitMib={8}
              run={take}
              question={({ unknown_words: words }, again) =>
                words.length > 0 && <UnknownWords words={words} saved={again} />
              }
            />
          </>
        )}
      </div>
      <Wrong error={work.error ?? error ?? coverage.error} />
      {coverage.answer && <Coverage slots={coverage.answer} period={{ from, to }} />}
      <Sheet data-testid="shift-plan">
        {!plan && !error && <Spin />}
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it */}
        <div className="wide" tabIndex={0}>
          <table className="list">
            <thead>
              <tr>
                <th>{t("name")}</th>
                {days.map((day) => (
                  <th key={day}>{dayName(day, language)}</th>
                ))}
              </tr>
            </thead>
            <tbody>
              {people.map((person) => (
                <tr key={person.id}>
                  <th scope="row">{person.name}</th>
                  {days.map((day) => cell(person, day))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
        <Hint>{plans ? t("shiftsFileHint", { zone: zone() }) : t("shiftsZone", { zone: zone() })}</Hint>
      </Sheet>
      {edited && <ShiftDialog edited={edited} days={days} codes={plan?.codes ?? []} close={() => edit(undefined)} />}
      {absence && <AbsenceDialog people={people} absence={absence} close={() => editAbsence(undefined)} />}
      {editsCodes && plan && <CodesDialog codes={plan.codes} close={() => setEditsCodes(false)} />}
    </div>
  );
}
