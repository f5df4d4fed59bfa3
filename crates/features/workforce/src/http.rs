//! Shifts and attendance over HTTP. Below a supervisor, people see only their own.

use std::collections::BTreeMap;
use std::time::Duration;

use actix_web::web;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::staff::Staff;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;

use crate::absence::{self, Absence, AbsenceChanges};
use crate::attendance::{self, Attendance, Present};
use crate::codes::{self, ShiftCode, ShiftCodeChanges};
use crate::command::WorkforceCommand;
use crate::permissions::{PLAN_SHIFTS, WORKFORCE};
use crate::shift::{self, Shift, ShiftChanges, ShiftsChanged, TIME_MAX};
use crate::{DAY_MS, Workforce, errors};

const BODY: (usize, &str) = (512 << 10, "a request");

/// Days of a period. Attendance reads every state of every agent in it.
const DAYS_MAX: i64 = 62;
const ATTENDANCE_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/shifts", "The shift plan; for agents, their own shifts", &plan)
        .for_any_person(WORKFORCE),
    post("/api/v1/shifts", "Adds and removes up to 2,000 shifts", &change)
        .named("changeShifts")
        .needs(PLAN_SHIFTS),
    post(
        "/api/v1/shifts/absences",
        "Adds and removes up to 2,000 days of leave or excused absence",
        &change_absences,
    )
    .named("changeAbsences")
    .needs(PLAN_SHIFTS),
    post(
        "/api/v1/shifts/codes",
        "Adds and removes named shifts and other words of rosters",
        &change_codes,
    )
    .named("changeShiftCodes")
    .needs(PLAN_SHIFTS),
    put("/api/v1/shifts/grace", "Sets the tolerance for lateness", &set_grace).needs(PLAN_SHIFTS),
    get("/api/v1/attendance", "Sign-ins, breaks and lateness; for agents, their own", &attended)
        .for_any_person(WORKFORCE),
];

/// A period of 62 days at most.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ShiftsQuery {
    /// Its beginning, in Unix milliseconds; now by default.
    from: Option<i64>,
    /// Its end; a week later by default.
    to: Option<i64>,
    /// The time zone of its days; by default the centre's, or else UTC.
    zone: Option<String>,
    /// Only this queue, or the people who serve it.
    pub queue: Option<String>,
}

/// The tolerance for lateness.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ShiftGrace {
    /// From 0 to 60.
    minutes: u8,
}

/// The shifts of a period.
#[derive(Debug, Serialize, JsonSchema)]
struct ShiftPlan {
    /// The people whom you supervise, or you.
    staff: Staff,
    /// Their shifts that touch the period.
    shifts: Vec<Shift>,
    /// Their leave and excused absence in the period.
    absences: Vec<Absence>,
    /// The centre's shift codes.
    codes: Vec<ShiftCode>,
}

/// The attendance in a period.
#[derive(Debug, Serialize, JsonSchema)]
struct AttendanceReport {
    /// The people whom you supervise, or you.
    staff: Staff,
    /// By person and time.
    rows: Vec<Attendance>,
    /// The minutes up to which nobody is late.
    grace_minutes: u8,
    /// The names of the configured reasons for not being ready.
    reasons: BTreeMap<String, String>,
}

impl ShiftsQuery {
    /// Its period and time zone.
    pub fn period(&self, api: &Api) -> Result<((i64, i64), TimeZone), ErrorBody> {
        let from = self.from.unwrap_or(api.backend.now().0.cast_signed());
        let to = self.to.unwrap_or(from.saturating_add(7 * DAY_MS));
        if !(0..TIME_MAX).contains(&from)
            || !(from + 1..from + (DAYS_MAX + 1) * DAY_MS).contains(&to)
        {
            return Err(errors::shift_period_invalid(DAYS_MAX));
        }
        Ok(((from, to), api.time_zone(self.zone.as_deref())?))
    }

    async fn staff(&self, api: &Api, who: &Principal) -> Result<Staff, ErrorBody> {
        let mut staff = Staff::within(api, &who.scope()).await?;
        staff
            .people
            .retain(|person| self.queue.as_ref().is_none_or(|queue| person.queues.contains(queue)));
        Ok(staff)
    }
}

