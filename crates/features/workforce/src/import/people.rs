//! Reads people from a spreadsheet. The desk puts them into its draft of the configuration, which checks the rest.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::entries::Agent;
use tandem_sheets::cells::{counted, is_placeholder};
use tandem_sheets::{FileReport, Import, Layout, Meaning, Outcome, Table};

use super::{ROWS_MAX, errors};

const COLUMNS: [Meaning; 6] = [
    Meaning::Login,
    Meaning::Employee,
    Meaning::Password,
    Meaning::Role,
    Meaning::Team,
    Meaning::Queues,
];

struct PeopleLayout;

impl Layout for PeopleLayout {
    const MEANINGS: &[Meaning] = &COLUMNS;
    const ROWS_MAX: usize = ROWS_MAX;
    const NEEDS: &str = "login (工号)";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Login)
    }
}

/// The people of a file.
#[derive(Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PeopleFile {
    /// One for each row.
    pub(crate) people: Vec<PersonRow>,
    /// The result for each sheet, column and row.
    pub(crate) file: FileReport,
}

/// A person as a file has them. What it does not say is empty.
#[derive(Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PersonRow {
    /// The line in the file, from 1.
    pub(crate) line: usize,
    /// The login name.
    pub(crate) id: String,
    /// The name for people.
    pub(crate) name: String,
    /// The first password.
    pub(crate) password: String,
    /// The id or the name of the role.
    pub(crate) role: String,
    /// The id or the name of the team.
    pub(crate) team: String,
    /// The ids or the names of the queues.
    pub(crate) queues: Vec<String>,
}

pub(super) fn read(mut file: Import<'_>) -> Result<PeopleFile, ErrorBody> {
    let (mut seen, mut people) = (BTreeSet::new(), Vec::new());
    let read = file.read_all(&PeopleLayout, |table, row| {
        let [id, name, password, role, team, queues] =
            COLUMNS.map(|meaning| table.cell(row, meaning));
        let [password, role, team, queues] = [password, role, team, queues]
            .map(|of| if is_placeholder(of) { "" } else { of }.to_owned());
        let (id, name) = (counted(id).into_owned(), name.to_owned());
        if !Agent::is_valid_login(&id) {
            return Err(errors::people_line_id(format_args!("{id:.40}")).into());
        }
        if !seen.insert(id.to_lowercase()) {
            return Err(errors::people_line_repeated(id).into());
        }
        let queues = queues
            .split([',', '，', ';', '；', '、', '|', '\n'])
            .map(str::trim)
            .filter(|of| !of.is_empty());
        people.push(PersonRow {
            line: row.line,
            id,
            name,
            password,
            role,
            team,
            queues: queues.map(str::to_owned).collect(),
        });
        Ok(Outcome::Accepted)
    });
    let (people, file) = file.finish(read.map(|()| people))?;
    Ok(PeopleFile { people, file })
}
