//! The routes that read spreadsheets of shifts and of people.

mod dates;
mod errors;
mod hours;
mod layout;
mod people;
mod shifts;
#[cfg(test)]
mod tests;
mod words;

use std::collections::BTreeMap;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::staff::Staff;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::Unavailable;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_sheets::{FileOptions, FileReport, Import};
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

use self::people::PeopleFile;
use self::shifts::{Context, Roster};
use crate::absence::AbsenceChanges;
use crate::command::WorkforceCommand;
use crate::permissions::PLAN_SHIFTS;
use crate::shift::{CHANGES_MAX, ShiftChanges};
use crate::{Workforce, codes};

const FILE: (usize, &str) = (8 << 20, "a file");

/// Rows of a file, and its shifts. A larger file is refused.
const ROWS_MAX: usize = 50_000;

/// The cells of a file are in memory, so a node reads one at a time.
static ONE_FILE: Mutex<()> = Mutex::const_new(());

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/shifts/import", "Adds the shifts and leave of a CSV or XLSX file", &import)
        .named("importShifts")
        .needs(PLAN_SHIFTS)
        .stores_answer(),
    post(
        "/api/v1/configuration/people",
        "Reads the people of a CSV or XLSX file, and changes nothing",
        &people,
    )
    .named("readPeopleFile")
    .needs(ADMINISTER),
];

/// How a file of shifts is read.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ShiftFileQuery {
    #[serde(flatten)]
    options: FileOptions,
    /// The time zone of its times; by default the centre's, or else UTC.
    zone: Option<String>,
}

/// The result of an import of shifts, or its preview.
#[derive(Debug, Serialize, JsonSchema)]
struct ShiftsImported {
    /// The shifts of the file.
    added: usize,
    /// Shifts that they replaced; 0 in a preview.
    replaced: usize,
    /// Its days of leave and excused absence.
    absences: usize,
    /// Up to 200 words that are not shift codes yet. One that stands alone refuses the file; beside hours, the hours are taken.
    unknown_words: Vec<String>,
    /// The result for each sheet, column and row.
    file: FileReport,
}

/// The whole file is checked first. An import that is interrupted can be repeated, because shifts replace themselves.
async fn import(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ShiftFileQuery>,
    RawBody(payload): RawBody,
) -> Answer<ShiftsImported> {
    let (zone, mut staff) =
        (api.time_zone(query.zone.as_deref())?, Staff::within(&api, &who.scope()).await?);
    let ids = with_logins_as_ids(&api, &mut staff);
    let file = whole(&who, payload, FILE).await?;
    let (is_preview, _alone) = (query.options.preview, ONE_FILE.lock().await);
    let records = reader(&api, true).await?;
    let codes = records.ask(codes::read).await?;
    let read = spawn_blocking(move || {
        let context = Context { people: &staff.people, zone: &zone, codes: &codes };
        shifts::read(Import::new(&file, query.0.options), context)
    });
    let Roster { mut shifts, mut absences, unknown_words, file } =
        read.await.map_err(|_| Unavailable::Stopping)??;
    shifts.iter_mut().for_each(|shift| shift.person = ids[&shift.person].clone());
    absences.iter_mut().for_each(|absence| absence.person = ids[&absence.person].clone());
    let mut total = ShiftsImported {
        added: shifts.len(),
        replaced: 0,
        absences: absences.len(),
        unknown_words,
        file,
    };
    for part in absences.chunks(CHANGES_MAX).filter(|_| !is_preview) {
        let changes = AbsenceChanges { add: part.to_vec(), remove: Vec::new() };
        done::<Workforce>(&api, Some(&who), None, &WorkforceCommand::PlanAbsences(changes)).await?;
    }
    for part in shifts.chunks(CHANGES_MAX).filter(|_| !is_preview) {
        let command =
            WorkforceCommand::Plan(ShiftChanges { add: part.to_vec(), remove: Vec::new() });
        let changed = done::<Workforce>(&api, Some(&who), None, &command).await?;
        total.replaced += changed.replaced;
    }
    Ok(Json(total))
}

/// A file names people by their logins, and one person's login may be another's id. Returns the ids by login.
fn with_logins_as_ids(api: &Api, staff: &mut Staff) -> BTreeMap<String, String> {
    let in_force = api.backend.running().map(|node| node.in_force());
    let people = in_force.iter().flat_map(|of| &of.config.agent);
    let logins = BTreeMap::from_iter(people.map(|person| (person.id.as_str(), person.login())));
    let ids = BTreeMap::from_iter(staff.people.iter_mut().map(|person| {
        let login = logins.get(person.id.as_str()).copied().unwrap_or(&person.id).to_owned();
        (login.clone(), std::mem::replace(&mut person.id, login))
    }));
    staff.people.sort_by(|one, other| one.id.cmp(&other.id));
    ids
}

async fn people(
    Who(who): Who,
    options: web::Query<FileOptions>,
    RawBody(payload): RawBody,
) -> Answer<PeopleFile> {
    let file = whole(&who, payload, FILE).await?;
    let _alone = ONE_FILE.lock().await;
    let people = spawn_blocking(move || people::read(Import::new(&file, options.0))).await;
    Ok(Json(people.map_err(|_| Unavailable::Stopping)??))
}
