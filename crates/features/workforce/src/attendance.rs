//! When people signed in and out and took breaks, against their shifts. It is computed from the recorded states of agents.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::objects::{ObjectKey, PERSON};
use tandem_center::{AgentState, Center};
use tandem_records::grain::Grain;
use tandem_records::presence::{self, Stint};
use tandem_records::retention;

use crate::absence::{Absence, AbsenceKind, Absences};
use crate::shift::{self, Shift};
use crate::{DAY_MS, HOUR_MS, MINUTE_MS};

/// Time so long before and after a shift still belongs to it.
const MARGIN_MS: i64 = 2 * HOUR_MS;

/// The states that people are in now, which are not recorded yet.
#[derive(Clone, Debug, Default)]
pub struct Present {
    now: i64,
    stints: BTreeMap<String, Stint>,
}

impl Present {
    /// At this time, in Unix milliseconds.
    #[must_use]
    pub fn of(center: &Center, now: i64) -> Self {
        let here =
            center.agents().filter(|agent| !matches!(agent.state, AgentState::LoggedOut { .. }));
        let stints = here.map(|agent| {
            let reason = if let AgentState::NotReady { reason, .. } = &agent.state {
                Some(reason.to_string())
            } else {
                None
            };
            (agent.id.to_string(), Stint { from: agent.entered.0.cast_signed(), to: now, reason })
        });
        Self { now, stints: stints.collect() }
    }

    /// With nobody signed in.
    #[must_use]
    pub fn nobody(now: i64) -> Self {
        Self { now, ..Self::default() }
    }

    /// A person's stints in a period, cut to it.
    fn stints(
        &self,
        db: &Connection,
        person: &str,
        (from, to): (i64, i64),
    ) -> rusqlite::Result<Vec<Stint>> {
        let mut stints = presence::stints(db, person, (from, to))?;
        // The rows may have got it since the centre was asked.
        let end = stints.last().map_or(from, |last| last.to);
        stints.extend(
            self.stints.get(person).map(|live| Stint { from: live.from.max(end), ..live.clone() }),
        );
        stints
            .iter_mut()
            .for_each(|stint| (stint.from, stint.to) = (stint.from.max(from), stint.to.min(to)));
        stints.retain(|stint| stint.from < stint.to);
        Ok(stints)
    }

    /// How somebody has begun the expected parts of a shift, and how much of them they missed before that.
    fn arrival(
        &self,
        db: &Connection,
        (shift, expected): (&Shift, &[(i64, i64)]),
        (grace_ms, kept_from): (i64, i64),
    ) -> rusqlite::Result<(AttendanceStatus, i64)> {
        if shift.from < kept_from {
            return Ok((AttendanceStatus::Expired, 0));
        }
        let Some((&(from, _), &(_, to))) = expected.first().zip(expected.last()) else {
            return Ok((AttendanceStatus::Excused, 0));
        };
        if presence::changes_state(db, &shift.person, (from, to.min(from + grace_ms)))? {
            return Ok((AttendanceStatus::OnTime, 0));
        }
        let live = self.stints.get(&shift.person).filter(|live| live.to > from);
        let first =
            presence::first_seen(db, &shift.person, from)?.or(live.map(|live| live.from.max(from)));
        Ok(match first.filter(|first| *first < to).map(|first| overlap(expected, (from, first))) {
            Some(late) if late > grace_ms => (AttendanceStatus::Late, late),
            Some(_) => (AttendanceStatus::OnTime, 0),
            None if self.now <= from + grace_ms => (AttendanceStatus::Planned, 0),
            None if kept_from == 0 && Some(to) <= self.first_use(db)? => {
                (AttendanceStatus::Expired, 0)
            }
            None => (AttendanceStatus::Absent, 0),
        })
    }

    /// When somebody first signed in. An imported roster may have shifts from before the installation.
    fn first_use(&self, db: &Connection) -> rusqlite::Result<Option<i64>> {
        Ok(presence::first_recorded(db)?
            .or_else(|| self.stints.values().map(|live| live.from).min()))
    }
}

