// Who signed in when, who was late, and breaks by reason.

import { Button, Checkbox, InputNumber, Spin } from "antd";
import { type ReactElement, useState } from "react";
import type { Agent, Http } from "tandem-client";

import { useFilters } from "../address";
import { useText } from "../context";
import { ExportButton } from "../export-button";
import type { Colour } from "../frame/theme";
import { Wrong } from "../orders/parts";
import { Mark, reasonOf, Sheet, Vacant } from "../parts";
import { useRead } from "../read";
import { periodIn } from "../reports/period-address";
import { PeriodFilter } from "../reports/period-filter";
import { workbook } from "../reports/workbook";
import { Field, Headings, SaveDialog } from "../sales/parts";
import { clock, type Key } from "../text";
import { VisibleRows } from "../visible-rows";
import { AbsenceDialog } from "./absence-dialog";
import { NameFilter, namedIn } from "./filters";
import { absenceName, dayName, hoursOf, timeOf, zone } from "./week";

const STATUSES: Record<Http.AttendanceStatus, [Key, Colour]> = {
  planned: ["shiftUpcoming", "away"],
  "on-time": ["shiftOnTime", "free"],
  late: ["shiftLate", "held"],
  absent: ["shiftAbsent", "talks"],
  unplanned: ["shiftUnplanned", "away"],
  expired: ["shiftExpired", "away"],
  leave: ["absenceLeave", "away"],
  excused: ["absenceExcused", "away"],
};

const TEXTS: Key[] = ["name", "shiftDay", "shift", "state", "shiftSignedIn", "shiftSignedOut", "shiftBreaks"];
const FIGURES: Key[] = ["shiftLateBy", "shiftEarlyBy", "shiftWorked"];

/** The part of a shift that was missed, in whole minutes: all of it, its beginning or its end. */
function missed({ person, status, signed_in, signed_out }: Http.Attendance, { from, to }: Http.Shift): Http.Shift {
  if (status === "absent") return { person, from, to };
  if (status !== "late") return { person, from: signed_out ?? from, to };
  return { person, from, to: signed_in && signed_in > from ? Math.ceil(signed_in / 60_000) * 60_000 : to };
}

