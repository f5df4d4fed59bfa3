//! Worked examples of the plan and attendance.

use jiff::tz::TimeZone;
use rusqlite::Connection;
use tandem_api::auth::staff::StaffMember;
use tandem_center::directory::Role;
use tandem_center::{AgentId, Millis, Record};
use tandem_cluster::records::Records;
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_store::{Catalog, outcome, record};

use crate::absence::{self, Absence, AbsenceChanges, AbsenceKind};
use crate::attendance::{self, Present};
use crate::codes::{self, CODES_MAX, ShiftCode, ShiftCodeChanges, ShiftCodeKind};
use crate::command::WorkforceCommand;
use crate::shift::{self, Shift, ShiftChanges, ShiftsChanged};
use crate::{DAY_MS, MINUTE_MS, Workforce, errors};

pub(crate) fn zone() -> TimeZone {
    TimeZone::get("Asia/Shanghai").unwrap()
}

/// A day of January 2027 and a time in Shanghai. The 4th is a Monday.
fn at(time: &str) -> i64 {
    format!("2027-01-{time}+08").parse::<jiff::Timestamp>().unwrap().as_millisecond()
}

pub(crate) fn written(ms: i64) -> String {
    let time = jiff::Timestamp::from_millisecond(ms).unwrap().to_zoned_datetime(zone());
    time.strftime("%d %H:%M").to_string()
}

fn shift(person: &str, from: &str, to: &str) -> Shift {
    Shift { person: person.to_owned(), from: at(from), to: at(to), note: String::new() }
}

pub(crate) fn lines(shifts: &[Shift]) -> Vec<String> {
    let line = |of: &Shift| format!("{} {} to {}", of.person, written(of.from), written(of.to));
    shifts.iter().map(line).collect()
}

pub(crate) fn people() -> [StaffMember; 4] {
    let people = [
        ("ana", "Ana Lee", "support"),
        ("ben", "张伟", "support"),
        ("cy", "王芳", "billing"),
        ("di", "王芳", "billing"),
    ];
    people.map(|(id, name, queue)| StaffMember {
        id: id.to_owned(),
        name: name.to_owned(),
        team: None,
        role: Role::Agent.into(),
        queues: vec![queue.to_owned()],
    })
}

struct Centre {
    db: Connection,
    index: u64,
    records: Records,
    _folder: tempfile::TempDir,
}

impl Centre {
    fn planning(add: &[Shift]) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records =
            Records::open(&path, Box::new(Sink::new(Catalog::of(&[&Workforce])))).unwrap();
        let mut centre = Self { db: Connection::open(&path).unwrap(), index: 0, records, _folder };
        centre.write(&Record::Agreed { version: tandem_center::version::NEWEST });
        centre.adds(Role::Supervisor, add).unwrap();
        centre
    }

    fn write(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    fn does(&mut self, role: Role, command: &WorkforceCommand) -> Result<ShiftsChanged, ErrorBody> {
        self.write(&record::<Workforce>(
            Millis(1),
            Some((AgentId::parse("sue").unwrap(), role)),
            command,
        ));
        outcome::<Workforce>(&self.db, self.index).unwrap().unwrap()
    }

    fn adds(&mut self, role: Role, add: &[Shift]) -> Result<ShiftsChanged, ErrorBody> {
        self.does(
            role,
            &WorkforceCommand::Plan(ShiftChanges { add: add.to_vec(), remove: Vec::new() }),
        )
    }

    /// With a reason, it is a break.
    fn was_there(&self, person: &str, reason: Option<&str>, from: &str, to: &str) {
        let text = "INSERT INTO stint VALUES (0, ?1, iif(?2 IS NULL, 'ready', 'not-ready'), ?2, NULL, ?3, ?4)";
        self.db.execute(text, (person, reason, at(from), at(to))).unwrap();
    }
}

