// A week of the shift plan as a calendar of people and days, with its coverage of the forecast.

import { App, Button, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Http } from "tandem-client";

import { useFilters } from "../address";
import { useDesk, useText } from "../context";
import { ImportButton } from "../imports/button";
import { useNames } from "../names";
import { UPLOAD_WITHIN_MS, Wrong } from "../orders/parts";
import { Hint, Sheet } from "../parts";
import { useRead } from "../read";
import { periodOf } from "../reports/figures";
import { dayOf, daysIn } from "../reports/period-address";
import type { Takes } from "../routes";
import { VisibleRows } from "../visible-rows";
import { useWrite } from "../write";
import { AbsenceDialog } from "./absence-dialog";
import { CodesDialog, UnknownWords } from "./codes";
import { Coverage } from "./coverage";
import { ChoiceFilter, NameFilter, namedIn } from "./filters";
import { type Edited, ShiftDialog } from "./shift-dialog";
import { absenceName, dayName, daysLater, hoursOf, zone } from "./week";

/** Shifts that one request can change. */
const CHANGES_MAX = 2_000;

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
  const name = useNames();
  const { run, isBusy } = useWrite();
  const [filters, setFilters] = useFilters();
  const { week, queue, team } = filters;
  const [edited, edit] = useState<Edited>();
  const [absence, editAbsence] = useState<Pick<Http.Absence, "person" | "from" | "to">>();
  const [editsCodes, setEditsCodes] = useState(false);
  const { from, to } = periodOf("thisWeek", daysIn({ from: week, to: week })?.from);
  const query = { from, to, zone: zone(), queue: queue || null };
  const { answer: plan, error } = useRead("GET /shifts", { query }, { keepsPrevious: true });
  const coverage = useRead("GET /shifts/coverage", plans ? { query } : undefined);
  const days = Array.from({ length: 7 }, (_, day) => daysLater(from, day));
  const people = namedIn(filters, plan?.staff.people).filter((person) => !team || person.team === team);
  const byCell = cellsOf(plan?.shifts);
  const absences = cellsOf(plan?.absences);

  /** Days that have a shift already keep it. */
  async function copyLastWeek(): Promise<void> {
    const first = daysLater(from, -7);
    const { shifts } = await api.call("GET /shifts", { query: { ...query, from: first, to: from } });
    const moved = shifts
      .filter((shift) => shift.from >= first)
      .map((shift) => ({ ...shift, from: daysLater(shift.from, 7), to: daysLater(shift.to, 7) }));
    const add = moved.filter(
      ({ person, from }) => people.some(({ id }) => id === person) && !byCell.has(`${person} ${dayOf(from)}`),
    );
    for (let at = 0; at < add.length; at += CHANGES_MAX)
      await api.call("POST /shifts", { json: { add: add.slice(at, at + CHANGES_MAX) } });
    void message.success(t("shiftsCopied", { count: add.length }));
  }
  async function take(input: Takes<"POST /shifts/import">): Promise<void> {
    const { added, replaced, absences } = await api.call("POST /shifts/import", input, { timeoutMs: UPLOAD_WITHIN_MS });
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
  const select = (kind: "queue" | "team", known: Record<string, string> = {}): ReactElement => (
    <ChoiceFilter name={kind} options={Object.keys(known).map((value) => ({ value, label: name(kind, value) }))} />
  );
  const row = (person: Http.StaffMember): ReactElement => (
    <tr key={person.id}>
      <th scope="row">{person.name}</th>
      {days.map((day) => cell(person, day))}
    </tr>
  );
  return (
    <div className="stack">
      <div className="row">
        <Button onClick={() => setFilters({ week: dayOf(daysLater(from, -7)) })}>{t("shiftWeekBefore")}</Button>
        <Button onClick={() => setFilters({ week: "" })}>{t("thisWeek")}</Button>
        <Button onClick={() => setFilters({ week: dayOf(to) })}>{t("shiftWeekAfter")}</Button>
        {plans && (
          <>
            <NameFilter />
            {select("queue", plan?.staff.queues)}
            {select("team", plan?.staff.teams)}
            <Button disabled={isBusy} onClick={() => run(copyLastWeek)}>
              {t("shiftsCopy")}
            </Button>
            <Button onClick={() => editAbsence({ person: "", from, to: daysLater(from, 1) })}>{t("absenceAdd")}</Button>
            <Button onClick={() => setEditsCodes(true)}>{t("shiftCodes")}</Button>
            <ImportButton
              label={t("shiftsImport")}
              route="POST /shifts/import"
              input={{ query: { zone: zone() } }}
              limitMib={8}
              run={take}
              question={({ unknown_words: words }, again) =>
                words.length > 0 && <UnknownWords words={words} saved={again} />
              }
            />
          </>
        )}
      </div>
      <Wrong error={error ?? coverage.error} />
      {coverage.answer && <Coverage slots={coverage.answer} from={from} to={to} />}
      <Sheet data-testid="shift-plan">
        {!plan && !error && <Spin />}
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it */}
        <div className="wide" tabIndex={0}>
          <table className="list shift-plan">
            <thead>
              <tr>
                <th>{t("name")}</th>
                {days.map((day) => (
                  <th key={day}>{dayName(day, language)}</th>
                ))}
              </tr>
            </thead>
            <VisibleRows items={people} row={row} />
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