/// The milliseconds of `parts` that lie in a period.
fn overlap(parts: &[(i64, i64)], (from, to): (i64, i64)) -> i64 {
    parts.iter().map(|(start, end)| (to.min(*end) - from.max(*start)).max(0)).sum()
}

/// How somebody has begun a shift.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AttendanceStatus {
    /// It has not begun.
    Planned,
    /// They were signed in when it began, or within the tolerance.
    OnTime,
    /// They signed in later.
    Late,
    /// They have not been signed in during it.
    Absent,
    /// They worked without a shift.
    #[default]
    Unplanned,
    /// The agents' states of that time have been deleted, or nobody had signed in yet, so it is not known.
    Expired,
    /// They were on leave, for the whole shift if they had one.
    Leave,
    /// They were excused, for the whole shift if they had one.
    Excused,
}

impl AttendanceStatus {
    fn of(absence: &Absence) -> Self {
        match absence.kind {
            AbsenceKind::Leave => Self::Leave,
            AbsenceKind::Excused => Self::Excused,
        }
    }
}

/// The tolerance for lateness, and the time before which retention has deleted agents' states.
fn limits(db: &Connection) -> rusqlite::Result<(i64, i64)> {
    let grace_ms = i64::from(shift::grace_minutes(db)?) * MINUTE_MS;
    Ok((grace_ms, retention::expired(db)?.before.0.cast_signed()))
}

/// One person's shift, or their absence or work outside of shifts on one day. Times are Unix milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Attendance {
    /// Their login name.
    pub person: String,
    /// The shift.
    pub shift: Option<Shift>,
    /// Their leave and excused absence. That time counts neither as late nor as left early.
    pub absences: Vec<Absence>,
    /// How they began it.
    pub status: AttendanceStatus,
    /// When they first signed in.
    pub signed_in: Option<i64>,
    /// When they last signed out; none while they are signed in.
    pub signed_out: Option<i64>,
    /// How late they were, if beyond the tolerance.
    pub late_ms: i64,
    /// How early they left, if beyond the tolerance.
    pub early_ms: i64,
    /// The time in which they were ready, in a call or in wrap-up.
    pub worked_ms: i64,
    /// The time in which they were not ready, by reason.
    pub breaks: BTreeMap<String, i64>,
}

impl Attendance {
    fn of_absence(absence: &Absence) -> Self {
        let (person, status) = (absence.person.clone(), AttendanceStatus::of(absence));
        Self { person, status, absences: vec![absence.clone()], ..Self::default() }
    }

    fn add(&mut self, stints: Vec<Stint>, now: i64) {
        for Stint { from, to, reason } in stints {
            self.signed_in.get_or_insert(from);
            self.signed_out = Some(to).filter(|to| *to < now);
            *reason.map_or(&mut self.worked_ms, |reason| self.breaks.entry(reason).or_default()) +=
                to - from;
        }
    }

    fn begins(&self) -> Option<i64> {
        self.shift
            .as_ref()
            .map(|shift| shift.from)
            .or(self.absences.first().map(|absence| absence.from))
            .or(self.signed_in)
    }
}

/// Of people who have left: they were not absent from shifts that began after that.
pub(crate) fn until_leaving(
    db: &Connection,
    rows: Vec<Attendance>,
) -> rusqlite::Result<Vec<Attendance>> {
    let mut kept = Vec::new();
    for own in rows.chunk_by(|one, other| one.person == other.person) {
        let last = tandem_records::revisions::versions(
            db,
            &ObjectKey::new(PERSON, &own[0].person),
            (None, 1),
        )?;
        let left = last.first().map(|version| version.at.cast_signed());
        kept.extend(
            own.iter().filter(|row| row.begins() < left || row.signed_in.is_some()).cloned(),
        );
    }
    Ok(kept)
}