#[test]
fn a_shift_replaces_those_it_overlaps_and_a_bad_one_changes_nothing() {
    let mut centre = Centre::planning(&[
        shift("ana", "04 22:00", "05 06:00"),
        shift("ana", "05 12:00", "05 18:00"),
    ]);
    let morning = shift("ana", "05 05:00", "05 12:00");
    let with_long = [morning.clone(), shift("ben", "05 05:00", "06 05:01")];
    assert_eq!(centre.adds(Role::Supervisor, &with_long), Err(errors::shift_length_invalid()));
    assert_eq!(centre.adds(Role::Agent, &with_long[..1]), Err(errors::shifts_forbidden()));
    assert_eq!(
        centre.adds(Role::Supervisor, &[morning]),
        Ok(ShiftsChanged { added: 1, replaced: 1, removed: 0 })
    );
    let plan = shift::between(&centre.db, (at("04 00:00"), at("07 00:00"))).unwrap();
    assert_eq!(lines(&plan), ["ana 05 05:00 to 05 12:00", "ana 05 12:00 to 05 18:00"]);
}

#[test]
fn a_supervisor_cannot_remove_or_move_their_own_shift_once_it_has_begun() {
    // Sue's commands are applied at the time 1.
    let of = |person: &str, from| Shift {
        person: person.to_owned(),
        from,
        to: from + DAY_MS,
        note: String::new(),
    };
    let mut centre = Centre::planning(&[of("sue", 0), of("sue", DAY_MS), of("ana", 0)]);
    let remove = |remove| WorkforceCommand::Plan(ShiftChanges { remove, add: Vec::new() });
    let missed = remove(vec![of("sue", 0)]);
    assert_eq!(centre.does(Role::Supervisor, &missed), Err(errors::shift_own_begun()));
    assert_eq!(
        centre.adds(Role::Supervisor, &[of("sue", MINUTE_MS)]),
        Err(errors::shift_own_begun())
    );
    assert_eq!(centre.adds(Role::Supervisor, &[of("sue", 0)]).unwrap().replaced, 1);
    let others = remove(vec![of("sue", DAY_MS), of("ana", 0)]);
    assert_eq!(centre.does(Role::Supervisor, &others).unwrap().removed, 2);
    assert_eq!(centre.does(Role::Administrator, &missed).unwrap().removed, 1);
}

#[test]
fn attendance_with_a_night_shift_lateness_breaks_and_unplanned_work() {
    let mut centre = Centre::planning(&[
        shift("ana", "04 22:00", "05 06:00"),
        shift("ben", "04 09:00", "04 17:00"),
        shift("ben", "05 09:00", "05 17:00"),
        shift("ben", "06 09:00", "06 17:00"),
        shift("cy", "04 09:00", "04 17:00"),
    ]);
    centre.was_there("ana", None, "04 21:50", "05 02:00");
    centre.was_there("ana", Some("meal"), "05 02:00", "05 02:30");
    centre.was_there("ana", None, "05 02:30", "05 06:10");
    centre.was_there("ana", None, "05 14:00", "05 15:00");
    centre.was_there("ben", None, "04 09:12", "04 16:00");
    centre.was_there("cy", None, "04 09:05", "04 16:55");
    let (period, present) = ((at("04 00:00"), at("07 00:00")), Present::nobody(at("06 08:00")));
    let rows =
        attendance::report(&centre.db, &people().map(|of| of.id), (period, &zone()), &present)
            .unwrap();
    let rows = rows.into_iter().map(|row| {
        let [first, last] =
            [row.signed_in, row.signed_out].map(|at| at.map_or("-".to_owned(), written));
        let minutes = [row.late_ms, row.early_ms, row.worked_ms].map(|ms| ms / MINUTE_MS);
        format!("{} {:?} {first} to {last} {minutes:?} {:?}", row.person, row.status, row.breaks)
    });
    // The minutes are: late, left early, worked.
    let expected = [
        r#"ana OnTime 04 21:50 to 05 06:10 [0, 0, 470] {"meal": 1800000}"#,
        "ana Unplanned 05 14:00 to 05 15:00 [0, 0, 60] {}",
        "ben Late 04 09:12 to 04 16:00 [12, 60, 408] {}",
        "ben Absent - to - [0, 0, 0] {}",
        "ben Planned - to - [0, 0, 0] {}",
        "cy OnTime 04 09:05 to 04 16:55 [0, 0, 470] {}",
    ];
    assert_eq!(Vec::from_iter(rows), expected);
    let on_time = |centre: &Centre| {
        let begun = attendance::punctuality(&centre.db, period, &present).unwrap();
        Vec::from_iter(
            begun.iter().map(|(shift, is_on_time)| format!("{} {is_on_time}", shift.person)),
        )
    };
    assert_eq!(on_time(&centre), ["ana true", "ben false", "ben false", "cy true"]);
    centre.does(Role::Supervisor, &WorkforceCommand::SetGrace(12)).unwrap();
    assert_eq!(on_time(&centre), ["ana true", "ben true", "ben false", "cy true"]);
}