export function Attendance({ plans }: { plans: boolean }): ReactElement {
  const { t, language } = useText();
  const [filters, setFilters] = useFilters();
  const [grace, setGrace] = useState<number | null>();
  const [excused, excuse] = useState<Http.Shift>();
  const fallback = plans ? "today" : "thisWeek";
  const { from, to } = periodIn(filters, fallback);
  // Somebody becomes late as time passes, without a write.
  const options = { everyMs: to - from < 2 * 86_400_000 ? 30_000 : undefined, throttleMs: 2_000 };
  const { answer, error } = useRead("GET /attendance", { query: { from, to, zone: zone() } }, options);
  const isIrregular = ({ status, early_ms }: Http.Attendance): boolean =>
    ["late", "absent"].includes(status) || early_ms > 0;
  const names = new Map(namedIn(filters, answer?.staff.people).map(({ id, name }) => [id, name]));
  const rows = (answer?.rows ?? []).filter(
    (row) => (!filters["q"] || names.has(row.person)) && (!filters["irregular"] || isIrregular(row)),
  );
  const reason = (reason: string): string =>
    reasonOf({ state: "not-ready", reason } as Agent, answer?.reasons ?? {}, t) ?? t("notReady");
  const begins = (row: Http.Attendance): number => row.shift?.from ?? row.absences[0]?.from ?? row.signed_in ?? 0;
  const absences = (row: Http.Attendance): string =>
    row.absences.map((absence) => `${absenceName(absence, t)} ${absence.note ?? ""}`.trim()).join(", ");
  const breaks = (row: Http.Attendance): string =>
    Object.entries(row.breaks)
      .map(([why, ms]) => `${reason(why)} ${clock(ms)}`)
      .join(", ");

  async function excel(): Promise<Blob> {
    const reasons = [...new Set(rows.flatMap((row) => Object.keys(row.breaks)))];
    const kinds = ["text", "date", "text", "text", "time", "time"] as const;
    const columns = [
      ...kinds.map((kind, place) => ({ title: t(TEXTS[place] ?? "name"), kind })),
      ...[...FIGURES.map((key) => t(key)), ...reasons.map(reason)].map((title) => ({
        title,
        kind: "seconds" as const,
      })),
      { title: t("absence"), kind: "text" as const },
    ];
    const cells = rows.map((row) => [
      names.get(row.person),
      begins(row),
      row.shift ? hoursOf(row.shift) : undefined,
      t(STATUSES[row.status][0]),
      row.signed_in ?? undefined,
      row.signed_out ?? undefined,
      ...[row.late_ms, row.early_ms, row.worked_ms, ...reasons.map((why) => row.breaks[why] ?? 0)].map(
        (ms) => ms / 1_000,
      ),
      absences(row),
    ]);
    return workbook([{ name: t("attendance"), columns, rows: cells }]);
  }
  function line(row: Http.Attendance): ReactElement {
    const [status, tone] = STATUSES[row.status];
    return (
      <tr key={`${row.person} ${begins(row)} ${row.status}`}>
        <th scope="row">{names.get(row.person)}</th>
        <td>{dayName(begins(row), language)}</td>
        <td>{row.shift ? hoursOf(row.shift) : "–"}</td>
        <td>
          <Mark tone={tone}>{t(status)}</Mark>{" "}
          {plans && isIrregular(row) && (
            <Button size="small" onClick={() => row.shift && excuse(missed(row, row.shift))}>
              {t("absenceExcuse")}
            </Button>
          )}
          {absences(row) !== t(status) && <div className="soft small">{absences(row)}</div>}
        </td>
        <td>{row.signed_in ? timeOf(row.signed_in) : "–"}</td>
        <td>{row.signed_out ? timeOf(row.signed_out) : "–"}</td>
        <td>{breaks(row)}</td>
        <td className="number">{row.late_ms ? clock(row.late_ms) : ""}</td>
        <td className="number">{row.early_ms ? clock(row.early_ms) : ""}</td>
        <td className="number">{clock(row.worked_ms)}</td>
      </tr>
    );
  }
  return (
    <div className="stack">
      <div className="row">
        <PeriodFilter fallback={fallback} />
        {plans && <NameFilter />}
        <Checkbox
          checked={Boolean(filters["irregular"])}
          onChange={(event) => setFilters({ irregular: event.target.checked ? "1" : "" })}
        >
          {t("shiftOnlyIrregular")}
        </Checkbox>
        {plans && answer && (
          <Button onClick={() => setGrace(answer.grace_minutes)}>
            {t("shiftGraceIs", { minutes: answer.grace_minutes })}
          </Button>
        )}
        <ExportButton name="attendance" disabled={rows.length === 0} file={excel} />
      </div>
      <Sheet data-testid="attendance">
        <Wrong error={error} />
        {!answer && !error && <Spin />}
        {answer && rows.length === 0 && <Vacant title={t("shiftNoAttendance")} />}
        {rows.length > 0 && (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
          <div className="wide" tabIndex={0}>
            <table className="list">
              <Headings texts={TEXTS} figures={FIGURES} />
              <VisibleRows items={rows} row={line} />
            </table>
          </div>
        )}
      </Sheet>
      {excused && (
        <AbsenceDialog people={answer?.staff.people ?? []} absence={excused} close={() => excuse(undefined)} />
      )}
      {grace !== undefined && (
        <SaveDialog
          title={t("shiftGrace")}
          close={() => setGrace(undefined)}
          save={(call) => call("PUT /shifts/grace", { json: { minutes: grace ?? 0 } })}
        >
          <Field label={t("shiftGraceHint")}>
            <InputNumber min={0} max={60} precision={0} value={grace} onChange={setGrace} />
          </Field>
        </SaveDialog>
      )}
    </div>
  );
}
