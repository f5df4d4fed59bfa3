//! Reads people from a spreadsheet. The desk then saves them, which checks the rest.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::entries::Agent;
use tandem_sheets::cells::{counted, is_among, is_placeholder};
use tandem_sheets::{FileReport, Import, Layout, Meaning, Outcome, Row, Table};
use tandem_store::words::squeezed;

use super::{ROWS_MAX, errors};

/// Headings of HR systems, for a table that has no other column of that meaning.
const FALLBACKS: [(Meaning, &str); 2] = [
    (Meaning::Login, "employeeid employeenumber employeeno staffid 员工编号"),
    (Meaning::Team, "department 部门"),
];

const STATES: &[(&str, &str)] = &[
    ("active", "active enabled employed 在职 启用 正常"),
    ("suspended", "inactive suspended disabled terminated 离职 已离职 停用 禁用"),
];

struct PeopleLayout;

impl Layout for PeopleLayout {
    const MEANINGS: &[Meaning] = &[
        Meaning::Login,
        Meaning::Employee,
        Meaning::GivenName,
        Meaning::FamilyName,
        Meaning::Email,
        Meaning::Password,
        Meaning::Role,
        Meaning::Team,
        Meaning::Queues,
        Meaning::State,
        Meaning::Extension,
    ];
    const ROWS_MAX: usize = ROWS_MAX;
    const NEEDS: &str = "login (工号)";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Login) || table.has(Meaning::Email)
    }

    fn refine(&self, table: &mut Table) {
        for at in 0..table.headings.len() {
            let heading = &table.headings[at];
            let fallback = FALLBACKS.iter().find(|(_, words)| is_among(&squeezed(heading), words));
            let email = Meaning::Email.is_called(heading).then_some(Meaning::Email);
            if let Some(meaning) = fallback.map(|(meaning, _)| *meaning).or(email)
                && !table.has(meaning)
            {
                table.meanings[at] = meaning;
            }
        }
    }
}

/// A Chinese name has the family name first, and no space.
fn name(table: &Table, row: &Row) -> String {
    let [whole, given, family] = [Meaning::Employee, Meaning::GivenName, Meaning::FamilyName]
        .map(|meaning| table.cell(row, meaning));
    let joined = [family, given].concat();
    if !whole.is_empty() {
        whole.to_owned()
    } else if joined.chars().all(|letter| ('\u{3400}'..='\u{9fff}').contains(&letter)) {
        joined
    } else {
        format!("{given} {family}").trim().to_owned()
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
    /// The email address.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) email: String,
    /// The number that rings their phone.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) extension: String,
    /// Whether the file says that they have left or may not sign in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) suspended: bool,
}

pub(super) fn read(mut file: Import<'_>) -> Result<PeopleFile, ErrorBody> {
    let (mut seen, mut people) = (BTreeSet::new(), Vec::new());
    let read = file.read_all(&PeopleLayout, |table, row| {
        let [password, role, team, queues, email, state, extension] = [
            Meaning::Password,
            Meaning::Role,
            Meaning::Team,
            Meaning::Queues,
            Meaning::Email,
            Meaning::State,
            Meaning::Extension,
        ]
        .map(|meaning| table.cell(row, meaning))
        .map(|cell| if is_placeholder(cell) { "" } else { cell }.to_owned());
        let login =
            if table.has(Meaning::Login) { table.cell(row, Meaning::Login) } else { &email };
        let (id, name) = (counted(login).into_owned(), name(table, row));
        let suspended = !state.is_empty() && table.look_up("state", &state, STATES)? == "suspended";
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
            email,
            extension: counted(&extension).into_owned(),
            suspended,
        });
        Ok(Outcome::Accepted)
    });
    let (people, file) = file.finish(read.map(|()| people))?;
    Ok(PeopleFile { people, file })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exports_of_hr_systems_are_read() {
        let hr = "Employee ID,First Name,Last Name,Email,Department,Status\nE100,Ann,Lee,ann@example.org,Sales,Active\n";
        for (file, expected) in [
            (hr, "E100|Ann Lee|Sales|ann@example.org|false"),
            ("Username,First Name,Last Name,Team\nalee,Ann,Lee,red\n", "alee|Ann Lee|red||false"),
            ("Login,Name\nann.lee@example.org,Ann Lee\n", "ann.lee@example.org|Ann Lee|||false"),
            (
                "邮箱,姓,名,部门,班组,状态\nw@example.org,王,芳,客服部,一组,离职\n",
                "w@example.org|王芳|一组|w@example.org|true",
            ),
        ] {
            let PersonRow { id, name, team, email, suspended, .. } =
                read(Import::of(file)).unwrap().people.remove(0);
            assert_eq!(format!("{id}|{name}|{team}|{email}|{suspended}"), expected);
        }
        assert_eq!(read(Import::of("Login,Ext.\nann,801.0\n")).unwrap().people[0].extension, "801");
        let unknown = read(Import::of(&hr.replace("Active", "Furlough"))).unwrap_err();
        assert!(unknown.message.contains("\"Furlough\" is unknown"), "{unknown:?}");
    }
}