#[test]
fn a_shift_before_the_installation_is_no_absence() {
    let shifts = [shift("ana", "04 09:00", "04 17:00"), shift("ana", "05 09:00", "05 17:00")];
    let centre = Centre::planning(&shifts);
    centre.was_there("ben", None, "05 08:00", "05 18:00");
    let (period, present) = ((at("04 00:00"), at("06 00:00")), Present::nobody(at("06 08:00")));
    let counted = attendance::punctuality(&centre.db, period, &present).unwrap();
    assert_eq!(counted, [(shifts[1].clone(), false)]);
}

#[test]
fn a_shift_whose_states_have_expired_is_no_absence() {
    let shifts = [shift("ana", "04 09:00", "04 17:00"), shift("ana", "05 09:00", "05 17:00")];
    let centre = Centre::planning(&shifts);
    centre.db.execute("UPDATE expired SET before_ms = ?1", [at("05 00:00")]).unwrap();
    let (period, present) = ((at("04 00:00"), at("06 00:00")), Present::nobody(at("06 08:00")));
    let rows = attendance::report(&centre.db, &["ana".into()], (period, &zone()), &present);
    let statuses: Vec<_> = rows.unwrap().iter().map(|row| format!("{:?}", row.status)).collect();
    assert_eq!(statuses, ["Expired", "Absent"]);
    let counted = attendance::punctuality(&centre.db, period, &present).unwrap();
    assert_eq!(counted, [(shifts[1].clone(), false)]);
}

fn away(person: &str, kind: AbsenceKind, from: &str, to: &str) -> Absence {
    Absence { person: person.to_owned(), from: at(from), to: at(to), kind, note: String::new() }
}

fn absent(add: &[Absence]) -> WorkforceCommand {
    WorkforceCommand::PlanAbsences(AbsenceChanges { add: add.to_vec(), remove: Vec::new() })
}