async fn plan(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ShiftsQuery>,
) -> Answer<ShiftPlan> {
    let ((period, _), staff) = (query.period(&api)?, query.staff(&api, &who).await?);
    let records = reader(&api, true).await?;
    let (mut shifts, mut absences, codes) = records
        .ask(move |db| {
            Ok((shift::between(db, period)?, absence::between(db, period)?, codes::read(db)?))
        })
        .await?;
    shifts.retain(|shift| is_member(&staff, &shift.person));
    absences.retain(|absence| is_member(&staff, &absence.person));
    Ok(Json(ShiftPlan { staff, shifts, absences, codes: codes.into_values().collect() }))
}

fn is_member(staff: &Staff, id: &str) -> bool {
    staff.people.binary_search_by(|person| person.id.as_str().cmp(id)).is_ok()
}

async fn require_supervised(
    api: &Api,
    who: &Principal,
    mut people: impl Iterator<Item = &String>,
) -> Result<(), ErrorBody> {
    let staff = Staff::within(api, &who.scope()).await?;
    let stranger = people.find(|person| !is_member(&staff, person));
    stranger
        .map_or(Ok(()), |person| Err(errors::shift_person_unknown(format_args!("{person:.64}"))))
}

async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<ShiftChanges>,
) -> Answer<ShiftsChanged> {
    let changes = json(&who, payload, BODY).await?;
    let people = changes.add.iter().chain(&changes.remove).map(|shift| &shift.person);
    require_supervised(&api, &who, people).await?;
    Ok(Json(
        done::<Workforce>(&api, Some(&who), edit.0.command, &WorkforceCommand::Plan(changes))
            .await?,
    ))
}

async fn change_absences(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<AbsenceChanges>,
) -> Answer<ShiftsChanged> {
    let changes = json(&who, payload, BODY).await?;
    let people = changes.add.iter().chain(&changes.remove).map(|absence| &absence.person);
    require_supervised(&api, &who, people).await?;
    let command = WorkforceCommand::PlanAbsences(changes);
    Ok(Json(done::<Workforce>(&api, Some(&who), edit.0.command, &command).await?))
}

async fn change_codes(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<ShiftCodeChanges>,
) -> Answer<ShiftsChanged> {
    let changes = json(&who, payload, BODY).await?;
    let command = WorkforceCommand::SetCodes(changes.checked()?);
    Ok(Json(done::<Workforce>(&api, Some(&who), edit.0.command, &command).await?))
}

async fn set_grace(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<ShiftGrace>,
) -> Answer<ShiftsChanged> {
    let ShiftGrace { minutes } = json(&who, payload, BODY).await?;
    Ok(Json(done::<Workforce>(&api, Some(&who), None, &WorkforceCommand::SetGrace(minutes)).await?))
}

async fn attended(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ShiftsQuery>,
) -> Answer<AttendanceReport> {
    let ((period, zone), mut staff) = (query.period(&api)?, query.staff(&api, &who).await?);
    let mut former = Staff::former(&api, &who.scope());
    former.retain(|person| query.queue.as_ref().is_none_or(|queue| person.queues.contains(queue)));
    let now = api.backend.now().0.cast_signed();
    let (present, reasons) = read(&*api.backend, Freshness::Local, move |center| {
        let reasons = center
            .directory()
            .reasons
            .iter()
            .map(|(code, name)| (code.to_string(), name.to_string()));
        (Present::of(center, now), reasons.collect())
    })
    .await?;
    let people: Vec<String> = staff.people.iter().map(|person| person.id.clone()).collect();
    let left = Vec::from_iter(former.iter().map(|person| person.id.clone()));
    let records = reader(&api, true).await?;
    let (rows, grace_minutes) = records
        .ask_within(ATTENDANCE_TIMEOUT, move |db| {
            let mut rows = attendance::report(db, &people, (period, &zone), &present)?;
            rows.extend(attendance::until_leaving(
                db,
                attendance::report(db, &left, (period, &zone), &present)?,
            )?);
            rows.sort_by(|one, other| one.person.cmp(&other.person));
            Ok((rows, shift::grace_minutes(db)?))
        })
        .await?;
    former.retain(|person| rows.binary_search_by(|row| row.person.cmp(&person.id)).is_ok());
    staff.people.extend(former);
    staff.people.sort_by(|one, other| one.id.cmp(&other.id));
    Ok(Json(AttendanceReport { staff, rows, grace_minutes, reasons }))
}