/// The shifts that begin in a period and the work outside of shifts, by person and time.
pub(crate) fn report(
    db: &Connection,
    people: &[String],
    ((from, to), zone): ((i64, i64), &TimeZone),
    present: &Present,
) -> rusqlite::Result<Vec<Attendance>> {
    let _snapshot = tandem_store::snapshot(db)?;
    let limits @ (grace_ms, _) = limits(db)?;
    let shifts = shift::between(db, (from - DAY_MS, to + 2 * DAY_MS))?;
    let absences = Absences::around(db, (from, to))?;
    let days =
        Grain::Day.begins((from.cast_unsigned(), to.cast_unsigned()), zone).unwrap_or_default();
    let days: Vec<i64> = days.into_iter().map(u64::cast_signed).chain([to]).collect();
    let mut rows = Vec::new();
    for person in people {
        let first = shifts.partition_point(|shift| shift.person < *person);
        let own: Vec<&Shift> =
            shifts[first..].iter().take_while(|shift| shift.person == *person).collect();
        let (windows, mut found) = (windows(&own), Vec::new());
        for (shift, window) in
            own.iter().zip(&windows).filter(|(shift, _)| (from..to).contains(&shift.from))
        {
            let expected = absences.expected(shift);
            let (status, late_ms) = present.arrival(db, (shift, &expected), limits)?;
            let covering = Vec::from_iter(
                absences.of(person).iter().filter(|absence| covers(absence, shift)).cloned(),
            );
            let mut row = Attendance {
                person: person.clone(),
                shift: Some((*shift).clone()),
                status: covering
                    .first()
                    .filter(|_| expected.is_empty())
                    .map_or(status, AttendanceStatus::of),
                absences: covering,
                late_ms,
                ..Attendance::default()
            };
            row.add(present.stints(db, person, *window)?, present.now);
            let early = row
                .signed_out
                .filter(|_| status != AttendanceStatus::Absent && present.now >= shift.to);
            row.early_ms = early
                .map(|out| overlap(&expected, (out, shift.to)))
                .filter(|early| *early > grace_ms)
                .unwrap_or_default();
            found.push(row);
        }
        for day in days.windows(2) {
            let (mut row, mut since) =
                (Attendance { person: person.clone(), ..Attendance::default() }, day[0]);
            for (start, end) in windows
                .iter()
                .copied()
                .filter(|(start, _)| *start < day[1])
                .chain([(day[1], day[1])])
            {
                if since < start {
                    row.add(present.stints(db, person, (since, start))?, present.now);
                }
                since = since.max(end);
            }
            found.extend(Some(row).filter(|row| row.signed_in.is_some()));
        }
        let without_shift = absences.of(person).iter().filter(|absence| {
            (from..to).contains(&absence.from) && !own.iter().any(|shift| covers(absence, shift))
        });
        found.extend(without_shift.map(Attendance::of_absence));
        found.sort_by_key(Attendance::begins);
        rows.append(&mut found);
    }
    Ok(rows)
}

fn covers(absence: &Absence, shift: &Shift) -> bool {
    absence.part_of((shift.from, shift.to)).is_some()
}

/// The time that belongs to each of one person's shifts. Two that are close share what lies between them.
fn windows(shifts: &[&Shift]) -> Vec<(i64, i64)> {
    let mut windows: Vec<_> =
        shifts.iter().map(|shift| (shift.from - MARGIN_MS, shift.to + MARGIN_MS)).collect();
    for (at, pair) in shifts.windows(2).enumerate() {
        let middle = pair[0].to.midpoint(pair[1].from);
        (windows[at].1, windows[at + 1].0) =
            (windows[at].1.min(middle), windows[at + 1].0.max(middle));
    }
    windows
}

/// The shifts of a period that have begun and are neither excused nor expired, each with whether its person was on time.
///
/// # Errors
/// The rows cannot be read.
pub fn punctuality(
    db: &Connection,
    period: (i64, i64),
    present: &Present,
) -> rusqlite::Result<Vec<(Shift, bool)>> {
    let (limits, mut begun) = (limits(db)?, Vec::new());
    let period = (period.0, period.1.min(present.now));
    let absences = Absences::around(db, period)?;
    for shift in shift::between(db, period)?.into_iter().filter(|shift| shift.from >= period.0) {
        let (status, _) = present.arrival(db, (&shift, &absences.expected(&shift)), limits)?;
        if matches!(
            status,
            AttendanceStatus::OnTime | AttendanceStatus::Late | AttendanceStatus::Absent
        ) {
            begun.push((shift, status == AttendanceStatus::OnTime));
        }
    }
    Ok(begun)
}