#[test]
fn leave_and_excused_time_count_neither_as_absent_nor_as_late_nor_as_left_early() {
    let mut centre = Centre::planning(&[
        shift("ana", "04 22:00", "05 06:00"),
        shift("ana", "05 22:00", "06 06:00"),
        shift("ben", "04 09:00", "04 17:00"),
        shift("ben", "05 09:00", "05 17:00"),
        shift("cy", "04 09:00", "04 17:00"),
    ]);
    let absences = [
        away("ana", AbsenceKind::Leave, "05 00:00", "06 00:00"),
        away("ana", AbsenceKind::Leave, "06 00:00", "07 00:00"),
        away("ben", AbsenceKind::Excused, "04 09:00", "04 11:00"),
        away("ben", AbsenceKind::Leave, "04 15:00", "04 18:00"),
        away("ben", AbsenceKind::Excused, "05 09:00", "05 10:00"),
        away("cy", AbsenceKind::Excused, "04 09:00", "04 17:00"),
    ];
    centre.does(Role::Supervisor, &absent(&absences)).unwrap();
    centre.was_there("ben", None, "04 11:02", "04 15:00");
    centre.was_there("ana", None, "04 22:00", "05 05:00");
    centre.was_there("ben", None, "05 10:20", "05 17:00");
    let (period, present) = ((at("04 00:00"), at("07 00:00")), Present::nobody(at("08 00:00")));
    let rows = attendance::report(
        &centre.db,
        &people().map(|person| person.id),
        (period, &zone()),
        &present,
    );
    let rows = rows.unwrap().into_iter().map(|row| {
        format!(
            "{} {:?} {:?}",
            row.person,
            row.status,
            [row.late_ms, row.early_ms].map(|ms| ms / MINUTE_MS)
        )
    });
    let expected = [
        "ana OnTime [0, 60]",
        "ana Leave [0, 0]",
        "ana Leave [0, 0]",
        "ben OnTime [0, 0]",
        "ben Late [20, 0]",
        "cy Excused [0, 0]",
    ];
    assert_eq!(Vec::from_iter(rows), expected);
    let on_time = |centre: &Centre| {
        let begun = attendance::punctuality(&centre.db, period, &present).unwrap();
        Vec::from_iter(begun.iter().map(|(_, is_on_time)| *is_on_time))
    };
    assert_eq!(on_time(&centre), [true, true, false]);
    let undo = AbsenceChanges { remove: absences[5..].to_vec(), add: Vec::new() };
    centre.does(Role::Supervisor, &WorkforceCommand::PlanAbsences(undo)).unwrap();
    assert_eq!(on_time(&centre), [true, true, false, false]);

    let before = Millis(at("06 00:00").cast_unsigned());
    centre.write(&Record::Expired(tandem_center::record::Period { from: Millis(0), before }));
    assert_eq!(absence::between(&centre.db, period).unwrap(), absences[1..2]);
}

#[test]
fn an_absence_lasts_a_day_at_most_and_supervisors_cannot_excuse_themselves_afterwards() {
    let mut centre = Centre::planning(&[Shift {
        person: "sue".into(),
        from: 0,
        to: DAY_MS,
        note: String::new(),
    }]);
    let long = away("sue", AbsenceKind::Excused, "04 00:00", "06 00:00");
    let own = absent(&[Absence { from: 0, to: MINUTE_MS, ..long.clone() }]);
    assert_eq!(
        centre.does(Role::Supervisor, &absent(&[long])),
        Err(errors::absence_length_invalid())
    );
    assert_eq!(centre.does(Role::Agent, &own), Err(errors::shifts_forbidden()));
    assert_eq!(centre.does(Role::Supervisor, &own), Err(errors::shift_own_begun()));
    centre.does(Role::Administrator, &own).unwrap();
    assert_eq!(centre.does(Role::Supervisor, &own).unwrap().replaced, 1);
}

pub(crate) fn code(name: &str, kind: ShiftCodeKind, hours: &str) -> ShiftCode {
    let (start, end) = hours.split_once('-').map(|(start, end)| (start.into(), end.into())).unzip();
    ShiftCode { name: name.to_owned(), kind, start, end }
}

#[test]
fn shift_codes_are_checked_and_replace_those_of_the_same_name() {
    let mut centre = Centre::planning(&[]);
    let mut adds = |add| {
        let changes = ShiftCodeChanges { add, remove: Vec::new() }.checked()?;
        centre.does(Role::Supervisor, &WorkforceCommand::SetCodes(changes))
    };
    let early = |name, hours| code(name, ShiftCodeKind::Shift, hours);
    for hours in ["", "6:00-14:00", "06:00-25:00"] {
        assert_eq!(adds(vec![early("E", hours)]), Err(errors::shift_code_hours_invalid("E")));
    }
    let (first, second) = (early("Early", "06:00-14:00"), early("EARLY", "07:00-15:00"));
    assert_eq!(
        adds(vec![first.clone(), second.clone()]),
        Err(errors::shift_code_repeated("Early"))
    );
    adds(vec![first]).unwrap();
    assert_eq!(adds(vec![second.clone()]).unwrap().replaced, 1);
    let many = (0..CODES_MAX).map(|number| code(&number.to_string(), ShiftCodeKind::DayOff, ""));
    assert_eq!(adds(many.collect()), Err(errors::shift_codes_too_many(CODES_MAX)));
    assert_eq!(Vec::from_iter(codes::read(&centre.db).unwrap().into_values()), [second]);
}
